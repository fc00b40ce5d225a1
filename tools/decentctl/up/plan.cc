#include "tools/decentctl/up/plan.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "crypto/keyfile.h"
#include "node/config/client_config.h"
#include "node/config/files.h"
#include "node/config/key_file.h"
#include "node/config/node_template.h"
#include "node/config/roster_file.h"
#include "tools/decentctl/cluster/find_program.h"
#include "tools/decentctl/up/common_files.h"
#include "tools/decentctl/up/earlier_prices.h"
#include "tools/decentctl/up/inherited_settings.h"
#include "tools/decentctl/up/name_record.h"
#include "tools/decentctl/up/next_roster.h"
#include "tools/decentctl/up/node_text.h"
#include "tools/decentctl/up/own_limits.h"
#include "tools/decentctl/up/yaml_edit.h"

namespace decentd::up {
namespace {

constexpr const char* kEarlierRosters = "rosters";

class Planner {
 public:
  explicit Planner(const Site& site)
      : site_(site), moved_(!site.containers && site.port_base != StoredPortBase(site)) {}

  absl::StatusOr<Plan> Run(const std::vector<Member>& members, const WantedRules& rules) {
    if (Exists(site_.CompleteFile())) {
      absl::StatusOr<Roster> stored = LoadRoster(site_.RosterFile());
      if (!stored.ok()) return stored.status();
      absl::StatusOr<Roster> applied =
          Exists(site_.AppliedRosterFile()) ? LoadRoster(site_.AppliedRosterFile()) : stored;
      if (!applied.ok()) return applied.status();
      before_ = *applied;
      seating_ = SeatingOf(site_, *stored);
      entries_ = seating_.nodes;
      stored_ = *std::move(stored);
    } else if (Exists(site_.Config(0)) || Exists(site_.Folder(0) / "identity.binding")) {
      return absl::FailedPreconditionError(Concat(
          site_.Folder(0).string(), " contains a node, but ", site_.CompleteFile().string(),
          " is missing; restore the council's files, delete the nodes, or choose another --dir"));
    }
    if (!members.empty()) {
      new_members_ = members.size() != entries_.size();
      entries_.resize(members.size());
    }
    for (size_t i = 0; i < entries_.size(); ++i) {
      const bool stays = members.empty() || members[i].kind == Member::Kind::kUnchanged;
      const Member* member = stays ? nullptr : &members[i];
      absl::Status status = PlanConfig(i, member, rules.upgrade);
      if (status.ok()) status = PlanEntry(i, member);
      if (!status.ok()) return status;
    }
    if (absl::Status status = PlanOwnPeers(); !status.ok()) return status;
    if (absl::Status status = PlanNames(); !status.ok()) return status;
    const absl::StatusOr<NextRoster> next = PlanNextRoster(Target(rules));
    if (!next.ok()) return next.status();
    const Roster& roster = next->roster;
    replaced_ = next->replaced;
    std::vector<std::string> warnings = next->warnings;
    for (const size_t node : seating_.removed) {
      warnings.push_back(Concat("a proposal has removed the node of the container ",
                                NameOfNode(node), ", so it neither answers nor votes"));
    }
    if (!stored_ || !replaced_.empty() || moved_) PlanRosterFiles(roster);
    Write(site_.AppliedRosterFile(), RenderRoster(roster));
    if (absl::Status status = PlanClient(); !status.ok()) return status;
    Write(site_.CompleteFile(), "");
    return Plan{roster, std::move(nodes_), std::move(keys_), std::move(files_), before_, warnings};
  }

 private:
  RosterTarget Target(const WantedRules& rules) const {
    RosterTarget target{.file = site_.RosterFile(),
                        .stored = stored_,
                        .applied = before_,
                        .seating = {entries_, seating_.removed, seating_.guests},
                        .new_members = new_members_,
                        .new_epoch = new_names_,
                        .new_addresses = moved_,
                        .upgrade = rules.upgrade,
                        .rule = rules.rule};
    // Only nodes in containers have roster files of their own, which a proposal replaces.
    const bool stays = stored_ && stored_->cluster_id() == before_->cluster_id() && !new_members_ &&
                       !new_names_ && !UpgradesRoster(target) && !rules.rule;
    if (stays && !site_.containers) return target;
    for (size_t i = 0; i < nodes_.size(); ++i) {
      const NodeConfig& config = nodes_[i].config;
      const fs::path data =
          site_.containers ? Site::DataVolume(i) : fs::path(config.data_directory);
      target.nodes.push_back(ReadNodeRosters(config.roster, data));
    }
    return target;
  }

