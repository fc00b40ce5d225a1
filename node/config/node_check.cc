#include "node/config/node_check.h"

#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <optional>

#include "crypto/keyfile.h"
#include "crypto/secret_bytes.h"
#include "node/config/files.h"
#include "node/config/list_prices.h"
#include "node/config/model_name.h"
#include "node/config/roster_file.h"
#include "node/config/spending_config.h"
#include "node/base/process/file_error.h"
#include "node/base/text/text.h"
#include "node/config/units.h"

namespace decentd {
namespace {

// Price lists count per token, per thousand or per million, so a wrong unit is at least 1000 times
// off. Without a list price, the range of all hosted models applies.
void CheckPriceUnits(std::string_view section, const ModelBackend& model,
                     std::vector<std::string>& warnings) {
  constexpr double kMinUsualPrice = 0.001, kMaxUsualPrice = 1000, kMaxFactor = 100;
  const auto* server = std::get_if<OpenAiBackend>(&model);
  if (server == nullptr) return;
  const Prices list = server->list_prices.empty() ? Prices{} : server->list_prices.front();
  const auto check = [&](std::string_view key, std::optional<double> own, double listed) {
    const double min = listed > 0 ? listed / kMaxFactor : kMinUsualPrice;
    const double max = listed > 0 ? listed * kMaxFactor : kMaxUsualPrice;
    if (!own || *own == 0 || (*own >= min && *own <= max)) return;
    warnings.push_back(Concat(section, ".prices.", key, " is ", *own,
                              " USD per million tokens, which is unusually ",
                              *own < min ? "low; multiply a price per token by 1000000" : "high",
                              listed > 0 ? Concat("; the list price is ", listed) : ""));
  };
  check("prompt", server->prompt_price, list.prompt);
  check("completion", server->completion_price, list.completion);
  check("cached", server->cached_price, list.cached);
  check("cache_write", server->cache_write_price, list.cache_write);
}

// The files of the database and of the ledger, and the start counter.
std::vector<std::filesystem::path> FilesThatTheNodeWrites(const NodeConfig& config) {
  namespace fs = std::filesystem;
  std::vector<fs::path> files = {RelativeTo(config.identity_key, "identity.binding")};
  for (const std::string& folder :
       {config.data_directory, config.data_directory + "/ledger", config.spending.ledger}) {
    files.emplace_back(folder);
    std::error_code error;
    for (fs::directory_iterator it(folder, error), end; !error && it != end; it.increment(error)) {
      if (it->path().filename() != "lost+found") files.push_back(it->path());
    }
  }
  return files;
}

class Checker {
 public:
  Checker(const NodeConfig& config, const Environment& environment)
      : config_(config), environment_(environment) {}

  NodeCheck Run() {
    const std::optional<KeyFileInfo> key = CheckKey();
    const absl::StatusOr<Roster> roster = LoadRoster(config_.roster);
    if (absl::IsNotFound(roster.status())) {
      Problem(MessageOf(roster.status()),
              "; create one with 'decentctl join' or 'decentctl roster create', or get it from another operator");
    } else if (!roster.ok()) {
      Problem(MessageOf(roster.status()));
    } else {
      CheckMembership(*roster, key);
      if (const auto unknown = UnknownMembersWarning(config_.spending.limits, *roster)) Warn(*unknown);
    }
    CheckServerFiles();
    if (key) CheckOwners();
    const spending::Limits& limits = config_.spending.limits;
    if (const absl::Status priced = CheckSpendingPrices(limits, config_); !priced.ok()) {
      Problem("spending: ", MessageOf(priced));
    } else {
      has_budget_ |= limits.total.micro_usd || limits.per_member.micro_usd;
    }
    if (config_.answer_model) CheckModel("models.answer", *config_.answer_model);
    if (config_.judge_model) {
      CheckModel("models.judge", config_.judge_model->backend);
      CheckFolder("models.judge.prompts", config_.judge_model->prompt_directory);
    }
    for (const std::string& warning : PriceWarnings(config_)) Warn(warning);
    return std::move(found_);
  }

 private:
  template <class... Parts>
  void Problem(const Parts&... parts) {
    found_.problems.push_back(Concat(parts...));
  }
  template <class... Parts>
  void Warn(const Parts&... parts) {
    found_.warnings.push_back(Concat(parts...));
  }

