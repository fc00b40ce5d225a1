#include "tools/decentctl/up/pod_roster.h"

#include <algorithm>
#include <utility>

#include "node/config/card.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/roster_words.h"
#include "tools/decentctl/up/summary.h"

namespace decentd::up {
namespace {

constexpr const char* kRosterOfPods = "roster/roster.yaml";

// Empty unless the member has the address of a pod.
std::string PodOfAddress(const RosterNode& member) {
  for (const std::string& address : member.addresses) {
    if (address.starts_with("decentd-")) return address.substr(0, address.find_first_of(".:"));
  }
  return "";
}

bool AnyHasKey(const std::vector<Roster>& rosters, const PublicKey& key) {
  return std::ranges::any_of(rosters,
                             [&](const Roster& one) { return one.FindKey(key).has_value(); });
}

std::vector<Roster> EarlierRostersOfPods(const fs::path& folder) {
  std::vector<Roster> rosters;
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(folder / "roster", ignored)) {
    if (!entry.path().filename().string().starts_with("earlier-")) continue;
    if (const absl::StatusOr<Roster> roster = LoadRoster(entry.path()); roster.ok()) {
      rosters.push_back(*roster);
    }
  }
  return rosters;
}

// As in KUBERNETES.md. One command can wait indefinitely for a claim that a pod holds.
std::string DeletionOfVolumes(const std::string& pod) {
  return Concat("'kubectl delete --wait=false pvc/identity-", pod, " pvc/data-", pod,
                "', then 'kubectl delete pod/", pod, "'");
}

}  // namespace

absl::StatusOr<PodRoster> PodRoster::Load(const fs::path& folder, std::vector<std::string> names) {
  const absl::StatusOr<Roster> loaded = LoadRoster(folder / kRosterOfPods);
  if (!loaded.ok() && !absl::IsNotFound(loaded.status())) return loaded.status();
  const std::optional<Roster> applied = loaded.ok() ? std::optional(*loaded) : std::nullopt;
  PodRoster self;
  self.folder_ = folder;
  self.names_ = std::move(names);
  RosterTarget& wanted = self.wanted_;
  for (size_t i = 0; i < self.names_.size(); ++i) {
    const std::string text = ReadTextFile(folder / "reports" / NameOfPod(i)).value_or("");
    wanted.nodes.push_back(self.reports_.emplace_back(ParsePodReport(text)).rosters);
  }
  const std::set<size_t> outside =
      applied ? self.Seat(applied->nodes()).removed : std::set<size_t>();
  std::vector<NodeRosters> of_members;
  for (size_t i = 0; i < wanted.nodes.size(); ++i) {
    if (!outside.contains(i)) of_members.push_back(wanted.nodes[i]);
  }
  const auto [newest, earlier] = LineageOf(of_members, applied);
  wanted.file = "the roster";
  wanted.stored = newest;
  wanted.seating = self.Seat(newest ? newest->nodes() : std::vector<RosterNode>());
  self.follows_pods_ = newest && (!applied || applied->cluster_id() != newest->cluster_id());
  // Some pods can have started with the stored rival of the same epoch.
  wanted.new_epoch = self.follows_pods_ && applied && applied->epoch() == newest->epoch();

  self.known_ = EarlierRostersOfPods(folder);
  self.known_.insert(self.known_.end(), earlier.begin(), earlier.end());
  if (applied) self.known_.push_back(*applied);
  if (newest) self.known_.push_back(*newest);
  self.new_ = wanted.seating.removed;
  for (const Roster& roster : self.known_) {
    const std::set<size_t> missing = self.Seat(roster.nodes()).removed;
    std::erase_if(self.new_, [&](size_t pod) { return !missing.contains(pod); });
  }
  return self;
}

