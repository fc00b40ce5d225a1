#include "tools/decentctl/up/usual_server.h"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cstdint>
#include <optional>

#include "node/config/roster_file.h"
#include "tools/decentctl/base/models.h"
#include "tools/decentctl/up/members.h"

namespace decentd::up {
namespace {

constexpr uint16_t kLlamaCppPort = 9931;  // ggml-org/llama.cpp#26508

// A server that is loading its model, or that needs a key, lists no models.
bool ListensOnLoopback(uint16_t port) {
  const int client = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (client < 0) return false;
  const timeval limit{.tv_sec = 1, .tv_usec = 0};
  setsockopt(client, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const bool listens = connect(client, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0;
  close(client);
  return listens;
}

// A node that has left the council keeps its file, so the roster decides which files count.
bool HasMemberAt(const Site& site, const std::string& model, const std::string& url) {
  if (site.nodes.empty()) return false;
  const absl::StatusOr<Roster> roster = LoadRoster(site.RosterFile());
  for (int node = 0; roster.ok() && node < roster->n(); ++node) {
    const absl::StatusOr<LoadedNodeConfig> loaded = LoadNodeConfig(site.Config(node));
    if (!loaded.ok()) continue;
    for (const OpenAiBackend* server : ServersOf(loaded->config)) {
      if (server->model == model && server->url == url) return true;
    }
  }
  return false;
}

}  // namespace

std::string UsualServer(const Provider& provider, const std::string& model, const Site& site,
                        const Environment& environment) {
  const bool has_variable = !IsBlank(environment(provider.url_env).value_or(""));
  if (provider.name != "llamacpp" || has_variable || site.containers) {
    return ProviderUrl(provider, environment);
  }
  std::string present = Concat("http://127.0.0.1:", kLlamaCppPort, "/v1");
  if (HasMemberAt(site, model, provider.url)) return provider.url;
  if (HasMemberAt(site, model, present)) return present;
  if (!ListensOnLoopback(kLlamaCppPort)) return provider.url;
  // Many other programs use 8080. If it has models, the command means the same server as before.
  OpenAiBackend former;
  former.url = provider.url;
  former.format = provider.backend;
  return doctor::ListedModels(former).empty() ? present : provider.url;
}

}  // namespace decentd::up
