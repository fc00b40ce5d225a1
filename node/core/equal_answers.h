// Decides which tool calls and answers are equal (SPEC.md, section 8). Pure.
#pragma once

#include <string>
#include <vector>

#include "node/core/aggregate.h"
#include "node/core/message.h"

namespace decentd {

// Equal for calls with the same name and the same arguments as JSON values, apart from the
// arguments named in `prose`. Arguments that parsers can read differently are compared as bytes.
Digest CallDigest(const ToolCall& call, const std::vector<std::string>& prose = {});

// Equal for answers with equal calls in the same order, whatever their texts are. Without calls,
// equal for texts that differ only in white space at their ends.
Digest ResultOf(const std::string& text, const std::vector<ToolCall>& calls);

// `offer` names the prose arguments. If `structured`, equal JSON values are equal results.
AggregateAnswer ToAggregate(NodeIndex author, const Digest& slot, const Answer& answer,
                            const ToolOffer& offer, bool structured = false);

// Whether one judge's objection can hold a call of this answer. Beside a guarded tool, a tool that
// is not offered counts as guarded.
bool CallsGuardedTool(const ToolOffer& offer, const Answer& answer);

// Whether the answers of `input` decide the round, so that phase S does not run.
bool NeedsNoJudges(const Roster& roster, const Query& query, const AggregateInput& input);

}  // namespace decentd
