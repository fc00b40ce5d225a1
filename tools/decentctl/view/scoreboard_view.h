// The scoreboard of a round on a terminal. Marks carry all meaning, so it needs no colour.
#pragma once

#include <string>

#include "node/questions/report/scoreboard.h"
#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd {

// The results, the sentence, the table and its legend. If the judges' columns do not fit, the table
// has only the lowest and the highest score of each answer.
std::string DescribeScoreboard(const Scoreboard& board, const MemberNames& names,
                               const Screen& screen);

// Each judge's scores of one answer by criterion, and their geometric median. Empty under a rule
// that reads only the overall score.
std::string DescribeCriteria(const Scoreboard& board, const std::string& author,
                             const MemberNames& names, const Screen& screen);

}  // namespace decentd
