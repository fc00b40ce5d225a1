// The words of a scoreboard, and its JSON. They contain no text of a member, apart from the labels.
// Pure, thread-safe.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/questions/report/json.h"
#include "node/questions/report/scoreboard.h"

namespace decentd {

struct ScoreboardWords {
  // The meaning of a mark that the board uses.
  struct Legend {
    std::string mark, text;
  };

  std::string caption{};             // what a cell shows
  std::string sentence{};            // why the winner has won
  std::vector<std::string> notes{};  // one for each doubt
  std::vector<Legend> legend{};
  std::string others{};  // the scores of the judges that do not object; can be empty
};

ScoreboardWords ScoreboardInWords(const Scoreboard& board, const MemberLabel& label);

// The board and its words, with the members' names. `templates` has the same words with each name
// in braces, so that a page can insert its own labels.
Json ScoreboardJson(const std::optional<Scoreboard>& board);

}  // namespace decentd
