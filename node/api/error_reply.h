// Errors of all routes. The node's own form is OpenAI's: {"error": {message, type, param, code}}.
// Pure, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "absl/status/status.h"
#include "node/base/http/http.h"
#include "node/core/ids.h"
#include "node/questions/report/json.h"

namespace decentd {

struct ApiError {
  int status = 400;
  std::string type = "invalid_request_error";
  std::string message = {};
  std::string param = {};                   // of the request that is wrong; empty = none
  std::string code = {};                    // for programs; empty = none
  std::optional<RoundId> round = {};        // that it is about
  std::optional<int64_t> retry_after = {};  // seconds
  bool final = false;                       // the same request would fail again
  Json details = Json::object();            // further members: "decent", "proposals", "receipt"
};

// Many agents ignore codes, and shorten the conversation if the message has known words. OpenCode
// looks for the first four words, and LiteLLM for the last four.
inline constexpr char kPromptTooLong[] = "prompt is too long for the model's maximum context limit: ";

// The node's own form.
Json ErrorJson(const ApiError& error);
HttpReply ErrorReply(const ApiError& error, Json (*form)(const ApiError&) = ErrorJson);

ApiError ServerError(int status, std::string code, std::string message);
// What went wrong before the API was reached (408, 413, 431, 400, 503).
ApiError TransportError(int status, std::string message);
// Too many requests wait for a worker.
ApiError TooManyWait();
ApiError CancelledError();  // for the request that waits for a cancelled question
// Why the node did not take a query, or does not know what it is asked for.
ApiError FromStatus(const absl::Status& status);

}  // namespace decentd
