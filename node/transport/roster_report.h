// The words with which a node rejects a call for another roster, and their reader. Peers
// parse these words, so they are a part of the protocol (SPEC.md, section 10). Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace decentd {

// Begins the reply to a caller whose key is in no roster of the node.
inline constexpr std::string_view kUnknownKeyReply =
    "the caller's identity key is not in the roster";

inline constexpr size_t kShortRosterIdDigits = 12;

// A roster that a peer names. The peer has not signed this, so it only informs the operator.
struct ReportedRoster {
  std::string id{};    // kShortRosterIdDigits of the cluster id
  uint32_t epoch = 0;  // 0: unknown

  // Such as "5a0cde73b900 (epoch 2)".
  std::string InWords() const;
  friend bool operator==(const ReportedRoster&, const ReportedRoster&) = default;
};

// `served`: the oldest first. `wanted`: the caller's roster, in words.
std::string OtherRosterReply(std::string_view name, const std::vector<ReportedRoster>& served,
                             std::string_view wanted);
// The newest roster in such a reply. Its epoch is 0 for any other text.
ReportedRoster NewestRosterIn(std::string_view reply);

}  // namespace decentd