  std::optional<KeyFileInfo> CheckKey() {
    const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(config_.identity_key);
    if (!key.ok()) {
      const bool denied = access(config_.identity_key.c_str(), R_OK) != 0 && errno == EACCES;
      Problem(MessageOf(denied ? FileError(EACCES, "read", config_.identity_key) : key.status()));
      return std::nullopt;
    }
    if (key->encrypted && config_.passphrase_file.empty()) {
      Warn("the key ", config_.identity_key,
           " is encrypted, but passphrase_file is not set, so the node cannot start as a service");
    } else if (key->encrypted) {
      CheckSecret(config_.passphrase_file);
    }
    return *key;
  }

  // One start with sudo leaves files that the node's user cannot write. This user owns the key.
  void CheckOwners() {
    struct stat key {};
    if (stat(config_.identity_key.c_str(), &key) != 0) return;
    const uid_t user = geteuid() == 0 ? key.st_uid : geteuid();
    for (const std::filesystem::path& path : FilesThatTheNodeWrites(config_)) {
      struct stat file {};
      if (user == 0 || stat(path.c_str(), &file) != 0 || file.st_uid == user) continue;
      const bool denied = geteuid() == 0 ? (file.st_mode & (S_IWGRP | S_IWOTH)) == 0
                                         : access(path.c_str(), R_OK | W_OK) != 0;
      if (!denied) continue;
      const std::filesystem::path folder = S_ISDIR(file.st_mode) ? path : path.parent_path();
      return Warn("the node cannot write ", path.string(), ", which belongs to ",
                  file.st_uid == 0 ? "root" : Concat("user ", file.st_uid),
                  "; run: sudo chown -R ", user, " ", folder.empty() ? "." : folder.string());
    }
  }

  void CheckMembership(const Roster& roster, const std::optional<KeyFileInfo>& key) {
    const std::optional<NodeIndex> index = roster.FindName(config_.name);
    const std::optional<NodeIndex> of_key = key ? roster.FindKey(key->public_key) : std::nullopt;
    if (of_key && of_key != index) {
      return Problem("the key in ", config_.identity_key, " belongs to the member ",
                     roster.node(*of_key).name, ", and not to ", config_.name,
                     "; correct name in node.yaml, or restore the key of ", config_.name);
    }
    if (!index) {
      Problem("no node '", config_.name, "' in ", config_.roster,
              "; send its card ('decentctl card') to ",
              "the operator who creates the roster, or correct name in node.yaml");
      return;
    }
    const RosterNode& node = roster.node(*index);
    if (key && key->public_key != node.key) {
      Problem(
          "the key of '", config_.name, "' in the roster is ", node.key.Hex(), ", but ",
          config_.identity_key, " contains ", key->public_key.Hex(),
          "; restore the old key, or replace the card in the roster ('decentctl roster replace')");
    }
    const ChangedModels changed = FindChangedModels(config_, node.model_family);
    if (!changed.warning.empty()) Warn(changed.warning);
    CheckRole("worker", "models.answer", node.worker, config_.answer_model.has_value());
    CheckRole("evaluator", "models.judge", node.evaluator, config_.judge_model.has_value());
    if (config_.answer_model && node.worker) {
      CheckTimeout("models.answer", *config_.answer_model, roster.parameters().answer);
    }
    if (config_.judge_model && node.evaluator) {
      CheckTimeout("models.judge", config_.judge_model->backend, roster.parameters().sheet);
    }
  }

  // As `init --model` writes it, whichever roles the node has.
  bool HasOneModelForBothRoles() const {
    return config_.answer_model && config_.judge_model &&
           *config_.answer_model == config_.judge_model->backend;
  }

  void CheckRole(std::string_view role, std::string_view section, bool has_role, bool has_model) {
    if (has_role && !has_model) {
      Warn("'", config_.name, "' has the role ", role, " in the roster, but ", section,
           " is not configured, so the node abstains in every round");
    } else if (!has_role && has_model && !HasOneModelForBothRoles()) {
      Warn(section, " is not used, because '", config_.name, "' does not have the role ", role,
           " in the roster");
    }
  }

  void CheckTimeout(std::string_view section, const ModelBackend& backend,
                    const PhaseDeadlines& deadlines) {
    const auto* openai = std::get_if<OpenAiBackend>(&backend);
    const auto* exec = std::get_if<ExecBackend>(&backend);
    if (openai == nullptr && exec == nullptr) return;
    const uint32_t timeout = openai != nullptr ? openai->timeout_ms : exec->timeout_ms;
    if (timeout < deadlines.hard_ms || timeout == kDefaultModelTimeoutMs) return;
    Warn(section, ".timeout (", FormatDuration(timeout),
         ") is not below the roster's hard deadline (", FormatDuration(deadlines.hard_ms),
         "), so the node cannot repeat a request without a reply; set a shorter timeout");
  }

