#include "node/daemon/metrics/metrics.h"

#include <array>
#include <map>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/questions/report/json.h"
#include "node/daemon/metrics/node_collector.h"
#include "node/daemon/metrics/timed.h"
#include "prometheus/counter.h"
#include "prometheus/gauge.h"
#include "prometheus/histogram.h"
#include "prometheus/registry.h"
#include "prometheus/text_serializer.h"

namespace decentd {
namespace {

using Boundaries = prometheus::Histogram::BucketBoundaries;

// In seconds: for models and rounds, and for the disk.
const Boundaries kLong = {0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 60, 120, 300, 900};
const Boundaries kShort = {0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 1, 5};

std::string PhaseName(Phase phase) { return phase == Phase::kAnswer ? "answer" : "sheet"; }

}  // namespace

struct Metrics::Impl {
  prometheus::Registry registry;
  prometheus::Family<prometheus::Counter>& rounds =
      prometheus::BuildCounter()
          .Name("decentd_rounds_total")
          .Help("Finished rounds by outcome. 'undecided' means abandoned without a decision.")
          .Register(registry);
  prometheus::Family<prometheus::Counter>& withheld =
      prometheus::BuildCounter()
          .Name("decentd_withheld_answers_total")
          .Help("Winners that a program with default settings does not receive, by cause.")
          .Register(registry);
  prometheus::Family<prometheus::Histogram>& round_seconds =
      prometheus::BuildHistogram()
          .Name("decentd_round_duration_seconds")
          .Help("Time from the start of a round on this node to its end.")
          .Register(registry);
  prometheus::Family<prometheus::Histogram>& phase_seconds =
      prometheus::BuildHistogram()
          .Name("decentd_phase_duration_seconds")
          .Help("Duration of the phases of a round, by the reason for their end.")
          .Register(registry);
  prometheus::Family<prometheus::Counter>& abstentions =
      prometheus::BuildCounter()
          .Name("decentd_abstentions_total")
          .Help("Abstentions by node and phase.")
          .Register(registry);
  prometheus::Family<prometheus::Counter>& http_replies =
      prometheus::BuildCounter()
          .Name("decentd_http_replies_total")
          .Help(
              "Replies of the HTTP API by route and status. A stream is counted at its beginning.")
          .Register(registry);
  prometheus::Family<prometheus::Histogram>& model_seconds =
      prometheus::BuildHistogram()
          .Name("decentd_model_call_duration_seconds")
          .Help("Duration of model calls by outcome, including the time in the queue.")
          .Register(registry);
  prometheus::Family<prometheus::Gauge>& model_calls =
      prometheus::BuildGauge()
          .Name("decentd_model_calls_in_progress")
          .Help("Model calls in progress, including waiting ones.")
          .Register(registry);
  prometheus::Family<prometheus::Histogram>& sync_seconds =
      prometheus::BuildHistogram()
          .Name("decentd_store_sync_duration_seconds")
          .Help("Time until a write is durable.")
          .Register(registry);
  prometheus::Family<prometheus::Counter>& failed_writes =
      prometheus::BuildCounter()
          .Name("decentd_store_failed_writes_total")
          .Help("Failed writes.")
          .Register(registry);

  struct RoundTimes {
    int64_t began_unix_ms = 0;
    std::array<int64_t, 2> phase_began_unix_ms{};
  };
  std::mutex mutex;  // for `open`
  std::map<RoundId, RoundTimes> open;

  std::shared_ptr<NodeCollector> node = std::make_shared<NodeCollector>();

