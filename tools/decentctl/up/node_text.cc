#include "tools/decentctl/up/node_text.h"

#include <map>
#include <optional>
#include <variant>

#include "node/base/text/host_port.h"
#include "node/base/text/text.h"
#include "node/config/node_template.h"
#include "tools/decentctl/stored/ports.h"
#include "tools/decentctl/up/yaml_edit.h"

namespace decentd::up {

int PortBaseOf(const NodeConfig& config, size_t node) {
  return ParseHostPort(config.peers_listen, /*allow_any_port=*/true)->port - kPeerPorts -
         static_cast<int>(node);
}

std::string ConfigWithoutModels(const Site& site, size_t node) {
  NodeTemplate values{.name = NameOfNode(node), .worker = false, .evaluator = false};
  if (!site.containers) {
    values.peers_listen = site.PeerAddress(node);
    values.http_listen = site.Address(kHttpPorts, node);
    values.roster = "../roster.yaml";
    return RenderNodeConfig(values);
  }
  std::string more;  // continues the section `http`
  if (node == 0) {   // the engine connects from outside, and publishes the port only on loopback
    values.http_listen = "0.0.0.0:8400";
    more = Concat("  insecure: true\n  api_keys: ", site.SecretInNode("api_keys"), "\n");
  }
  if (!site.secrets.empty()) {
    Append(more, "passphrase_file: ", site.SecretInNode(kPassphraseSecret), "\n");
  }
  return RenderNodeConfig(values) + more;
}

absl::StatusOr<std::string> WithPortsOf(const Site& site, const std::string& text,
                                        const NodeConfig& config, size_t node) {
  Site before = site;
  before.port_base = PortBaseOf(config, node);
  std::map<std::string, std::string> moves;
  for (const int ports : {kPeerPorts, kStoredClientPorts, kHttpPorts}) {
    moves[before.Address(ports, node)] = site.Address(ports, node);
  }
  for (const OpenAiBackend* server : ServersOf(config)) {
    if (const auto model = LocalModelOf(*server, before)) {
      moves[server->url] = LocalUrl(*model, site);
    }
  }
  return WithValues(text, site.Config(node), moves);
}

bool NeedsOtherKey(const Member& member, const NodeConfig& config) {
  const auto servers = ServersOf(config);
  if (servers.empty() || !servers.front()->api_key_file.empty()) return false;
  const std::string& stored = servers.front()->api_key_env;
  return stored != member.key_env && (!member.key_env.empty() || stored.starts_with(kSharedKey));
}

absl::StatusOr<std::string> WithKeyOf(const Member& member, const std::string& key_file,
                                      absl::StatusOr<std::string> text, const std::string& path,
                                      const NodeConfig& config) {
  const auto servers = ServersOf(config);
  const OpenAiBackend* answerer =
      config.answer_model ? std::get_if<OpenAiBackend>(&*config.answer_model) : nullptr;
  for (const OpenAiBackend* server : servers) {
    if (server->url != servers.front()->url || !server->api_key_file.empty()) continue;
    const auto set = [&](const char* key, const std::string& value) {
      if (!text.ok()) return;
      text = WithSetting(*text, path, {"models", server == answerer ? "answer" : "judge"}, key,
                         value.empty() ? std::nullopt : std::optional(value));
    };
    set("api_key_env", key_file.empty() ? member.key_env : "");
    set("api_key_file", member.key_env.empty() ? "" : key_file);
  }
  return text;
}

}  // namespace decentd::up
