// "decent-guarded" guards all tools: one judge's objection holds a call. It needs only one round.
#pragma once

namespace decentd {

inline constexpr char kGuardedModelName[] = "decent-guarded";

}  // namespace decentd
