#include "tools/decentctl/table/earlier_rosters.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <set>
#include <utility>
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/proof/bundle.h"
#include "tools/decentctl/table/ledger.h"

namespace decentd::evaluation {
namespace {

// `up` gives another model or server another pair of names.
std::map<std::string, std::string> ModelsByMember(const Roster& roster, Phase phase) {
  std::map<std::string, std::string> models;
  for (NodeIndex i{0}; i.value < roster.n(); ++i.value) {
    if (roster.panel(phase).Has(i)) models[roster.node(i).name] = roster.node(i).model_family;
  }
  return models;
}

bool HaveSameModels(const Roster& a, const Roster& b) {
  return ModelsByMember(a, Phase::kAnswer) == ModelsByMember(b, Phase::kAnswer) &&
         ModelsByMember(a, Phase::kSheet) == ModelsByMember(b, Phase::kSheet);
}

// Anybody can invent a roster, so its proofs need more trusted signers than can be faulty.
bool HasTrustedSigners(const Roster& earlier, const Roster& trusted) {
  const auto is_known = [&](const RosterNode& node) {
    return trusted.FindKey(node.key).has_value();
  };
  return std::ranges::all_of(earlier.nodes(), is_known) && earlier.quorum() > trusted.f();
}

}  // namespace

std::vector<Roster> EarlierRosters(const std::string& folder, const Roster& trusted,
                                   const std::vector<std::string>& members,
                                   const std::vector<Roster>& known) {
  std::vector<Roster> rosters;
  std::set<std::string> seen = {trusted.CanonicalBytes()};
  const auto consider = [&](const std::string& bytes) {
    if (!seen.insert(bytes).second) return;
    std::optional<Roster> roster = Roster::FromCanonicalBytes(bytes);
    if (roster && HasTrustedSigners(*roster, trusted) &&
        HaveSameModels(roster->Chosen(members), trusted.Chosen(members))) {
      rosters.push_back(*std::move(roster));
    }
  };
  bool lacks_proof = false;
  std::error_code error;
  for (std::filesystem::path file : std::filesystem::directory_iterator(folder, error)) {
    if (file.extension() != ".query") continue;
    file.replace_extension(".bundle");
    const auto bytes = ReadFileBytes(file, limits::kMaxBundleBytes);
    lacks_proof |= !bytes.ok();
    if (!bytes.ok()) continue;
    if (const auto bundle = DecodeBundle(*bytes); bundle.ok()) consider(bundle->roster);
  }
  if (lacks_proof) {
    for (const Roster& roster : known) consider(roster.CanonicalBytes());
  }
  std::ranges::sort(rosters, {}, &Roster::epoch);
  return rosters;
}

bool WasBegun(const std::string& folder, const Roster& roster, Query query) {
  query.wait_for_all &= roster.Allows(Feature::kWaitForAll);
  return !absl::IsNotFound(Attempt(folder, roster, query).Signed().status());
}

}  // namespace decentd::evaluation
