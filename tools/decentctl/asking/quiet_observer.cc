#include "tools/decentctl/asking/quiet_observer.h"

#include <algorithm>

#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {

QuietObserver::~QuietObserver() { WarnOfNodes(reporter_, warnings_); }

Observer::Wish QuietObserver::wish() const {
  const bool cancels = waiting_.cancels() || std::ranges::any_of(decided_, &CancelMark::IsSet);
  return cancels ? Wish::kCancel : Wish::kWait;
}

void QuietObserver::OnCostFit(const CostFit& fit) { WarnOfCostFit(reporter_, fit); }

RoundWatch QuietObserver::BeginRound(const OpenRound& round) {
  round_.emplace(round);
  progress_.emplace(round.panels, MemberNames(round.panels));
  return {};
}

void QuietObserver::EndRound(const OrFailure<FetchedBundle>& end) {
  const auto* failure = std::get_if<Failure>(&end);
  if (failure == nullptr) decided_.emplace_back(round().id);
  if (failure == nullptr || failure->kind != Failure::Kind::kDetached) {
    // The report of a round that has ended names the members that abstained.
    const std::vector<std::string> problems = progress().Problems(/*abstained=*/failure != nullptr);
    warnings_.insert(problems.begin(), problems.end());
  }
  progress_.reset();
  round_.reset();
}

void QuietObserver::OnSkippedStep(const Failure& failure) {
  const std::string message = ExplainFailure(failure, reporter_.invocation()).message;
  const Context* terminal = reporter_.terminal();
  if (terminal == nullptr) return reporter_.Warn(message);
  terminal->err << "decentctl: note: " << terminal->invocation.WithFlagsInAdvice(message) << "\n";
}

}  // namespace decentd
