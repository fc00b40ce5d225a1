#include "node/base/http/http_connection.h"

#include <poll.h>
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/write.hpp>
#include <boost/beast/http/read.hpp>
#include <limits>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "node/base/http/connection_owner.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;

constexpr size_t kReadBytes = 64 * 1024;  // by one read, beside the headers
constexpr size_t kDrainBytes = 16 * 1024;
constexpr size_t kQuotedBytes = 64;
constexpr char kTlsHandshake = 0x16;  // the first byte of each TLS connection (RFC 8446, 5.1)

std::string Text(boost::beast::string_view view) { return {view.data(), view.size()}; }

}  // namespace

HttpConnection::HttpConnection(std::shared_ptr<HttpShared> shared, ClientSocket::Socket socket,
                               bool from_operator)
    : shared_(std::move(shared)),
      socket_(std::move(socket)),
      deadline_(socket_.get_executor()),
      silence_(socket_.get_executor()),
      later_(socket_.get_executor()),
      buffer_(shared_->limits.header_bytes + kReadBytes) {
  request_.from_operator = from_operator;
  request_.user = OwnerOfOtherEnd(socket_.plain().native_handle());
}

HttpConnection::~HttpConnection() {
  CountBody(0);
  std::lock_guard lock(shared_->mutex);
  shared_->open.erase(this);
  shared_->changed.notify_all();
}

void HttpConnection::Start() {
  Post([this] {
    Deadline(shared_->limits.header_time, [this] {
      if (state_ != State::kReading) return;
      late_ = true;
      socket_.plain().cancel();
    });
    shared_->tls == nullptr || request_.from_operator ? ReadHeader() : DetectTls();
  });
}

// A client that sends plain HTTP receives a readable reply.
void HttpConnection::DetectTls() {
  socket_.plain().async_wait(ClientSocket::Socket::wait_read, [self = shared_from_this()](
                                                                  Error error) {
    if (error || self->state_ != State::kReading) return self->End();
    char first = 0;
    const ssize_t got =
        recv(self->socket_.plain().native_handle(), &first, 1, MSG_PEEK | MSG_DONTWAIT);
    if (got < 1) return self->End();
    if (first != kTlsHandshake) return self->ReadHeader();
    self->socket_.StartTls(self->shared_->tls->Current(), [self](Error failed) {
      failed ? self->End() : self->ReadHeader();
    });
  });
}

void HttpConnection::ReadHeader() {
  parser_.emplace();
  parser_->header_limit(static_cast<uint32_t>(shared_->limits.header_bytes));
  // The limit depends on the caller, who is named in the headers. In Boost 1.74, no limit at all
  // would reject each body.
  parser_->body_limit(std::numeric_limits<uint64_t>::max());
  http::async_read_header(
      socket_, buffer_, *parser_,
      [self = shared_from_this()](Error error, size_t) { self->OnHeader(error); });
}

void HttpConnection::OnHeader(Error error) {
  if (state_ != State::kReading) return;
  if (error) return RefuseUnread(error, "headers");
  const auto& message = parser_->get();
  const std::string target = Text(message.target());
  const size_t mark = target.find('?');
  request_.method = Text(message.method_string());
  request_.path = target.substr(0, mark);
  // Clients append "/models" also to a base URL that ends with a slash.
  const auto both_slashes = [](char one, char next) { return one == '/' && next == '/'; };
  request_.path.erase(std::ranges::unique(request_.path, both_slashes).begin(), request_.path.end());
  if (mark != std::string::npos) request_.query = target.substr(mark + 1);
  request_.host = Text(message[http::field::host]);
  request_.authorization = Text(message[http::field::authorization]);
  request_.content_type = Text(message[http::field::content_type]);
  request_.last_event_id = Text(message["Last-Event-ID"]);
  request_.idempotency_key = Text(message["Idempotency-Key"]);
  request_.origin = Text(message[http::field::origin]);
  for (const auto& field : message) {
    request_.headers.emplace(absl::AsciiStrToLower(Text(field.name_string())), Text(field.value()));
  }
  const std::string retries = Text(message["x-stainless-retry-count"]);
  request_.is_retry = !retries.empty() && retries != "0";
  head_only_ = request_.method == "HEAD";
  if (head_only_) request_.method = "GET";
  chunked_ = message.version() >= 11;
  if (shared_->tls != nullptr && !socket_.has_tls() && !request_.from_operator) {
    return Send(shared_->handler.describe(request_, 400, "this address needs TLS: use https://"));
  }
  std::variant<HttpReply, Admitted> admitted = shared_->handler.admit(request_);
  if (const auto* refused = std::get_if<HttpReply>(&admitted)) return Send(*refused);
  admitted_ = std::get<Admitted>(std::move(admitted));
  if (parser_->content_length().value_or(0) > admitted_.max_body_bytes) {
    return RefuseUnread(http::error::body_limit, "body");
  }
  parser_->body_limit(admitted_.max_body_bytes);
  if (message[http::field::expect] == "100-continue" && !parser_->is_done()) {
    static const std::string kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
    asio::async_write(socket_, asio::buffer(kContinue),
                      [self = shared_from_this()](Error failed, size_t) {
                        if (failed) return self->End();
                        self->ReadBody();
                      });
  } else {
    ReadBody();
  }
}

