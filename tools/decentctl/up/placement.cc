#include "tools/decentctl/up/placement.h"

#include <algorithm>

#include "node/config/roster_file.h"
#include "node/core/check.h"
#include "node/questions/asking/choice.h"
#include "tools/decentctl/up/next_roster.h"
#include "tools/decentctl/up/node_rosters.h"
#include "tools/decentctl/up/plan.h"
#include "tools/decentctl/view/roster_effects.h"

namespace decentd::up {
namespace {

bool HasModel(const Member& member) { return member.kind != Member::Kind::kWitness; }

// A model of the list that has no node yet.
struct Unplaced {
  Member member;
  std::string model, digest;
};

std::vector<Unplaced> ToPlace(const Site& site, const std::vector<Member>& listed) {
  std::vector<Unplaced> models;
  for (const Member& member : listed) {
    if (!HasModel(member)) continue;
    const NodeConfig config = ConfigWithOnly(member, 0).value();  // ParseMembers has checked it
    models.push_back({member, ListedModel(site, config), DigestOfModels(site, config)});
  }
  return models;
}

// Moves each model to the first free node that fits.
template <class Fits>
void PlaceWhere(std::vector<Unplaced>& models, std::vector<Member>& nodes, Fits fits) {
  for (auto model = models.begin(); model != models.end();) {
    size_t node = 0;
    while (node < nodes.size() && (HasModel(nodes[node]) || !fits(*model, node))) ++node;
    if (node == nodes.size()) {
      ++model;
      continue;
    }
    nodes[node] = model->member;
    model = models.erase(model);
  }
}

// `nodes`: one for each present node, with the models that stay.
std::vector<Member> WithNewModels(const Site& site, const std::vector<PresentNode>& present,
                                  const NameRecord& record, std::vector<Member> nodes,
                                  std::vector<Unplaced> models, bool separate_roles) {
  while (!nodes.empty() && !HasModel(nodes.back())) nodes.pop_back();
  const size_t count = models.size() + std::ranges::count_if(nodes, HasModel);
  nodes.resize(std::max(nodes.size(), NodesFor(count, site, separate_roles)));
  PlaceWhere(models, nodes, [&](const Unplaced& model, size_t node) {
    return node < present.size() && record.Gives(present[node].name, model.digest);
  });
  PlaceWhere(models, nodes, [&](const Unplaced&, size_t node) {
    return node >= present.size() || !present[node].removed;
  });
  PlaceWhere(models, nodes, [](const Unplaced&, size_t) { return true; });
  Require(models.empty(), "each model has a node");
  return nodes;
}

// A minority of the workers and a minority of the evaluators can then stop together, as in the
// paper. `join` advises the same witnesses. Containers and pods exist before their plan does.
std::vector<Member> WithWitnesses(const Site& site, std::vector<Member> nodes, size_t max_nodes) {
  const auto workers = std::ranges::count_if(nodes, &Member::answers);
  const auto evaluators = std::ranges::count_if(nodes, &Member::judges);
  if (site.containers || workers + evaluators > std::ranges::count_if(nodes, HasModel))
    return nodes;
  const auto advised = static_cast<size_t>(3 * ((workers - 1) / 2 + (evaluators - 1) / 2) + 1);
  nodes.resize(std::max(nodes.size(), std::min(advised, max_nodes)));
  return nodes;
}

struct StoredCouncil {
  Roster roster;
  NameRecord record;
  std::vector<PresentNode> nodes{};
};

absl::StatusOr<StoredCouncil> LoadStoredCouncil(Site site) {
  site.port_base = StoredPortBase(site);
  const absl::StatusOr<Roster> roster = LoadRoster(site.RosterFile());
  if (!roster.ok()) return roster.status();
  const Seating seating = SeatingOf(site, *roster);
  const auto record = LoadNameRecord(site, seating.nodes);
  if (!record.ok()) return record.status();
  StoredCouncil council{*roster, *record};
  const std::vector<RosterNode>& members = seating.nodes;
  for (size_t i = 0; i < members.size() || Exists(site.Config(i)); ++i) {
    const absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeConfig(site.Config(i));
    const NodeConfig config = loaded.value_or(LoadedNodeConfig{}).config;
    if (i >= members.size()) {
      council.nodes.push_back({config.name});
      continue;
    }
    // A mistake in the file must not remove the member.
    if (!loaded.ok() && Exists(site.Config(i))) return loaded.status();
    council.nodes.push_back({members[i].name, ListedModel(site, config),
                             record->Gives(members[i].name, DigestOfModels(site, config)) &&
                                 members[i].model_family.starts_with(ModelLabel(config)),
                             seating.removed.contains(i), RoleOfModels(config)});
  }
  return council;
}

// `name`: as in the list, or as in a choice of members.
absl::Status RemoveModel(const Site& site, const StoredCouncil& council, const std::string& name,
                         std::vector<Member>& nodes) {
  if (const auto listed = ParseMembers({name}, site, ProcessEnvironment()); listed.ok()) {
    const std::string model = ToPlace(site, *listed).front().model;
    std::optional<size_t> last;
    for (size_t i = 0; i < nodes.size(); ++i) {
      if (!HasModel(nodes[i]) || council.nodes[i].model != model) continue;
      if (last && nodes[*last].role != nodes[i].role) {
        return InvalidArgument("--remove: ", council.nodes[*last].name, " and ",
                               council.nodes[i].name,
                               " have this model in different roles; use a member's name");
      }
      last = i;
    }
    if (last) {
      nodes[*last] = Member();
      return absl::OkStatus();
    }
  }
  if (ContainsAny(name, {"://"})) {  // the URL can contain a password
    return InvalidArgument("--remove: no member has this model at this URL; use its name");
  }
  const absl::StatusOr<NodeIndex> member = FindWantedMember(council.roster, name);
  if (!member.ok()) return InvalidArgument("--remove: ", MessageOf(member.status()));
  nodes[member->value] = Member();
  return absl::OkStatus();
}

absl::StatusOr<std::vector<Member>> ChangeList(const Site& site, const StoredCouncil& council,
                                               const WantedModels& wanted) {
  std::vector<Member> nodes(council.nodes.size());
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (council.nodes[i].model.empty()) continue;
    nodes[i] = {.kind = Member::Kind::kUnchanged, .role = council.nodes[i].role};
  }
  for (const std::string& name : wanted.remove) {
    if (absl::Status gone = RemoveModel(site, council, name, nodes); !gone.ok()) return gone;
  }
  const size_t kept = std::ranges::count_if(nodes, HasModel);
  const auto added = ParseMembers(wanted.add, site, ProcessEnvironment(), kept);
  if (!added.ok()) return added.status();
  std::vector<Unplaced> models = ToPlace(site, *added);
  const bool separate_roles = HasSeparateRoles(council.roster.nodes());
  if (separate_roles) {
    for (Unplaced& one : models) one.member.role = ModelRole::kWorker;
  }
  // A repeated command changes nothing.
  for (size_t i = 0; i < nodes.size(); ++i) {
    if (!nodes[i].answers()) continue;
    std::erase_if(models, [&](const Unplaced& one) { return one.model == council.nodes[i].model; });
  }
  nodes = WithNewModels(site, council.nodes, council.record, nodes, models, separate_roles);
  if (std::ranges::none_of(nodes, &Member::answers)) {
    return InvalidArgument("--remove would leave no ", separate_roles ? "worker" : "model",
                           "; name another one with --add");
  }
  if (std::ranges::none_of(nodes, &Member::judges)) {
    return InvalidArgument(
        "--remove would leave no evaluator; repeat the list of models with another --evaluator");
  }
  return nodes;
}

}  // namespace

