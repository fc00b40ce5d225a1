// decentctl init and card: the key, configuration and card of a node.
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "crypto/keyfile.h"
#include "node/config/card.h"
#include "node/config/files.h"
#include "node/config/model_name.h"
#include "node/config/node_template.h"
#include "node/config/spending_config.h"
#include "node/runtime/database/binding.h"
#include "node/base/text/text.h"
#include "node/config/units.h"
#include "tools/decentctl/cluster/find_program.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/up/model_check.h"
#include "tools/decentctl/up/processes.h"
#include "tools/decentctl/base/new_files.h"
#include "tools/decentctl/base/passphrase.h"

namespace decentd {
namespace {

constexpr const char* kKeyName = "identity.key";
constexpr const char* kConfigName = "node.yaml";
constexpr const char* kCardName = "node.card";
constexpr uint32_t kHttpPortOffset = 1000;
constexpr int64_t kDefaultBudgetMicroUsd = 5'000'000;

struct InitArguments {
  std::string directory = ".";
  RosterNode node;
  std::vector<std::string> roles = {"worker", "evaluator"};
  std::string listen, http_listen;
  std::string data = "data";
  NewPassphrase passphrase;
  std::optional<std::string> model{};
  bool witness = false, no_test = false;
  std::optional<std::string> budget{};  // no value: see ChooseBudget
  spending::Config spending{};
};

// Derives missing listen addresses from the first address of the node.
absl::Status ChooseListen(InitArguments& arguments) {
  const std::vector<std::string>& addresses = arguments.node.addresses;
  // No peer dials a node without an address, so it opens no port to the network.
  if (addresses.empty() && arguments.listen.empty()) arguments.listen = "127.0.0.1:0";
  const absl::StatusOr<HostPort> first =
      ParseHostPort(addresses.empty() ? NodeTemplate().peers_listen : addresses.front());
  if (!first.ok()) return first.status();
  if (arguments.listen.empty()) arguments.listen = Concat("0.0.0.0:", first->port);
  if (arguments.http_listen.empty()) {
    const uint32_t port = first->port + kHttpPortOffset;
    if (port > 65535) {
      return InvalidArgument("the default port of the HTTP API, ", port,
                             ", is above 65535; set --http-listen 127.0.0.1:PORT");
    }
    arguments.http_listen = Concat("127.0.0.1:", port);
  }
  absl::StatusOr<HostPort> peers = ParseHostPort(arguments.listen, /*allow_any_port=*/true);
  if (!peers.ok()) return InvalidArgument("--listen: ", MessageOf(peers.status()));
  absl::StatusOr<HostPort> http = ParseHostPort(arguments.http_listen, true);
  if (!http.ok()) return InvalidArgument("--http-listen: ", MessageOf(http.status()));
  if (IsLoopback(http->host)) return absl::OkStatus();
  return InvalidArgument("--http-listen: other machines can connect to ", arguments.http_listen,
                         ", which requires TLS and API keys; use 127.0.0.1, and configure http in ",
                         kConfigName, " afterwards");
}

absl::Status Prepare(InitArguments& arguments) {
  RosterNode& node = arguments.node;
  node.worker = node.evaluator = false;
  if (arguments.witness) arguments.roles = {"witness"};
  for (const std::string& role : arguments.roles) {
    if (role == "worker") {
      node.worker = true;
    } else if (role == "evaluator") {
      node.evaluator = true;
    } else if (role != "witness" || arguments.roles.size() > 1) {
      return InvalidArgument("--roles: expected worker, evaluator, worker,evaluator or witness; found '",
                             Join(arguments.roles, ","), "'");
    }
  }
  if (arguments.model && !node.worker && !node.evaluator) {
    return InvalidArgument("a witness has no model; omit --model");
  }
  for (const auto& [flag, label] :
       {std::pair("--family", &node.model_family), {"--owner", &node.owner}}) {
    if (!label->empty() && IsBlank(*label)) {
      return InvalidArgument(flag, " has only white space; pass a name, or omit the option");
    }
  }
  if (arguments.data.empty()) return InvalidArgument("--data is empty; expected a folder");
  const absl::StatusOr<std::optional<int64_t>> budget =
      ParseBudget(arguments.budget.value_or("none"));
  if (!budget.ok()) return budget.status();
  arguments.spending.limits.total.micro_usd = *budget;
  absl::Status status = CheckNodeFields(node);
  if (status.ok()) status = ChooseListen(arguments);
  return status;
}

std::string CardFile(const RosterNode& node, const std::string& card) {
  return Concat("# The card of ", node.name,
                ", without secrets. Send the next line to the other members.\n",
                card, "\n");
}

// Other members spend the operator's money, so a node has a budget by default. A node cannot start
// with a budget that it cannot count, so a server without a price and without a key gets none.
absl::Status ChooseBudget(const up::Member& member, InitArguments& arguments) {
  if (arguments.budget) return absl::OkStatus();
  const absl::StatusOr<NodeConfig> config = up::ConfigWithOnly(member, 0);
  if (!config.ok()) return config.status();
  spending::Limits limits;
  limits.total.micro_usd = kDefaultBudgetMicroUsd;
  const absl::Status priced = CheckSpendingPrices(limits, *config);
  if (priced.ok()) {
    arguments.spending.limits = limits;
  } else if (member.kind == up::Member::Kind::kProvider || !member.key_env.empty()) {
    return InvalidArgument("other members can use this model at your cost, but ", MessageOf(priced),
                           ".\n  Pass --budget 5, and then add the prices to ", kConfigName,
                           ". For no limit, pass --budget none.");
  }
  return absl::OkStatus();
}

std::string BudgetInWords(const InitArguments& arguments) {
  if (const std::optional<int64_t>& budget = arguments.spending.limits.total.micro_usd) {
    return Concat("The node spends at most $", FormatMicroUsd(*budget),
                  " a day (spending.max_cost_usd_per_day).\n");
  }
  if (arguments.budget || !arguments.model) return "";
  return "The node has no budget, because its model has neither a price nor an API key.\n";
}

// Runs the checks of `up`, and downloads a local model. Returns the model's name for people.
absl::StatusOr<std::string> TryModel(const up::Member& member, const InitArguments& arguments,
                                     const Context& context) {
  const absl::StatusOr<NodeConfig> config = up::ConfigWithOnly(member, 0);
  if (!config.ok()) return config.status();
  // The operator can add prices only after the file exists.
  if (const absl::Status priced = CheckSpendingPrices(arguments.spending.limits, *config); !priced.ok()) {
    context.Warn(Concat("edit ", kConfigName, " before the first start: ", MessageOf(priced)));
  }
  absl::Status status;
  if (member.kind == up::Member::Kind::kLocal) {
    const auto local = up::LocalModelOf(*up::ServersOf(*config).front(), {});
    status = up::InstallLocalModels({*local}, context.err);
  } else if (!arguments.no_test) {
    RosterNode alone;
    alone.name = arguments.node.name;
    status = up::CheckModelKeys({*config});
    if (status.ok()) {
      status = up::TestModels({*config}, Roster(1, {alone}, NewRosterParameters()), context);
    }
  }
  if (!status.ok()) return status;
  return ModelLabel(*config);
}

// A copy, because an installation can move.
absl::Status CopyScript(NewFiles& files) {
  const std::string name(up::kScriptFile);
  if (up::Exists(files.PathOf(name))) return absl::OkStatus();
  const absl::StatusOr<std::string> path = FindSharedFile("examples/" + name);
  const absl::StatusOr<std::string> script = path.ok() ? ReadTextFile(*path) : path.status();
  return script.ok() ? files.Made(name, CreateFile(files.PathOf(name), *script)) : script.status();
}

// Chats read '_' as emphasis, and turn "--" into a dash. One key of four signs without both.
absl::StatusOr<std::string> NewCard(const RosterNode& node,
                                    std::unique_ptr<Ed25519Identity>& identity) {
  while (true) {
    identity = NewEd25519Signer();
    absl::StatusOr<std::string> card = EncodeCard(node, *identity);
    if (!card.ok() || !ContainsAny(Split(*card, '/').end()[-2], {"_", "--"})) return card;
  }
}

// The files of a lost machine that the operator has put into the folder.
struct SavedFiles {
  bool key = false;
  std::string card{};  // empty if there is none
};

// ALREADY_EXISTS for each other file that `init` would replace.
absl::StatusOr<SavedFiles> FindSavedFiles(const NewFiles& files) {
  if (const absl::Status absent = files.CheckAbsent({kConfigName}); !absent.ok()) {
    return absl::AlreadyExistsError(
        Concat(MessageOf(absent), ". To continue with this node, run 'decentctl join'"));
  }
  if (!up::Exists(files.PathOf(kKeyName))) {
    const absl::Status absent = files.CheckAbsent({kKeyName, kCardName});
    if (!absent.ok()) return absent;
    return SavedFiles{};
  }
  const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(files.PathOf(kKeyName));
  if (!key.ok()) {
    return absl::Status(
        key.status().code(),
        Concat(MessageOf(key.status()), ". To create a new key instead, move this file away"));
  }
  const absl::Status absent = files.CheckAbsent({kCardName});
  if (absent.ok()) return SavedFiles{.key = true};
  const std::string text = ReadTextFile(files.PathOf(kCardName)).value_or("");
  for (const std::string_view line : Split(text, '\n')) {
    const absl::StatusOr<RosterNode> card = ParseCard(line);
    if (card.ok() && card->key == key->public_key) return SavedFiles{true, std::string(Trim(line))};
  }
  return absent;
}

// The key of a node, and the line of its card.
struct KeyAndCard {
  bool encrypted = false;
  std::string card{};
};

absl::StatusOr<KeyAndCard> CreateNodeKey(const InitArguments& arguments, NewFiles& files) {
  absl::StatusOr<std::string> passphrase = GetNewPassphrase(arguments.passphrase);
  if (!passphrase.ok()) return passphrase.status();
  const bool encrypted = !passphrase->empty();
  std::unique_ptr<Ed25519Identity> identity;
  const absl::StatusOr<std::string> card = NewCard(arguments.node, identity);
  if (!card.ok()) return card.status();
  absl::Status status = files.MakeDirectory();
  if (status.ok()) {
    status = files.Made(kKeyName,
                        CreateKeyFile(files.PathOf(kKeyName), *identity, std::move(*passphrase)));
  }
  if (!status.ok()) return status;
  return KeyAndCard{encrypted, *card};
}

// The key may have voted. The mark therefore precedes node.yaml, without which no node starts.
absl::StatusOr<KeyAndCard> UseSavedKey(const InitArguments& arguments, const SavedFiles& saved,
                                       const NewFiles& files) {
  const std::string path = files.PathOf(kKeyName), binding = files.PathOf("identity.binding");
  const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(path);
  if (!key.ok()) return key.status();
  if (!key->encrypted && (arguments.passphrase.prompt || !arguments.passphrase.file.empty())) {
    return InvalidArgument(path, " has no passphrase; omit the option, and then set one with ",
                           "'decentctl key passphrase'");
  }
  const auto identity = LoadIdentity(path, arguments.passphrase.file);
  if (!identity.ok()) return identity.status();
  const absl::StatusOr<std::string> card =
      saved.card.empty() ? EncodeCard(arguments.node, **identity) : saved.card;
  if (!card.ok()) return card.status();
  // If only node.yaml was lost, the daemon checks the binding as at each start.
  const bool has_database =
      up::Exists(binding) && up::Exists(RelativeTo(path, arguments.data) + "/CURRENT");
  if (!has_database) {
    if (absl::Status marked = MarkLostDatabase(binding); !marked.ok()) return marked;
  }
  return KeyAndCard{key->encrypted, *card};
}

void AdviseReturn(const NewFiles& files, const std::string& join, const Context& context) {
  context.err << "\nKept the key in " << files.PathOf(kKeyName) << ", and created "
              << files.PathOf(kConfigName) << ". Never run the former node with this key again.\n";
  if (HasLostDatabaseMark(files.PathOf("identity.binding"))) {
    context.err << "The node has forgotten its votes. After its start, it stays out of all rounds, "
                   "by default for 70 minutes.\n";
  }
  context.err << "Next: ask another member for the output of 'decentctl roster line', and run:\n  "
              << join << " LINE\n";
}

ExitCode RunInit(InitArguments& arguments, const Context& context) {
  absl::Status status = Prepare(arguments);
  if (!status.ok()) return context.Fail(ExitCode::kUsage, MessageOf(status));
  NewFiles files(arguments.directory);
  const std::string key_path = files.PathOf(kKeyName), config_path = files.PathOf(kConfigName),
                    card_path = files.PathOf(kCardName);
  const absl::StatusOr<SavedFiles> saved = FindSavedFiles(files);
  if (!saved.ok()) return context.Fail(saved.status());
  up::Member member;
  if (arguments.model) {
    const auto members = up::ParseMembers({*arguments.model}, {}, ProcessEnvironment());
    if (!members.ok()) return context.Fail(ExitCode::kUsage, members.status());
    member = members->front();
    status = ChooseBudget(member, arguments);
    if (!status.ok()) return context.Fail(status);
    const absl::StatusOr<std::string> label = TryModel(member, arguments, context);
    if (!label.ok()) return context.Fail(label.status());
    std::string& family = arguments.node.model_family;
    if (family.empty() && CheckLabel(*label).ok()) family = *label;
  }
  const absl::StatusOr<KeyAndCard> own =
      saved->key ? UseSavedKey(arguments, *saved, files) : CreateNodeKey(arguments, files);
  if (!own.ok()) return context.Fail(own.status());
  if (member.kind == up::Member::Kind::kScripted) status = CopyScript(files);
  // Without --model, the template has examples.
  const NodeTemplate values{.name = arguments.node.name,
                            .peers_listen = arguments.listen,
                            .http_listen = arguments.http_listen,
                            .worker = arguments.node.worker && !arguments.model,
                            .evaluator = arguments.node.evaluator && !arguments.model,
                            .encrypted_key = own->encrypted,
                            .data_directory = arguments.data};
  if (status.ok()) {
    status = files.Made(kConfigName,
                        CreateFile(config_path, RenderNodeConfig(values) +
                                                    RenderSpending(arguments.spending) +
                                                    up::ModelsSection(member)));
  }
  if (status.ok() && saved->card.empty()) {
    status = files.Made(kCardName, CreateFile(card_path, CardFile(arguments.node, own->card)));
  }
  if (const auto written = LoadNodeConfig(config_path); status.ok() && written.ok()) {
    status = RecordModelName(written->config, arguments.node.model_family);
  }
  if (!status.ok()) return context.Fail(status);
  files.Keep();

  context.out << own->card << std::endl;  // before the advice, also in one pipe
  const std::string join = Concat(
      "decentctl join", arguments.directory == "." ? "" : " --dir " + up::ShellWord(arguments.directory));
  if (saved->key) {
    if (values.worker || values.evaluator) context.Warn("configure the model in " + config_path);
    context.err << BudgetInWords(arguments);
    AdviseReturn(files, join, context);
    return ExitCode::kOk;
  }
  context.err << "\nCreated " << key_path << " (secret; keep a copy on another machine), "
              << config_path << " and " << card_path << ".\n"
              << BudgetInWords(arguments) << "Next: ";
  if (values.worker || values.evaluator) {
    context.err << "configure the model in " << config_path << ", ";
  }
  context.err << "send the card above to the other members, and with their cards run:\n"
              << "  " << join << " CARD...\n";
  return ExitCode::kOk;
}

ExitCode RunCard(const std::string& directory, const Context& context) {
  const std::string card_path = RelativeTo(directory + "/", kCardName);
  const std::string key_path = RelativeTo(directory + "/", kKeyName);
  const absl::StatusOr<std::string> text = ReadTextFile(card_path);
  if (!text.ok()) {
    return context.Fail(ExitCode::kConfiguration,
                        Concat(MessageOf(text.status()),
                               "; set --dir to the node's folder, or run 'decentctl init'"));
  }
  const absl::StatusOr<std::vector<RosterNode>> nodes = ParseCards(*text);
  if (!nodes.ok()) {
    return context.Fail(ExitCode::kConfiguration,
                        Concat(card_path, ": ", MessageOf(nodes.status())));
  }
  const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(key_path);
  if (!key.ok()) return context.Fail(key.status());
  if (nodes->size() != 1 || nodes->front().key != key->public_key) {
    return context.Fail(ExitCode::kConfiguration,
                        Concat("the keys in ", card_path, " and ", key_path,
                               " differ; restore both files from the same backup, or move node.card "
                               "and node.yaml away, and run 'decentctl init' again"));
  }
  for (std::string_view line : Split(*text, '\n')) {
    if (!Trim(line).empty() && !Trim(line).starts_with("#")) context.out << Trim(line) << "\n";
  }
  return ExitCode::kOk;
}

void AddInit(CLI::App& app, Context& context) {
  const auto arguments = std::make_shared<InitArguments>();
  CLI::App* init = app.add_subcommand("init", "Create the key, configuration and card of a node");
  init->add_option("--dir", arguments->directory,
                   "Folder for the files. If it has a saved identity.key, the node keeps this key")
      ->capture_default_str();
  init->add_option("--data", arguments->data,
                   "Folder for the database, relative to --dir or absolute")
      ->capture_default_str();
  init->add_option("--name", arguments->node.name, "Name of the node, for example alice")
      ->required();
  init->add_option("--address", arguments->node.addresses,
                   "Public address for other nodes, host:port. Repeatable. A node behind NAT needs "
                   "none")
      ->allow_extra_args(false);
  CLI::Option* model = init->add_option_function<std::string>(
      "--model,-m", [arguments](const std::string& value) { arguments->model = value; },
      "The node's model, in a form of 'decentctl up', such as ollama/NAME or NAME@URL");
  init->add_option_function<std::string>(
          "--budget", [arguments](const std::string& value) { arguments->budget = value; },
          "Daily limit for the node's models, or 'none' (default with --model: 5). Each other "
          "member can use an equal share")
      ->type_name("USD");
  init->add_flag("--no-test", arguments->no_test, "Do not send test requests to the model");
  CLI::Option* witness =
      init->add_flag("--witness", arguments->witness, "The node only votes, and needs no model")
          ->excludes(model);
  init->add_option("--roles", arguments->roles,
                   "worker (answers), evaluator (scores), worker,evaluator, or witness (only votes)")
      ->delimiter(',')
      ->excludes(witness)
      ->allow_extra_args(false)
      ->capture_default_str();
  init->add_option("--owner", arguments->node.owner, "Person or organisation that runs the node");
  init->add_option("--family", arguments->node.model_family, "Family of the node's model (default: the name in --model)");
  init->add_option("--listen", arguments->listen,
                   "Listen address for other nodes (default: 0.0.0.0 and the port of --address)");
  init->add_option(
      "--http-listen", arguments->http_listen,
      "Listen address of the HTTP API (default: 127.0.0.1 and 8400, or the port of --address + 1000)");
  AddNewPassphraseOptions(init, arguments->passphrase);
  SetExamples(init, {"decentctl init --name alice --model ollama/MODEL",
                     "decentctl init --name hub --witness --address hub.example.org:7400",
                     "decentctl init --dir judge --name judge --address 10.0.0.5:7400 "
                     "--roles evaluator --owner acme --passphrase",
                     "decentctl init --dir /etc/decentd --data /var/lib/decentd --name alice "
                     "--address alice.example.org:7400"});
  SetAction(init, context, [arguments, &context] { return RunInit(*arguments, context); });
}

}  // namespace

void AddInitCommands(CLI::App& app, Context& context) {
  AddInit(app, context);
  const auto directory = std::make_shared<std::string>();
  CLI::App* card = app.add_subcommand("card", "Print the card of a node");
  card->add_option("--dir", *directory,
                   "Folder of the node (default: the current folder, or that of the last 'join')");
  SetExamples(card, {"decentctl card --dir alice"});
  SetAction(card, context, [directory, &context] {
    const absl::StatusOr<std::string> folder = NodeFolder({*directory});
    return folder.ok() ? RunCard(*folder, context) : context.Fail(folder.status());
  });
}

}  // namespace decentd