  bool IsRemoved(size_t node) const { return seating_.removed.contains(node); }

  void Write(const fs::path& path, const std::string& content) {
    const absl::StatusOr<std::string> present = ReadTextFile(path);
    if (!present.ok() || *present != content) files_.push_back({path, content});
  }

  void KeepCopy(const std::string& path, const std::string& content) {
    int number = 1;
    while (Exists(Concat(path, ".", number))) ++number;
    Write(Concat(path, ".", number), content);
  }

  // A node that left the council earlier returns with its key and its rounds.
  bool Joins(size_t node) const { return node >= seating_.nodes.size(); }

  absl::Status PlanConfig(size_t node, const Member* member, bool upgrade) {
    const std::string path = site_.Config(node);
    PlannedNode& planned = nodes_.emplace_back();
    std::string text;
    const auto use = [&](const absl::StatusOr<std::string>& next) {
      auto loaded = next.ok() ? ParseNodeConfig(*next, path) : next.status();
      if (!loaded.ok()) return loaded.status();
      text = *next;
      planned.config = std::move(loaded->config);
      return absl::OkStatus();
    };
    const bool is_new = member != nullptr && !Exists(path);
    absl::Status status = use(is_new ? ConfigWithoutModels(site_, node) : ReadTextFile(path));
    if (status.ok() && !site_.containers && (moved_ || Joins(node))) {
      status = use(WithPortsOf(site_, text, planned.config, node));
    }
    if (status.ok() && member != nullptr) {
      const absl::StatusOr<NodeConfig> wanted = ConfigWithOnly(*member, node);
      if (!wanted.ok()) return wanted.status();
      planned.new_model = ModelAndPlace(*wanted) != ModelAndPlace(planned.config) ||
                          member->role != RoleOfModels(planned.config);
      planned.new_key = !planned.new_model && NeedsOtherKey(*member, planned.config);
      const std::string key_file = site_.containers ? site_.SecretInNode(kModelKeySecret) : "";
      if (planned.new_key) {
        status = use(WithKeyOf(*member, key_file, text, path, planned.config));
      } else if (planned.new_model) {
        if (!is_new) KeepCopy(path, text);
        const Member priced = WithEarlierPrices(*member, *wanted, site_, node);
        status = use(WithSection(text, path, "models", ModelsSection(priced, key_file)));
      }
      if (planned.new_model && member->kind == Member::Kind::kScripted) {
        status.Update(PlanScript(node, *member));
      }
    }
    if (status.ok() && !site_.containers && (is_new || upgrade)) {
      status = use(WithOwnLimits(text, path));
    }
    // In containers, clients reach only the first node.
    if (status.ok() && !site_.containers && Joins(node)) {
      status = use(WithInheritedSettings({path, text, planned.config}, staying_));
      status.Update(PlanAccessKeys(planned.config));
    }
    if (!Joins(node)) staying_.push_back({path, text, planned.config});
    texts_.push_back(text);
    return status;
  }

  // A copy, because an installation can move.
  absl::Status PlanScript(size_t node, const Member& member) {
    const absl::StatusOr<std::string> path = FindSharedFile(Concat("examples/", kScriptFile));
    const absl::StatusOr<std::string> script = path.ok() ? ReadTextFile(*path) : path.status();
    if (!script.ok()) return script.status();
    // A member with a changed model gets a new name, which the script does not know.
    // The script's dave lies. As an evaluator, it would be a second faulty one in a drill.
    const std::string role = member.answers() ? NameOfNode(node) : "evaluator";
    Write(site_.Folder(node) / kScriptFile, Concat(*script, "\nrole: ", role, "\n"));
    return absl::OkStatus();
  }

  absl::Status PlanEntry(size_t node, const Member* member) {
    RosterNode& entry = entries_[node];
    const NodeConfig& config = nodes_[node].config;
    if (moved_ || Joins(node)) entry.addresses = {site_.PeerAddress(node)};
    if (member == nullptr) return absl::OkStatus();
    PublicKey key;
    if (Exists(config.identity_key) || Exists(site_.Folder(node) / "identity.binding")) {
      const absl::StatusOr<KeyFileInfo> stored = ReadKeyFileInfo(config.identity_key);
      if (!stored.ok()) return stored.status();
      key = stored->public_key;
    } else {
      keys_.push_back({site_.Folder(node) / "identity.key", NewEd25519Signer(),
                       site_.secrets.empty() ? "" : site_.SecretFile(node, kPassphraseSecret)});
      key = keys_.back().identity->public_key();
    }
    if (IsRemoved(node)) {
      // The reason can be a leaked key, so the node returns only with a new one.
      if (Exists(config.identity_key)) return CheckStaysRemoved(node, *member);
      seating_.removed.erase(node);
    }
    if (key == entry.key && !nodes_[node].new_model) return absl::OkStatus();
    new_members_ = true;
    entry.name = config.name;
    entry.key = key;
    entry.worker = member->answers();
    entry.evaluator = member->judges();
    return absl::OkStatus();
  }

