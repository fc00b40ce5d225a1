// decentctl mcp: a server of the Model Context Protocol over standard input and output
// (modelcontextprotocol.io, revisions 2024-11-05 to 2026-07-28).
#include <poll.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstdlib>
#include <future>
#include <istream>
#include <limits>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <ostream>
#include <set>
#include <string>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "node/api/misplaced_choice.h"
#include "node/questions/report/json.h"
#include "node/base/json/reader.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/ask/mcp_tools.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {
namespace {

constexpr char kStatelessProtocol[] = "2026-07-28";  // each request names it, without `initialize`
constexpr char kNewestProtocol[] = "2025-06-18";
constexpr char kBatchProtocol[] = "2025-03-26";  // the only one with batches
constexpr const char* kOlderProtocols[] = {"2024-11-05", kBatchProtocol};
constexpr int kMethodNotFound = -32601, kInvalidParams = -32602, kParseError = -32700;
constexpr int kInvalidRequest = -32600, kInternalError = -32603, kUnsupportedProtocol = -32022;
constexpr size_t kMaxMcpLineBytes = 4 << 20;
constexpr size_t kMaxMcpCalls = 256;  // concurrent, and messages of one batch
constexpr int kPipedWithinMs = 200;
constexpr std::chrono::seconds kProgressEvery{5};
constexpr std::chrono::seconds kMaxExitDelay{2};  // for cancellations that are on their way

// Null if `object` has no such member, or is no object.
Json FieldOf(const Json& object, const char* name) {
  return object.contains(name) ? object[name] : Json();
}

Json ProtocolOf(const Json& params) {
  return FieldOf(FieldOf(params, "_meta"), "io.modelcontextprotocol/protocolVersion");
}

Json ServerInfo() { return {{"name", "decentctl"}, {"version", DECENTD_VERSION}}; }

Json ResultMessage(const Json& id, const Json& params, Json result) {
  if (!ProtocolOf(params).is_null()) {
    result["resultType"] = "complete";
    result["_meta"]["io.modelcontextprotocol/serverInfo"] = ServerInfo();
  }
  return {{"jsonrpc", "2.0"}, {"id", id}, {"result", std::move(result)}};
}

Json ErrorMessage(const Json& id, int code, const std::string& message,
                  const Json& data = nullptr) {
  Json error = {{"code", code}, {"message", message}};
  if (!data.is_null()) error["data"] = data;
  return {{"jsonrpc", "2.0"}, {"id", id}, {"error", std::move(error)}};
}

// Whether the client has written all its input, or does so immediately, as a script does. An agent
// keeps the input open until it shuts the server down.
bool InputIsPiped() {
  struct stat file = {};
  if (fstat(STDIN_FILENO, &file) == 0 && S_ISREG(file.st_mode)) return true;
  pollfd input{STDIN_FILENO, POLLRDHUP, 0};
  return poll(&input, 1, kPipedWithinMs) > 0;
}

// The protocol also uses its cancellation for a client's timeout, and only the reason differs. Such
// a client can return for the paid result.
bool NamesTimeout(const Json& params) {
  const std::string reason = absl::AsciiStrToLower(Dump(FieldOf(params, "reason")));
  return absl::StrContains(reason, "timeout") || absl::StrContains(reason, "timed out") ||
         absl::StrContains(reason, "deadline");
}

class McpServer {
 public:
  McpServer(Context& context, const McpOptions& online) : context_(context), online_(online) {}

  void Run() {
    std::istream& in = context_.in;
    std::string buffer(kMaxMcpLineBytes + 1, '\0');
    while (in.getline(buffer.data(), std::ssize(buffer)).gcount() > 0) {
      std::unique_lock lock(mutex_);
      if (!in.fail()) {
        ReadLine(std::string_view(buffer).substr(0, in.gcount() - (in.eof() ? 0 : 1)));
        continue;
      }
      Write(ErrorMessage(nullptr, kParseError,
                         absl::StrCat("a line exceeds ", kMaxMcpLineBytes, " bytes")));
      lock.unlock();
      in.clear();
      in.ignore(std::numeric_limits<std::streamsize>::max(), '\n');
    }
    ShutDown();
  }

 private:
  // The replies to one line of the input. They are written together when the last one is known.
  struct Replies {
    bool is_batch = false;
    size_t missing = 1;  // the line itself while it is read, and its running calls
    Json messages = Json::array();
  };
  struct AwaitedCall {
    Json id;
    std::shared_ptr<Replies> replies;
  };