void HttpConnection::ReadBody() {
  if (state_ != State::kReading) return;
  if (parser_->is_done()) return Handle();
  Deadline(shared_->limits.body_time, [this] {
    if (state_ != State::kReading) return;
    late_ = true;
    socket_.plain().cancel();
  });
  // Beast reads only 512 bytes at a time into a small buffer.
  if (parser_->content_length().value_or(kReadBytes) >= kReadBytes) buffer_.reserve(kReadBytes);
  ReadSomeBody();
}

// In parts, so that only bytes that have arrived take room from other bodies.
void HttpConnection::ReadSomeBody() {
  http::async_read_some(socket_, buffer_, *parser_,
                        [self = shared_from_this()](Error error, size_t) { self->OnBody(error); });
}

void HttpConnection::OnBody(Error error) {
  if (state_ != State::kReading) return;
  if (error) return RefuseUnread(error, "body");
  if (!CountBody(parser_->get().body().size())) {
    parser_.reset();
    CountBody(0);
    return Send(shared_->handler.describe(
        request_, 503, "the node is receiving too many large requests; retry later"));
  }
  if (!parser_->is_done()) return late_ ? RefuseUnread(error, "body") : ReadSomeBody();
  // Some clients name a character set in this header, and send plain text.
  const std::string encoding = Text(parser_->get()[http::field::content_encoding]);
  if (!encoding.empty() && LowerCase(encoding) != "identity" &&
      !IsValidUtf8(parser_->get().body())) {
    parser_.reset();
    CountBody(0);
    HttpReply reply = shared_->handler.describe(
        request_, 415,
        absl::StrCat("Content-Encoding '", OneLine(encoding, kQuotedBytes),
                     "' is not supported; send the body without compression"));
    reply.headers.emplace_back("Accept-Encoding", "identity");  // RFC 9110, 12.5.3
    return Send(reply);
  }
  request_.body = std::move(parser_->get().body());
  Handle();
}

bool HttpConnection::CountBody(size_t bytes) {
  const size_t counted = bytes - std::min(bytes, shared_->limits.own_body_bytes);
  const size_t total = shared_->body_bytes += counted - counted_body_bytes_.exchange(counted);
  // A single body is limited only by max_body_bytes.
  return counted == 0 || total <= std::max(counted, shared_->limits.shared_body_bytes);
}

std::string HttpConnection::TakeBody() {
  CountBody(0);
  return std::move(request_.body);
}

void HttpConnection::RefuseUnread(Error error, const std::string& waited_for) {
  const auto refuse = [this](int status, const std::string& message) {
    Send(shared_->handler.describe(request_, status, message));
  };
  // Browsers open spare connections. A reply on an unused one could be taken for the reply to the
  // next request.
  if (late_ && !parser_->got_some()) return End();
  if (late_) {
    return refuse(408, absl::StrCat("the request's ", waited_for, " did not arrive in time"));
  }
  // An overflow is a chunk extension or a trailer without an end. The parser's limits do not count
  // these bytes.
  if (error == http::error::body_limit || error == http::error::buffer_overflow) {
    return refuse(413, absl::StrCat("the request's body is too large: at most ",
                                    admitted_.max_body_bytes, " bytes are taken"));
  }
  if (error == http::error::header_limit) {
    return refuse(431, absl::StrCat("the request's headers are too large: at most ",
                                    shared_->limits.header_bytes, " bytes are taken"));
  }
  // The client has disconnected, or has sent nothing.
  if (error == http::error::end_of_stream || error == http::error::partial_message ||
      error.category() != http::make_error_code(http::error::bad_target).category()) {
    return End();
  }
  refuse(400, absl::StrCat("the request is not HTTP: ", error.message()));
}

