// The writing half of a connection: a reply or a stream, and the queue for slow clients.
#include <sys/socket.h>

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/message.hpp>
#include <boost/beast/http/write.hpp>
#include <iterator>
#include <sstream>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_cat.h"
#include "node/base/http/http_connection.h"

namespace decentd {
namespace {

namespace asio = boost::asio;
namespace http = boost::beast::http;

constexpr std::chrono::seconds kLingerTime{10};
constexpr size_t kLeastBytesPerSecond = 16 * 1024;

using Header = http::response_header<>;

Header NewHeader(int status, const std::string& content_type, const HttpHeaders& more = {}) {
  Header header;
  header.version(11);
  header.result(static_cast<unsigned>(status));
  if (!content_type.empty()) header.set(http::field::content_type, content_type);
  header.set(http::field::cache_control, "no-store");
  header.set("X-Content-Type-Options", "nosniff");
  header.set(http::field::connection, "close");
  for (const auto& [name, value] : more) header.set(name, value);
  return header;
}

std::string ToText(const Header& header) {
  std::ostringstream text;
  text << header;
  return text.str();
}

// Whether the client's cache has the body of this reply (RFC 9110, 13.1.2). A proxy that compresses
// the body puts "W/" before the quoted tag.
bool IsCachedByClient(const HttpRequest& request, const HttpReply& reply) {
  const auto cached = request.headers.find("if-none-match");
  if (cached == request.headers.end()) return false;
  return std::ranges::any_of(reply.headers, [&](const auto& header) {
    return header.first == "ETag" &&
           (cached->second == "*" || cached->second.find(header.second) != std::string::npos);
  });
}

// A slow client may not keep the connection indefinitely.
std::chrono::steady_clock::time_point LatestEnd(const HttpLimits& limits, size_t bytes) {
  return std::chrono::steady_clock::now() + limits.write_time +
         std::chrono::seconds(bytes / kLeastBytesPerSecond);
}

}  // namespace

void HttpConnection::Refuse() {
  shared_->handler.answered(request_, 503);
  if (shared_->tls != nullptr) return;  // a reply needs the handshake
  const HttpReply reply = shared_->handler.describe(
      request_, 503, absl::StrCat("too many connections (limit ", shared_->limits.connections, ")"));
  Header header = NewHeader(503, reply.content_type);
  header.set(http::field::retry_after, "1");
  header.set(http::field::content_length, std::to_string(reply.body.size()));
  const std::string bytes = ToText(header) + reply.body;
  send(socket_.plain().native_handle(), bytes.data(), bytes.size(), MSG_DONTWAIT | MSG_NOSIGNAL);
}

void HttpConnection::Reply(HttpReply reply) {
  Post([this, reply = std::move(reply)] {
    if (state_ == State::kHandling && !EndIfRevoked()) Send(reply);
  });
}

void HttpConnection::Send(const HttpReply& reply) {
  const int status = IsCachedByClient(request_, reply) ? 304 : reply.status;
  shared_->handler.answered(request_, status);
  const bool empty = status == 204 || status == 304;  // without Content-Length (RFC 9110, 8.6)
  Header header =
      NewHeader(status, empty ? "" : reply.content_type, shared_->handler.headers(request_));
  for (const auto& [name, value] : reply.headers) header.set(name, value);
  if (!empty) header.set(http::field::content_length, std::to_string(reply.body.size()));
  std::string bytes = ToText(header);
  if (!head_only_ && !empty) bytes += reply.body;
  state_ = State::kClosing;
  answered_by_ = LatestEnd(shared_->limits, bytes.size());
  Queue(std::move(bytes));
}

void HttpConnection::StartStream(std::string filler) {
  Post([this, filler = std::move(filler)] {
    if (state_ != State::kHandling || EndIfRevoked()) return;
    state_ = State::kStreaming;
    filler_ = filler;
    shared_->handler.answered(request_, 200);
    Header header = NewHeader(200, "text/event-stream", shared_->handler.headers(request_));
    header.set("X-Accel-Buffering", "no");  // nginx would delay the events
    if (chunked_) header.set(http::field::transfer_encoding, "chunked");
    Queue(ToText(header));
    if (!head_only_) return FillLater();
    state_ = State::kClosing;
  });
}

void HttpConnection::Write(std::string events) {
  Post([this, events = std::move(events)] {
    if (state_ == State::kStreaming && !EndIfRevoked()) SendChunk(events);
  });
}

void HttpConnection::SendChunk(const std::string& events) {
  if (events.empty()) return;
  Queue(chunked_ ? absl::StrCat(absl::Hex(events.size()), "\r\n", events, "\r\n") : events);
  if (state_ == State::kStreaming) FillLater();
}

void HttpConnection::EndStreamWith(std::string events) {
  Post([this, events = std::move(events)] {
    if (state_ == State::kStreaming && !EndIfRevoked()) SendLastChunk(events);
  });
}

void HttpConnection::SendLastChunk(const std::string& events) {
  state_ = State::kClosing;
  silence_.cancel();
  answered_by_ = LatestEnd(shared_->limits, queued_bytes_ + events.size());
  SendChunk(events);
  Queue(chunked_ ? "0\r\n\r\n" : "");
}

bool HttpConnection::EndIfRevoked() {
  const std::optional<HttpReply> error = admitted_.revoked(request_);
  if (!error) return false;
  if (state_ == State::kStreaming) {
    SendLastChunk(
        absl::StrCat("event: error\ndata: ", absl::StripAsciiWhitespace(error->body), "\n\n"));
  } else {
    Send(*error);
  }
  return true;
}

static_assert(std::ssize(kStillOpen) > HttpLimits{}.filler_every / std::chrono::seconds(1));

void HttpConnection::FillLater() {
  silence_.expires_after(shared_->limits.filler_every);
  silence_.async_wait([self = shared_from_this()](Error error) {
    if (error || self->state_ != State::kStreaming || self->EndIfRevoked()) return;
    self->on_silence_ ? self->on_silence_() : self->SendChunk(self->filler_);
  });
}

void HttpConnection::Queue(std::string bytes) {
  if (state_ == State::kEnded) return;
  // One piece can exceed the limit, for example an event that repeats a long request.
  largest_piece_ = std::max(largest_piece_, bytes.size());
  const size_t limit = shared_->limits.queue_bytes + largest_piece_;
  if (state_ != State::kClosing && queued_bytes_ + bytes.size() > limit) return End();
  queued_bytes_ += bytes.size();
  queue_.push_back(std::move(bytes));
  if (!writing_) WriteNext();
}

void HttpConnection::WriteNext() {
  if (queue_.empty()) {
    deadline_.cancel();
    if (state_ == State::kClosing) {
      admitted_.held.reset();
      Linger();
    }
    return;
  }
  writing_ = true;
  std::chrono::milliseconds time = shared_->limits.write_time;
  if (answered_by_) {
    const auto left = *answered_by_ - std::chrono::steady_clock::now();
    time = std::min(time, std::chrono::duration_cast<std::chrono::milliseconds>(left));
  }
  Deadline(time, [this] { End(); });
  // In parts, so that the deadline applies to progress and not to the whole reply.
  socket_.async_write_some(asio::buffer(queue_.front()) + front_written_,
                           [self = shared_from_this()](Error error, size_t written) {
                             self->writing_ = false;
                             if (self->state_ == State::kEnded) return;
                             if (error) return self->End();
                             self->queued_bytes_ -= written;
                             self->front_written_ += written;
                             if (self->front_written_ == self->queue_.front().size()) {
                               self->queue_.pop_front();
                               self->front_written_ = 0;
                             }
                             self->WriteNext();
                           });
}

void HttpConnection::Linger() {
  lingering_ = true;
  // If the socket were closed while bytes are unread, the reset could drop the reply.
  Deadline(kLingerTime, [this] { End(); });
  socket_.FinishWriting(shared_from_this());
  if (!reading_on_) ReadOn();
}

}  // namespace decentd
