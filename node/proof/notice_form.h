// The form that all notices share (SPEC.md, "Notices"). Pure, thread-safe.
//
//   <kind> LF <author's key> LF <cluster_id> LF <sequence> LF <payload> <64 bytes of signature>
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "crypto/digest.h"
#include "crypto/signer.h"

namespace decentd {

// The views point into the notice's bytes.
struct NoticeForm {
  std::string_view kind;
  PublicKey author;
  Digest cluster_id;
  uint64_t sequence = 0;
  std::string_view payload{}, body{}, signature{};

  // Does not verify the signature.
  static std::optional<NoticeForm> Parse(std::string_view bytes);
  static std::string Sign(const Signer& signer, std::string_view kind, const Digest& cluster_id,
                          uint64_t sequence, std::string_view payload);
  bool Verify() const;
};

}  // namespace decentd
