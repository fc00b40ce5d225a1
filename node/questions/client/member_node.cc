#include "node/questions/client/member_node.h"

#include <unistd.h>

#include <algorithm>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/candidates.h"
#include "node/questions/asking/own_nodes.h"

namespace decentd {
namespace {

struct MemberSearch {
  const CouncilClient* node = nullptr;  // has proved that it is the member
  OwnNodes own_nodes{};                 // of `node`
  absl::Status doubt{};  // without `node`: why the member can still be the client's own
};

absl::Status NotSent(const RosterNode& member, const std::string& why) {
  return absl::FailedPreconditionError(
      Concat("the question was not sent, because it may have to stay on the node ", member.name,
             "; ", why));
}

absl::Status DoubtAfter(const std::vector<std::pair<std::string, absl::Status>>& failures,
                        size_t listed, const RosterNode& member) {
  const std::string reasons = JoinReasons(failures);
  if (failures.size() < listed) return NotSent(member, reasons);
  const bool reached =
      std::ranges::any_of(failures, [](const auto& one) { return !IsUnreachable(one.second); });
  return reached ? absl::FailedPreconditionError(reasons) : absl::UnavailableError(reasons);
}

MemberSearch FindNodeOfMember(const CouncilClients& nodes, const Roster& roster, const Query& query,
                              const RosterNode& member) {
  MemberSearch search;
  std::vector<std::pair<std::string, absl::Status>> failures;
  for (const auto& node : nodes) {
    Digest challenge;
    if (getentropy(challenge.bytes.data(), challenge.bytes.size()) != 0) {
      return {.doubt = absl::InternalError("the system provides no random numbers")};
    }
    const auto reply = node->Challenge(challenge);
    if (!reply.ok()) {
      failures.emplace_back(node->url(), reply.status());
      continue;
    }
    const auto& [status, signature] = *reply;
    if (IsSignedChallenge(signature, member.key, challenge)) {
      return {node.get(), {member.key, status.own_peers}};
    }
    const std::optional<NodeIndex> index = roster.FindName(status.name);
    if (status.name == member.name) {
      search.doubt.Update(NotSent(
          member, Concat(node->url(), " has this name, but does not prove it. A node before ",
                         "release 0.13 needs an upgrade")));
    } else if (index) {
      search.doubt.Update(OwnNodes{roster.node(*index).key, status.own_peers}.Check(roster, query));
    }
  }
  if (!failures.empty()) search.doubt.Update(DoubtAfter(failures, nodes.size(), member));
  return search;
}

absl::Status WhyNotFound(const MemberSearch& search, const RosterNode& member) {
  return search.doubt.ok() ? NotSent(member, "add its address with --node") : search.doubt;
}

}  // namespace

absl::StatusOr<bool> MustBeLocal(const CouncilClients& nodes, const Roster& roster,
                                 const NewQuery& query) {
  const std::optional<NodeIndex> only = OnlyMember(roster, query);
  if (!only || roster.n() == 1) return false;
  const RosterNode& member = roster.node(*only);
  const std::optional<Audience>& earlier = query.receivers();
  const bool was_local = earlier && earlier->local &&
                         std::ranges::count(earlier->members, member.name, &WantedMember::name) > 0;
  const MemberSearch search = FindNodeOfMember(nodes, roster, query, member);
  if (search.node != nullptr) return was_local || search.own_nodes.IsShared(roster);
  if (was_local || !search.doubt.ok()) return WhyNotFound(search, member);
  return false;
}

absl::StatusOr<CouncilClients> NodeOfLocalQuery(const CouncilClients& nodes, const Roster& roster,
                                                const Query& query) {
  const std::optional<NodeIndex> only = OnlyMember(roster, query);
  if (!only) return InvalidArgument("a local question needs exactly one member of the roster");
  const MemberSearch search = FindNodeOfMember(nodes, roster, query, roster.node(*only));
  if (search.node == nullptr) return WhyNotFound(search, roster.node(*only));
  CouncilClients found;
  found.push_back(std::make_unique<CouncilClient>(*search.node));
  return found;
}

}  // namespace decentd
