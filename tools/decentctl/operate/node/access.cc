// decentctl access: the API keys with which clients use a node on this machine, or all nodes of a
// council of `up`, because its clients fail over between them.
#include <fcntl.h>
#include <openssl/rand.h>
#include <unistd.h>

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include "absl/time/clock.h"
#include "node/base/process/file_lock.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/key_file.h"
#include "node/config/key_limits.h"
#include "node/config/roster_file.h"
#include "node/questions/asking/own_nodes.h"
#include "storage/directory_lock.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/cluster/locked_folder.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/operate/node/access_effects.h"
#include "tools/decentctl/operate/node/access_files.h"
#include "tools/decentctl/operate/node/access_options.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

constexpr size_t kAccessIdDigits = 12;

struct AccessArguments : NodeFiles {
  std::string name, out;
  KeySettings settings;
  std::vector<std::string> members;  // as the user has typed them
  bool json = false;
};

// A node, with its keys as they were before the command.
struct AccessNode {
  std::string file;  // node.yaml
  NodeConfig config;
  ApiKeys keys;
};

// One run of a subcommand.
struct AccessRun {
  const AccessArguments& arguments;
  const Context& context;
  std::vector<AccessNode> nodes{};  // at least one
  ApiKeys keys{};                   // of all nodes

  const char* owner() const { return nodes.size() == 1 ? "node" : "council"; }
  bool needs_key() const {
    return std::ranges::all_of(nodes, [](const auto& one) { return one.config.http.needs_key(); });
  }
};

std::string AccessIdOf(const Digest& key) { return key.Hex().substr(0, kAccessIdDigits); }

std::optional<Digest> FindAccessKey(const ApiKeys& keys, const std::string& name) {
  for (const auto& [digest, key] : keys) {
    if (name == key.name || name == AccessIdOf(digest) || name == digest.Hex()) return digest;
  }
  return std::nullopt;
}

// A missing socket is no proof, because a node can run without one.
bool IsCertainlyStopped(const NodeConfig& config) {
  const std::string& data_directory = config.data_directory;
  if (access(Concat(data_directory, "/", kDirectoryLockName).c_str(), F_OK) != 0) {
    // A node that has started before can still run with an earlier data_directory.
    return errno == ENOENT && !up::Exists(RelativeTo(config.identity_key, "identity.binding"));
  }
  return DirectoryLock::Acquire(data_directory, "decentctl").ok();
}

void WarnOfSeparateLedgers(const AccessRun& run) {
  const auto is_daily = [](const auto& setting) { return setting.first.ends_with("_per_day"); };
  const auto is_apart = [](const AccessNode& node) { return node.config.spending.ledger.empty(); };
  if (run.nodes.size() > 1 && std::ranges::any_of(run.arguments.settings, is_daily) &&
      std::ranges::any_of(run.nodes, is_apart)) {
    run.context.Warn(
        "each node counts a key's daily limits separately until you run 'decentctl up' with "
        "--budget USD or --budget none");
  }
}

ExitCode ApplyAccessChange(const AccessRun& run, const char* verb) {
  WarnOfSeparateLedgers(run);
  ExitCode code = ExitCode::kOk;
  bool any_runs = false;
  for (const auto& [file, config, keys] : run.nodes) {
    const absl::StatusOr<OperatorClient> node = OperatorClient::For(config.data_directory);
    const absl::Status reloaded = node.ok() ? node->Reload() : node.status();
    any_runs |= reloaded.ok();
    if (reloaded.ok() || IsCertainlyStopped(config)) continue;
    code = run.context.Fail(
        ExitCode::kError,
        Concat("the change is stored, but the node ", config.name,
               " has not applied it; restart the node. Cause: ", reloaded.message()));
  }
  if (code != ExitCode::kOk) return code;
  run.context.err << verb << " the key " << run.arguments.name
                  << (run.nodes.size() > 1 ? " in the whole council" : "") << ". This applies "
                  << (any_runs ? "now" : Concat("when the ", run.owner(), " starts")) << ".\n";
  return ExitCode::kOk;
}

