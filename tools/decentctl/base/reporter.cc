#include "tools/decentctl/base/reporter.h"

#include "node/base/text/text.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

ExplainedFailure ExplainUnfinished(const std::string& reason, const RoundSummary& round) {
  const bool is_abandoned = round.state == RoundSummary::State::kUndecided;
  return {
      is_abandoned ? ExitCode::kGivenUp : ExitCode::kTimedOut,
      Concat(reason, "; state: ", StateName(round.state),
             round.waiting_for.empty() ? "" : ", waits for: ", PrintableLine(round.waiting_for))};
}

std::string AdviceOnQuorum(const std::string& node, const Invocation& invocation) {
  const std::string start = up::CommandToStartPeers(node, invocation);
  if (!start.empty()) return "\n  To start the council, run " + start;
  return "\n  To see the nodes, run " + invocation.Advised("status");
}

std::string AdviceOnOpenRound(const std::optional<RoundId>& round, const Invocation& invocation) {
  if (!round) return "";
  return ". To see its result later, run: " + invocation.Advised("rounds show " + round->Hex());
}

}  // namespace

std::string Remarks::Text() const {
  std::string text;
  for (const std::string& warning : warnings) Append(text, "decentctl: warning: ", warning, "\n");
  for (const std::string& error : errors) Append(text, "decentctl: error: ", error, "\n");
  return text;
}

void Reporter::Warn(std::string_view message) const {
  if (context_ != nullptr) return context_->Warn(message);
  remarks_->warnings.push_back(invocation_.WithFlagsInAdvice(message));
}

ExitCode Reporter::Fail(ExitCode code, std::string_view message) const {
  if (context_ != nullptr) return context_->Fail(code, message);
  remarks_->errors.push_back(invocation_.WithFlagsInAdvice(message));
  return code;
}

ExitCode Reporter::Fail(ExitCode code, const absl::Status& status) const {
  return Fail(code, MessageOf(status));
}

ExitCode Reporter::Fail(const absl::Status& status) const {
  return Fail(ExitCodeOfLocalError(status), status);
}

ExitCode Reporter::Fail(const Failure& failure) const {
  const auto [code, message] = ExplainFailure(failure, invocation_);
  return Fail(code, message);
}

ExplainedFailure ExplainFailure(const Failure& failure, const Invocation& invocation) {
  using enum Failure::Kind;
  const std::string reason = PrintableLine(failure.message);
  const char* time_limit = invocation.in_loop() ? "the time limit" : "--timeout";
  switch (failure.kind) {
    case kInvalidRequest:
      return {ExitCode::kUsage, reason};
    case kOverLimit:
      if (invocation.in_loop()) return {ExitCode::kRefused, reason};
      return {ExitCode::kRefused, reason + "; --estimate shows the expected costs"};
    case kNoKey:
      return {ExitCode::kConfiguration, reason};
    case kRefused:
      return {ExitCode::kRefused, reason};
    case kNoQuorum:
      return {ExitCode::kRefused, reason + AdviceOnQuorum(failure.node, invocation)};
    case kUnreachable:
      return {ExitCode::kUnreachable, up::WithAdviceToStart(reason, invocation)};
    case kNotFound:
      return {ExitCode::kNotFound, reason};
    case kUnfinished:
      return ExplainUnfinished(reason, failure.state.value());
    case kInvalidProof:
      return {ExitCode::kProofInvalid, reason};
    case kGivenUp:
      return {ExitCode::kGivenUp, reason};
    case kTimedOut:
      return {ExitCode::kTimedOut, Concat("no decision within ", time_limit, "; ", reason,
                                          AdviceOnOpenRound(failure.round, invocation))};
    case kRoundFailed:
    case kCancelled:
      return {ExitCode::kFailedAsAgreed, reason};
    case kDetached:
    case kLeft:
    case kError:
      break;
  }
  return {ExitCode::kError, reason};
}

}  // namespace decentd
