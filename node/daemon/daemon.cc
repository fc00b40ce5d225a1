#include "node/daemon/daemon.h"

#include <malloc.h>
#include <signal.h>
#include <spdlog/spdlog.h>

#include <algorithm>
#include <filesystem>

#include "absl/synchronization/mutex.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "crypto/keyfile.h"
#include "crypto/tls_identity.h"
#include "node/api/routes/http_api.h"
#include "node/config/family_prices.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/spending_config.h"
#include "node/daemon/backup_files.h"
#include "node/daemon/operator_actions.h"
#include "node/daemon/file_limit.h"
#include "node/daemon/logging.h"
#include "node/daemon/lost_seats.h"
#include "node/daemon/members_record.h"
#include "node/daemon/model_config.h"
#include "node/daemon/peer_deletions.h"
#include "node/daemon/round_search.h"
#include "node/daemon/seats.h"
#include "node/daemon/service_manager.h"
#include "node/daemon/signals.h"
#include "node/daemon/spending_setup.h"
#include "node/daemon/thread_limit.h"
#include "node/llm/compose/make_models.h"
#include "node/daemon/metrics/metrics.h"
#include "node/runtime/database/binding.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "node/spending/folder_ledger.h"
#include "node/stored/upgrade_members.h"
#include "node/transport/peer_server.h"
#include "storage/keyspace.h"
#include "storage/rocksdb_store.h"

