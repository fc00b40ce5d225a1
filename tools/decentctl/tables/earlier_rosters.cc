#include "tools/decentctl/tables/earlier_rosters.h"

#include <algorithm>
#include <filesystem>
#include <set>
#include <tuple>
#include <utility>
#include "crypto/signer.h"
#include "node/codec/peer_codec.h"
#include "node/config/files.h"
#include "node/core/candidates.h"
#include "node/core/limits.h"
#include "node/proof/bundle.h"
#include "tools/decentctl/tables/ledger.h"

namespace decentd::evaluation {
namespace {

// `up` gives another model or server another pair of names.
using ModelRoles = std::set<std::tuple<Phase, std::string, std::string>>;

ModelRoles ModelRolesOf(const AskedCouncil& council) {
  const Roster roster = council.panels();
  ModelRoles roles;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    roster.panel(phase).ForEach([&](NodeIndex member) {
      roles.emplace(phase, roster.node(member).name, roster.node(member).model_family);
    });
  }
  return roles;
}

// Anybody can invent a roster, so its proofs need more trusted signers than can be faulty.
// The rounds of one member can be local, and then have one signer.
bool HasTrustedSigners(const AskedCouncil& council, const Roster& trusted) {
  const Roster& earlier = council.roster;
  if (OnlyMember(council.panels(), {})) return false;
  const auto is_known = [&](const RosterNode& node) {
    return trusted.FindKey(node.key).has_value();
  };
  return std::ranges::all_of(earlier.nodes(), is_known) && earlier.quorum() > trusted.f();
}

// The canonical bytes of the roster for which a stored question was signed, or empty.
std::string RosterOfQuestion(std::filesystem::path file, const Envelope& question,
                             const PublicKey& client, const std::vector<Roster>& known) {
  const auto bytes = ReadFileBytes(file.replace_extension(".bundle"), limits::kMaxBundleBytes);
  if (const auto bundle = DecodeBundle(bytes.value_or("")); bundle.ok()) return bundle->roster;
  for (const Roster& roster : known) {
    if (Ed25519Scheme().Verify(client, KindName(question.kind), roster.cluster_id(), question.body,
                               question.signature)) {
      return roster.CanonicalBytes();
    }
  }
  return "";
}

Audience ReceiversOfCouncils(const std::vector<AskedCouncil>& councils) {
  Audience all;
  for (const AskedCouncil& council : councils) {
    Query query;
    query.members = council.members;
    all = JoinedAudience(all, AudienceOf(council.roster, query));
  }
  return all;
}

}  // namespace

LedgerHistory ReadHistory(const std::vector<std::string>& folders,
                          const std::vector<Roster>& known) {
  LedgerHistory history;
  std::set<std::string> names;  // exports share most of their files
  std::set<std::pair<std::string, std::vector<std::string>>> asked;
  for (const std::string& folder : folders) {
    std::error_code error;
    for (const auto& entry : std::filesystem::directory_iterator(folder, error)) {
      const std::filesystem::path& file = entry.path();
      if (file.extension() != ".query" || !names.insert(file.filename()).second) continue;
      const absl::StatusOr<Envelope> question = ReadSignedQuery(file);
      if (!question.ok()) continue;
      const Query query = DecodeQuery(question->body).value();
      const std::string bytes = RosterOfQuestion(file, *question, query.client_key, known);
      if (!asked.emplace(bytes, query.members).second) continue;
      if (std::optional<Roster> roster = Roster::FromCanonicalBytes(bytes)) {
        history.councils.push_back({*std::move(roster), query.members});
      }
    }
    if (!history.receivers) history.receivers = StoredReceivers(folder);
    if (!history.receivers && !names.empty()) {
      history.receivers = JobAudience{ReceiversOfCouncils(history.councils)};
    }
  }
  return history;
}

std::vector<AskedCouncil> ReusableCouncils(const LedgerHistory& history,
                                           const AskedCouncil& present,
                                           const std::vector<Roster>& known, Reuse reuse) {
  const ModelRoles wanted = reuse == Reuse::kAll ? ModelRoles() : ModelRolesOf(present);
  std::vector<AskedCouncil> reusable;
  for (AskedCouncil council : history.councils) {
    if (council.IsSame(present.roster, present.members)) continue;
    const bool is_known =
        std::ranges::count(known, council.roster.cluster_id(), &Roster::cluster_id) > 0;
    if (!is_known && !HasTrustedSigners(council, present.roster)) continue;
    const ModelRoles roles = ModelRolesOf(council);
    council.wider = roles != wanted;
    if (council.wider && reuse == Reuse::kSameModels) continue;
    if (std::ranges::includes(roles, wanted)) reusable.push_back(std::move(council));
  }
  std::ranges::stable_sort(reusable, {}, [](const AskedCouncil& council) {
    return std::tuple(!council.wider, council.roster.epoch(), council.members);
  });
  return reusable;
}

void FitToCouncil(const AskedCouncil& council, Query& query) {
  query.wait_for_all &= council.roster.Allows(Feature::kWaitForAll);
  query.members = council.members;
}

bool WasBegun(const std::string& folder, const AskedCouncil& council, Query query) {
  FitToCouncil(council, query);
  return !absl::IsNotFound(Attempt(folder, council.roster, query).Signed().status());
}

}  // namespace decentd::evaluation
