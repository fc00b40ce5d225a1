#include "node/daemon/metrics/node_collector.h"

#include <map>
#include <optional>
#include <string>
#include <utility>

#include "node/daemon/metrics/process_usage.h"
#include "prometheus/metric_family.h"

namespace decentd {
namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;
using Labels = std::vector<ClientMetric::Label>;

class Families {
 public:
  // Adds nothing if the value is unknown.
  void Gauge(const char* name, const char* help, std::optional<double> value, Labels labels = {}) {
    if (!value) return;
    ClientMetric metric;
    metric.gauge.value = *value;
    Add(name, help, MetricType::Gauge, std::move(metric), std::move(labels));
  }
  void Counter(const char* name, const char* help, std::optional<double> value, Labels labels = {}) {
    if (!value) return;
    ClientMetric metric;
    metric.counter.value = *value;
    Add(name, help, MetricType::Counter, std::move(metric), std::move(labels));
  }
  std::vector<MetricFamily> Take() { return std::move(families_); }

 private:
  void Add(const char* name, const char* help, MetricType type, ClientMetric metric,
           Labels labels) {
    metric.label = std::move(labels);
    for (MetricFamily& family : families_) {
      if (family.name == name) return family.metric.push_back(std::move(metric));
    }
    families_.push_back({name, help, type, {std::move(metric)}});
  }
  std::vector<MetricFamily> families_;
};

void Describe(const NodeStatus& status, Families& out) {
  out.Gauge("decentd_build_info", "Always 1, with the version as a label.", 1,
            {{"version", status.version}});
  out.Gauge("decentd_voting", "1 if this node votes, else 0.", status.voting);
  out.Gauge("decentd_nodes", "Nodes in the roster.", status.n);
  out.Gauge("decentd_nodes_reachable", "Reachable nodes that vote, including this one.",
            status.reachable);
  out.Gauge("decentd_nodes_needed", "Reachable nodes that a round needs.", status.n - status.f);
  for (const RosterStatus& roster : status.rosters) {
    if (roster.n == 0) continue;  // retired
    out.Gauge("decentd_roster_nodes_reachable",
              "Reachable nodes for each served roster, including this one.",
              static_cast<double>(roster.reached.size()),
              {{"roster_epoch", std::to_string(roster.epoch)}, {"state", roster.state}});
  }
  for (const MemberPath& path : status.paths) {
    out.Gauge("decentd_peer_forwarded", "1 if other members forward a reachable peer's messages.",
              !path.through.empty(),
              {{"peer", path.name}, {"roster_epoch", std::to_string(status.epoch)}});
  }
  for (const MemberPace& member : status.members) {
    const Labels labels = {{"node", member.name}};
    const auto seconds = [](std::optional<double> ms) {
      return ms ? std::optional(*ms / 1000) : std::nullopt;
    };
    out.Gauge("decentd_member_answer_seconds", "Usual time until a member has answered.",
              seconds(member.answer_ms), labels);
    out.Gauge("decentd_member_sheet_seconds", "Usual time until a member has scored.",
              seconds(member.sheet_ms), labels);
    out.Gauge("decentd_member_missed_answers_ratio", "Share of recent rounds without an answer.",
              member.missed_answers, labels);
    out.Gauge("decentd_member_missed_sheets_ratio", "Share of recent rounds without scores.",
              member.missed_sheets, labels);
    out.Gauge("decentd_member_patience_seconds",
              "How long this node would now wait for the member after the others.",
              member.patience_ms / 1000, labels);
    out.Gauge("decentd_member_compared_rounds",
              "The last compared rounds of the member's model: at most 20, within seven days.",
              member.recent.compared, labels);
    out.Gauge("decentd_member_outvoted_rounds", "Those of them in which the member was outvoted.",
              member.recent.outvoted, labels);
    out.Gauge("decentd_member_named", "1 if the member was outvoted in at least 14 of them, else 0.",
              member.recent.named, labels);
  }
  out.Gauge("decentd_answers_mostly_withheld",
            "1 if most of the last 20 answers within seven days were withheld, and at least 5.",
            status.recent.mostly_withheld);
  out.Gauge("decentd_consecutive_failed_rounds",
            "Rounds that lacked working members, since the last decided one. Also open ones.",
            status.consecutive_failures);
  for (const auto& [model, rounds] : {std::pair("answer", status.consecutive_missed_answers),
                                      std::pair("judge", status.consecutive_missed_sheets)}) {
    out.Gauge("decentd_model_consecutive_missed_rounds",
              "Rounds that continued without this node's model, since its last reply or error.",
              rounds, {{"model", model}});
  }
  if (status.clock_offset_ms) {
    out.Gauge("decentd_clock_offset_seconds",
              "The peers' clocks minus this node's clock, if more than f peers report theirs.",
              *status.clock_offset_ms / 1000);
  }
  out.Gauge("decentd_rounds_open", "Open rounds.",
            static_cast<double>(status.rounds_open));
  out.Gauge("decentd_rounds_stored", "Finished rounds in the database.",
            static_cast<double>(status.rounds_stored));
  out.Gauge("decentd_store_bytes", "Size of the database.",
            static_cast<double>(status.store_bytes));
  out.Gauge("decentd_mailbox_inputs", "Inputs that wait for the core thread.",
            static_cast<double>(status.mailbox_inputs));
  out.Gauge("decentd_evidence", "Stored evidence of contradicting statements.",
            static_cast<double>(status.evidence));
  out.Gauge("decentd_start_time_seconds", "Start time of the process as Unix time.",
            static_cast<double>(status.started_unix_ms) / 1000);
  out.Gauge("process_start_time_seconds", "Start time of the process as Unix time.",
            static_cast<double>(status.started_unix_ms) / 1000);
  out.Counter("decentd_signatures_verified_total", "Verified signatures.",
              status.signatures_verified);
  out.Counter("decentd_store_written_bytes_total", "Written bytes of keys and values.",
              status.bytes_written);
}

void Describe(const PeerInfo& peer, Families& out) {
  const std::string epoch = std::to_string(peer.epoch);
  const Labels labels = {{"peer", peer.name}, {"roster_epoch", epoch}};
  out.Gauge("decentd_peer_linked", "1 if there is a link to the peer, else 0.", peer.linked,
            labels);
  if (peer.round_trip_ms) {
    out.Gauge("decentd_peer_round_trip_seconds", "Latest round trip to the peer.",
              *peer.round_trip_ms / 1000, labels);
  }
  if (peer.clock_offset_ms) {
    out.Gauge("decentd_peer_clock_offset_seconds",
              "The peer's clock minus this node's clock, as reported by the peer.",
              *peer.clock_offset_ms / 1000, labels);
  }
  out.Counter("decentd_peer_sent_bytes_total", "Sent bytes of frames.", peer.bytes_sent, labels);
  out.Counter("decentd_peer_received_bytes_total", "Received bytes of frames.",
              peer.bytes_received, labels);
  out.Counter("decentd_peer_losses_total", "Lost links, except at restarts of the peer.",
              peer.losses, labels);
  out.Counter("decentd_peer_dropped_frames_total",
              "Frames dropped without a link, or at a full queue.", peer.frames_dropped, labels);
  for (const auto& [kind, count] : peer.faults) {
    out.Counter("decentd_peer_faults_total", "Invalid messages of the peer, by kind.",
                count, {{"peer", peer.name}, {"roster_epoch", epoch}, {"kind", kind}});
  }
}

// With the names that Prometheus' own libraries use.
void Describe(const ProcessUsage& usage, Families& out) {
  out.Counter("process_cpu_seconds_total", "User and system time.", usage.cpu_seconds);
  out.Gauge("process_resident_memory_bytes", "Resident memory.", usage.resident_bytes);
  out.Gauge("process_virtual_memory_bytes", "Virtual memory.", usage.virtual_bytes);
  out.Gauge("process_threads", "Threads.", usage.threads);
  out.Gauge("process_open_fds", "Open file descriptors.", usage.open_files);
  out.Gauge("process_max_fds", "Limit of open file descriptors.", usage.max_files);
}

// Gauges, because they begin again at midnight UTC.
void Describe(const spending::Spending& spending, Families& out) {
  const auto usd = [](int64_t micro) { return static_cast<double>(micro) / spending::kMicroUsdPerUsd; };
  const spending::Limit limit = spending.limits().total;
  if (limit.micro_usd) {
    out.Gauge("decentd_spending_limit_usd", "Daily limit of the models' cost.", usd(*limit.micro_usd));
  }
  out.Gauge("decentd_spending_limit_tokens", "Daily limit of the models' tokens.", limit.tokens);
  std::map<std::string, spending::Row> by_sponsor = {{spending.node(), {}}};
  for (const spending::Row& row : spending.ReadToday().value_or(spending::Rows())) {
    by_sponsor[row.account.name].reported += row.spent();
    by_sponsor[row.account.name].refused += row.refused;
  }
  for (const auto& [sponsor, sum] : by_sponsor) {
    const Labels labels = {{"sponsor", sponsor}};
    out.Gauge("decentd_spending_today_calls", "Requests to the models today (UTC).",
              sum.reported.calls, labels);
    out.Gauge("decentd_spending_today_tokens", "Tokens of the models today (UTC).",
              sum.reported.tokens, labels);
    out.Gauge("decentd_spending_today_usd", "Cost of the models today (UTC).",
              usd(sum.reported.micro_usd), labels);
    out.Gauge("decentd_spending_today_refusals", "Calls refused beyond a limit today (UTC).",
              sum.refused, labels);
  }
}

}  // namespace

