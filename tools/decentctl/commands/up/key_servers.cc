#include "tools/decentctl/commands/up/key_servers.h"

#include <string_view>
#include <vector>

#include "node/config/files.h"
#include "node/config/roster_file.h"

namespace decentd::up {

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
  const std::string record = ReadTextFile(file_).value_or("");
  for (const std::string_view line : Split(record, '\n')) {
    const std::vector<std::string_view> words = Split(line, ' ');
    if (words.size() < 2) continue;
    servers_.try_emplace(std::string(words[0]), words.begin() + 1, words.end());
  }
}

std::string KeyServers::Moves(const Plan& plan) const {
  std::set<std::string> moves;
  for (const PlannedNode& node : plan.nodes) {
    for (const OpenAiBackend* server : ServersOf(node.config)) {
      const auto before = servers_.find(server->api_key_env);
      if (before == servers_.end() || before->second.contains(AuthorityOf(server->url))) continue;
      moves.insert(Concat(before->first, " was the key for ", Join(before->second, ", "),
                          ", and this list uses it for ", AuthorityOf(server->url)));
    }
  }
  return Join(moves, "\n  ");
}

FileChange KeyServers::Record() const {
  std::string text;
  for (const auto& [variable, servers] : servers_) {
    Append(text, variable, " ", Join(servers, " "), "\n");
  }
  return {file_, text};
}

}  // namespace decentd::up
