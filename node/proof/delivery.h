// The results on which a client may act: the winner's tool calls, and answers that pass a gate.
// The HTTP API, decentctl and its MCP server all decide this here. Pure.
#pragma once

#include <optional>
#include <string>

#include "node/core/assurance.h"
#include "node/proof/verify.h"

namespace decentd {

// REQUIRES: the round is decided. `position`: in the input of the aggregation.
const Answer& AnswerAt(const CheckedBundle& bundle, size_t position);

// The winner. If no judge has read it, the text beside its calls remains only if enough members
// share this text. A faulty member could otherwise copy the calls, and add any text.
// REQUIRES: the round is decided.
Answer DeliveredAnswer(const CheckedBundle& bundle);

// No value unless a member's answer with tool calls has won. The requirements come from
// `bundle.query.offer`. Queries of older rosters cannot carry them, so the caller sets them there.
std::optional<Assurance> AssuranceOf(const CheckedBundle& bundle);

// The cause and the next step if the winner's calls are withheld, otherwise empty.
std::string WhyWithheld(const CheckedBundle& bundle);

// Whether the answer has this score, also from enough judges that have read all of it.
// REQUIRES: the round is decided.
bool PassesGate(const CheckedBundle& bundle, size_t position, double min_score);

}  // namespace decentd
