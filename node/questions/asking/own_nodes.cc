#include "node/questions/asking/own_nodes.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>

#include "absl/strings/escaping.h"
#include "crypto/hex.h"
#include "node/base/text/text.h"
#include "node/core/candidates.h"

namespace decentd {
namespace {

// No message has this kind, so the challenge can take the place of the cluster's id.
constexpr std::string_view kChallengeKind = "challenge";

}  // namespace

bool OwnNodes::Has(const PublicKey& key) const {
  return key == self || std::ranges::count(peers, key) > 0;
}

bool OwnNodes::IsShared(const Roster& roster) const {
  return !std::ranges::all_of(roster.nodes(),
                              [&](const RosterNode& node) { return Has(node.key); });
}

bool OwnNodes::NeedsLocal(const Roster& roster, const Query& query) const {
  const std::optional<NodeIndex> member = OnlyMember(roster, query);
  return member && roster.node(*member).key == self && IsShared(roster);
}

absl::Status OwnNodes::Check(const Roster& roster, const Query& query) const {
  const std::optional<NodeIndex> only = OnlyMember(roster, query);
  if (query.local || !only || !IsShared(roster)) return absl::OkStatus();
  const RosterNode& member = roster.node(*only);
  if (!Has(member.key)) return absl::OkStatus();
  return absl::PermissionDeniedError(Concat(
      "a question to only ", member.name, " must stay on that node, because the council has other ",
      member.key == self ? "operators; use decentctl 0.13 or later, or set the query's field local"
                         : Concat("operators; send it to the node ", member.name)));
}

absl::Status OwnNodes::CheckNames(const Roster& roster, const Choice& choice) const {
  for (const WantedMember& wanted : choice.list()) {
    std::string own;
    MembersBehindName(roster, wanted).ForEach([&](NodeIndex member) {
      if (Has(roster.node(member).key)) own = roster.node(member).name;
    });
    if (own.empty()) continue;
    const RosterNode& named = roster.node(roster.FindName(LowerCase(Trim(wanted.name))).value());
    if (Has(named.key)) continue;
    return InvalidArgument("'", named.name,
                           "' is the name of another operator's node, but also fits ",
                           "the model of your node ", own, ", so no model was asked; write '", own,
                           "' for your model, or choose that node by its model");
  }
  return absl::OkStatus();
}

std::string SignChallenge(const Signer& node, const Digest& challenge) {
  return absl::BytesToHexString(node.Sign(kChallengeKind, challenge, ""));
}

bool IsSignedChallenge(std::string_view value, const PublicKey& node, const Digest& challenge) {
  std::array<uint8_t, 64> signature{};
  return DecodeHex(value, signature) &&
         Ed25519Scheme().Verify(node, kChallengeKind, challenge, "",
                                std::string(signature.begin(), signature.end()));
}

}  // namespace decentd
