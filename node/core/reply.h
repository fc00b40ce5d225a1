// The reply of the council for a decided round (SPEC.md, section 8). A faulty member can
// copy an honest result and win with it. Each other field of the reply therefore comes from
// several members. The verdict signs the encoded reply. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/aggregate.h"
#include "node/core/assurance.h"

namespace decentd {

struct CouncilReply {
  Digest result{};  // of the aggregation
  Withheld withheld = Withheld::kNo;
  // Without a model. `finish_reason` is stop, length, content_filter or tool_calls. `usage` has the
  // prompt, completion and cached tokens of one successful call.
  Answer answer{};

  std::string Encode() const;  // without text and calls if the calls are withheld
  static std::optional<CouncilReply> Decode(std::string_view bytes);  // only what Encode creates
};

// `answers`: those of `input`, in its order.
CouncilReply ReplyOf(const Roster& roster, const Query& query,
                     const std::vector<const Answer*>& answers, const AggregateInput& input,
                     const AggregateResult& result);

}  // namespace decentd
