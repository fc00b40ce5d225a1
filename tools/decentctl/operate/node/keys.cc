// decentctl keys: the API keys that remain after a reboot.
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/ascii.h"
#include "crypto/secret_bytes.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/config/providers.h"
#include "node/config/stored_keys.h"
#include "tools/decentctl/base/passphrase.h"
#include "tools/decentctl/cluster/locked_folder.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

constexpr size_t kMaxStoredKeyBytes = 4'000;

struct KeysArguments {
  std::string owner{};
  bool json = false;
};

// The argument can be a key by mistake, so no error contains it.
absl::StatusOr<std::string> KeyOwnerNamed(const std::string& argument) {
  if (const std::string server = KeyOwnerOfUrl(argument); !server.empty()) return server;
  const std::string name = LowerCase(argument.substr(0, argument.find('/')));
  if (const PlanAgent* agent = PlanAgentNamed(name)) {
    return InvalidArgument(name, " uses its own login, and no key; run '", agent->login, "'");
  }
  std::vector<std::string_view> names;
  for (const Provider& provider : Providers()) {
    if (provider.key_env.empty()) continue;
    if (name == provider.name || argument == provider.key_env) return provider.name;
    names.push_back(provider.name);
  }
  return InvalidArgument("expected the URL of a server, or one of the providers ",
                         Join(names, ", "));
}

// The provider's variable if it is set, because it replaces the stored key.
std::string OverridingVariable(const std::string& owner) {
  const Provider* provider = ProviderNamed(owner);
  if (provider == nullptr) return "";
  return ProcessEnvironment()(provider->key_env).value_or("").empty() ? "" : provider->key_env;
}

// Reads the rest of a paste with several lines. Otherwise, the shell would run and record it.
void AppendPendingInput(std::string& text) {
  termios before{};
  if (tcgetattr(STDIN_FILENO, &before) != 0) return;
  termios brief = before;
  brief.c_lflag &= ~static_cast<tcflag_t>(ICANON | ECHO | ISIG);
  brief.c_cc[VMIN] = 0;
  brief.c_cc[VTIME] = 1;  // a tenth of a second
  if (tcsetattr(STDIN_FILENO, TCSANOW, &brief) != 0) return;
  text += '\n';
  for (char c = 0; read(STDIN_FILENO, &c, 1) == 1;) text += c;
  tcsetattr(STDIN_FILENO, TCSANOW, &before);
}

absl::StatusOr<std::string> EnteredKey(const std::string& owner, std::istream& in) {
  if (!isatty(STDIN_FILENO)) {
    constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";  // of editors on Windows
    std::string text(kMaxStoredKeyBytes + 1, '\0');
    in.read(text.data(), std::ssize(text));
    text.resize(in.gcount());
    if (text.starts_with(kByteOrderMark)) text.replace(0, kByteOrderMark.size(), "   ");
    return text;
  }
  absl::StatusOr<std::string> text = AskPassphrase(Concat("API key of ", owner, ": "));
  if (text.ok()) {
    AppendPendingInput(*text);
    return text;
  }
  tcflush(STDIN_FILENO, TCIFLUSH);
  return InvalidArgument("the prompt ended without a key; a very long key needs standard input");
}

// The provider that issues keys with this prefix. Empty if it is unknown.
std::string_view IssuerOfKey(std::string_view key) {
  constexpr std::pair<std::string_view, std::string_view> kIssuers[] = {
      {"sk-proj-", "openai"}, {"sk-ant-", "anthropic"}, {"AIza", "gemini"},
      {"gsk_", "groq"},       {"xai-", "xai"},          {"sk-or-", "openrouter"}};
  for (const auto& [prefix, issuer] : kIssuers) {
    if (key.starts_with(prefix)) return issuer;
  }
  return "";
}