void HttpConnection::Handle() {
  parser_.reset();
  deadline_.cancel();
  state_ = State::kHandling;
  ReadOn();
  if (!EndIfRevoked()) admitted_.handle(shared_from_this());
}

// Reads behind the request, to detect that the client disconnects. Bytes that arrive are dropped.
void HttpConnection::ReadOn() {
  reading_on_ = true;
  drained_.resize(kDrainBytes);
  socket_.async_read_some(asio::buffer(drained_), [self = shared_from_this()](Error error, size_t) {
    self->reading_on_ = false;
    if (self->state_ != State::kEnded) self->OnReadOn(error);
  });
}

void HttpConnection::OnReadOn(Error error) {
  // Until the reply is sent, a client that sends more bytes has to wait.
  if (!error) return lingering_ ? ReadOn() : void();
  if (state_ == State::kClosing && !lingering_) return;  // writing fails if the client has gone
  if (state_ != State::kHandling || error != asio::error::eof || socket_.has_tls()) return End();
  // The client sends no more bytes, but may still read the reply.
  Deadline(shared_->limits.half_closed_time, [this] {
    if (state_ == State::kHandling || state_ == State::kStreaming) End();
  });
}

void HttpConnection::End() {
  if (std::exchange(state_, State::kEnded) == State::kEnded) return;
  {
    const std::lock_guard lock(closing_);
    gone_ = true;
  }
  Error ignored;
  deadline_.cancel();
  silence_.cancel();
  later_.cancel();
  socket_.plain().close(ignored);
  on_stop_ = on_silence_ = nullptr;
  if (auto ended = std::exchange(on_end_, nullptr)) ended();
}

void HttpConnection::Deadline(std::chrono::milliseconds time, std::function<void()> late) {
  deadline_.expires_after(time);
  deadline_.async_wait([self = shared_from_this(), late = std::move(late)](Error error) {
    if (!error && self->state_ != State::kEnded) late();
  });
}

void HttpConnection::Stop() {
  Post([this] {
    if (state_ == State::kReading) return End();
    if (auto stop = std::exchange(on_stop_, nullptr)) stop();
  });
}

void HttpConnection::Abandon() { End(); }

void HttpConnection::Post(std::function<void()> task) {
  if (shared_->stopped) return;
  asio::post(socket_.get_executor(), [self = shared_from_this(), task = std::move(task)] {
    if (self->state_ != State::kEnded) task();
  });
}

void HttpConnection::After(std::chrono::milliseconds delay, std::function<void()> task) {
  Post([this, delay, task = std::move(task)] {
    later_.expires_after(delay);
    later_.async_wait([self = shared_from_this(), task](Error error) {
      if (!error && self->state_ != State::kEnded) task();
    });
  });
}

void HttpConnection::OnStop(std::function<void()> task) {
  Post([this, task = std::move(task)] { on_stop_ = task; });
}

void HttpConnection::OnSilence(std::function<void()> task) {
  Post([this, task = std::move(task)] { on_silence_ = task; });
}

bool HttpConnection::hung_up() {
  const std::lock_guard lock(closing_);
  if (gone_) return true;
  pollfd socket{socket_.plain().native_handle(), POLLRDHUP, 0};
  return poll(&socket, 1, 0) > 0;
}

void HttpConnection::OnEnd(std::function<void()> task) {
  if (shared_->stopped) return task();
  asio::post(socket_.get_executor(), [self = shared_from_this(), task = std::move(task)] {
    if (self->state_ == State::kEnded) return task();
    self->on_end_ = task;
  });
}

}  // namespace decentd
