#include "tools/decentctl/asking/member_limit.h"

#include <algorithm>
#include <optional>

#include "node/base/text/text.h"
#include "node/questions/asking/own_nodes.h"

namespace decentd {

// CLI11 would drop the empty names of a list, so ResolveLimit splits it.
void AddLimitOption(CLI::App* command, std::vector<std::string>& members, const char* text) {
  command
      ->add_option("--members", members,
                   Concat("Only these members receive ", text,
                          ", by name or model. No request can add another member"))
      ->type_name("NAME,NAME")
      ->allow_extra_args(false);
}

absl::Status CheckNamesAtNodes(const OnlineOptions& options, const Roster& roster,
                               const Choice& choice) {
  const auto ambiguous = std::ranges::find_if(choice.list(), [&](const WantedMember& one) {
    return !MembersBehindName(roster, one).Empty();
  });
  if (ambiguous == choice.list().end()) return absl::OkStatus();
  const absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, Invocation());
  if (!setup.ok()) return setup.status();
  for (const auto& client : setup->clients) {
    const absl::StatusOr<NodeStatus> status = client->GetStatus();
    if (!status.ok()) {
      return InvalidArgument("'", Trim(ambiguous->name),
                             "' is a member's name, but also fits a model ",
                             "that can be yours, and ", client->url(), " does not reply");
    }
    const std::optional<NodeIndex> self = roster.FindName(status->name);
    if (!self) continue;
    const OwnNodes own{roster.node(*self).key, status->own_peers};
    if (absl::Status clear = own.CheckNames(roster, choice); !clear.ok()) return clear;
  }
  return absl::OkStatus();
}

absl::StatusOr<MemberList> ResolveLimit(const OnlineOptions& options,
                                        const std::vector<std::string>& members,
                                        const Roster* roster) {
  if (roster == nullptr) return InvalidArgument("--members needs a trusted roster; use --roster");
  const Choice choice = ParseChoice(Join(members, ","));
  if (absl::Status clear = CheckNamesAtNodes(options, *roster, choice); !clear.ok()) return clear;
  return ResolveMembers(*roster, choice.list());
}

void ApplyLimits(const OnlineOptions& options, const OnlineSetup& setup, NewQuery& query) {
  if (options.member_limit) query.Limit(*options.member_limit);
  // The agent hook is a guard, so a node's word must not reduce its judges.
  if (query.judge_harm) return;
  const auto of_key =
      AskInTurn<std::optional<MemberList>>(setup.clients, &CouncilClient::GetMembersOfKey);
  if (of_key.ok() && of_key->has_value()) query.Limit(**of_key);
}

}  // namespace decentd
