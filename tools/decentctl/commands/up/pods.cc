#include "tools/decentctl/commands/up/pods.h"

#include <algorithm>
#include <optional>

#include "node/config/card.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "tools/decentctl/commands/up/model_check.h"
#include "tools/decentctl/commands/up/plan.h"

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
};

// Adds the model to `hosted` if it is new, and if this machine can test it.
absl::Status GiveModel(const Pod& pod, Member member, std::vector<NodeConfig>& hosted) {
  if (member.kind == Member::Kind::kLocal || ContainsAny(member.url, {"//host.docker.internal"})) {
    return InvalidArgument(
        "pods cannot reach a model on this machine; name a server in the cluster, such as "
        "NAME@http://SERVICE.NAMESPACE:PORT/v1");
  }
  const absl::StatusOr<NodeConfig> wanted = ConfigWithOnly(member, 0);
  if (!wanted.ok()) return wanted.status();
  const NodeConfig stored = ConfigWithOnly(pod.Read(".yaml"), 0).value_or(NodeConfig{});
  const auto servers = ServersOf(*wanted), before = ServersOf(stored);
  // A stored key goes only to the server that it was given for.
  const bool same_server = !before.empty() && before.front()->url == member.url;
  const std::string old_key = same_server ? pod.Read(".key") : "";
  const absl::StatusOr<std::string> given =
      servers.empty() ? "" : ResolveApiKey(*servers.front(), ProcessEnvironment());
  if (!given.ok() && old_key.empty()) return given.status();
  const std::string key = given.value_or("").empty() ? old_key : std::string(Trim(*given));
  if (!key.empty() && member.key_env.empty()) member.key_env = kSharedKey;

  const bool is_new = ModelAndPlace(*wanted) != ModelAndPlace(stored);
  if ((is_new || key != old_key) && given.ok() && member.kind == Member::Kind::kProvider &&
      member.url.starts_with("https://")) {
    hosted.push_back(*wanted);
  }
  absl::Status status = ReplaceFile(pod.File(".key"), key);
  if (is_new || key.empty() != old_key.empty()) {  // else the operator's settings remain
    status.Update(ReplaceFile(pod.File(".yaml"), ModelsSection(member, kKeyInPod)));
  }
  if (is_new || pod.Read(".family").empty()) {
    status.Update(ReplaceFile(pod.File(".family"), FamilyAfter(*wanted, {stored})));
  }
  return status;
}

absl::Status AdaptRoster(const fs::path& folder, const std::vector<Pod>& pods) {
  const fs::path file = folder / "roster/roster.yaml";
  const absl::StatusOr<Roster> loaded = LoadRoster(file);
  if (!loaded.ok() && !absl::IsNotFound(loaded.status())) return loaded.status();
  const std::optional<Roster> stored = loaded.ok() ? std::optional(*loaded) : std::nullopt;
  std::vector<RosterNode> nodes = stored ? stored->nodes() : std::vector<RosterNode>();
  bool changed = false;
  for (const Pod& pod : pods) {
    auto node = std::ranges::find(nodes, pod.name, &RosterNode::name);
    if (node == nodes.end()) {
      const absl::StatusOr<std::string> text = ReadTextFile(folder / "cards" / pod.name);
      if (absl::IsNotFound(text.status())) return absl::OkStatus();
      const absl::StatusOr<RosterNode> card = text.ok() ? ParseCard(*text) : text.status();
      if (!card.ok()) return card.status();
      node = nodes.insert(node, *card);
      changed = true;
    }
    const bool has_model = !pod.Read(".yaml").empty();
    const std::string family = pod.Read(".family");
    if (has_model == (node->worker || node->evaluator) &&
        (family.empty() || family == node->model_family)) {
      continue;
    }
    node->worker = node->evaluator = has_model;
    node->model_family = family;
    changed = true;
  }
  if (!changed) return absl::OkStatus();
  const uint32_t epoch = stored ? stored->epoch() : 0;
  const absl::StatusOr<Roster> next = MakeRoster(epoch + 1, nodes, NextParameters(stored, nodes));
  absl::Status status = next.status();
  if (status.ok() && stored) {
    status = ReplaceFile(folder / Concat("roster/earlier-", epoch, ".yaml"), RenderRoster(*stored));
  }
  return status.ok() ? ReplaceFile(file, RenderRoster(*next)) : status;
}

}  // namespace

absl::Status SetUpPods(const fs::path& folder, const std::vector<std::string>& models, bool test,
                       const Context& context) {
  Site site{};
  site.containers = true;
  const auto members = ParseMembers(models, site, ProcessEnvironment());
  if (!members.ok()) return members.status();
  std::vector<Pod> pods;
  std::vector<NodeConfig> hosted;
  for (size_t i = 0;; ++i) {
    const Pod pod{folder, Concat("decentd-", i)};
    if (!Exists(pod.File(".yaml"))) break;
    pods.push_back(pod);
    if (models.empty()) continue;
    absl::Status status = GiveModel(pod, i < models.size() ? (*members)[i] : Member{}, hosted);
    if (!status.ok()) return InvalidArgument("model ", i + 1, ": ", MessageOf(status));
  }
  if (pods.empty() || pods.size() < models.size()) {
    return InvalidArgument(folder.string(), " lacks the files of a pod; use deploy/kubernetes/up");
  }
  if (!test) hosted.clear();
  RosterNode alone;
  alone.name = NameOfNode(0);
  const absl::Status status =
      TestModels(hosted, Roster(1, {alone}, NewRosterParameters()), context);
  return status.ok() ? AdaptRoster(folder, pods) : status;
}

}  // namespace decentd::up
