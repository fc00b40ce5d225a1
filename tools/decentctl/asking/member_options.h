// The options that choose the members of a question: --model, --members and --committee.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "node/questions/asking/new_query.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

struct MemberOptions {
  std::string model{};
  std::vector<std::string> members{};  // each entry can have several names, with commas
  uint32_t committee = 0;

  bool empty() const { return model.empty() && members.empty() && committee == 0; }
};

inline constexpr char kModelFlagHelp[] =
    "Ask only the member with this model or name. Or choose how the council is asked: decent (all "
    "members), decent-auto (more members only if needed), decent-merge (combines the answers), "
    "decent-guarded (one judge can hold a tool call), decent-review or decent-K (K members)";
inline constexpr char kMembersFlagHelp[] =
    "Only these members answer and judge, by name or model. Only their providers receive the "
    "question. All nodes store it, unless it goes only to your own node in a shared council";
void AddMembersOption(CLI::App* command, std::vector<std::string>& members);

// SelectModel for the flag --model. An empty name changes nothing, and "decent" chooses all
// members. `roster`: the trusted one, or null.
absl::Status ApplyModelFlag(const OnlineOptions& options, const std::string& model,
                            const Roster* roster, NewQuery& query);
// NewQuery::Choose for the flag --members.
absl::Status ApplyMembersFlag(const OnlineOptions& options, const std::vector<std::string>& members,
                              const Roster* roster, NewQuery& query);
// All three options, and the limits of the client.
absl::Status ChooseMembers(const OnlineOptions& options, const OnlineSetup& setup,
                           const MemberOptions& chosen, NewQuery& query);

// Replaces each word that is a part of exactly one model's name, as in `-m sonnet`, by its member's
// name, if `confirms` agrees.
using ConfirmsMember = std::function<bool(const WantedMember&)>;
void CompleteMemberWords(const Roster& roster, const ConfirmsMember& confirms,
                         MemberOptions& chosen);

// The value of --model that chooses exactly these members, by their models if that is unambiguous.
std::string ModelFlagFor(const Roster& roster, const MemberList& members);

}  // namespace decentd