namespace decentd {
namespace {

// The maximum difference between the clocks of two nodes, with a margin.
constexpr int64_t kWatermarkMarginMs = 10 * 60 * 1000;

absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadKey(const NodeConfig& config) {
  std::string passphrase;
  if (!config.passphrase_file.empty()) {
    absl::StatusOr<std::string> read = ReadSecretFile(config.passphrase_file);
    if (!read.ok()) return read.status();
    passphrase = *std::move(read);
  }
  return LoadKeyFile(config.identity_key, std::move(passphrase));
}

absl::StatusOr<uint64_t> BindDatabase(const DaemonOptions& options, const Roster& roster,
                                      const PublicKey& key, Store& store) {
  const std::string file = BindingFile(options.config);
  if (!options.accept_lost_database) return Bind(store, file);
  if (absl::Status own = CheckOwnDatabase(store, key, options.config.name); !own.ok()) return own;
  if (absl::Status restored = RestoreLostSeats(store, roster); !restored.ok()) return restored;
  uint64_t lifetime = roster.parameters().longest_lifetime_ms;
  const absl::StatusOr<std::vector<SeatRecord>> adopted = seat_table::Read(store);
  if (!adopted.ok()) return adopted.status();
  for (const SeatRecord& record : *adopted) {
    lifetime = std::max(lifetime, record.roster.parameters().longest_lifetime_ms);
  }
  const int64_t lost_until = absl::ToUnixMillis(absl::Now()) + kWatermarkMarginMs;
  return AcceptLostDatabase(store, file, lost_until + static_cast<int64_t>(lifetime), lost_until);
}

// The node knows its own prices. For the others, the roster's model has to suffice.
CostEstimator::PricesOf OwnAndListPrices(const spending::Spending& own) {
  return [&own](const RosterNode& member, Phase phase) {
    const std::optional<spending::Rates> set =
        member.name == own.node() ? own.PricesOf(phase) : std::nullopt;
    return set ? set : ListRatesOfFamily(member.model_family);
  };
}

// Signs the questions of clients that do not sign them. Other nodes do not know this key, so a new
// one can replace a file that is damaged, for example after a power cut.
absl::StatusOr<std::shared_ptr<const Signer>> ApiSigner(const NodeConfig& config,
                                                        spdlog::logger& logger) {
  const std::string file = (std::filesystem::path(config.data_directory) / "client.key").string();
  absl::StatusOr<std::unique_ptr<Ed25519Identity>> key = LoadKeyFile(file, "");
  const bool unusable = absl::IsDataLoss(key.status()) || absl::IsInvalidArgument(key.status());
  if (unusable || absl::IsNotFound(key.status())) {
    if (unusable) {
      logger.warn("http: replaced {}, which was damaged or readable by other users", file);
    }
    key = NewEd25519Signer();
    if (absl::Status status = ReplaceKeyFile(file, **key, ""); !status.ok()) return status;
  }
  if (!key.ok()) return key.status();
  return std::shared_ptr<const Signer>(*std::move(key));
}

absl::StatusOr<std::unique_ptr<HttpApi>> StartApi(const NodeConfig& config, Seats& seats,
                                                  OperatorActions actions, members::Record& record,
                                                  HistoryKeeper& keeper, DiskStore& store, Store& budgets,
                                                  spending::Spending& spending,
                                                  Metrics& metrics,
                                                  const std::shared_ptr<DraftBoard>& drafts,
                                                  std::shared_ptr<RoundOwners> owners,
                                                  std::shared_ptr<const Signer> key,
                                                  const std::shared_ptr<WaitingClients>& waiting,
                                                  const std::shared_ptr<spdlog::logger>& logger) {
  absl::StatusOr<ApiKeys> api_keys = ReadApiKeys(config.http, ProcessEnvironment());
  if (!api_keys.ok()) return api_keys.status();
  return HttpApi::Start(
      config.http, *std::move(api_keys),
      ApiNode{.council = seats,
              .check = [&seats](const Envelope& envelope) { return seats.Check(envelope); },
              .roster = [&seats] { return seats.present(); },
              .key = std::move(key),
              .budgets = budgets,
              .spending = spending,
              .peers = [&seats] { return seats.Peers(); },
              .metrics = [&metrics] { return metrics.Text(); },
              .actions = std::move(actions),
              .answered =
                  [&metrics, logger](const std::string& method, const std::string& route,
                                     int status) {
                    metrics.OnHttpReply(route, status);
                    logger->debug("http: {} {} {}", method, route.empty() ? "(none)" : route, status);
                  },
              .warn = [logger](const std::string& text) { logger->warn("http: {}", text); },
              .members_table = [&record](int64_t since_unix_ms) { return record.Read(since_unix_ms); },
              .add_recent =
                  [&record, &seats](NodeStatus& status) { record.AddRecent(status, seats.present()); },
              .find_rounds =
                  [&seats, &store, &record](const RoundFilter& filter) {
                    auto found = SearchRounds(seats, store, filter);
                    if (found.ok() && !found->complete) record.CatchUp();
                    return found;
                  },
              .rounds_with_prefix = std::bind_front(&RoundsWithPrefix, std::ref(store)),
              .history =
                  [&keeper, &seats](const std::string& what, const std::string& query) {
                    return what.empty() ? keeper.Standing(seats.present()) : keeper.Serve(what, query);
                  },
              .drafts = drafts,
              .owners = std::move(owners),
              .waiting = waiting,
              .prices_before_bills = OwnAndListPrices(spending),
              .members_at_upgrade = MembersAtUpgrade(store, seats, seats.present()),
              .own_nodes = seats.own_nodes(),
              .identity = &seats.identity()});
}

std::string BackendName(const ModelBackend& backend) {
  if (std::holds_alternative<OpenAiBackend>(backend)) return "openai";
  return std::holds_alternative<ExecBackend>(backend) ? "exec" : "scripted";
}

BackendNames NamesOfBackends(const NodeConfig& config) {
  BackendNames names;
  if (config.answer_model) names.answer = BackendName(*config.answer_model);
  if (config.judge_model) names.judge = BackendName(config.judge_model->backend);
  return names;
}

absl::StatusOr<std::unique_ptr<Models>> MakeModels(const DaemonOptions& options,
                                                   const Roster& roster,
                                                   const LiveSetting<uint32_t>& max_waiting_calls,
                                                   const std::shared_ptr<spdlog::logger>& logger) {
  if (options.make_models) return options.make_models(roster);
  absl::StatusOr<llm::ModelsConfig> config = MakeModelsConfig(options.config, ProcessEnvironment());
  if (!config.ok()) return config.status();
  config->max_waiting_calls = max_waiting_calls;
  config->on_retry = [logger](const std::string& model, const Abstain& why) {
    LogRetry(*logger, model, why);
  };
  config->warn = [logger](const std::string& text) { logger->warn("models: {}", text); };
  return llm::MakeModels(*config);
}

spending::Spending OpenSpending(const NodeConfig& config, spending::Ledger& ledger,
                                const std::shared_ptr<spdlog::logger>& logger) {
  spending::Spending::Options options = SpendingOptions(config);
  options.on_ledger_error = [logger](const absl::Status& status) {
    Log(*logger, spdlog::level::warn, {"ledger", "", "", /*lasting=*/true},
        "ledger: " + std::string(status.message()));
  };
  if (options.shares_ledger) {
    // From a restored backup, or from the time before the node had spending.ledger.
    spending::FolderLedger earlier(LedgerFolderIn(config.data_directory));
    const absl::Status merged = MergeLedger(earlier, ledger);
    if (!merged.ok()) options.on_ledger_error(merged);
  }
  return {ledger, std::move(options)};
}

}  // namespace

void BlockStopSignals() {
  const sigset_t signals = DaemonSignals();
  pthread_sigmask(SIG_BLOCK, &signals, nullptr);
  // Without this, a closed connection would end the process.
  signal(SIGPIPE, SIG_IGN);
  // Debian's Abseil searches for lock cycles at each lock of gRPC, which is slow.
  absl::SetMutexDeadlockDetectionMode(absl::OnDeadlockCycle::kIgnore);
}

absl::Status RunDaemon(const DaemonOptions& options) {
  // By default, each thread can have its own arena, which wastes memory.
  mallopt(M_ARENA_MAX, 2);
  // By default, this threshold grows to 32 MiB, and the freed copies of large questions stay in the
  // process.
  mallopt(M_MMAP_THRESHOLD, 1 << 20);
  mallopt(M_TRIM_THRESHOLD, 8 << 20);
  const NodeConfig& config = options.config;
  if (absl::Status status = CheckThreadLimit(); !status.ok()) return status;
  ExplainMissingThreads();
  const auto logger = MakeLogger(config.log, config.name);

  if (absl::Status status = RaiseFileLimit(config.http.max_connections); !status.ok()) {
    return status;
  }
  absl::StatusOr<std::unique_ptr<Ed25519Identity>> identity = LoadKey(config);
  if (!identity.ok()) return identity.status();
  absl::StatusOr<Roster> roster = LoadRoster(config.roster);
  if (!roster.ok()) return roster.status();
  RocksDbOptions database;
  database.path = config.data_directory;
  database.warn = [logger](const std::string& line) { logger->warn("database: {}", line); };
  if (options.accept_lost_database) {
    database.accept_lost_log = RepairMark(absl::ToUnixMillis(absl::Now()));
  }
  absl::StatusOr<std::unique_ptr<DiskStore>> store = OpenRocksDbStore(database);
  if (!store.ok()) return store.status();
  absl::StatusOr<uint64_t> boot = BindDatabase(options, *roster, (*identity)->public_key(), **store);
  if (!boot.ok()) return boot.status();
  if (options.accept_lost_database) {
    logger->warn("history: this node begins a new log; 'decentctl audit' reports it as reset");
  }

  // Before the models and the seats, whose calls and rounds hold reservations.
  spending::FolderLedger ledger(LedgerFolder(config));
  spending::Spending spending = OpenSpending(config, ledger, logger);
  const LiveSetting<uint32_t> max_waiting_calls = config.limits.max_waiting_model_calls;
  absl::StatusOr<std::unique_ptr<Models>> models =
      MakeModels(options, *roster, max_waiting_calls, logger);
  if (!models.ok()) return models.status();
  absl::StatusOr<TlsIdentity> tls = MakeTlsIdentity(**identity);
  if (!tls.ok()) return tls.status();

  absl::StatusOr<std::unique_ptr<PeerServer>> server =
      PeerServer::Start({config.peers_listen, *tls, logger});
  if (!server.ok()) return server.status();

  Metrics metrics;
  const std::unique_ptr<Store> timed_store = metrics.Timed(**store);
  const std::unique_ptr<Models> timed_models = metrics.Timed(
      **models, NamesOfBackends(config), [logger](const std::string& model, const Abstain& why) {
        LogAbstention(*logger, model, why);
      });
  NoticeBoard notices;
  ArchiveExchange archives(**store);
  const RetentionConfig& kept = config.retention;
  HistoryKeeper keeper(**store, **identity, {kept.rounds, kept.age_ms, kept.bytes, kept.leaves},
                       logger);
  const SeatEnvironment environment{config,
                                    **identity,
                                    *tls,
                                    *boot,
                                    options.version,
                                    **server,
                                    *timed_store,
                                    *timed_models,
                                    metrics,
                                    logger,
                                    options.wrap_links,
                                    options.wrap_receiver,
                                    &notices,
                                    &keeper,
                                    std::make_shared<DraftBoard>(),
                                    &spending,
                                    &archives};
  absl::StatusOr<std::unique_ptr<Seats>> opened = Seats::Open(environment, *roster);
  if (!opened.ok()) return opened.status();
  Seats& seats = **opened;
  if (options.accept_lost_database) {
    if (absl::Status retired = seats.RetireBefore(roster->epoch()); !retired.ok()) return retired;
  }
  RosterChanges changes({**identity, config.roster, *timed_store, notices, seats, *logger}, *roster);
  const std::jthread keeper_thread = keeper.Start(seats);

  metrics.Watch(spending);
  metrics.WatchProposals([&changes] { return changes.waiting_proposals(); });
  // Started last, so that the node is ready when clients can connect.
  Keyspace budgets(**store, std::string(keys::kBudget));
  members::Record record(**store, [logger](const std::string& text) { logger->warn("{}", text); });
  const auto status_with_recent = [&seats, &record] {
    NodeStatus status = seats.Status();
    record.AddRecent(status, seats.present());
    return status;
  };
  metrics.Watch(status_with_recent, [&seats] { return seats.Peers(); });
  Keyspace owners_store(**store, std::string(keys::kOwner));
  const auto owners = std::make_shared<RoundOwners>(owners_store, seats);
  const absl::StatusOr<std::shared_ptr<const Signer>> api_key = ApiSigner(config, *logger);
  if (!api_key.ok()) return api_key.status();
  RoundDeleter deleter(**store, seats, record, *logger);
  PeerDeletions deletions({**store, seats, deleter, archives, *owners, **api_key});
  std::jthread archives_thread = archives.Start(std::bind_front(&Seats::SendArchiveNotice, &seats),
                                                std::bind_front(&PeerDeletions::Reply, &deletions));
  Reloader reloader(options.config_file, {config, options.settings}, logger);
  const auto waiting = std::make_shared<WaitingClients>();
  OperatorActions actions =
      MakeOperatorActions(environment, options.config_file, seats, changes, **store, reloader);
  actions.deletion = deletions.Actions();
  absl::StatusOr<std::unique_ptr<HttpApi>> api =
      StartApi(config, seats, actions, record, keeper, **store, budgets, spending, metrics,
               environment.drafts, owners, *api_key, waiting, logger);
  if (!api.ok()) return api.status();
  const auto check_budgets = [&](const spending::Limits& limits) {
    if (const auto warning = UnknownMembersWarning(limits, seats.present())) logger->warn("{}", *warning);
  };
  check_budgets(config.spending.limits);
  reloader.SetApply([&](const NodeConfig& fresh, const ApiKeys& fresh_keys,
                        std::set<std::string>& needs_restart) {
    absl::Status priced = CheckSpendingPrices(fresh.spending.limits, fresh);
    if (!priced.ok()) return priced;
    if (CheckSpendingPrices(fresh.spending.limits, config).ok()) {
      spending.SetLimits(fresh.spending.limits);
    } else {
      needs_restart.insert("spending");  // the running models lack the new prices
    }
    check_budgets(fresh.spending.limits);
    environment.max_open_rounds.Set(fresh.limits.max_open_rounds);
    max_waiting_calls.Set(fresh.limits.max_waiting_model_calls);
    (*api)->Reload(fresh.http, fresh_keys);
    return absl::OkStatus();
  });
  const absl::StatusOr<std::string> socket = OperatorSocket(config.data_directory);
  const absl::Status added = socket.ok() ? (*api)->AddOperatorSocket(*socket) : socket.status();
  // The node can run without the operator's socket.
  if (!added.ok()) logger->warn("http: {}", std::string(added.message()));
  const Roster present = seats.present();
  logger->info("ready: node {} of {}, cluster {}, peers at port {}, {}", config.name, present.n(),
               present.cluster_id().Hex().substr(0, 16), (*server)->port(), (*api)->url());

  NotifyReady("node " + config.name + " of " + std::to_string(present.n()));
  const auto maintain = [&] {
    seats.Maintain();
    changes.Maintain();
  };
  ServeUntilStopped({seats, *waiting, reloader, maintain, *logger});
  reloader.SetApply(nullptr);
  // The API waits for a running recovery or purge.
  archives_thread.request_stop();
  deleter.Stop();
  api->reset();
  seats.Stop();
  models->reset();
  return absl::OkStatus();
}

}  // namespace decentd