  absl::Status CheckStaysRemoved(size_t node, const Member& member) const {
    if (!nodes_[node].new_model || member.kind == Member::Kind::kWitness) return absl::OkStatus();
    return absl::FailedPreconditionError(
        Concat(member.model, " needs the container ", NameOfNode(node),
               ", whose node a proposal has removed; omit this model, or follow 'Replace a node' "
               "in docs/operate/COMPOSE.md"));
  }

  // Also replaces the keys of a returning node, because they can have been revoked.
  absl::Status PlanAccessKeys(NodeConfig& joining) {
    const NodeYaml* source = SourceOfApiKeys(staying_);
    if (source == nullptr) return absl::OkStatus();
    const std::string& file = source->config.http.access_file;
    const bool needs_file = !file.empty() || source->config.http.always_needs_key;
    if (!needs_file && joining.http.access_file.empty()) return absl::OkStatus();
    const absl::StatusOr<std::string> keys = file.empty() ? std::string() : ReadTextFile(file);
    if (!keys.ok()) return keys.status();
    joining.http.access_file = AccessFileOf(joining);
    Write(joining.http.access_file, *keys);
    return absl::OkStatus();
  }

  // Not from the roster, in which a proposal can give a node's place to another operator.
  std::optional<PublicKey> KeyInFolder(size_t node) const {
    const auto planned =
        std::ranges::find(keys_, site_.Folder(node) / "identity.key", &PlannedKey::path);
    if (planned != keys_.end()) return planned->identity->public_key();
    const absl::StatusOr<KeyFileInfo> stored = ReadKeyFileInfo(nodes_[node].config.identity_key);
    return stored.ok() ? std::optional(stored->public_key) : std::nullopt;
  }

  // Only adds keys, because the operator can list further nodes.
  absl::Status PlanOwnPeers() {
    std::vector<std::optional<PublicKey>> keys;
    keys.reserve(nodes_.size());
    for (size_t i = 0; i < nodes_.size(); ++i) {
      keys.push_back(IsRemoved(i) ? std::nullopt : KeyInFolder(i));
    }
    for (size_t i = 0; i < nodes_.size(); ++i) {
      std::vector<PublicKey>& own = nodes_[i].config.own_peers;
      std::vector<std::string> missing;
      for (const std::optional<PublicKey>& key : keys) {
        if (!key || key == keys[i] || std::ranges::count(own, *key) > 0) continue;
        own.push_back(*key);
        missing.push_back(key->Hex());
      }
      if (missing.empty()) continue;
      absl::StatusOr<std::string> text =
          WithItems(texts_[i], site_.Config(i), "peers", "own", missing);
      if (!text.ok()) return text.status();
      texts_[i] = *std::move(text);
    }
    return absl::OkStatus();
  }

  absl::Status PlanNames() {
    Site before = site_;
    before.port_base = StoredPortBase(site_);
    auto record = LoadNameRecord(before, seating_.nodes);
    if (!record.ok()) return record.status();
    for (const RosterNode& guest : seating_.guests) record->Retire({.member = guest.name});
    std::vector<NodeToName> names;
    for (size_t i = 0; i < nodes_.size(); ++i) {
      const NodeConfig& config = nodes_[i].config;
      names.push_back({{DigestOfModels(site_, config), entries_[i].name, entries_[i].model_family},
                       ModelLabel(config)});
    }
    record->Assign(names);
    for (size_t i = 0; i < nodes_.size(); ++i) {
      RosterNode& entry = entries_[i];
      const bool differs = entry.name != names[i].member || entry.model_family != names[i].family;
      new_names_ |= differs && !IsRemoved(i);
      entry.name = names[i].member;
      entry.model_family = names[i].family;
      absl::StatusOr<std::string> text = texts_[i];
      if (std::exchange(nodes_[i].config.name, entry.name) != entry.name) {
        text = WithSetting(texts_[i], site_.Config(i), {}, "name", entry.name);
      }
      if (!text.ok()) return text.status();
      Write(site_.Config(i), *text);
    }
    if (before_ && !Exists(NamesFile(site_))) {
      Write(site_.common / kRosterOfOldHooks, RenderRoster(*before_));
    }
    Write(NamesFile(site_), record->Text());
    return absl::OkStatus();
  }

