#include "node/daemon/seat.h"

#include <algorithm>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/base/log/log.h"
#include "node/base/text/text.h"
#include "node/config/model_name.h"
#include "node/config/roster_file.h"
#include "node/core/candidates.h"
#include "node/daemon/clock_offset.h"
#include "node/daemon/model_config.h"
#include "node/questions/asking/policies/solo.h"
#include "node/runtime/gossip/reachability.h"

namespace decentd {
namespace {

PeerInfo ToPeerInfo(const Roster& roster, PeerState state, const FaultCounts& faults) {
  PeerInfo info;
  info.index = state.peer;
  info.epoch = roster.epoch();
  info.name = roster.node(state.peer).name;
  info.linked = state.linked;
  info.state = std::move(state.state);
  info.detail = std::move(state.detail);
  info.address = std::move(state.address);
  info.version = std::move(state.version);
  info.answer_provider = std::move(state.answer_provider);
  info.judge_provider = std::move(state.judge_provider);
  if (state.round_trip_ms >= 0) info.round_trip_ms = state.round_trip_ms;
  info.clock_offset_ms = state.clock_offset_ms;
  info.bytes_sent = state.bytes_sent;
  info.bytes_received = state.bytes_received;
  info.frames_sent = state.frames_sent;
  info.frames_received = state.frames_received;
  info.frames_dropped = state.frames_dropped;
  info.losses = state.losses;
  info.reported_epoch = state.reported_epoch;
  info.reports_unknown_key = state.reports_unknown_key;
  info.last_seen_unix_ms = state.last_seen_unix_ms;
  if (auto it = faults.find(state.peer); it != faults.end()) info.faults = it->second;
  return info;
}

// A digest, because an address or a command can contain a secret.
std::string MarkOfReceiver(const ModelBackend& model) {
  std::string text;
  if (const auto* server = std::get_if<OpenAiBackend>(&model)) {
    text = Concat(server->model, "\n", server->url);
  } else if (const auto* program = std::get_if<ExecBackend>(&model)) {
    text = Concat(program->model, "\n", Join(program->command, "\n"));
  }
  return std::string(Sha256(text).View().substr(0, 16));
}

Receivers::Options ReceiversOf(const SeatEnvironment& environment, const Roster& roster,
                               NodeIndex self) {
  const NodeConfig& config = environment.config;
  const std::string& family = roster.node(self).model_family;
  const Roster newest = LoadRoster(config.roster).value_or(roster);
  const std::optional<NodeIndex> now = newest.FindKey(roster.node(self).key);
  const bool is_renamed =
      newest.epoch() > roster.epoch() && now && newest.node(*now).model_family != family;
  if (!is_renamed) {
    const absl::Status recorded = RecordModelsInUse(config, family);
    if (!recorded.ok()) Log(*environment.logger, spdlog::level::warn, {}, MessageOf(recorded));
  }
  const ChangedModels changed = FindChangedModels(config, family);
  return {{config.answer_model ? MarkOfReceiver(*config.answer_model) : "",
           config.judge_model ? MarkOfReceiver(config.judge_model->backend) : ""},
          is_renamed,
          {changed.answer, changed.judge}};
}

NodeSet OwnPeersIn(const Roster& roster, const NodeConfig& config) {
  NodeSet own;
  for (const PublicKey& key : config.own_peers) {
    if (const std::optional<NodeIndex> peer = roster.FindKey(key)) own.Add(*peer);
  }
  return own;
}

DraftRelay::Role RoleInDrafts(bool is_solo) {
  return is_solo ? DraftRelay::Role::kSolo : DraftRelay::Role::kRival;
}

}  // namespace

Driver::Log LogOf(const SeatEnvironment& environment) {
  return [logger = environment.logger](Driver::Severity severity, const LogFields& fields,
                                       const std::string& text) {
    Log(*logger, severity == Driver::Severity::kWarning ? spdlog::level::warn : spdlog::level::info,
        fields, text);
  };
}

Retention RetentionOf(const NodeConfig& config, const Roster& roster) {
  Retention retention;
  retention.rounds = config.retention.rounds;
  retention.age_ms = static_cast<int64_t>(config.retention.age_ms);
  retention.bytes = config.retention.bytes;
  retention.lifetime_ms = static_cast<int64_t>(roster.parameters().longest_lifetime_ms);
  return retention;
}

Replica::Options ReplicaOptionsOf(const SeatEnvironment& environment, const Roster& roster,
                                  NodeIndex self) {
  Replica::Options options;
  options.self = self;
  options.boot = environment.boot;
  options.max_own_rounds = environment.max_open_rounds;
  options.retention = RetentionOf(environment.config, roster);
  options.receivers = ReceiversOf(environment, roster, self);
  options.spending = environment.spending;
  return options;
}

Seat::Seat(const SeatEnvironment& environment, const SeatRecord& record, NodeIndex self)
    : roster_(record.roster),
      self_(self),
      store_(environment.store, record.keyspace),
      verifier_(roster_, RememberingEd25519Scheme()),
      drafts_(environment.drafts),
      relay_(std::make_shared<DraftRelay>(drafts_, OwnPeersIn(roster_, environment.config))),
      driver_(verifier_, store_, environment.models, environment.version, LogOf(environment)) {}

Seat::~Seat() { Stop(); }

absl::StatusOr<std::unique_ptr<Seat>> Seat::Take(
    const SeatEnvironment& environment, const SeatRecord& record,
    std::function<void(const std::string& reason)> on_halt, const std::optional<NodeSet>& removed) {
  const NodeConfig& config = environment.config;
  const auto self = record.roster.FindKey(environment.identity.public_key());
  if (!self) {
    return absl::FailedPreconditionError(absl::StrCat(
        "the key in ", config.identity_key, " is not in the roster of epoch ",
        record.roster.epoch(),
        "; add this node's card to the roster (decentctl card, decentctl roster add)"));
  }
  std::unique_ptr<Seat> seat(new Seat(environment, record, *self));
  const Roster& roster = seat->roster_;
  DraftRelay& relay = *seat->relay_;
  seat->driver_.ObserveEvents([&roster, &environment, &relay](const action::Publish& published) {
    const auto& [round, event, answer, disposition] = published;
    environment.metrics.OnDisposition(disposition);
    environment.metrics.OnEvent(round, event, event.node ? roster.node(*event.node).name : "");
    relay.OnEvent(round, event);
    environment.drafts->OnEvent(round, event, answer);
  });
  seat->driver_.ObserveWriting([&environment, &relay, self](const action::StartAnswer& call) {
    const TextSoFar own = environment.drafts->Writer(call.request.round, *self);
    return relay.WithWatchers(call.request.round, RoleInDrafts(call.request.solo), own);
  });
  seat->driver_.ObserveHalt(std::move(on_halt));

  Replica::Options options = ReplicaOptionsOf(environment, roster, *self);
  options.removed = removed;
  Output first;
  absl::StatusOr<std::unique_ptr<Replica>> replica =
      Replica::Recover(roster, options, environment.identity, seat->verifier_, seat->store_,
                       Driver::Clock(), &first);
  if (!replica.ok()) return replica.status();

  LinkOptions link_options;
  link_options.self = *self;
  link_options.roster = &roster;
  link_options.server = &environment.server;
  link_options.tls = environment.tls;
  link_options.boot = environment.boot;
  link_options.software_version = environment.version;
  link_options.answer_provider = ProviderOfPhase(config, Phase::kAnswer);
  link_options.judge_provider = ProviderOfPhase(config, Phase::kSheet);
  link_options.log = environment.logger;
  link_options.proxy = config.peers_proxy;
  // Otherwise, pings would fill the pauses between the heartbeats.
  LinkTimes& times = link_options.times;
  for (auto* time : {&times.ping_every, &times.measure_every, &times.dead_after}) {
    *time = LinkTimes::Milliseconds(Reachability::PacedMs(roster, time->count()));
  }
  if (environment.wrap_receiver) seat->receiver_ = environment.wrap_receiver(seat->driver_);
  link_options.receiver = seat->receiver_ ? seat->receiver_.get() : &seat->driver_;
  if (NoticeBoard* board = environment.notices) {
    HistoryKeeper* keeper = environment.history;
    link_options.on_notice_link = [board, keeper, &roster](NodeIndex peer) {
      board->OnLink(roster, peer);
      keeper->OnLink(roster, peer);
    };
    link_options.on_notice = [board, keeper, archives = environment.archives,
                              seat = seat.get()](NodeIndex peer, std::string bytes) {
      bool valid = false;
      if (bytes.starts_with(DraftRelay::kStart)) {
        valid = seat->relay_->Receive(peer, bytes);
      } else if (archives != nullptr && bytes.starts_with(ArchiveExchange::kStart)) {
        valid = archives->Receive(seat->roster_.node(peer).key, bytes);
      } else if (bytes.starts_with(history::Bulletin::kStart)) {
        valid = keeper->Receive(seat->roster_, std::move(bytes));
      } else {
        valid = board->Receive(seat->roster_, bytes);
      }
      if (!valid && seat->has_links_) seat->links_->CountFault(peer);
    };
  }
  absl::StatusOr<std::unique_ptr<GrpcLinks>> links = GrpcLinks::Start(std::move(link_options));
  if (!links.ok()) return links.status();
  seat->links_ = *std::move(links);
  seat->has_links_ = true;
  seat->StartRelay();
  if (environment.wrap_links) {
    seat->wrapped_ = environment.wrap_links(*seat->links_, environment.identity, roster, *self);
  }
  seat->driver_.Start(*std::move(replica), std::move(first),
                      seat->wrapped_ ? *seat->wrapped_ : *seat->links_);
  return seat;
}

void Seat::StartRelay() {
  relay_->SendWith([this](NodeIndex peer, std::string notice, NoticeOrder order) {
    return links_->SendNotice(peer, std::move(notice), order);
  });
  drafts_->RequestWith(this, [this](const RoundId& round, const Query& query) {
    const DraftRelay::Role role = RoleInDrafts(OnlyMember(roster_, query).has_value());
    const Roster of_round = RosterOf(roster_, round, query);
    of_round.panel(Phase::kAnswer).ForEach([&](NodeIndex worker) {
      if (worker != self_) relay_->Request(round, worker, role);
    });
  });
}

std::vector<PeerInfo> Seat::Peers() {
  const auto now = driver_.snapshot();
  std::vector<PeerInfo> infos;
  for (PeerState& state : links_->States()) {
    infos.push_back(ToPeerInfo(roster_, std::move(state), now->faults));
  }
  return infos;
}

std::optional<int64_t> Seat::TimeOfPeers() {
  if (roster_.n() == 1) return Driver::Clock().unix_ms;
  std::vector<int64_t> clocks;
  bool all_reported = true;
  for (const PeerState& peer : links_->States()) {
    if (peer.clock_unix_ms) clocks.push_back(*peer.clock_unix_ms);
    if (peer.linked && !peer.clock_unix_ms) all_reported = false;
  }
  // A node that reaches its quorum through a few peers stores rounds, so it must also delete them.
  const bool has_quorum = driver_.snapshot()->status.reachable >= roster_.n() - roster_.f();
  if (std::ssize(clocks) <= roster_.f() && !(has_quorum && all_reported)) return std::nullopt;
  return ConfirmedTime(std::move(clocks), static_cast<size_t>(roster_.f()));
}

void Seat::SetAddresses(const Roster& moved) {
  for (uint16_t i = 0; i < roster_.n(); ++i) {
    const NodeIndex peer{i};
    if (peer != self_) links_->SetAddresses(peer, moved.node(peer).addresses);
  }
}

bool Seat::SendNotice(NodeIndex peer, const std::string& bytes) {
  return peer != self_ && links_->SendNotice(peer, bytes);
}

void Seat::Stop() {
  drafts_->RequestWith(this, nullptr);
  relay_->SendWith(nullptr);
  driver_.Stop();
  if (links_) links_->Close();
}

void Seat::End(const std::string& reason) {
  driver_.End(reason);
  links_->Close();
}

}  // namespace decentd
