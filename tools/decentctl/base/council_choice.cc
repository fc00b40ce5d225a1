#include "tools/decentctl/base/council_choice.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <string_view>

#include "crypto/keyfile.h"
#include "node/base/process/run_program.h"
#include "node/base/text/text.h"
#include "node/config/client_config.h"
#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/yaml_document.h"
#include "tools/decentctl/base/folder.h"

namespace decentd {
namespace {

std::string AsUrl(const std::string& address) {
  return address.find("://") == std::string::npos ? "http://" + address : address;
}

namespace fs = std::filesystem;

constexpr char kClientYaml[] = "client.yaml";
constexpr char kNodeYaml[] = "node.yaml";

// A repository can have a link to a device, whose reading would hang or consume the user's input.
bool IsPlainFile(const fs::path& path) {
  std::error_code missing;
  return fs::is_regular_file(path, missing);
}

bool IsSameFile(const fs::path& one, const fs::path& other) {
  std::error_code missing;
  return fs::equivalent(one, other, missing);
}

// A link of a repository can name the file, but cannot move it into the repository.
bool IsInCurrentFolder(const fs::path& file) { return IsSameFile(file.parent_path(), "."); }

// Other programs use our file names too. A file of ours with a mistake still has these settings.
bool HasSettings(const std::string& file, std::initializer_list<std::string_view> names) {
  if (!IsPlainFile(file)) return false;
  const absl::StatusOr<YamlValue> map = ParseYaml(ReadTextFile(file).value_or(""), file);
  return map.ok() && std::ranges::all_of(names, [&](std::string_view name) {
           return std::ranges::find(map->keys, name, &YamlValue::text) != map->keys.end();
         });
}

bool HasClientHere() { return HasSettings(kClientYaml, {"nodes", "key"}); }

// A node has no council before `join`. An invalid file counts, so that its error appears.
bool IsMemberOfCouncil(const fs::path& folder) {
  const std::string file = folder / kNodeYaml;
  if (!HasSettings(file, {"identity_key"})) return false;
  const absl::StatusOr<LoadedNodeConfig> node = LoadNodeConfig(file);
  return !node.ok() || IsPlainFile(node->config.roster);
}

// What the settings of a client or node reveal about their council.
struct CouncilMarks {
  std::set<std::string> rosters;  // ids, also of earlier epochs
  std::set<std::string> addresses;
};

CouncilMarks CouncilMarksOf(const std::vector<std::string>& nodes, const std::string& roster,
                            std::vector<std::string> earlier_rosters) {
  CouncilMarks marks;
  for (const std::string& node : nodes) marks.addresses.insert(AsUrl(node));
  earlier_rosters.push_back(roster);
  for (const std::string& file : earlier_rosters) {
    if (!IsPlainFile(file)) continue;
    if (const auto one = LoadRoster(file); one.ok()) marks.rosters.insert(one->cluster_id().Hex());
  }
  return marks;
}

CouncilMarks MarksOfClient(const std::string& file) {
  const absl::StatusOr<LoadedClientConfig> client = LoadClientConfig(file);
  if (!client.ok()) return {};
  return CouncilMarksOf(client->config.nodes, client->config.roster,
                        client->config.earlier_rosters);
}

CouncilMarks MarksOfNode(const std::string& file) {
  const absl::StatusOr<LoadedNodeConfig> node = LoadNodeConfig(file);
  if (!node.ok()) return {};
  const NodeConfig& config = node->config;
  return CouncilMarksOf({config.http.listen}, config.roster, EarlierRosterFiles(config.roster));
}

// Councils that never run together can have equal addresses, so rosters have priority.
bool IsSameCouncil(const CouncilMarks& one, const CouncilMarks& other) {
  const bool by_roster = !one.rosters.empty() && !other.rosters.empty();
  const std::set<std::string>& known = by_roster ? other.rosters : other.addresses;
  return std::ranges::any_of(by_roster ? one.rosters : one.addresses,
                             [&](const std::string& mark) { return known.contains(mark); });
}

// `usual`: the client.yaml of the user's default, or an empty text.
absl::Status CheckCurrentFolder(const std::string& usual) {
  const bool has_client = HasClientHere();
  if (!has_client && !IsMemberOfCouncil(".")) return absl::OkStatus();
  if (IsSameFile(usual, kClientYaml)) return absl::OkStatus();
  const char* file = has_client ? kClientYaml : kNodeYaml;
  const std::string here = "If you trust this folder, add '--dir .' to use its council";
  if (usual.empty()) {
    return absl::FailedPreconditionError(
        Concat("you have no default council, and ./", file, " applies only on request.\n  ", here));
  }
  const CouncilMarks marks = has_client ? MarksOfClient(file) : MarksOfNode(file);
  if (IsSameCouncil(marks, MarksOfClient(usual))) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Concat("./", file, " belongs to another council than your default.\n",
             "  To use your default, add --dir ",
             up::ShellWord(CouncilChoice{.client = usual}.Folder()), "\n  ", here));
}

// By --config, --dir or the variable, and not by default.
bool NamesCouncil(const std::string& flag) {
  return !flag.empty() || !ProcessEnvironment()("DECENTD_CLIENT_CONFIG").value_or("").empty();
}

CouncilChoice ClientOrItsNode(const fs::path& client) {
  const fs::path folder = up::CouncilFolder(client).value_or("").parent_path();
  if (client.filename() == kClientYaml && !up::Exists(client) && IsMemberOfCouncil(folder)) {
    return {.node = folder};
  }
  return {.client = client};
}

bool ListsNodes(const std::string& file, const std::vector<std::string>& nodes) {
  const std::set<std::string> listed = MarksOfClient(file).addresses;
  return std::ranges::all_of(nodes,
                             [&](const std::string& node) { return listed.contains(AsUrl(node)); });
}

// Git cannot make a file private, but a strict umask does this for all files of a clone. Git runs
// in the key's own folder, which can be a submodule.
bool IsPrivateKeyHere(const fs::path& path) {
  std::error_code error;
  const fs::path file = fs::canonical(path, error);
  if (error || !IsPlainFile(file) || !ReadKeyFileInfo(file).ok()) return false;
  const fs::path inside = file.lexically_relative(fs::current_path(error));
  const fs::perms of_others = fs::perms::group_all | fs::perms::others_all;
  if (inside.empty() || *inside.begin() == ".." ||
      (fs::status(file, error).permissions() & of_others) != fs::perms::none) {
    return false;
  }
  const auto tracked =
      RunProgram({"git", "-c", "core.fsmonitor=false", "-c", "safe.bareRepository=explicit", "-C",
                  file.parent_path(), "--literal-pathspecs", "ls-files", "--", file.filename()},
                 "", {.time = std::chrono::seconds(20), .output_bytes = 1 << 16});
  return !tracked.ok() || tracked->output.empty();
}

}  // namespace