// Reads the stored key, which also has the node's default limits.
void ExplainStoredKey(const AccessRun& run) {
  std::optional<ClientLimits> key;
  std::set<std::string> unpriced;
  for (const AccessNode& node : run.nodes) {
    HttpOptions http = LoadNode({.file = node.file}).value_or(node.config).http;
    http.api_keys_env.clear();
    const ApiKeys stored = ReadApiKeys(http, ProcessEnvironment()).value_or(ApiKeys());
    if (const auto digest = FindAccessKey(stored, run.arguments.name)) key = stored.at(*digest);
    for (std::string& model : ModelsWithoutPrices(node.config)) unpriced.insert(std::move(model));
  }
  if (!key) return;
  run.context.err << DescribeAccessKey(*key, absl::Now());
  if (key->max_cost_usd_per_day == 0 || key->max_tokens_per_day > 0 || unpriced.empty()) return;
  run.context.Warn(Concat("the limit in dollars does not count ",
                          PrintableLine(Join(unpriced, ", ")),
                          ", whose prices are unknown; add --max-tokens-per-day, or set a server's "
                          "prices in node.yaml (0 for a free model)"));
}

// The removal of a key does not end the model calls that it has begun.
void WarnOfOpenRounds(const AccessRun& run) {
  for (const AccessNode& node : run.nodes) {
    const std::optional<Digest> key = FindAccessKey(node.keys, run.arguments.name);
    const absl::StatusOr<OperatorClient> client = OperatorClient::For(node.config.data_directory);
    if (!key || !client.ok()) continue;
    const auto rounds = client->ListOpenRoundsOf(*key);
    if (!rounds.ok()) continue;  // the node is stopped
    for (const auto& [id, cancellable] : *rounds) {
      const std::string name = id.substr(0, kAccessIdDigits);
      const std::string cancel = Concat("to end it, run: decentctl rounds cancel ", name, " --dir ",
                                        up::ShellWord(RelativeTo(node.file, ".")));
      run.context.Warn(Concat(
          "the key's round ", name, " is still open; ",
          cancellable ? cancel
                      : "its client has signed the question, so only it can cancel the round"));
    }
  }
}

nlohmann::ordered_json AccessKeyJson(const Digest& digest, const ClientLimits& key) {
  nlohmann::ordered_json json = {{"name", nullptr},
                                 {"id", AccessIdOf(digest)},
                                 {"scope", KeyScopeName(key.scope)},
                                 {"expires", nullptr},
                                 {"expired", key.ExpiredAt(absl::ToUnixMillis(absl::Now()))}};
  if (!key.name.empty()) json["name"] = key.name;
  if (key.expires_unix_ms) json["expires"] = FormatExpiry(*key.expires_unix_ms);
  for (const NamedLimit& limit : kClientLimits) {
    std::visit([&](auto value) { json[limit.name] = key.*value; }, limit.value);
  }
  json["members"] = key.members ? ChoiceAsJson(*key.members) : nullptr;
  return json;
}

// The flags' settings, with the models that the members have now.
absl::StatusOr<KeySettings> ResolvedSettings(const AccessRun& run) {
  KeySettings settings = run.arguments.settings;
  if (run.arguments.members.empty()) return settings;
  const absl::StatusOr<Roster> roster = LoadRoster(run.nodes.front().config.roster);
  if (!roster.ok()) return roster.status();
  const NodeConfig& config = run.nodes.front().config;
  const Choice choice = ParseChoice(Join(run.arguments.members, ","));
  if (const std::optional<NodeIndex> self = roster->FindName(config.name)) {
    const OwnNodes own{roster->node(*self).key, config.own_peers};
    if (absl::Status clear = own.CheckNames(*roster, choice); !clear.ok()) return clear;
  }
  const absl::StatusOr<MemberList> members = ResolveMembers(*roster, choice.list());
  if (!members.ok()) return members.status();
  settings["members"] = FormatKeyMembers(*members);
  return settings;
}

void WarnOfKeylessClients(const AccessRun& run) {
  if (!run.needs_key()) {
    run.context.Warn(Concat(
        "the ", run.owner(),
        " now needs an API key, so clients without a key stop working, also decentctl "
        "and Prometheus\n  For yourself, run 'decentctl access add NAME --scope all --out FILE",
        FlagOf(run.arguments), "', and set api_key_file in client.yaml."));
  }
}

