// A stand-in for the model servers of a council, in OpenAI's format. All models make the same tool
// call immediately, and all judges give 20 points. Thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>

#include "absl/status/status.h"
#include "node/base/http/http_server.h"

namespace decentd::bench {

class AgentModels {
 public:
  absl::Status Start();
  std::string Url(int node, bool judge) const;

  // A token is counted as four bytes of a request or a reply.
  struct Calls {
    uint64_t answers = 0, judgements = 0, answer_tokens = 0, judge_tokens = 0;
    uint64_t answered_pictures = 0, judged_pictures = 0;
    std::string judge_prompt{};  // the latest one of node 0: tools, schema, then messages
  };
  // The calls since the previous Take.
  Calls Take();

 private:
  HttpReply Serve(const HttpRequest& request);

  std::mutex mutex_;
  Calls calls_;
  std::unique_ptr<HttpServer> server_;
};

}  // namespace decentd::bench