// Empty for a plausible key.
std::string ProblemOfKey(std::string_view entered, const std::string& owner) {
  const std::string_view key = Trim(entered);
  if (key.empty()) return "the key is empty";
  if (entered.size() > kMaxStoredKeyBytes) {
    return Concat("the key is longer than ", kMaxStoredKeyBytes, " bytes");
  }
  const bool printable = std::ranges::all_of(key, [](char c) { return absl::ascii_isgraph(c); });
  if (!printable || ContainsAny(key, {"\"", "'", "_KEY=", "_API_KEY"})) {
    return "expected only the key: one line of ASCII, without spaces, quotes or a variable's name";
  }
  if (ContainsAny(key, {"...", "***"})) {
    return "the key is abbreviated, as in a provider's list of keys; enter the whole key";
  }
  const std::string_view issuer = IssuerOfKey(key);
  if (issuer.empty() || issuer == owner || ProviderNamed(owner) == nullptr) return "";
  return Concat("this is a key of ", issuer, "; store it for ", issuer,
                ", or for the URL of your gateway");
}

absl::Status WriteKeyFile(const std::filesystem::path& file, std::string_view key) {
  const absl::Status made = MakeFolders(file.parent_path());
  return made.ok() ? ReplaceFile(file, key, 0600) : made;
}

absl::Status ForgetServerOfKey(const std::string& owner) {
  if (ProviderNamed(owner) == nullptr) return absl::OkStatus();
  const std::string file = ServerFileOfKey(owner, ProcessEnvironment());
  if (unlink(file.c_str()) == 0 || errno == ENOENT) return absl::OkStatus();
  return absl::ErrnoToStatus(errno, "cannot remove " + file);
}

// Nodes keep the address from the provider's variable, and later start without this variable.
absl::Status RecordServerOfKey(const std::string& owner) {
  const Provider* provider = ProviderNamed(owner);
  if (provider == nullptr) return absl::OkStatus();
  const std::string server = KeyOwnerOfUrl(ProviderUrl(*provider, ProcessEnvironment()));
  if (server == KeyOwnerOfUrl(provider->url)) return absl::OkStatus();
  return WriteKeyFile(absolute(ServerFileOfKey(owner, ProcessEnvironment())), server);
}

ExitCode RunSetKey(const KeysArguments& arguments, const Context& context) {
  const absl::StatusOr<std::string> owner = KeyOwnerNamed(arguments.owner);
  if (!owner.ok()) return context.Fail(ExitCode::kUsage, owner.status());
  const std::filesystem::path file = StoredKeyFile(*owner, ProcessEnvironment());
  if (file.empty()) return context.Fail(ExitCode::kConfiguration, "found no home folder; set HOME");
  absl::StatusOr<std::string> input = EnteredKey(*owner, context.in);
  std::string entered = input.ok() ? std::move(*input) : "";
  const absl::Cleanup wipe = [&] { WipeString(entered); };
  const std::string problem =
      input.ok() ? ProblemOfKey(entered, *owner) : MessageOf(input.status());
  if (!problem.empty()) {
    return context.Fail(ExitCode::kConfiguration, problem + "; nothing was changed");
  }
  const bool replaces = HasStoredKey(*owner, ProcessEnvironment());
  // In this order, a crash cannot leave a key with the server of another one.
  absl::Status status = ForgetServerOfKey(*owner);
  if (status.ok()) status = WriteKeyFile(std::filesystem::absolute(file), Trim(entered));
  if (status.ok()) status = RecordServerOfKey(*owner);
  if (!status.ok()) return context.Fail(status);
  context.err << "Stored the key of " << *owner << " in " << file.string() << ".\n";
  if (replaces) {
    context.err << "Running nodes keep the previous key until they restart. For a local council, "
                   "run 'decentctl down' and 'decentctl up'.\n";
  }
  const std::string variable = OverridingVariable(*owner);
  if (!variable.empty() && ProcessEnvironment()(variable) != Trim(entered)) {
    context.Warn(Concat(variable, " contains another key, and has priority while it is set"));
  }
  return ExitCode::kOk;
}

