#include "node/api/error_reply.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "node/questions/asking/old_roster.h"

namespace decentd {
namespace {

constexpr int64_t kRetrySeconds = 5;

// A message may quote a request, which may be megabytes.
constexpr size_t kLongestQuote = 1024;

std::string Cut(const std::string& text) {
  return text.size() <= kLongestQuote ? text : text.substr(0, kLongestQuote) + "...";
}

}  // namespace

Json ErrorJson(const ApiError& error) {
  const char* known_words = error.code == "context_length_exceeded" ? kPromptTooLong : "";
  Json json = {{"message", known_words + Cut(error.message)},
               {"type", error.type},
               {"param", OrNull(Cut(error.param))},
               {"code", OrNull(error.code)}};
  if (error.round) json["round_id"] = error.round->Hex();
  json.update(error.details);
  return {{"error", std::move(json)}};
}

HttpReply ErrorReply(const ApiError& error, Json (*form)(const ApiError&)) {
  HttpReply reply;
  reply.status = error.status;
  reply.body = absl::StrCat(Dump(form(error)), "\n");
  if (error.retry_after) {
    reply.headers.emplace_back("Retry-After", absl::StrCat(*error.retry_after));
  }
  // OpenAI's clients would ask again, and each question is a round that costs the whole council.
  if (error.round || error.final) reply.headers.emplace_back("x-should-retry", "false");
  if (error.status == 401) reply.headers.emplace_back("WWW-Authenticate", "Bearer");
  return reply;
}

ApiError ServerError(int status, std::string code, std::string message) {
  ApiError error{.status = status, .type = "server_error", .message = std::move(message)};
  error.code = std::move(code);
  return error;
}

ApiError TransportError(int status, std::string message) {
  ApiError error{.status = status, .message = std::move(message)};
  if (status == 408) error.code = "request_timeout";
  if (status == 413) error.code = "request_too_large";
  if (status == 415) error.code = "unsupported_media_type";
  if (status == 503) error.retry_after = kRetrySeconds;
  if (status >= 500) error.type = "server_error";
  return error;
}

// After 409 or a status from 500, clients would send the regretted question again.
ApiError CancelledError() {
  return {.status = 422, .message = "the question was cancelled", .code = "cancelled"};
}

ApiError TooManyWait() {
  return FromStatus(absl::UnavailableError("the node is overloaded; retry later"));
}

ApiError FromStatus(const absl::Status& status) {
  ApiError error{.message = std::string(status.message())};
  if (IsRosterTooOld(status)) {
    return {.status = 409, .message = error.message, .code = kRosterTooOld, .final = true};
  }
  switch (status.code()) {
    case absl::StatusCode::kInvalidArgument:
      break;
    case absl::StatusCode::kUnauthenticated:  // of a signed query
      error.code = "invalid_signature";
      break;
    case absl::StatusCode::kPermissionDenied:
      return {.status = 403, .message = error.message, .code = "client_not_allowed"};
    case absl::StatusCode::kNotFound:
      error.status = 404;
      error.code = "round_not_found";
      break;
    case absl::StatusCode::kResourceExhausted:
      error.status = 429;
      error.type = "rate_limit_error";
      error.code = "rate_limit_exceeded";
      error.retry_after = kRetrySeconds;
      break;
    case absl::StatusCode::kFailedPrecondition:
    case absl::StatusCode::kUnavailable:
    case absl::StatusCode::kDeadlineExceeded:
      error.status = 503;
      error.type = "server_error";
      error.code = "node_unavailable";
      error.retry_after = kRetrySeconds;
      break;
    default:
      error.status = 500;
      error.type = "server_error";
      error.code = "internal_error";
  }
  return error;
}

}  // namespace decentd
