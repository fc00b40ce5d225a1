// "decent-solo:MODEL" asks one member, whose text needs no judge. A client can therefore receive
// the text while the model writes it, and the member must not take it back.
#pragma once

#include "node/core/message.h"

namespace decentd {

inline constexpr char kSoloModelName[] = "decent-solo";

inline bool IsSolo(const Query& query) { return query.policy == kSoloModelName; }

}  // namespace decentd
