// decentctl mcp: a server of the Model Context Protocol over standard input and output
// (modelcontextprotocol.io, revision 2025-06-18). Each call of a tool runs a command of decentctl.
#include <algorithm>
#include <istream>
#include <memory>
#include <mutex>
#include <sstream>
#include <string>
#include <thread>
#include <utility>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/json/reader.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/online_setup.h"

namespace decentd {
namespace {

using Json = nlohmann::ordered_json;

constexpr char kNewestProtocol[] = "2025-06-18";
constexpr const char* kOlderProtocols[] = {"2024-11-05", "2025-03-26"};
constexpr int kMethodNotFound = -32601, kInvalidParams = -32602, kParseError = -32700;

Json Text(const char* description) { return {{"type", "string"}, {"description", description}}; }

Json Tool(const char* name, const char* description, Json properties, Json required) {
  return {{"name", name},
          {"description", description},
          {"inputSchema",
           {{"type", "object"},
            {"properties", std::move(properties)},
            {"required", std::move(required)}}}};
}

Json Tools() {
  return Json::array(
      {Tool(
           "ask_council",
           "Asks a council of independent language models, and returns the answer on which they "
           "agree. Use it if one model could be wrong or manipulated. It takes seconds to minutes.",
           {{"question", Text("The question, with all that is needed to answer it")}},
           {"question"}),
       Tool("judge",
            "Lets the council score answers, plans or commands that already exist, from 0 to 20 "
            "points.",
            {{"question", Text("The question or task that the answers belong to")},
             {"answers", {{"type", "array"}, {"items", {{"type", "string"}}}, {"minItems", 1}}}},
            {"question", "answers"}),
       Tool("verify_round",
            "Verifies the cryptographic proof of an earlier round, and returns the round.",
            {{"round_id", Text("64 hexadecimal digits, from ask_council or judge")}},
            {"round_id"})});
}

// The command line for a call. Empty if the arguments are wrong.
std::vector<std::string> CommandFor(const std::string& tool, const Json& arguments) {
  const auto text = [&](const char* name) { return arguments.value(name, std::string()); };
  if (tool == "verify_round" && !text("round_id").empty()) {
    return {"rounds", "show", text("round_id"), "--json"};
  }
  if (text("question").empty()) return {};
  if (tool == "ask_council") return {"ask", "--json", "--", text("question")};
  std::vector<std::string> words = {"judge", "--json"};
  for (const Json& answer : arguments.value("answers", Json::array())) {
    words.push_back(absl::StrCat("--answer=", answer.is_string() ? answer.get<std::string>() : ""));
  }
  words.insert(words.end(), {"--", text("question")});
  return words;
}

// The parts of the report for the calling model. All of it would fill the context of the model.
Json Summary(const Json& report) {
  Json summary = {{"answer", report["answer"]},
                  {"winner", report["winner"]},
                  {"score", report["robust_score"]},
                  {"faulty_judges_could_have_decided_this", report["contested"]},
                  {"proof_verified", report["authenticated"]},
                  {"round_id", report["round_id"]}};
  if (report.contains("candidates")) {
    summary["answers"] = Json::array();
    for (const Json& candidate : report["candidates"]) {
      summary["answers"].push_back({{"answer", candidate["content"]},
                                    {"rank", candidate["rank"]},
                                    {"score", candidate["robust_score"]}});
    }
  }
  return summary;
}

class McpServer {
 public:
  McpServer(Context& context, std::vector<std::string> connection)
      : context_(context), connection_(std::move(connection)) {}
  ~McpServer() {
    for (std::thread& call : calls_) call.join();
  }

  void Run() {
    for (std::string line; std::getline(context_.in, line);) {
      if (line.find_first_not_of(" \t\r") == std::string::npos) continue;
      const Json message = ParseJson<Json>(line);
      if (!message.is_object()) {
        Fail(nullptr, kParseError, "expected one JSON object in each line");
      } else if (message.contains("id") && message.contains("method")) {  // no notification
        Answer(message["id"], message.value("method", ""), message.value("params", Json::object()));
      }
    }
  }

