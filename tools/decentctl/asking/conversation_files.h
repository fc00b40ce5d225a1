// The names of the files that store a conversation. Each is a stem with one of the endings. A stem
// is a place in the folder of a council.
#pragma once

#include <string>

#include "crypto/digest.h"
#include "crypto/signer.h"

namespace decentd {

inline constexpr char kLatestPlace[] = "latest";
inline constexpr char kConversationEnding[] = ".bundle";
inline constexpr char kStoppedEnding[] = ".bundle.stopped";

// `way` leads from the client to the council.
inline std::string NameOfCouncil(const PublicKey& client, const std::string& way) {
  return Sha256(client.Hex() + way).Hex().substr(0, 32);
}

}  // namespace decentd
