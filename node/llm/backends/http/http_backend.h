// The backend for model servers of all formats (PROVIDERS.md). One thread sends the requests of
// all calls, follows redirects, and waits after temporary failures.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/base/live_setting.h"
#include "node/llm/backends/wire_format.h"

namespace decentd::llm {

// State that all models of one server share.
struct ServerAccount {
  std::string api_key;  // empty: the node sends none
  LiveSetting<uint32_t> max_waiting_calls = 64;
  // Before the first repetition of a request. It doubles up to 5 s.
  std::chrono::milliseconds retry_delay{500};
  bool waits_for_server = true;  // false: a call fails immediately if the server is unreachable
  std::function<void(const std::string&)> warn{};  // the operator, on the backend's thread
};

// Whether one backend can serve both models. Their API keys must be equal as well.
bool ShareServer(const OpenAiBackend& a, const OpenAiBackend& b);

// The answers and judgements of one server share a queue and the larger concurrency.
// INVALID_ARGUMENT names the wrong setting. The first call is the first contact with the server.
// REQUIRES: ShareServer(answers, judgements).
absl::StatusOr<std::shared_ptr<Backend>> MakeHttpBackend(const OpenAiBackend& answers,
                                                         const OpenAiBackend& judgements,
                                                         const ServerAccount& account,
                                                         FormatFinder formats);

// The names of the server's models, or none after a failure. Blocks for at most 10 s.
std::vector<std::string> ListModels(const OpenAiBackend& options, const WireFormat& format,
                                    const std::string& api_key);

}  // namespace decentd::llm