// The address has priority, because a member's name can change, and a pod can lose its key.
Seating PodRoster::Seat(const std::vector<RosterNode>& members) const {
  const size_t pods = names_.size();
  const auto has_address = [&](size_t pod, const RosterNode& member) {
    return pod < pods && PodOfAddress(member) == NameOfPod(pod);
  };
  const auto has_key = [&](size_t pod, const RosterNode& member) {
    return pod < pods && reports_[pod].card && reports_[pod].card->key == member.key;
  };
  const auto has_name = [&](size_t pod, const RosterNode& member) {
    return pod < pods && PodOfAddress(member).empty() &&
           (member.name == NameOfPod(pod) || member.name == names_[pod]);
  };
  Seating seating = SeatMembers(members, pods, {has_address, has_key, has_name});
  for (const size_t pod : seating.removed) seating.nodes[pod].name = names_[pod];
  return seating;
}

bool PodRoster::IsRemoved(size_t pod) const {
  return wanted_.seating.removed.contains(pod) && !new_.contains(pod);
}

absl::Status PodRoster::AcceptKeys(const std::vector<std::string>& pods, const Context& context) {
  std::vector<std::string> lost;
  for (size_t i = 0; i < names_.size(); ++i) {
    const std::optional<RosterNode>& card = reports_[i].card;
    if (std::ranges::count(pods, NameOfPod(i)) > 0) {
      if (absl::Status status = AcceptKey(i, context); !status.ok()) return status;
    } else if (!seating().removed.contains(i) && card && card->key != seating().nodes[i].key) {
      lost.push_back(NameOfPod(i));
    }
  }
  if (lost.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Concat("the roster lacks the key of ", Join(lost, " and "),
             ". A pod creates a new key if it has lost its volume identity-POD.\n"
             "  Restore that volume, or repeat the command with: --accept-new-key ",
             Join(lost, " --accept-new-key ")));
}

absl::Status PodRoster::AcceptKey(size_t pod, const Context& context) {
  const std::string name = NameOfPod(pod);
  const auto& [card, rosters] = reports_[pod];
  if (!card)
    return absl::FailedPreconditionError(Concat("found no valid card in the log of ", name));
  if (new_.contains(pod)) return absl::OkStatus();
  RosterNode& entry = wanted_.seating.nodes[pod];
  if (!IsRemoved(pod) && entry.key == card->key) {  // as after an interrupted run
    context.Warn(Concat("the roster already has the present key of ", name));
    return absl::OkStatus();
  }
  // The key can have left the roster because it has leaked.
  if (AnyHasKey(known_, card->key)) {
    return absl::FailedPreconditionError(
        Concat("the key of ", name, " is not new, because a roster has had it. For a new key, run ",
               DeletionOfVolumes(name), ", and repeat the command"));
  }
  if (!rosters.adopted.empty()) {
    return absl::FailedPreconditionError(
        Concat(name, " still has the database of its former key, which a new key cannot use. Run ",
               DeletionOfVolumes(name), ", and repeat the command"));
  }
  if (wanted_.seating.removed.erase(pod) > 0) entry.addresses = card->addresses;
  entry.key = card->key;
  wanted_.new_members = true;
  context.err << "New key     " << name << ": " << card->key.Hex() << "\n";
  return absl::OkStatus();
}

absl::StatusOr<bool> PodRoster::AddNewPods() {
  for (const size_t pod : new_) {
    const absl::StatusOr<std::string> text = ReadTextFile(folder_ / "cards" / NameOfPod(pod));
    if (absl::IsNotFound(text.status())) return false;
    const absl::StatusOr<RosterNode> card = text.ok() ? ParseCard(*text) : text.status();
    if (!card.ok()) return card.status();
    wanted_.seating.nodes[pod] = *card;
    wanted_.seating.removed.erase(pod);
    wanted_.new_members = true;
  }
  return true;
}

void PodRoster::Adapt(const std::vector<PodMember>& members) {
  for (size_t i = 0; i < members.size(); ++i) {
    const auto& [name, family, has_model, role, is_listed] = members[i];
    RosterNode& entry = wanted_.seating.nodes[i];
    const bool answers = has_model && role != ModelRole::kEvaluator;
    const bool judges = has_model && role != ModelRole::kWorker;
    const bool has_roles = is_listed || answers != judges
                               ? entry.worker == answers && entry.evaluator == judges
                               : has_model == (entry.worker || entry.evaluator);
    const bool is_same =
        has_roles && name == entry.name && (family.empty() || family == entry.model_family);
    if (is_same || IsRemoved(i)) continue;
    entry.worker = answers;
    entry.evaluator = judges;
    entry.name = name;
    entry.model_family = family;
    wanted_.new_members = true;
  }
}