void NodeCollector::Watch(const spending::Spending& spending) {
  const std::lock_guard lock(mutex_);
  spending_ = &spending;
}

void NodeCollector::Watch(std::function<NodeStatus()> status,
                          PeerInfoProvider peers) {
  const std::lock_guard lock(mutex_);
  status_ = std::move(status);
  peers_ = std::move(peers);
}

void NodeCollector::WatchProposals(std::function<size_t()> waiting) {
  const std::lock_guard lock(mutex_);
  waiting_proposals_ = std::move(waiting);
}

std::vector<MetricFamily> NodeCollector::Collect() const {
  const std::lock_guard lock(mutex_);
  Families out;
  if (status_) {
    const NodeStatus status = status_();
    out.Gauge("decentd_responding", "1 if the core thread responds, else 0.", status.responding);
    Describe(status, out);
  }
  if (peers_) {
    for (const PeerInfo& peer : peers_()) Describe(peer, out);
  }
  if (waiting_proposals_) {
    out.Gauge("decentd_roster_proposals_waiting",
              "Proposed rosters that this node's operator has not approved.",
              static_cast<double>(waiting_proposals_()));
  }
  if (spending_ != nullptr) Describe(*spending_, out);
  Describe(ReadProcessUsage(), out);
  return out.Take();
}

}  // namespace decentd