fs::path CouncilChoice::Folder() const {
  if (client.empty()) return node;
  const fs::path named = up::FolderNamedBy(client);
  return named.empty() ? up::CouncilFolder(client).value_or("").parent_path() : named;
}

std::string SelectedClientFile(const std::string& flag) {
  const Environment environment = ProcessEnvironment();
  std::error_code missing;
  return FindClientConfig(flag, environment)
      .value_or(fs::canonical(LocalClientLink(environment), missing).string());
}

bool AreClientsOfOneCouncil(const std::string& one, const std::string& other) {
  return IsSameFile(one, other) || IsSameCouncil(MarksOfClient(one), MarksOfClient(other));
}

absl::StatusOr<CouncilChoice> ChooseCouncil(const std::string& flag,
                                            const std::vector<std::string>& nodes) {
  const std::string client = SelectedClientFile(flag);
  if (!flag.empty()) return ClientOrItsNode(client);
  if (!nodes.empty()) {
    // Outside its own folder, the client of `up` or `join` does not apply to other nodes. Our
    // images set the variable, also for containers without a client.
    const bool is_own =
        FindClientConfig("", ProcessEnvironment()).ok() || IsInCurrentFolder(client);
    const bool applies = is_own ? up::Exists(client) : ListsNodes(client, nodes);
    return applies ? CouncilChoice{.client = client} : CouncilChoice{};
  }
  if (NamesCouncil(flag)) return ClientOrItsNode(client);
  if (absl::Status same = CheckCurrentFolder(client); !same.ok()) return same;
  return CouncilChoice{.client = client};
}

absl::StatusOr<CouncilChoice> ChooseCouncilToRead(const std::string& flag,
                                                  const std::vector<std::string>& nodes) {
  if (NamesCouncil(flag) || !nodes.empty() || IsSameFile(SelectedClientFile(""), kClientYaml) ||
      !IsMemberOfCouncil(".")) {
    return ChooseCouncil(flag, nodes);
  }
  return CouncilChoice{.node = up::CouncilFolder(".").value_or(".")};
}

absl::Status CheckOwnNode(const NodeFiles& files) {
  if (!FlagOf(files).empty() || !up::Exists(kNodeYaml)) return absl::OkStatus();
  if (IsInCurrentFolder(SelectedClientFile(""))) return absl::OkStatus();
  const absl::StatusOr<LoadedNodeConfig> node = LoadNodeConfig(kNodeYaml);
  if (!node.ok()) return node.status();
  if (IsPrivateKeyHere(node->config.identity_key)) return absl::OkStatus();
  return absl::FailedPreconditionError(
      "./node.yaml can be from a stranger, because its identity_key is not a private file of this "
      "folder. Its models can run programs and receive your API keys.\n"
      "  If you trust this folder, add '--dir .'");
}

}  // namespace decentd
