#include "tools/decentctl/up/key_servers.h"

#include <string_view>
#include <vector>

#include "crypto/digest.h"
#include "node/base/text/url.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/stored_keys.h"
#include "tools/decentctl/up/container_settings.h"

namespace decentd::up {
namespace {

// A line of the file has a key's name, and then its servers.
using ServersOfKeys = std::map<std::string, std::set<std::string>>;

ServersOfKeys ReadServersOfKeys(const fs::path& file) {
  ServersOfKeys servers;
  const std::string record = ReadTextFile(file).value_or("");
  for (const std::string_view line : Split(record, '\n')) {
    const std::vector<std::string_view> words = Split(line, ' ');
    if (words.size() < 2) continue;
    servers.try_emplace(std::string(words[0]), words.begin() + 1, words.end());
  }
  return servers;
}

std::string RenderServersOfKeys(const ServersOfKeys& keys) {
  std::string text;
  for (const auto& [name, servers] : keys) Append(text, name, " ", Join(servers, " "), "\n");
  return text;
}

std::string MoveInWords(const std::string& variable, const std::set<std::string>& before,
                        const std::string& server) {
  return Concat(variable, " was the key for ", Join(before, ", "), ", and this list uses it for ",
                server);
}

// Empty if the text is no key.
std::string HashOfModelKey(std::string_view key) {
  key = Trim(key);
  return key.empty() || key == kNoKey ? "" : Sha256(key).Hex();
}

}  // namespace

KeyServers::KeyServers(const Site& site) : file_(site.common / "key_servers") {
  const absl::StatusOr<Roster> roster = LoadRoster(site.RosterFile());
  for (size_t i = 0; roster.ok() && i < roster->nodes().size(); ++i) {
    const absl::StatusOr<LoadedNodeConfig> stored = LoadNodeConfig(site.Config(i));
    if (!stored.ok()) continue;
    for (const OpenAiBackend* server : ServersOf(stored->config)) {
      if (!server->api_key_env.starts_with(kSharedKey)) continue;
      servers_[server->api_key_env].insert(AuthorityOf(server->url));
    }
  }
  // The present members have priority over the record.
  servers_.merge(ReadServersOfKeys(file_));
}

std::string KeyServers::Moves(const Plan& plan) const {
  std::set<std::string> moves;
  for (const PlannedNode& node : plan.nodes) {
    for (const OpenAiBackend* server : ServersOf(node.config)) {
      const auto before = servers_.find(server->api_key_env);
      if (before == servers_.end() || before->second.contains(AuthorityOf(server->url))) continue;
      moves.insert(MoveInWords(before->first, before->second, AuthorityOf(server->url)));
    }
  }
  return Join(moves, "\n  ");
}

FileChange KeyServers::Record() const { return {file_, RenderServersOfKeys(servers_)}; }

ContainerKeyServers::ContainerKeyServers(const Site& site)
    : file_(File(site)), origins_(ReadServersOfKeys(file_)) {}

void ContainerKeyServers::AddStored(const NodeConfig& node, std::string_view key) {
  const std::string hash = HashOfModelKey(key);
  for (const OpenAiBackend* server : ServersOf(node)) {
    if (hash.empty() || server->api_key_file.empty()) continue;
    origins_[hash].insert(KeyOwnerOfUrl(server->url));
  }
}

std::string ContainerKeyServers::AddGiven(const std::vector<Member>& members) {
  const ServersOfKeys before = origins_;  // a new key can be for several servers
  std::set<std::string> moves;
  for (const Member& member : members) {
    const std::string hash = HashOfModelKey(ProcessEnvironment()(member.key_env).value_or(""));
    if (hash.empty()) continue;
    const std::string origin = KeyOwnerOfUrl(member.url);
    if (before.contains(hash) && !before.at(hash).contains(origin)) {
      moves.insert(MoveInWords(member.key_env, before.at(hash), origin));
    }
    origins_[hash].insert(origin);
  }
  return Join(moves, "\n  ");
}

FileChange ContainerKeyServers::Record() const {
  return {file_, RenderServersOfKeys(origins_), /*secret=*/true};
}

absl::Status RefuseKeyMoves(const std::string& moves, std::string_view remedy) {
  if (moves.empty()) return absl::OkStatus();
  return InvalidArgument(moves, "\n  Nothing was sent. Give each model its own key: ", kSharedKey,
                         "_N is that of the Nth model. If the key is also this server's, ", remedy);
}

}  // namespace decentd::up
