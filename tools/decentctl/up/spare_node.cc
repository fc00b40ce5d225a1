#include "tools/decentctl/up/spare_node.h"

#include <string>

#include "tools/decentctl/up/inherited_settings.h"

namespace decentd::up {
namespace {

constexpr size_t kSpareNode = 3;  // as in compose.yaml

// The earlier node.yaml. It is empty after the node has served the first node's clients.
fs::path KeptConfigOfSpare(const Site& site) {
  return site.Folder(kSpareNode) / "node.yaml.unpublished";
}

absl::Status PlanKeysOfSpareNode(const Site& site, Plan& plan) {
  const auto& http = plan.nodes.front().config.http;
  if (!http.tls_key.empty() || fs::path(http.api_keys_file) != site.SecretFile(0, "api_keys")) {
    return InvalidArgument(
        "DECENTD_SPARE_PORT: alice has TLS or another file in http.api_keys, which setup does not "
        "copy; remove this line from .env, and publish another node yourself");
  }
  for (const char* name : {"api_keys", "access.keys"}) {
    const fs::path copy = site.Folder(kSpareNode) / name;
    const absl::StatusOr<std::string> keys = plan.TextOf(site.Folder(0) / name);
    if (!keys.ok() && !absl::IsNotFound(keys.status())) return keys.status();
    if (keys.ok() || Exists(copy)) plan.Set({copy, keys.value_or(""), /*secret=*/true});
  }
  return absl::OkStatus();
}

}  // namespace

bool ServesAsSpare(const Site& site, size_t node, const Plan& plan) {
  return node == kSpareNode && !plan.TextOf(KeptConfigOfSpare(site)).value_or("").empty();
}

void RevokeKeysOfFormerSpare(const Site& site, size_t node, Plan& plan) {
  const fs::path copy = site.Folder(node) / "access.keys";
  if (node != kSpareNode || !Exists(KeptConfigOfSpare(site)) || !Exists(copy)) return;
  plan.Set({copy, "", /*secret=*/true});
}

absl::Status PlanSpareNode(const Site& site, bool serves, Plan& plan) {
  const fs::path kept = KeptConfigOfSpare(site);
  const bool served = ServesAsSpare(site, kSpareNode, plan);
  if (!serves && !served) return absl::OkStatus();
  const fs::path path = site.Config(kSpareNode), source = serves ? site.Config(0) : kept;
  const absl::StatusOr<std::string> own = plan.TextOf(path), other = plan.TextOf(source);
  if (!own.ok()) return own.status();
  const auto loaded = other.ok() ? ParseNodeConfig(*other, source) : other.status();
  if (!loaded.ok()) return loaded.status();
  const absl::StatusOr<std::string> text = WithHttpOf({source, *other, loaded->config}, *own, path);
  if (!text.ok()) return text.status();
  plan.Set({path, *text});
  if (serves != served) plan.Set({kept, serves ? *own : "", /*secret=*/true});
  if (serves) return PlanKeysOfSpareNode(site, plan);
  RevokeKeysOfFormerSpare(site, kSpareNode, plan);
  return absl::OkStatus();
}

}  // namespace decentd::up
