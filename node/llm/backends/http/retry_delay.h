// The delay that a model server requests, in all forms that servers use. Pure functions.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

#include "nlohmann/json.hpp"
#include "node/llm/backends/http/http_reply.h"

namespace decentd::llm {

// Reads the reply's headers, the details of its error object, and the error's words in lower case.
std::optional<std::chrono::milliseconds> RetryDelay(const HttpReply& reply,
                                                    const nlohmann::json& error,
                                                    std::string_view words);

// Reads "20ms", "1m26.4s" or "2 hours and 5 minutes". A number that stands alone is in seconds.
std::optional<std::chrono::milliseconds> ParseDelay(std::string_view text);

}  // namespace decentd::llm
