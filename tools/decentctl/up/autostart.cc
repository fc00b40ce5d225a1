#include "tools/decentctl/up/autostart.h"

#include <unistd.h>

#include <map>
#include <utility>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "node/base/process/own_program.h"
#include "node/base/process/run_program.h"
#include "node/config/client_config.h"
#include "node/config/files.h"
#include "node/config/providers.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/up/processes.h"

namespace decentd::up {
namespace {

constexpr std::string_view kPlainVariables =
    "PATH HOME LANG XDG_CONFIG_HOME XDG_CACHE_HOME XDG_DATA_HOME DECENTD_MODEL_DIR "
    "DECENTD_SHARE_DIR LD_LIBRARY_PATH SSL_CERT_FILE SSL_CERT_DIR CURL_CA_BUNDLE "
    "NODE_EXTRA_CA_CERTS CLAUDE_CONFIG_DIR CODEX_HOME ANTHROPIC_WORKSPACE_ID no_proxy NO_PROXY";
constexpr std::string_view kProxyVariables =
    "http_proxy HTTP_PROXY https_proxy HTTPS_PROXY all_proxy ALL_PROXY";

// The present variables that the nodes use. Those that can contain a secret have no value.
std::map<std::string, std::optional<std::string>> VariablesOfUnit(const Plan& plan) {
  std::map<std::string, std::optional<std::string>> variables;
  enum class Kind { kPlain, kAddress, kSecret };
  const auto add = [&](std::string_view name, Kind kind) {
    const std::string value = ProcessEnvironment()(std::string(name)).value_or("");
    const bool safe =
        kind == Kind::kPlain || (kind == Kind::kAddress && !ContainsAny(value, {"@", "?"}));
    if (!value.empty()) variables.emplace(name, safe ? std::optional(value) : std::nullopt);
  };
  for (const std::string_view name : Split(kPlainVariables, ' ')) add(name, Kind::kPlain);
  for (const std::string_view name : Split(kProxyVariables, ' ')) add(name, Kind::kAddress);
  for (const PlannedNode& node : plan.nodes) {
    for (const std::string& name : VariablesOf(node.config)) {
      add(name, std::ranges::count(Providers(), name, &Provider::url_env) > 0 ? Kind::kAddress
                                                                              : Kind::kSecret);
    }
  }
  return variables;
}

// systemd.syntax(7) and the specifiers of systemd.unit(5).
std::string UnitWord(const std::string& text) {
  return Concat("\"", absl::StrReplaceAll(absl::CEscape(text), {{"%", "%%"}}), "\"");
}

// Starts the council, and then restarts crashed nodes. Each check runs the installed program, so
// the loop survives an upgrade. systemd rejects a program whose path has quotes or backslashes, but
// accepts any argument.
std::string UnitCommand(const std::vector<std::string>& words) {
  std::string line = R"(/bin/sh -c '"$@" && while sleep 5; do "$@" --if-crashed; done' sh)";
  for (const std::string& word : words) Append(line, " ", UnitWord(word));
  return absl::StrReplaceAll(line, {{"$", "$$"}});
}

absl::Status Systemctl(std::vector<std::string> words) {
  words.insert(words.begin(), {"systemctl", "--user"});
  const auto ran = RunProgram(words, "", {std::chrono::seconds(60), size_t{1} << 20});
  if (ran.ok() && ran->failure.empty()) return absl::OkStatus();
  return absl::FailedPreconditionError(
      Concat("--autostart: 'systemctl --user' failed: ",
             OneLine(ran.ok() ? ran->errors : MessageOf(ran.status()), 500),
             "\n  It needs systemd and a login of your own, without su or sudo. Otherwise, omit "
             "--autostart"));
}

}  // namespace

Autostart::Autostart(fs::path folder) : folder_(std::move(folder)) {
  const fs::path own = UserDirectory(ProcessEnvironment(), "XDG_CONFIG_HOME", ".config");
  unit_ = own.parent_path() / "systemd/user" /
          Concat("decentd-", Sha256(folder_.string()).Hex().substr(0, 8), ".service");
}

absl::Status Autostart::Remove() const {
  if (!installed()) return absl::OkStatus();
  // Without a running systemd, the files suffice.
  Systemctl({"disable", "--now", unit_.filename()}).IgnoreError();
  std::error_code error;
  fs::remove(unit_.parent_path() / "default.target.wants" / unit_.filename(), error);
  if (!error) fs::remove(unit_, error);
  return absl::ErrnoToStatus(error.value(), "cannot delete " + unit_.string());
}

absl::Status Autostart::CheckManager() { return Systemctl({"show-environment"}); }

absl::Status Autostart::CheckVariables(const Plan& plan, const Context& context) {
  auto variables = VariablesOfUnit(plan);
  const Environment at_boot = [&](const std::string& name) {
    return variables.contains(name) ? variables.at(name) : std::nullopt;
  };
  std::set<std::string> problems;
  for (const PlannedNode& node : plan.nodes) {
    for (const OpenAiBackend* server : ServersOf(node.config)) {
      const absl::StatusOr<std::string> stored = ResolveApiKey(*server, at_boot);
      if (!stored.ok()) problems.insert(PrintableLine(MessageOf(stored.status())));
      if (stored == ResolveApiKey(*server, ProcessEnvironment()))
        variables.erase(server->api_key_env);
    }
  }
  if (!problems.empty()) {
    return absl::FailedPreconditionError(
        Concat("the service of --autostart needs stored keys, because it has no secret variables. "
               "After a reboot, it would fail:\n  ",
               Join(problems, "\n  ")));
  }
  for (const auto& [name, value] : variables) {
    if (value) continue;
    context.Warn(
        Concat("after a reboot, the nodes start without ", name,
               ", which can be secret; if they need it, set it in ~/.config/environment.d"));
  }
  return absl::OkStatus();
}

absl::Status Autostart::Install(const Plan& plan, const std::string& bin) const {
  const absl::StatusOr<fs::path> program = OwnProgram();
  if (!program.ok()) return program.status();
  // Without the test, the start needs no network, and costs no money.
  std::vector<std::string> start = {*program, "up", "--no-test", "--dir", folder_};
  if (!bin.empty()) start.insert(start.end(), {"--bin", fs::absolute(bin)});
  // Without ExecStop, a logout ends only the nodes that the service has started.
  std::string text = Concat(
      "# 'decentctl up --autostart' replaces this file.\n[Unit]\nDescription=Council of decentd\n\n"
      "[Service]\nOOMPolicy=continue\nSyslogIdentifier=decentctl\nExecStart=",
      UnitCommand(start), "\nEnvironment=", kKeepDefaultVariable, "=1\n");
  for (const auto& [name, value] : VariablesOfUnit(plan)) {
    if (value) Append(text, "Environment=", UnitWord(Concat(name, "=", *value)), "\n");
  }
  const bool is_new = !installed();
  absl::Status status = MakeFolders(unit_.parent_path());
  if (status.ok()) status = ReplaceFile(unit_, text + "\n[Install]\nWantedBy=default.target\n");
  // By its path, because systemd can have another XDG_CONFIG_HOME than the shell.
  if (status.ok()) status = Systemctl({"enable", "--now", unit_});
  if (!status.ok() && is_new) unlink(unit_.c_str());
  return status;
}

std::string Autostart::Describe() const {
  return Concat(
      "A service restarts crashed nodes. It starts the council at your login, or at\n"
      "boot after 'loginctl enable-linger'. To remove the service, run:\n  systemctl --user "
      "disable --now ",
      unit_.filename().string(), "\n  rm ", ShellWord(unit_), "\n");
}

}  // namespace decentd::up