// After an edit of node.yaml, a part of a council can be open.
void WarnOfOpenNodes(const AccessRun& run) {
  for (const auto& [file, config, keys] : run.nodes) {
    if (run.keys.empty() || config.http.needs_key()) continue;
    run.context.Warn(
        Concat(config.name, " serves clients without a key until you run 'decentctl access add'"));
  }
}

absl::Status StoreNewKey(const AccessRun& run, const std::string& key, KeySettings settings) {
  settings["name"] = run.arguments.name;
  settings.emplace("scope", KeyScopeName(KeyScope::kAsk));
  std::vector<KeyFileText> files;
  for (const AccessNode& node : run.nodes) {
    const absl::StatusOr<KeyFileText> file = FileForNewKey(node.config);
    if (!file.ok()) return file.status();
    files.push_back({file->path, WithKey(file->text, Sha256(key), settings)});
  }
  const std::string& out = run.arguments.out;
  if (!out.empty()) {
    if (absl::Status status = CreateFile(out, key + "\n", 0600); !status.ok()) return status;
  }
  absl::Status status = WriteKeyFiles(files);
  if (!status.ok() && !out.empty()) unlink(out.c_str());
  return status;
}

ExitCode AddAccessKey(const AccessRun& run) {
  const auto& [arguments, context, nodes, keys] = run;
  if (FindAccessKey(keys, arguments.name)) {
    return context.Fail(ExitCode::kConfiguration,
                        Concat("the key ", arguments.name, " exists; change it with 'decentctl ",
                               "access set', or remove it with 'decentctl access rm'"));
  }
  const absl::StatusOr<KeySettings> settings = ResolvedSettings(run);
  if (!settings.ok()) return context.Fail(ExitCode::kUsage, settings.status());
  Digest random;
  if (RAND_priv_bytes(random.bytes.data(), Digest::kSize) != 1) {
    return context.Fail(ExitCode::kError, "the system provides no random numbers");
  }
  const std::string key = "sk-decent-" + random.Hex();
  const absl::Status stored = StoreNewKey(run, key, *settings);
  if (!stored.ok()) return context.Fail(stored);
  if (arguments.json) {
    context.out << DumpJson(
        {{"name", arguments.name}, {"id", AccessIdOf(Sha256(key))}, {"key", key}});
  } else if (arguments.out.empty()) {
    context.out << key << std::endl;
    context.err << "Copy the key now. The node stores only its digest.\n";
  }
  WarnOfKeylessClients(run);
  for (const AccessNode& node : nodes) {
    const absl::Status required = RequireAccessFile(node.file);
    if (required.ok()) continue;
    context.Warn(Concat("set http.api_keys to ", AccessFileOf(node.config),
                        ", so that the node cannot start without this file: ", required.message()));
  }
  ExplainStoredKey(run);
  return ApplyAccessChange(run, "Added");
}

absl::Status EditAccessKey(const AccessRun& run,
                           const std::function<std::string(std::string, const Digest&)>& edit) {
  std::vector<KeyFileText> files;  // all are read first, because nodes can share one
  for (const AccessNode& node : run.nodes) {
    const std::optional<Digest> key = FindAccessKey(node.keys, run.arguments.name);
    if (!key) continue;
    const absl::StatusOr<KeyFileText> file = FileWithKey(node.config.http, *key);
    if (!file.ok()) return file.status();
    files.push_back({file->path, edit(file->text, *key)});
  }
  if (files.empty()) {
    return absl::NotFoundError(Concat("no key has the name or id ", run.arguments.name,
                                      "; see 'decentctl access ls", FlagOf(run.arguments), "'"));
  }
  WarnOfOpenNodes(run);
  return WriteKeyFiles(files);
}