 private:
  void Answer(const Json& id, const std::string& method, const Json& params) {
    if (method == "initialize") {
      std::string version = params.value("protocolVersion", "");
      const bool known = std::ranges::find(kOlderProtocols, version) != std::end(kOlderProtocols);
      Reply(id, {{"protocolVersion", known ? version : kNewestProtocol},
                 {"capabilities", {{"tools", Json::object()}}},
                 {"serverInfo", {{"name", "decentctl"}, {"version", DECENTD_VERSION}}}});
    } else if (method == "ping") {
      Reply(id, Json::object());
    } else if (method == "tools/list") {
      Reply(id, {{"tools", Tools()}});
    } else if (method == "tools/call") {
      Call(id, params.value("name", ""), params.value("arguments", Json::object()));
    } else {
      Fail(id, kMethodNotFound, absl::StrCat("unknown method '", method, "'"));
    }
  }

  void Call(const Json& id, const std::string& tool, const Json& arguments) {
    const Json tools = Tools();
    const bool known = std::ranges::any_of(tools, [&](const Json& t) { return t["name"] == tool; });
    std::vector<std::string> words =
        known && arguments.is_object() ? CommandFor(tool, arguments) : std::vector<std::string>();
    if (words.empty()) {
      return Fail(id, kInvalidParams,
                  known ? absl::StrCat("missing argument for ", tool)
                        : absl::StrCat("unknown tool '", tool, "'"));
    }
    // Other requests are answered while the council works.
    calls_.emplace_back([this, id, words = std::move(words)]() mutable {
      Reply(id, RunCommand(std::move(words)));
    });
  }

  Json RunCommand(std::vector<std::string> words) const {
    std::ostringstream out, err;
    std::istringstream in;
    Context context{out, err, in};
    CLI::App app("", "decentctl");
    AddAskCommands(app, context);
    AddRoundsCommands(app, context);
    // Options of the innermost command, which begin before the question.
    const size_t at = words[0] == "rounds" ? 2 : 1;
    words.insert(words.begin() + static_cast<std::ptrdiff_t>(at), connection_.begin(),
                 connection_.end());
    std::reverse(words.begin(), words.end());  // as the library expects them
    try {
      app.parse(std::move(words));
    } catch (const std::exception& error) {  // a wrong option, or a bug
      err << error.what();
    }
    const Json report = ParseJson<Json>(out.str());
    if (!report.is_object() || !report.contains("authenticated")) {
      return {{"content", Json::array({{{"type", "text"}, {"text", err.str()}}})},
              {"isError", true}};
    }
    const Json summary = Summary(report);
    return {{"content", Json::array({{{"type", "text"}, {"text", DumpJson(summary)}}})},
            {"structuredContent", summary},
            {"isError", report["winner"].is_null()}};
  }

  void Reply(const Json& id, Json result) {
    Write({{"jsonrpc", "2.0"}, {"id", id}, {"result", std::move(result)}});
  }
  void Fail(const Json& id, int code, const std::string& message) {
    Write({{"jsonrpc", "2.0"}, {"id", id}, {"error", {{"code", code}, {"message", message}}}});
  }
  void Write(const Json& message) {
    std::lock_guard lock(mutex_);
    context_.out << message.dump(-1, ' ', false, Json::error_handler_t::replace) << std::endl;
  }

  Context& context_;
  const std::vector<std::string> connection_;  // options that name the nodes
  std::mutex mutex_;                           // guards context_.out
  std::vector<std::thread> calls_;
};

}  // namespace

void AddMcpCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<OnlineOptions>();
  CLI::App* mcp = app.add_subcommand(
      "mcp", "Serve the council as tools for agents, over the Model Context Protocol");
  AddOnlineOptions(mcp, *options);
  SetExamples(mcp, {"decentctl mcp --config ~/.config/decentd/client.yaml",
                    "claude mcp add council -- decentctl mcp"});
  SetAction(mcp, context, [&context, options] {
    std::vector<std::string> connection;
    const auto add = [&](const char* name, const std::string& value) {
      if (!value.empty()) connection.push_back(absl::StrCat(name, "=", value));
    };
    add("--config", options->config);
    add("--roster", options->roster);
    add("--api-key-file", options->api_key_file);
    add("--tls-authority", options->tls_authority);
    for (const std::string& node : options->nodes) add("--node", node);
    McpServer(context, std::move(connection)).Run();
    return ExitCode::kOk;
  });
}

}  // namespace decentd
