// Proves that the holder of an API key has signed a query. The query itself proves no such thing,
// because each node and each proof has a copy. Pure.
#pragma once

#include <string>
#include <string_view>

#include "crypto/signer.h"
#include "node/core/ids.h"

namespace decentd {

inline constexpr char kAskerSignatureHeader[] = "decent-asker-signature";

// The header's value. `api_key` is the key's SHA-256, so the value is useless with another key.
std::string SignAsAsker(const Signer& asker, const RoundId& round, const Digest& api_key);
bool IsAskerSignature(std::string_view value, const PublicKey& asker, const RoundId& round,
                      const Digest& api_key);

}  // namespace decentd
