#include "tools/decentctl/asking/member_limit.h"

#include <optional>

#include "node/base/text/text.h"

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

absl::StatusOr<MemberList> ResolveLimit(const std::vector<std::string>& members,
                                        const Roster* roster) {
  if (roster == nullptr) return InvalidArgument("--members needs a trusted roster; use --roster");
  return ResolveMembers(*roster, ParseChoice(Join(members, ",")).list());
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