absl::Status PodRoster::Store(const std::vector<PodMember>& members, const PodChanges& changes,
                              const Context& context) {
  wanted_.rule = changes.rule;
  const absl::StatusOr<bool> has_cards = AddNewPods();
  if (!has_cards.ok()) return has_cards.status();
  if (absl::Status status = WriteLists(context); !status.ok()) return status;
  if (absl::Status status = WriteOwnKeys(); !status.ok()) return status;
  Adapt(members);
  // This error precedes the cards, and so each change.
  if (changes.same_image && UpgradesRoster(wanted_)) {
    return absl::FailedPreconditionError(
        Concat("the roster needs an upgrade to version ", kNewestRosterVersion,
               ", which an older image cannot read; name the image of this release with --image"));
  }
  if (!*has_cards) return absl::OkStatus();
  const absl::StatusOr<NextRoster> next = PlanNextRoster(wanted_);
  if (!next.ok()) return next.status();
  if (follows_pods_) {
    context.err << "Roster      continues from epoch " << wanted_.stored->epoch()
                << ", which the pods use, instead of the ConfigMap's\n";
  }
  if (wanted_.stored) context.err << DescribeChange(*wanted_.stored, next->roster, context.screen);
  for (const std::string& warning : next->warnings) context.Warn(warning);
  for (const std::string& warning : RuleWarnings(next->roster)) context.Warn(warning);
  return WriteRosters(next->roster);
}

absl::Status PodRoster::WriteRosters(const Roster& present) const {
  std::set<std::string> written = {present.cluster_id().Hex()};
  for (const Roster& roster : EarlierRostersOfPods(folder_))
    written.insert(roster.cluster_id().Hex());
  for (const Roster& roster : known_) {
    const std::string id = roster.cluster_id().Hex();
    if (!written.insert(id).second) continue;
    std::string file = folder_ / Concat("roster/earlier-", roster.epoch());
    if (Exists(file + ".yaml")) Append(file, "-", id.substr(0, 12));
    if (absl::Status status = ReplaceFile(file + ".yaml", RenderRoster(roster)); !status.ok()) {
      return status;
    }
  }
  // An unchanged roster keeps the operator's comments and addresses.
  const absl::StatusOr<Roster> stored = LoadRoster(folder_ / kRosterOfPods);
  if (stored.ok() && stored->cluster_id() == present.cluster_id()) return absl::OkStatus();
  return ReplaceFile(folder_ / kRosterOfPods, RenderRoster(present));
}

// For peers.own. The cards come from the pods' key files. A stopped pod keeps its line.
absl::Status PodRoster::WriteOwnKeys() const {
  const fs::path file = folder_ / "roster/own";
  std::string text = ReadTextFile(file).value_or("");
  for (size_t i = 0; i < names_.size(); ++i) {
    const auto card = ParseCard(ReadTextFile(folder_ / "cards" / NameOfPod(i)).value_or(""));
    const std::optional<RosterNode> pod = card.ok() ? *card : reports_[i].card;
    if (pod && text.find(pod->key.Hex()) == std::string::npos) Append(text, pod->key.Hex(), "\n");
  }
  return text.empty() ? absl::OkStatus() : ReplaceFile(file, text);
}

absl::Status PodRoster::WriteLists(const Context& context) const {
  std::string added, removed;
  for (size_t i = 0; i < names_.size(); ++i) {
    const std::string name = NameOfPod(i);
    if (new_.contains(i)) Append(added, name, "\n");
    if (!IsRemoved(i)) continue;
    Append(removed, name, "\n");
    context.Warn(Concat("a proposal has removed the node of ", name,
                        ", so it neither answers nor votes. To replace it, run ",
                        DeletionOfVolumes(name), ", and this command with --accept-new-key ",
                        name));
  }
  const absl::Status status = ReplaceFile(folder_ / "new", added);
  return status.ok() ? ReplaceFile(folder_ / "removed", removed) : status;
}

}  // namespace decentd::up