ExitCode SetAccessKey(const AccessRun& run) {
  const absl::StatusOr<KeySettings> settings = ResolvedSettings(run);
  if (!settings.ok()) return run.context.Fail(ExitCode::kUsage, settings.status());
  if (settings->empty()) {
    return run.context.Fail(ExitCode::kUsage, "expected --scope, --expires, --members or a limit");
  }
  const absl::Status status = EditAccessKey(run, [&](const std::string& text, const Digest& key) {
    return WithKey(text, key, *settings);
  });
  if (!status.ok()) return run.context.Fail(status);
  ExplainStoredKey(run);
  return ApplyAccessChange(run, "Changed");
}

ExitCode RemoveAccessKey(const AccessRun& run) {
  if (auto status = EditAccessKey(run, WithoutKey); !status.ok()) return run.context.Fail(status);
  if (run.keys.size() == 1 && run.needs_key() && run.nodes[0].config.http.api_keys_env.empty()) {
    run.context.Warn(Concat("this was the last API key, so the ", run.owner(),
                            " rejects all clients until you add one"));
  }
  const ExitCode code = ApplyAccessChange(run, "Removed");
  if (code == ExitCode::kOk) WarnOfOpenRounds(run);
  return code;
}

// The daily limits, and those that differ from the node's.
std::string NotableLimitsOf(const ClientLimits& key, ClientLimits usual) {
  usual.max_cost_usd_per_day = usual.max_tokens_per_day = 0;
  std::vector<std::string> words;
  for (const NamedLimit& limit : kClientLimits) {
    const auto add = [&](auto value) {
      if (key.*value != usual.*value) words.push_back(Concat(limit.name, "=", key.*value));
    };
    std::visit(add, limit.value);
  }
  if (key.members) words.push_back("members=" + PrintableLine(NamesForFlag(*key.members)));
  return Join(words, " ");
}

ExitCode ListAccessKeys(const AccessRun& run) {
  std::vector<std::pair<Digest, ClientLimits>> keys(run.keys.begin(), run.keys.end());
  std::ranges::stable_sort(keys, {}, [](const auto& one) { return one.second.name; });
  constexpr auto kLeft = TextTable::Align::kLeft;
  TextTable table({{"name", kLeft, 64}, {"id"}, {"scope"}, {"expires"}, {"limits", kLeft, 200}});
  nlohmann::ordered_json list = nlohmann::ordered_json::array();
  for (const auto& [digest, key] : keys) {
    list.push_back(AccessKeyJson(digest, key));
    std::string expires = key.expires_unix_ms ? FormatExpiry(*key.expires_unix_ms) : "never";
    if (list.back()["expired"] == true) expires = "expired";
    table.Add({key.name.empty() ? "-" : key.name, AccessIdOf(digest), KeyScopeName(key.scope),
               expires, NotableLimitsOf(key, run.nodes[0].config.http.limits)});
  }
  WarnOfOpenNodes(run);
  const bool needs_key = run.needs_key();
  if (run.arguments.json) {
    run.context.out << DumpJson({{"needs_key", needs_key}, {"keys", list}});
  } else if (keys.empty()) {
    run.context.err << "No API key is listed, and "
                    << (needs_key ? "clients need one" : "the node's user needs none")
                    << ". To add one, run 'decentctl access add NAME'.\n";
  } else {
    run.context.out << table.ToString();
  }
  return ExitCode::kOk;
}

std::string SelectedNodeFile(const NodeFiles& files) {
  return files.file.empty() ? NodeFolders(files.directory).front() + "/node.yaml" : files.file;
}

// The folder of `up` that has the selected node, or an empty path.
up::fs::path SelectedCouncil(const NodeFiles& files) {
  const std::string node = RelativeTo(SelectedNodeFile(files), ".");
  std::error_code missing;
  return up::CouncilOfNode(up::fs::canonical(node, missing));
}

absl::Status AddAccessNode(const std::string& file, AccessRun& run) {
  absl::StatusOr<NodeConfig> config = LoadNode({.file = file});
  if (!config.ok()) return config.status();
  const Context& context = run.context;
  HttpOptions http = config->http;
  // `add` replaces a lost access.keys.
  if (http.api_keys_file == AccessFileOf(*config)) http.api_keys_file.clear();
  const absl::StatusOr<ApiKeys> keys = ReadApiKeys(http, [&](const std::string& variable) {
    const std::optional<std::string> text = ProcessEnvironment()(variable);
    if (!text)
      context.Warn(Concat("the node has further keys in ", variable, ", which is not set here"));
    return text.value_or("");
  });
  if (!keys.ok()) return keys.status();
  run.keys.insert(keys->begin(), keys->end());
  run.nodes.push_back({file, *std::move(config), *keys});
  return absl::OkStatus();
}