  void CheckServerFiles() {
    constexpr char kAddKey[] = "run 'decentctl access add NAME'";
    if (!config_.http.tls_key.empty()) {
      CheckReadable(config_.http.tls_certificate);
      CheckReadable(config_.http.tls_key);
    }
    const absl::StatusOr<ApiKeys> keys = ReadApiKeys(config_.http, environment_);
    if (!keys.ok()) return Problem("http.api_keys: ", MessageOf(keys.status()));
    const absl::StatusOr<HostPort> listen = ParseHostPort(config_.http.listen, true);
    if (config_.http.needs_key()) {
      if (keys->empty()) Warn("no API key is listed, so the node rejects all clients; ", kAddKey);
    } else if (listen.ok() && !IsLoopback(listen->host)) {
      Problem("http.listen: other machines could connect to this address without an API key; ",
              kAddKey, ", set api_keys, or listen on 127.0.0.1");
    }
    has_budget_ = keys->empty() && config_.http.limits.max_cost_usd_per_day != 0;
    for (const auto& [digest, limits] : *keys) has_budget_ |= limits.max_cost_usd_per_day != 0;
    if (keys->size() < 2) return;
    const uint32_t connections = config_.http.max_connections;
    for (const auto& [digest, limits] : *keys) {
      const uint32_t concurrent = limits.max_concurrent_requests;
      if (concurrent != 0 && concurrent < connections) continue;
      return Warn("http.max_concurrent_requests: one API key can use all ", connections,
                  " connections; set a limit below max_connections");
    }
  }

  void CheckModel(std::string_view section, const ModelBackend& backend) {
    if (const auto* openai = std::get_if<OpenAiBackend>(&backend)) {
      absl::StatusOr<std::string> key = ResolveApiKey(*openai, environment_);
      if (!openai->tls_authority.empty()) CheckReadable(openai->tls_authority);
      if (has_budget_ && !HasPrices(*openai)) {
        Warn("max_cost_usd_per_day does not count the calls of ", section,
             ", whose cost is unknown; set ", section, ".prices, or use max_tokens_per_day");
      }
      if (!key.ok()) {
        Problem(section, ": ", MessageOf(key.status()));
      } else {
        WipeString(*key);
      }
    } else if (const auto* exec = std::get_if<ExecBackend>(&backend)) {
      if (has_budget_ && !exec->agent.empty()) {
        Warn("max_cost_usd_per_day does not count the calls of ", section,
             ", which its plan can bill; use max_tokens_per_day");
      }
      const std::string& program = exec->command.front();
      const bool is_path = program.find('/') != std::string::npos;  // else looked up in PATH
      // So is an agent that has moved.
      if (is_path && exec->agent.empty() && access(program.c_str(), X_OK) != 0) {
        Problem(section, ".command: cannot run ", program, ": ", strerror(errno));
      }
    } else {
      CheckReadable(std::get<ScriptedBackend>(backend).file);
    }
  }

  void CheckReadable(const std::string& path) {
    if (access(path.c_str(), R_OK) != 0) return Problem("cannot read ", path, ": ", strerror(errno));
    if (std::error_code ignored; !std::filesystem::is_regular_file(path, ignored)) {
      Problem(path, " is a directory, a pipe or a device; expected a file");
    }
  }

  void CheckFolder(std::string_view key, const std::string& path) {
    std::error_code ignored;
    if (!path.empty() && !std::filesystem::is_directory(path, ignored)) {
      Problem(key, ": expected a folder, found ", path);
    }
  }

  void CheckSecret(const std::string& path) {
    absl::StatusOr<std::string> secret = ReadSecretFile(path);
    if (!secret.ok()) {
      Problem(MessageOf(secret.status()));
    } else {
      WipeString(*secret);
    }
  }

  const NodeConfig& config_;
  const Environment& environment_;
  NodeCheck found_;
  bool has_budget_ = false;  // in money, of any client
};

}  // namespace

std::vector<std::string> PriceWarnings(const NodeConfig& config) {
  std::vector<std::string> warnings = UncountedChargeWarnings(config);
  if (config.answer_model) CheckPriceUnits("models.answer", *config.answer_model, warnings);
  if (config.judge_model) CheckPriceUnits("models.judge", config.judge_model->backend, warnings);
  return warnings;
}

NodeCheck CheckNode(const NodeConfig& config, const Environment& environment) {
  return Checker(config, environment).Run();
}

}  // namespace decentd
