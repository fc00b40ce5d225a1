// HTTP without the library behind it: a request, and the exchange that answers it. Each connection
// has one request, because a round takes much longer than a handshake.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <cstddef>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace decentd {

struct HttpRequest {
  std::string method;  // "GET"; HEAD is shown as GET
  std::string path;    // without repeated slashes, and without what stands behind '?'
  std::string query;   // what stands there
  // Headers, empty where absent.
  std::string host, authorization, content_type, last_event_id, idempotency_key, origin;
  std::map<std::string, std::string> headers;  // all of them, by their names in lower case
  bool is_retry = false;  // the client's library marks it (x-stainless-retry-count)
  std::string body;
  bool from_operator = false;  // over the operator's socket, which only the node's user can open
  std::optional<uid_t> user;   // of this machine, who has opened the TCP connection, if known
};

struct HttpReply {
  int status = 200;
  std::string body = {};
  std::string content_type = "application/json";
  std::vector<std::pair<std::string, std::string>> headers = {};  // further ones
};

// A comment for silent streams. An empty line must not follow, because OpenAI's client for Go reads
// an event there. The comment has at least one byte for each second, because curl otherwise ends
// streams with a low-speed limit.
inline constexpr char kStillOpen[] = ": still open\n";

// One request and its reply. Thread-safe. Whoever will reply keeps it alive.
class HttpExchange {
 public:
  virtual ~HttpExchange() = default;

  virtual const HttpRequest& request() const = 0;
  // Empties the body of request(), so that a long wait does not keep it in memory. No other thread
  // may read the body meanwhile.
  virtual std::string TakeBody() = 0;
  // Whether the client has disconnected. It may disconnect right after this call, too.
  virtual bool gone() const = 0;
  // Whether the client sends no more bytes, so that it has probably disconnected. Asks the system,
  // because the client's next connection can be read before the end of this one.
  virtual bool hung_up() = 0;
  // The whole reply. Later replies are dropped.
  virtual void Reply(HttpReply reply) = 0;
  // Instead of Reply: a stream of server-sent events. If the client does not read, the exchange
  // ends. `filler` is sent in each silence of some seconds, because proxies and clients end silent
  // streams.
  virtual void StartStream(std::string filler) = 0;
  virtual void Write(std::string events) = 0;
  // The last events may be as long as a whole reply.
  virtual void EndStreamWith(std::string events) = 0;
  void EndStream() { EndStreamWith(""); }

  // Runs `task` on the server's threads, and never concurrently with other tasks of this exchange.
  // Tasks are dropped after the exchange has ended.
  virtual void Post(std::function<void()> task) = 0;
  // As Post, after `delay`. An exchange has one timer; a later call replaces it.
  virtual void After(std::chrono::milliseconds delay, std::function<void()> task) = 0;
  // As Post, when the server stops: the last chance to reply.
  virtual void OnStop(std::function<void()> task) = 0;
  // Replaces the filler of a stream. The task must call Write.
  virtual void OnSilence(std::function<void()> task) = 0;
  // Runs once, when the whole reply is sent or the client has disconnected.
  virtual void OnEnd(std::function<void()> task) = 0;
};

struct Admitted {
  size_t max_body_bytes = 0;  // larger bodies: 413
  std::function<void(std::shared_ptr<HttpExchange>)> handle;
  std::shared_ptr<const void> held;  // released when the exchange ends
  // Asked before `handle`, and before each output. A value ends the exchange. It replaces the reply,
  // or its body, which must be one line, becomes the stream's last event.
  std::function<std::optional<HttpReply>(const HttpRequest&)> revoked = [](const HttpRequest&) {
    return std::nullopt;
  };
};

using HttpHeaders = std::vector<std::pair<std::string, std::string>>;

struct HttpHandler {
  // Decides by the headers alone, before the body is read. A reply rejects the request.
  std::function<std::variant<HttpReply, Admitted>(const HttpRequest&)> admit;
  // The reply to a request that did not arrive completely.
  std::function<HttpReply(const HttpRequest&, int status, const std::string& message)> describe;
  // Called for each reply when it begins. The request is empty if it could not be read.
  std::function<void(const HttpRequest& request, int status)> answered;
  // Further headers of each reply and stream.
  std::function<HttpHeaders(const HttpRequest& request)> headers =
      [](const HttpRequest&) { return HttpHeaders(); };
};

}  // namespace decentd