ExitCode RunListKeys(const KeysArguments& arguments, const Context& context) {
  TextTable table({{"key of", TextTable::Align::kLeft, 80}, {"state"}});
  nlohmann::ordered_json keys = nlohmann::ordered_json::array();
  for (const std::string& owner : StoredKeyOwners(ProcessEnvironment())) {
    const std::string file = StoredKeyFile(owner, ProcessEnvironment());
    absl::StatusOr<std::string> key = ReadApiKeyFile(file);
    if (key.ok()) {
      WipeString(*key);
    } else {
      context.Warn(MessageOf(key.status()));
    }
    const std::string variable = OverridingVariable(owner);
    std::string state = key.ok() ? "stored" : "not usable";
    if (!variable.empty()) Append(state, "; ", variable, " has priority");
    table.Add({owner, state});
    keys.push_back(
        {{"name", owner}, {"file", file}, {"usable", key.ok()}, {"overridden", !variable.empty()}});
  }
  if (arguments.json) {
    context.out << DumpJson({{"keys", keys}});
  } else if (keys.empty()) {
    context.err << "No key is stored. To add one, run 'decentctl keys set PROVIDER'.\n";
  } else {
    context.out << table.ToString();
  }
  return ExitCode::kOk;
}

ExitCode RunRemoveKey(const KeysArguments& arguments, const Context& context) {
  const absl::StatusOr<std::string> owner = KeyOwnerNamed(arguments.owner);
  if (!owner.ok()) return context.Fail(ExitCode::kUsage, owner.status());
  const std::string file = StoredKeyFile(*owner, ProcessEnvironment());
  if (!HasStoredKey(*owner, ProcessEnvironment())) {
    return context.Fail(ExitCode::kConfiguration, Concat("no key of ", *owner, " is stored"));
  }
  absl::Status status = ForgetServerOfKey(*owner);
  if (status.ok()) {
    status = unlink(file.c_str()) == 0 ? SyncFolderOf(file)
                                       : absl::ErrnoToStatus(errno, "cannot remove " + file);
  }
  if (!status.ok()) return context.Fail(status);
  context.err << "Removed the key of " << *owner << ". Running nodes keep it until they stop.\n";
  return ExitCode::kOk;
}

}  // namespace

void AddKeysCommands(CLI::App& app, Context& context) {
  CLI::App* keys = app.add_subcommand("keys", "Store the API keys of models");
  keys->require_subcommand(1);
  const auto arguments = std::make_shared<KeysArguments>();
  CLI::App* set = keys->add_subcommand("set", "Store a key from a prompt or standard input");
  CLI::App* list = keys->add_subcommand("list", "List the stored keys, without their values");
  CLI::App* remove = keys->add_subcommand("remove", "Remove a stored key");
  for (CLI::App* command : {set, remove}) {
    command->add_option("PROVIDER", arguments->owner, "Such as openai, or the URL of a server")
        ->required();
  }
  AddJsonFlag(list, arguments->json);
  SetExamples(set, {"decentctl keys set anthropic", "decentctl keys set openai < key.txt",
                    "decentctl keys set https://gateway.example.org/v1"});
  SetExamples(list, {"decentctl keys list"});
  SetExamples(remove, {"decentctl keys remove anthropic"});
  for (const auto& [command, run] :
       {std::pair(set, &RunSetKey), std::pair(remove, &RunRemoveKey)}) {
    command->allow_extras();  // the library's error would print a key on the command line
    SetAction(command, context, [command = command, run = run, arguments, &context] {
      if (command->remaining().empty()) return run(*arguments, context);
      return context.Fail(ExitCode::kUsage,
                          "expected only the provider, because other users can read a command "
                          "line; 'keys set' reads the key from a prompt or standard input");
    });
  }
  SetAction(list, context, [arguments, &context] { return RunListKeys(*arguments, context); });
}

}  // namespace decentd
