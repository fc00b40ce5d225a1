// An entry of a log (SPEC.md, "History"). It has no text of a question or an answer. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/core/bytes.h"
#include "node/core/ids.h"

namespace decentd::history {

struct Leaf {
  enum class Type : uint8_t { kRound = 1, kRoster = 2 };

  Type type = Type::kRound;
  Digest cluster_id{};
  RoundId round{};             // of a roster: its cluster_id
  int64_t unix_ms = 0;         // by the node's clock
  int64_t expiry_unix_ms = 0;  // of the query. Retention depends on it, so an audit needs it.
  std::string verdict{};       // canonical bytes

  // Equal for all nodes that have logged the same decision.
  Digest Id() const {
    return Sha256(std::string(cluster_id.View()).append(round.digest.View()).append(verdict));
  }

  std::string Encode() const {
    ByteWriter out;
    out.U8(static_cast<uint8_t>(type));
    out.Raw(cluster_id.View());
    out.Raw(round.digest.View());
    out.I64(unix_ms);
    out.I64(expiry_unix_ms);
    out.String(verdict);
    return out.bytes();
  }

  // No value for a type of a later release.
  static std::optional<Leaf> Decode(std::string_view bytes) {
    ByteReader in(bytes);
    Leaf leaf{static_cast<Type>(in.U8()),
              in.ReadDigest(),
              {in.ReadDigest()},
              static_cast<int64_t>(in.U64()),
              static_cast<int64_t>(in.U64()),
              std::string(in.String())};
    if (!in.AtEnd() || (leaf.type != Type::kRound && leaf.type != Type::kRoster))
      return std::nullopt;
    return leaf;
  }
};

}  // namespace decentd::history
