#include "tools/bench/agent_models.h"

#include <nlohmann/json.hpp>
#include <utility>

#include "absl/strings/str_cat.h"
#include "absl/strings/str_replace.h"
#include "node/base/json/reader.h"

namespace decentd::bench {
namespace {

using Json = nlohmann::ordered_json;

// A judge's prompt ends with the form of its reply, such as {"KQZT": [N, N]}.
Json FullMarks(const std::string& request) {
  const size_t scores = request.rfind("N]");
  if (scores == std::string::npos) return "";
  const size_t begin = request.rfind('{', scores), end = request.find('}', scores) + 1;
  const std::string form = absl::StrCat("\"", request.substr(begin, end - begin), "\"");
  return ParseJson<Json>(absl::StrReplaceAll(form, {{"N,", "20,"}, {"N]", "20]"}}));
}

}  // namespace

absl::Status AgentModels::Start() {
  HttpHandler handler;
  handler.admit = [this](const HttpRequest&) {
    return Admitted{
        64u << 20, [this](auto exchange) { exchange->Reply(Serve(exchange->request())); }, nullptr};
  };
  handler.describe = [](const auto&...) { return HttpReply{400}; };
  handler.answered = [](const HttpRequest&, int) {};
  auto server = HttpServer::Start({"127.0.0.1", 0}, nullptr, {}, std::move(handler));
  if (!server.ok()) return server.status();
  server_ = *std::move(server);
  return absl::OkStatus();
}

std::string AgentModels::Url(int node, bool judge) const {
  return absl::StrCat("http://", FormatHostPort(server_->address()), judge ? "/judge" : "/answer",
                      node, "/v1");
}

AgentModels::Calls AgentModels::Take() {
  const std::lock_guard lock(mutex_);
  return std::exchange(calls_, {});
}

HttpReply AgentModels::Serve(const HttpRequest& request) {
  if (!request.path.ends_with("/chat/completions")) return {404};
  const bool judge = request.path.starts_with("/judge");
  Json message = {{"role", "assistant"}, {"content", nullptr}};
  std::string prompt;
  if (judge) {
    message["content"] = FullMarks(request.body);
    if (request.path.starts_with("/judge0/")) {
      Json body = ParseJson<Json>(request.body);
      prompt = body["tools"].dump() + body["response_format"].dump() + body["messages"].dump();
    }
  } else {
    const Json call = {{"name", "read"}, {"arguments", R"({"path":"next.cc"})"}};
    message["tool_calls"] = {{{"id", "call_1"}, {"type", "function"}, {"function", call}}};
  }
  const uint64_t read = request.body.size() / 4, written = message.dump().size() / 4;
  const bool picture = request.body.find("data:image/") != std::string::npos;
  const std::lock_guard lock(mutex_);
  ++(judge ? calls_.judgements : calls_.answers);
  (judge ? calls_.judge_tokens : calls_.answer_tokens) += read + written;
  (judge ? calls_.judged_pictures : calls_.answered_pictures) += picture;
  if (!prompt.empty()) calls_.judge_prompt = std::move(prompt);
  const Json choice = {{"message", message}, {"finish_reason", judge ? "stop" : "tool_calls"}};
  const Json reply = {{"choices", Json::array({choice})},
                      {"usage", {{"prompt_tokens", read}, {"completion_tokens", written}}}};
  return {200, reply.dump()};
}

}  // namespace decentd::bench
