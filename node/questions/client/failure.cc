#include "node/questions/client/failure.h"

#include "node/base/text/text.h"
#include "node/questions/asking/old_roster.h"

namespace decentd {

Failure FailureOf(const absl::Status& status) {
  using enum Failure::Kind;
  const std::string message = MessageOf(status);
  if (IsUnreachable(status)) return {kUnreachable, message};
  if (IsRosterTooOld(status)) return {kRefused, message};
  switch (status.code()) {
    case absl::StatusCode::kNotFound:
      return {kNotFound, message};
    case absl::StatusCode::kInvalidArgument:
    case absl::StatusCode::kPermissionDenied:
    case absl::StatusCode::kUnauthenticated:
    case absl::StatusCode::kResourceExhausted:
    case absl::StatusCode::kFailedPrecondition:
      return {kRefused, message};
    default:
      return {kError, message};
  }
}

Failure FailureOf(const FetchFailure& failure) {
  using enum Failure::Kind;
  const std::string reason = MessageOf(failure.status);
  switch (failure.kind) {
    case FetchFailure::Kind::kInvalidProof:
      return {kInvalidProof, reason};
    case FetchFailure::Kind::kRefused:
      if (absl::IsAborted(failure.status)) return {kNoQuorum, reason, std::nullopt, failure.node};
      return {kRefused, "the nodes rejected the question: " + reason};
    case FetchFailure::Kind::kKeyRejected:
      return {kRefused, "the question was sent, but its round is now hidden: " + reason};
    case FetchFailure::Kind::kUnreachable:
      return {kUnreachable, "no node is reachable: " + reason};
    case FetchFailure::Kind::kObstacle:
      return {kRoundFailed, reason};
    case FetchFailure::Kind::kGivenUp:
      return {kGivenUp, reason + "; ask the question again"};
    case FetchFailure::Kind::kTimedOut:
      return {kTimedOut, reason};
    default:
      return {kError, reason};
  }
}

}  // namespace decentd
