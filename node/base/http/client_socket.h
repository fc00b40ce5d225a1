// A client's connection: over TCP or a Unix socket, with or without TLS. Models Boost's AsyncStream.
// Not thread-safe.
#pragma once

#include <boost/asio/generic/stream_protocol.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <memory>
#include <optional>
#include <utility>

namespace decentd {

class ClientSocket {
 public:
  using Socket = boost::asio::generic::stream_protocol::socket;
  using Error = boost::system::error_code;
  using executor_type = Socket::executor_type;

  explicit ClientSocket(Socket socket) : socket_(std::move(socket)) {}
  ClientSocket(const ClientSocket&) = delete;  // the TLS layer refers to the socket

  executor_type get_executor() { return socket_.get_executor(); }
  Socket& plain() { return socket_; }
  bool has_tls() const { return tls_.has_value(); }

  // The server's side of the handshake. Later reads and writes are encrypted.
  template <class Handler>
  void StartTls(std::shared_ptr<boost::asio::ssl::context> context, Handler handler) {
    context_ = std::move(context);
    tls_.emplace(socket_, *context_);
    tls_->async_handshake(boost::asio::ssl::stream_base::server, std::move(handler));
  }

  // Tells the client that no more bytes follow. Reading goes on.
  void FinishWriting(std::shared_ptr<void> keep_alive) {
    Error ignored;
    if (!tls_) return void(socket_.shutdown(Socket::shutdown_send, ignored));
    tls_->async_shutdown([keep_alive = std::move(keep_alive)](Error) {});
  }

  template <class Buffers, class Handler>
  void async_read_some(const Buffers& buffers, Handler&& handler) {
    if (tls_) return tls_->async_read_some(buffers, std::forward<Handler>(handler));
    socket_.async_read_some(buffers, std::forward<Handler>(handler));
  }
  template <class Buffers, class Handler>
  void async_write_some(const Buffers& buffers, Handler&& handler) {
    if (tls_) return tls_->async_write_some(buffers, std::forward<Handler>(handler));
    socket_.async_write_some(buffers, std::forward<Handler>(handler));
  }

 private:
  Socket socket_;
  std::shared_ptr<boost::asio::ssl::context> context_;
  std::optional<boost::asio::ssl::stream<Socket&>> tls_;
};

}  // namespace decentd