ExitCode FailWithKeysUnchanged(const absl::Status& status, const Context& context) {
  return context.Fail(
      absl::Status(status.code(), Concat(status.message(), "\n  All keys remain as they were.")));
}

ExitCode RunAccess(const AccessArguments& arguments, const Context& context,
                   ExitCode (*subcommand)(const AccessRun&)) {
  AccessRun run{arguments, context};
  // Without a lock, a concurrent edit or `up` could restore a removed key.
  if (const up::fs::path council = SelectedCouncil(arguments); !council.empty()) {
    const auto lock = LockedFolder::Open(council, context.err);
    if (!lock.ok()) return context.Fail(lock.status());
    if ((*lock)->HasPending()) {
      return context.Fail(InvalidArgument("a change of the council was interrupted; first run ",
                                          up::CommandFor("up", council)));
    }
    absl::Status status;
    for (const std::string& folder : NodeFolders(council)) {
      status.Update(AddAccessNode(folder + "/node.yaml", run));
    }
    return status.ok() ? subcommand(run) : FailWithKeysUnchanged(status, context);
  }
  const absl::StatusOr<NodeConfig> config = LoadNode(arguments);
  if (!config.ok()) return FailWithKeysUnchanged(config.status(), context);
  const std::string file = AccessFileOf(*config);
  const Descriptor lock = LockFolder(RelativeTo(file, "."));  // some file systems have no locks
  const absl::Status status = AddAccessNode(SelectedNodeFile(arguments), run);
  return status.ok() ? subcommand(run) : FailWithKeysUnchanged(status, context);
}

}  // namespace

void AddAccessCommands(CLI::App& app, Context& context) {
  CLI::App* group = app.add_subcommand("access", "Give clients API keys for a node");
  group->require_subcommand(1);
  const auto arguments = std::make_shared<AccessArguments>();
  const auto subcommand = [&](const char* name, const char* help, auto run) {
    CLI::App* command = group->add_subcommand(name, help);
    AddNodeFiles(command, *arguments);
    SetAction(command, context,
              [arguments, &context, run] { return RunAccess(*arguments, context, run); });
    return command;
  };
  CLI::App* add = subcommand("add", "Create an API key, and print it", AddAccessKey);
  CLI::App* list = subcommand("ls", "List the API keys, without their values", ListAccessKeys);
  CLI::App* set = subcommand("set", "Change the scope, expiry or limits of a key", SetAccessKey);
  CLI::App* remove = subcommand("rm", "Revoke an API key", RemoveAccessKey);
  for (CLI::App* command : {add, set, remove}) {
    command
        ->add_option("NAME", arguments->name,
                     command == add ? "Name of the key's user" : "Name or id of the key")
        ->required()
        ->check([](const std::string& name) { return MessageOf(CheckKeyName(name)); });
  }
  for (CLI::App* command : {add, set}) {
    AddKeySettingOptions(command, arguments->settings);
    AddLimitOption(command, arguments->members, "the key's questions");
  }
  set->add_flag_callback(
         "--all-members", [arguments] { arguments->settings["members"] = ""; },
         "Let the key ask all present and future members again")
      ->excludes("--members");
  for (CLI::App* command : {add, list}) AddJsonFlag(command, arguments->json);
  add->add_option("--out", arguments->out, "Write the key to this new, private file instead")
      ->type_name("FILE")
      ->excludes("--json");
  SetExamples(add, {"decentctl access add dana --max-cost-usd-per-day 2 --expires 90d",
                    "decentctl access add agent --members alice",
                    "decentctl access add prometheus --scope metrics --out metrics.key"});
  SetExamples(list, {"decentctl access ls --dir alice"});
  SetExamples(set, {"decentctl access set dana --max-cost-usd-per-day 5 --expires never"});
  SetExamples(remove, {"decentctl access rm dana"});
}

}  // namespace decentd