  void ReadLine(std::string_view line) {
    if (line.find_first_not_of(" \t\r") == std::string::npos) return;
    Json json;
    const absl::Status status = ReadJson(line, json);
    const auto replies = std::make_shared<Replies>();
    if (json.is_object()) {
      Read(json, replies);
    } else if (!json.is_array() || !has_batches_) {
      Write(ErrorMessage(
          nullptr, kParseError,
          absl::StrCat("expected one JSON object in each line, or under revision ", kBatchProtocol,
                       " a list of them", status.ok() ? "" : ": ", status.message())));
    } else if (json.empty() || json.size() > kMaxMcpCalls) {
      Write(ErrorMessage(nullptr, kInvalidRequest,
                         absl::StrCat("a batch must have 1 to ", kMaxMcpCalls, " messages")));
    } else {
      replies->is_batch = true;
      for (const Json& message : json) Read(message, replies);
    }
    Release(*replies);
  }

  void Read(const Json& message, const std::shared_ptr<Replies>& replies) {
    const Json id = FieldOf(message, "id"), method = FieldOf(message, "method");
    const Json params = FieldOf(message, "params");
    if (method == "notifications/cancelled") {
      const std::string key = Dump(FieldOf(params, "requestId"));
      if (awaited_.contains(key) && !NamesTimeout(params)) cancelling_.insert(key);
      return EndCall(key, nullptr);
    }
    if (message.contains("result") || message.contains("error")) return;  // a reply
    if (!method.is_null() && !message.contains("id")) return;             // a notification
    Json reply = method.is_null()
                     ? ErrorMessage(id, kInvalidRequest, "expected an object with a method")
                     : Answer(id, method, params, replies);
    if (!reply.is_null()) replies->messages.push_back(std::move(reply));
  }

  // Null if the reply follows later.
  Json Answer(const Json& id, const Json& method, const Json& params,
              const std::shared_ptr<Replies>& replies) {
    const Json capabilities = {{"tools", Json::object()}};
    const Json supported = Json::array({kStatelessProtocol});
    const Json protocol = ProtocolOf(params);
    if (!protocol.is_null() && protocol != kStatelessProtocol) {
      return ErrorMessage(id, kUnsupportedProtocol, "unsupported protocol version",
                          {{"supported", supported}, {"requested", protocol}});
    }
    if (method == "initialize") {
      if (replies->is_batch) return ErrorMessage(id, kInvalidRequest, "send initialize alone");
      const Json version = FieldOf(params, "protocolVersion");
      const bool known =
          std::ranges::any_of(kOlderProtocols, [&](const char* one) { return version == one; });
      has_batches_ = version == kBatchProtocol;
      return ResultMessage(id, params,
                           {{"protocolVersion", known ? version : Json(kNewestProtocol)},
                            {"capabilities", capabilities},
                            {"serverInfo", ServerInfo()}});
    }
    if (method == "server/discover") {
      return ResultMessage(id, params,
                           {{"supportedVersions", supported},
                            {"capabilities", capabilities},
                            {"ttlMs", 0},
                            {"cacheScope", "public"}});
    }
    if (method == "ping") return ResultMessage(id, params, Json::object());
    if (method == "tools/list") {
      return ResultMessage(id, params,
                           {{"tools", McpTools()}, {"ttlMs", 0}, {"cacheScope", "public"}});
    }
    if (method == "tools/call") return StartCall(id, params, replies);
    return ErrorMessage(id, kMethodNotFound, absl::StrCat("unknown method ", Dump(method)));
  }

