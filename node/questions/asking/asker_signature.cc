#include "node/questions/asking/asker_signature.h"

#include <array>
#include <cstdint>

#include "absl/strings/escaping.h"
#include "crypto/hex.h"

namespace decentd {
namespace {

// No message has this kind, so the round's id can take the place of the cluster's.
constexpr std::string_view kAskerSignatureKind = "asker";

}  // namespace

std::string SignAsAsker(const Signer& asker, const RoundId& round, const Digest& api_key) {
  return absl::BytesToHexString(asker.Sign(kAskerSignatureKind, round.digest, api_key.View()));
}

bool IsAskerSignature(std::string_view value, const PublicKey& asker, const RoundId& round,
                      const Digest& api_key) {
  std::array<uint8_t, 64> signature{};
  return DecodeHex(value, signature) &&
         Ed25519Scheme().Verify(asker, kAskerSignatureKind, round.digest, api_key.View(),
                                std::string(signature.begin(), signature.end()));
}

}  // namespace decentd