  Impl() {
    // Prometheus computes rates correctly only if a counter exists before its first increment.
    for (const char* outcome :
         {"decided", "too_few_answers", "too_few_sheets", "cancelled", "undecided"}) {
      rounds.Add({{"outcome", outcome}});
    }
    for (const Disposition disposition : kWithheldDispositions) withheld.Add({{"cause", CauseOfWithholding(disposition)}});
    failed_writes.Add({});
    sync_seconds.Add({}, kShort);
  }
};

Metrics::Metrics() : impl_(std::make_shared<Impl>()) {}
Metrics::~Metrics() = default;

std::unique_ptr<Models> Metrics::Timed(Models& inner, const BackendNames& backends,
                                       ModelAbstained abstained) {
  const auto backend_of = [backends](const std::string& model) {
    return model == "answer" ? backends.answer : backends.judge;
  };
  return MakeTimedModels(
      inner,
      [impl = impl_, backend_of, abstained = std::move(abstained)](
          const std::string& model, const Abstain* abstain, double seconds) {
        const std::string outcome(abstain == nullptr ? "ok" : AbstainReasonName(abstain->reason));
        impl->model_seconds
            .Add({{"model", model}, {"backend", backend_of(model)}, {"outcome", outcome}}, kLong)
            .Observe(seconds);
        if (abstain != nullptr) abstained(model, *abstain);
      },
      [impl = impl_, backend_of](const std::string& model, int by) {
        impl->model_calls.Add({{"model", model}, {"backend", backend_of(model)}}).Increment(by);
      });
}

std::unique_ptr<Store> Metrics::Timed(Store& inner) {
  return MakeTimedStore(inner, [impl = impl_](double seconds, bool ok) {
    if (ok) {
      impl->sync_seconds.Add({}, kShort).Observe(seconds);
    } else {
      impl->failed_writes.Add({}).Increment();
    }
  });
}

void Metrics::OnHttpReply(const std::string& route, int status) {
  impl_->http_replies.Add({{"route", route}, {"status", absl::StrCat(status)}}).Increment();
}

void Metrics::OnEvent(const RoundId& round, const RoundEvent& event, const std::string& node) {
  using Type = RoundEvent::Type;
  const std::lock_guard lock(impl_->mutex);
  const auto over = [&](const std::string& outcome) {
    impl_->rounds.Add({{"outcome", outcome}}).Increment();
    const auto times = impl_->open.find(round);
    if (times == impl_->open.end()) return;
    impl_->round_seconds.Add({{"outcome", outcome}}, kLong)
        .Observe(static_cast<double>(event.unix_ms - times->second.began_unix_ms) / 1000);
    impl_->open.erase(times);
  };
  const size_t phase = event.phase == Phase::kAnswer ? 0 : 1;
  switch (event.type) {
    case Type::kAdmitted:
      impl_->open[round].began_unix_ms = event.unix_ms;
      break;
    case Type::kPhaseStarted:
      if (const auto times = impl_->open.find(round); times != impl_->open.end()) {
        times->second.phase_began_unix_ms[phase] = event.unix_ms;
      }
      break;
    case Type::kPhaseClosed:
      if (const auto times = impl_->open.find(round);
          times != impl_->open.end() && times->second.phase_began_unix_ms[phase] != 0) {
        impl_->phase_seconds
            .Add({{"phase", PhaseName(event.phase)}, {"closed_by", ClosedName(event.closed)}}, kLong)
            .Observe(static_cast<double>(event.unix_ms - times->second.phase_began_unix_ms[phase]) /
                     1000);
      }
      break;
    case Type::kAnswerReceived:
    case Type::kSheetReceived:
      if (event.abstained && event.node) {
        impl_->abstentions.Add({{"node", node}, {"phase", PhaseName(event.phase)}}).Increment();
      }
      break;
    case Type::kDecided:
      over("decided");
      break;
    case Type::kFailed:
      over(event.detail);
      break;
    case Type::kGivenUp:
      over("undecided");
      break;
    case Type::kAnswerCertified:
    case Type::kSheetCertified:
    case Type::kCertified:
      break;
  }
}

void Metrics::OnDisposition(Disposition disposition) {
  if (IsWithheld(disposition)) impl_->withheld.Add({{"cause", CauseOfWithholding(disposition)}}).Increment();
}

void Metrics::Watch(std::function<NodeStatus()> status, PeerInfoProvider peers) {
  impl_->node->Watch(std::move(status), std::move(peers));
}

void Metrics::Watch(const spending::Spending& spending) { impl_->node->Watch(spending); }

void Metrics::WatchProposals(std::function<size_t()> waiting) {
  impl_->node->WatchProposals(std::move(waiting));
}

std::string Metrics::Text() const {
  std::vector<prometheus::MetricFamily> families = impl_->registry.Collect();
  for (prometheus::MetricFamily& family : impl_->node->Collect()) {
    families.push_back(std::move(family));
  }
  return prometheus::TextSerializer().Serialize(families);
}

}  // namespace decentd