  void PlanRosterFiles(const Roster& roster) {
    const std::string text = RenderRoster(roster);
    if (!site_.containers) AddEarlierRosters(site_.RosterFile(), replaced_, files_);
    Write(site_.RosterFile(), text);
    for (size_t i = 0; i < nodes_.size(); ++i) {
      if (!IsRemoved(i) && nodes_[i].config.roster != site_.RosterFile())
        Write(site_.Folder(i) / "roster.yaml", text);
    }
  }

  std::vector<std::string> ClientAddresses() const {
    if (site_.containers) return {Concat("127.0.0.1:", site_.client_port)};
    std::vector<std::string> addresses;
    for (const PlannedNode& node : nodes_) {
      addresses.push_back(node.config.http.listen);
    }
    return addresses;
  }

  absl::Status PlanClient() {
    ClientConfig client;
    if (stored_ && Exists(site_.ClientFile())) {
      const absl::StatusOr<std::string> text = ReadTextFile(site_.ClientFile());
      // Without a folder, the paths stay relative.
      auto loaded = text.ok() ? ParseClientConfig(*text, "client.yaml") : text.status();
      if (!loaded.ok()) return loaded.status();
      client = std::move(loaded->config);
      const bool other_port = site_.containers && client.nodes != ClientAddresses();
      if (replaced_.empty() && !moved_ && !other_port) return absl::OkStatus();
    } else {
      client.roster = site_.client.parent_path() == site_.common ? "../roster.yaml" : "roster.yaml";
      if (!site_.secrets.empty()) client.api_key_file = "../secrets/api_key";
      const fs::path key = site_.client / client.key;
      if (!Exists(key)) keys_.push_back({key, NewEd25519Signer()});
    }
    client.nodes = ClientAddresses();
    for (const Roster& earlier : replaced_) {
      const std::string name = Concat(kEarlierRosters, "/", earlier.epoch(), ".yaml");
      client.earlier_rosters.push_back(name);
      Write(site_.client / name, RenderRoster(earlier));
    }
    Write(site_.ClientFile(), RenderClientConfig(client));
    return absl::OkStatus();
  }

  const Site& site_;
  const bool moved_;  // to another port base
  bool new_members_ = false;
  bool new_names_ = false;  // an edit of node.yaml can change a name, but leaves the rules
  std::optional<Roster> stored_, before_;
  std::vector<Roster> replaced_;  // ascending by epoch
  Seating seating_;               // of the stored roster
  std::vector<RosterNode> entries_;
  std::vector<PlannedNode> nodes_;
  std::vector<std::string> texts_;  // each node.yaml, until it has its name
  std::vector<NodeYaml> staying_;
  std::vector<PlannedKey> keys_;
  std::vector<FileChange> files_;
};

}  // namespace

absl::StatusOr<std::string> Plan::TextOf(const fs::path& path) const {
  const auto change = std::ranges::find(files, path, &FileChange::path);
  if (change != files.end()) return change->content;
  return ReadTextFile(path);
}

void Plan::Set(FileChange change) {
  const auto earlier = std::ranges::find(files, change.path, &FileChange::path);
  if (earlier == files.end()) {
    files.insert(files.begin(), std::move(change));
  } else {
    *earlier = std::move(change);
  }
}

std::string ModelAndPlace(const NodeConfig& config) {
  const auto servers = ServersOf(config);
  const auto agents = AgentsOf(config);
  std::string label = ModelLabel(config);
  if (label.starts_with("ollama/") && label.ends_with(":latest")) label.erase(label.rfind(':'));
  return Concat(label, "@", servers.empty() ? "" : servers.front()->url,
                agents.empty() ? "" : agents.front()->command.front());
}

int StoredPortBase(const Site& site) {
  const absl::StatusOr<LoadedNodeConfig> first = LoadNodeConfig(site.Config(0));
  return first.ok() ? PortBaseOf(first->config, 0) : kDefaultPortBase;
}

absl::StatusOr<Plan> MakePlan(const Site& site, const std::vector<Member>& members,
                              const WantedRules& rules) {
  return Planner(site).Run(members, rules);
}

}  // namespace decentd::up
