// SHA-256, the only hash function of the protocol (SPEC.md, section 2). Thread-safe.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <cstring>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace decentd {

struct Digest {
  static constexpr size_t kSize = 32;
  std::array<uint8_t, kSize> bytes{};

  friend auto operator<=>(const Digest&, const Digest&) = default;
  // For containers of Abseil. Their seed is random, so peers cannot produce collisions.
  template <class H>
  friend H AbslHashValue(H state, const Digest& digest) {
    return H::combine(std::move(state), digest.bytes);
  }

  std::string_view View() const { return {reinterpret_cast<const char*>(bytes.data()), kSize}; }
  std::string Hex() const;

  // Exactly 32 raw bytes; otherwise no value.
  static std::optional<Digest> FromBytes(std::string_view raw);
  // Exactly 64 hexadecimal digits, upper or lower case; otherwise no value.
  static std::optional<Digest> FromHex(std::string_view hex);
};

Digest Sha256(std::string_view data);

}  // namespace decentd