  // Other requests are answered while the council works. Returns null, or an error.
  Json StartCall(const Json& id, const Json& params, const std::shared_ptr<Replies>& replies) {
    const Json tools = McpTools(), name = FieldOf(params, "name");
    const auto tool =
        std::find_if(tools.begin(), tools.end(), [&](const Json& t) { return t["name"] == name; });
    if (tool == tools.end()) return ErrorMessage(id, kInvalidParams, "unknown tool " + Dump(name));
    Json beside = params;
    beside.erase("arguments");
    if (const auto choice = FindChoiceBeside(FieldOf(params, "arguments"), beside)) {
      return ErrorMessage(id, kInvalidParams,
                          absl::StrCat("'", choice->path, "' has no effect; write '", choice->meant,
                                       "' into 'arguments'"));
    }
    std::erase_if(calls_, [](const std::future<void>& call) {
      return call.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    if (calls_.size() >= kMaxMcpCalls) {
      return ErrorMessage(id, kInternalError,
                          absl::StrCat("more than ", kMaxMcpCalls, " concurrent calls"));
    }
    if (cancelling_.contains(Dump(id)) ||
        !awaited_.emplace(Dump(id), AwaitedCall{id, replies}).second) {
      return ErrorMessage(id, kInvalidRequest, "this id is in use");
    }
    ++replies->missing;
    ++starting_;
    ++running_;
    calls_.push_back(std::async(std::launch::async, &McpServer::Call, this, id, params, *tool));
    return nullptr;
  }

  // On a thread of its own.
  void Call(const Json& id, const Json& params, const Json& tool) {
    const bool piped = InputIsPiped();
    std::unique_lock lock(mutex_);
    piped_ |= piped;
    --starting_;
    changed_.notify_all();
    const Json token = FieldOf(FieldOf(params, "_meta"), "progressToken");
    Json progress = {{"progressToken", token}, {"progress", 0}};
    const auto report = [&] {
      if (token.is_null() || !awaited_.contains(Dump(id))) return;
      Write({{"jsonrpc", "2.0"}, {"method", "notifications/progress"}, {"params", progress}});
      progress["progress"] = progress["progress"].get<int>() + 1;
    };
    // With the id, a client that stops waiting can fetch the paid result later.
    const auto on_round = [&](const RoundId& round) {
      const std::lock_guard held(mutex_);
      progress["message"] = absl::StrCat("Round ", round.Hex(), " is running. If this call ends ",
                                         "early, verify_round returns its result.");
      report();
    };
    const auto cancels = [&] {
      const std::lock_guard held(mutex_);
      return cancelling_.contains(Dump(id));
    };
    std::future<Json> result =
        std::async(std::launch::async, CallMcpTool, online_, context_.invocation,
                   McpCall{tool, FieldOf(params, "arguments"), on_round, cancels}, nullptr);
    for (bool ready = false; !ready;) {
      report();
      lock.unlock();
      ready = result.wait_for(kProgressEvery) == std::future_status::ready;
      lock.lock();
    }
    --running_;
    cancelling_.erase(Dump(id));
    changed_.notify_all();
    try {
      EndCall(Dump(id), ResultMessage(id, params, result.get()));
    } catch (const std::exception& error) {  // a bug
      EndCall(Dump(id), ErrorMessage(id, kInternalError, error.what()));
    }
  }

  // `reply`: null for a cancelled call.
  void EndCall(const std::string& key, Json reply) {
    const auto call = awaited_.extract(key);
    if (call.empty()) return;
    Replies& replies = *call.mapped().replies;
    if (!reply.is_null()) replies.messages.push_back(std::move(reply));
    Release(replies);
    changed_.notify_all();
  }

  void Release(Replies& replies) {
    if (--replies.missing != 0 || replies.messages.empty()) return;
    Write(replies.is_batch ? replies.messages : replies.messages.front());
  }

  // The end of the input is the protocol's request to exit. Only a script still reads the replies.
  void ShutDown() {
    std::unique_lock lock(mutex_);
    changed_.wait(lock, [&] { return starting_ == 0 && (!piped_ || awaited_.empty()); });
    changed_.wait_for(lock, kMaxExitDelay, [&] { return cancelling_.empty(); });
    while (!awaited_.empty()) {
      const Json id = awaited_.begin()->second.id;
      EndCall(Dump(id), ErrorMessage(id, kInternalError,
                                     "the input was closed during the call; its round continues, "
                                     "see 'decentctl rounds ls'"));
    }
    // A thread that waits for a round cannot be interrupted.
    const ExitCode code = context_.out ? ExitCode::kOk : ExitCode::kError;
    if (running_ != 0) std::_Exit(static_cast<int>(code));
  }

  void Write(const Json& message) { context_.out << Dump(message) << std::endl; }

  Context& context_;
  const McpOptions online_;
  std::mutex mutex_;  // guards context_.out and the members below
  std::condition_variable changed_;
  std::map<std::string, AwaitedCall> awaited_;  // neither answered nor cancelled, by their ids
  std::set<std::string> cancelling_;            // until their threads have cancelled their rounds
  size_t running_ = 0, starting_ = 0;           // calls; the latter still test the input
  bool has_batches_ = false, piped_ = false;
  std::list<std::future<void>> calls_;  // the last member: its destructor waits for the threads
};

}  // namespace

void AddMcpCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<McpOptions>();
  CLI::App* mcp = app.add_subcommand(
      "mcp", "Serve the council as tools for agents, over the Model Context Protocol");
  AddOnlineOptions(mcp, *options);
  mcp->add_option("--folder", options->folders,
                  "Folder whose files agents may send; repeatable (default: the current one)")
      ->check(CLI::ExistingDirectory);
  AddLimitOption(mcp, options->members, "the agent's questions");
  SetExamples(mcp, {"decentctl mcp --config ~/.config/decentd/client.yaml",
                    "decentctl mcp --members alice,bob",
                    "claude mcp add council -- decentctl mcp"});
  SetAction(mcp, context, [&context, options] {
    if (!options->members.empty()) {
      const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(*options);
      if (!setup.ok()) return context.Fail(setup.status());
      const absl::StatusOr<MemberList> limit =
          ResolveLimit(*options, options->members, setup->trusted());
      if (!limit.ok()) return context.Fail(ExitCode::kUsage, limit.status());
      options->member_limit = *limit;
    }
    McpServer(context, *options).Run();
    return ExitCode::kOk;
  });
}

}  // namespace decentd
