#include "tools/decentctl/up/pods.h"

#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "tools/decentctl/up/key_servers.h"
#include "tools/decentctl/up/model_check.h"
#include "tools/decentctl/up/placement.h"
#include "tools/decentctl/up/plan.h"
#include "tools/decentctl/up/pod_roster.h"

namespace decentd::up {
namespace {

constexpr const char* kKeyInPod = "/run/decentd/model_api_key";  // as in statefulset.yaml

struct Pod {
  fs::path folder;
  std::string name;

  std::string File(std::string_view ending) const {
    return folder / "models" / Concat(name, ending);
  }
  std::string Read(std::string_view ending) const {
    return ReadTextFile(File(ending)).value_or("");
  }
  NodeConfig Config() const { return ConfigWithOnly(Read(".yaml"), 0).value_or(NodeConfig{}); }
  std::string MemberName() const { return Read(".name").empty() ? name : Read(".name"); }
};

// Adds the model to `hosted` if it is new, and if this machine can test it.
absl::Status GiveModel(const Pod& pod, Member member, std::vector<NodeConfig>& hosted) {
  const absl::StatusOr<NodeConfig> wanted = ConfigWithOnly(member, 0);
  if (!wanted.ok()) return wanted.status();
  const NodeConfig stored = pod.Config();
  const auto servers = ServersOf(*wanted), before = ServersOf(stored);
  // A stored key goes only to the server that it was given for.
  const bool same_server = !before.empty() && before.front()->url == member.url;
  const std::string old_key = same_server ? pod.Read(".key") : "";
  const absl::StatusOr<std::string> given =
      servers.empty() ? "" : ResolveApiKey(*servers.front(), ProcessEnvironment());
  if (!given.ok() && old_key.empty()) return given.status();
  const std::string key = given.value_or("").empty() ? old_key : std::string(Trim(*given));
  if (!key.empty() && member.key_env.empty()) member.key_env = kSharedKey;

  const bool is_new =
      ModelAndPlace(*wanted) != ModelAndPlace(stored) || member.role != RoleOfModels(stored);
  if ((is_new || key != old_key) && given.ok() && member.kind == Member::Kind::kProvider &&
      member.url.starts_with("https://")) {
    hosted.push_back(*wanted);
  }
  absl::Status status = ReplaceFile(pod.File(".key"), key);
  if (is_new || key.empty() != old_key.empty()) {  // else the operator's settings remain
    status.Update(ReplaceFile(pod.File(".yaml"), ModelsSection(member, kKeyInPod)));
  }
  return status;
}

// Gives the pods their models and their names. Without `listed` models, the stored ones remain.
absl::Status GiveModels(const Site& site, const std::vector<Pod>& pods, const PodRoster& roster,
                        const std::vector<Member>& listed, std::vector<NodeConfig>& hosted) {
  NameRecord record(ReadTextFile(NamesFile(site)).value_or(""));
  std::vector<PresentNode> present;
  std::vector<NodeToName> names;
  for (const RosterNode& guest : roster.seating().guests) record.Retire({.member = guest.name});
  for (size_t i = 0; i < pods.size(); ++i) {
    const RosterNode& node = roster.seating().nodes[i];
    present.push_back({.name = node.name,
                       .model = ListedModel(site, pods[i].Config()),
                       .removed = roster.IsRemoved(i),
                       .role = RoleOfModels(pods[i].Config())});
    record.RenewDigest(site, pods[i].Config());
    names.push_back({{.member = node.name}});
    if (!node.worker && !node.evaluator) continue;
    record.Adopt({DigestOfModels(site, pods[i].Config()), node.name, node.model_family});
    names.back().family = node.model_family;
  }
  std::vector<Member> members = PlaceModels(site, present, record, listed);
  members.resize(pods.size());
  for (size_t i = 0; i < pods.size(); ++i) {
    const absl::Status given =
        listed.empty() ? absl::OkStatus() : GiveModel(pods[i], members[i], hosted);
    if (!given.ok()) return InvalidArgument("model ", members[i].model, ": ", MessageOf(given));
    const std::string model = ListedModel(site, pods[i].Config());
    if (roster.IsRemoved(i) && !model.empty() && model != present[i].model) {
      return absl::FailedPreconditionError(
          Concat(members[i].model, " needs ", pods[i].name, ", whose node a proposal has removed; ",
                 "omit this model, or add --accept-new-key ", pods[i].name));
    }
    names[i].digest = DigestOfModels(site, pods[i].Config());
    names[i].label = ModelLabel(pods[i].Config());
  }
  record.Assign(names);
  absl::Status status = ReplaceFile(NamesFile(site), record.Text());
  for (size_t i = 0; i < pods.size(); ++i) {
    status.Update(ReplaceFile(pods[i].File(".name"), names[i].member));
    status.Update(ReplaceFile(pods[i].File(".family"), names[i].family));
  }
  return status;
}

// Refuses a key that only other servers have received, and stores the record.
absl::Status RecordKeyServers(const Site& site, const std::vector<Pod>& pods,
                              const std::vector<Member>& members, bool reuse_keys) {
  ContainerKeyServers servers(site);
  for (const Pod& pod : pods) servers.AddStored(pod.Config(), pod.Read(".key"));
  const std::string moves = servers.AddGiven(members);
  if (!moves.empty() && !reuse_keys) return RefuseKeyMoves(moves, "add --reuse-keys");
  const FileChange record = servers.Record();
  return record.content.empty() ? absl::OkStatus() : ReplaceFile(record.path, record.content);
}

}  // namespace

absl::Status SetUpPods(const fs::path& folder, const PodChanges& changes, const Context& context) {
  Site site{};
  site.common = folder / "models";
  site.containers = true;
  const auto members = ParseLists(changes.models, changes.evaluators, site, ProcessEnvironment());
  if (!members.ok()) return members.status();
  for (size_t i = 0; i < members->size(); ++i) {
    const Member& member = (*members)[i];
    if (member.kind == Member::Kind::kLocal ||
        ContainsAny(member.url, {"//host.docker.internal"})) {
      return InvalidArgument(
          "model ", i + 1,
          ": pods cannot reach a model on this machine; name a server in the cluster, such as "
          "NAME@http://SERVICE.NAMESPACE:PORT/v1");
    }
  }
  std::vector<Pod> pods;
  std::vector<std::string> names;
  for (size_t i = 0;; ++i) {
    const Pod pod{folder, NameOfPod(i)};
    if (!Exists(pod.File(".yaml"))) break;
    pods.push_back(pod);
    names.push_back(pod.MemberName());
  }
  if (pods.empty() || pods.size() < changes.models.size() + changes.evaluators.size()) {
    return InvalidArgument(folder.string(), " lacks the files of a pod; use deploy/kubernetes/up");
  }
  absl::StatusOr<PodRoster> roster = PodRoster::Load(folder, names);
  absl::Status status =
      roster.ok() ? roster->AcceptKeys(changes.new_keys, context) : roster.status();
  std::vector<NodeConfig> hosted;
  if (status.ok()) status = RecordKeyServers(site, pods, *members, changes.reuse_keys);
  if (status.ok()) status = GiveModels(site, pods, *roster, *members, hosted);
  if (!status.ok()) return status;
  if (!changes.test) hosted.clear();
  RosterNode alone;
  alone.name = NameOfNode(0);
  status = TestModels(hosted, Roster(1, {alone}, NewRosterParameters()), context);
  if (!status.ok()) return status;
  std::vector<PodMember> entries;
  for (const Pod& pod : pods) {
    entries.push_back({pod.MemberName(), pod.Read(".family"), !pod.Read(".yaml").empty(),
                       RoleOfModels(pod.Config()), /*is_listed=*/!changes.models.empty()});
  }
  return roster->Store(entries, changes, context);
}

}  // namespace decentd::up
