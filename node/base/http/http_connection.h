// One client's connection: reads a request, writes the reply, closes. Only http_server.cc and the
// http_connection*.cc include this header, because it includes the HTTP library.
//
// Beast's own timeouts close the socket without a reply, and its writer does not bound the data that
// waits for a slow client. Both are therefore implemented here.
#pragma once

#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/strand.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <condition_variable>
#include <deque>
#include <map>
#include <memory>
#include <mutex>
#include <mutex>
#include <optional>
#include <string>

#include "node/base/http/client_socket.h"
#include "node/base/http/http.h"
#include "node/base/http/http_server.h"
#include "node/base/http/server_tls.h"

namespace decentd {

class HttpConnection;

// State that the connections of a server share. It lives as long as one of them.
struct HttpShared {
  boost::asio::io_context io{2};
  HttpLimits limits;
  HttpHandler handler;
  std::shared_ptr<ServerTls> tls;    // null: none
  std::atomic<bool> stopped{false};  // no thread runs `io`
  std::atomic<size_t> body_bytes{0};  // the used part of limits.shared_body_bytes

  std::mutex mutex;
  std::condition_variable changed;
  std::map<HttpConnection*, std::weak_ptr<HttpConnection>> open;
};

// All private methods run on the connection's strand.
class HttpConnection final : public HttpExchange,
                             public std::enable_shared_from_this<HttpConnection> {
 public:
  HttpConnection(std::shared_ptr<HttpShared> shared, ClientSocket::Socket socket,
                 bool from_operator);
  ~HttpConnection() override;

  void Start();
  // Replies 503, if the client reads immediately, and closes.
  void Refuse();
  // The server stops: runs the task of OnStop.
  void Stop();
  // Ends the connection on the calling thread. REQUIRES: no other thread runs the server.
  void Abandon();

  const HttpRequest& request() const override { return request_; }
  std::string TakeBody() override;
  bool gone() const override { return gone_; }
  bool hung_up() override;
  void Reply(HttpReply reply) override;
  void StartStream(std::string filler) override;
  void Write(std::string events) override;
  void EndStreamWith(std::string events) override;
  void Post(std::function<void()> task) override;
  void After(std::chrono::milliseconds delay, std::function<void()> task) override;
  void OnStop(std::function<void()> task) override;
  void OnSilence(std::function<void()> task) override;
  void OnEnd(std::function<void()> task) override;

 private:
  using Error = boost::system::error_code;
  enum class State { kReading, kHandling, kStreaming, kClosing, kEnded };

  void DetectTls();
  void ReadHeader();
  void OnHeader(Error error);
  void ReadBody();
  void ReadSomeBody();
  void OnBody(Error error);
  // Records the size of the body in memory. False if other bodies leave no room for it. Thread-safe.
  bool CountBody(size_t bytes);
  void RefuseUnread(Error error, const std::string& waited_for);
  void Handle();
  void ReadOn();
  void OnReadOn(Error error);

  void Send(const HttpReply& reply);
  void SendChunk(const std::string& events);
  void SendLastChunk(const std::string& events);
  // True if the client has lost its right to the reply, and receives an error instead.
  bool EndIfRevoked();
  void Queue(std::string bytes);
  void WriteNext();
  void FillLater();
  // After the last byte of the reply. Keeps the connection open until the client has read it.
  void Linger();
  void End();
  void Deadline(std::chrono::milliseconds time, std::function<void()> late);

  const std::shared_ptr<HttpShared> shared_;
  ClientSocket socket_;
  boost::asio::steady_timer deadline_, silence_, later_;
  boost::beast::flat_buffer buffer_;
  std::optional<boost::beast::http::request_parser<boost::beast::http::string_body>> parser_;
  State state_ = State::kReading;
  HttpRequest request_;
  bool head_only_ = false, chunked_ = true, late_ = false, writing_ = false;
  bool reading_on_ = false, lingering_ = false;
  std::atomic<bool> gone_{false};
  std::mutex closing_;  // keeps the descriptor open for hung_up
  std::optional<std::chrono::steady_clock::time_point> answered_by_;  // or it ends
  std::string filler_;                                                // of a silent stream
  std::deque<std::string> queue_;
  Admitted admitted_;
  std::atomic<size_t> counted_body_bytes_{0};  // in shared_->body_bytes
  size_t queued_bytes_ = 0, largest_piece_ = 0;
  size_t front_written_ = 0;  // of the queue's first piece
  std::string drained_;
  std::function<void()> on_stop_, on_silence_, on_end_;
};

}  // namespace decentd