std::string ListedModel(const Site& site, const NodeConfig& config) {
  const std::string label = ModelLabel(config);
  const auto servers = ServersOf(config);
  const bool is_local = !servers.empty() && LocalModelOf(*servers.front(), site);
  return label.empty() || is_local ? label : ModelAndPlace(config);
}

std::vector<Member> PlaceModels(const Site& site, const std::vector<PresentNode>& present,
                                const NameRecord& record, const std::vector<Member>& listed) {
  std::vector<Unplaced> models = ToPlace(site, listed);
  std::vector<Member> nodes(present.size());
  for (const bool confirmed : {true, false}) {
    for (const bool in_any_role : {false, true}) {
      PlaceWhere(models, nodes, [&](const Unplaced& model, size_t node) {
        // On one machine, equal models stay in their order, and so keep their API keys.
        const bool is_due = !site.containers || present[node].confirmed == confirmed;
        return is_due && present[node].model == model.model &&
               (in_any_role || present[node].role == model.member.role);
      });
    }
  }
  const bool separate_roles = std::ranges::count(listed, ModelRole::kEvaluator, &Member::role) > 0;
  return WithNewModels(site, present, record, nodes, models, separate_roles);
}

absl::StatusOr<std::vector<Member>> PlaceInCouncil(const Site& site, const WantedModels& wanted) {
  const bool changes = !wanted.add.empty() || !wanted.remove.empty();
  auto listed = ParseLists(wanted.list, wanted.evaluators, site, ProcessEnvironment());
  if (!listed.ok() || (listed->empty() && !changes)) return listed;
  if (!Exists(site.CompleteFile())) {
    if (!wanted.remove.empty()) return InvalidArgument("--remove: this folder has no council");
    if (changes) return ParseMembers(wanted.add, site, ProcessEnvironment());
    return WithWitnesses(site, *listed, kMaxMembers);
  }
  const absl::StatusOr<StoredCouncil> council = LoadStoredCouncil(site);
  if (!council.ok()) return absl::FailedPreconditionError(MessageOf(council.status()));
  const absl::StatusOr<std::vector<Member>> nodes =
      changes ? ChangeList(site, *council, wanted)
              : PlaceModels(site, council->nodes, council->record, *listed);
  if (!nodes.ok()) return nodes.status();
  // A council that has separate roles without these witnesses does not grow by itself.
  const Roster& stored = council->roster;
  const bool lacks_them = HasSeparateRoles(stored.nodes()) && MissingWitnesses(stored) > 0;
  return WithWitnesses(site, *nodes, lacks_them ? stored.nodes().size() : kMaxMembers);
}

}  // namespace decentd::up
