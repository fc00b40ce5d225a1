// The code with which a user approves a withheld call, such as OK-K7M2Q-4X9D3. Each node recognises
// a code by its form, so that models never read one. Pure.
#pragma once

#include <string>
#include <string_view>

#include "crypto/signer.h"
#include "node/core/message.h"

namespace decentd {

// Only the owner of `key` can compute it, also after a restart. `client`: the API key's digest.
std::string ApprovalCode(const Signer& key, const RoundId& round, const PublicKey& client);

// The position of the first code at or behind `from`, in capital or small letters, or npos.
size_t FindApprovalCode(std::string_view text, size_t from = 0);

// Replaces each code. It has the length of a code, so positions in a text stay valid.
inline constexpr std::string_view kRemovedCode = "[code removed]";
void RemoveApprovalCodes(std::string& text);
void RemoveApprovalCodes(ChatMessage& message);
void RemoveApprovalCodes(Query& query);

}  // namespace decentd
