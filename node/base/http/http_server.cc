#include "node/base/http/http_server.h"

#include <sys/stat.h>
#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/local/stream_protocol.hpp>
#include <boost/asio/post.hpp>
#include <thread>
#include <vector>

#include "absl/strings/str_cat.h"
#include "node/base/http/http_connection.h"

namespace decentd {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using Unix = asio::local::stream_protocol;
using Error = boost::system::error_code;

constexpr int kThreads = 2;
constexpr std::chrono::seconds kShutdownTime{2};
constexpr std::chrono::milliseconds kAfterAcceptFailed{200};

}  // namespace

// Accepts the connections of one socket.
template <class Protocol>
class HttpAcceptor {
 public:
  HttpAcceptor(std::shared_ptr<HttpShared> shared, bool from_operator)
      : shared_(std::move(shared)), from_operator_(from_operator) {}

  Error Listen(const typename Protocol::endpoint& endpoint) {
    Error error;
    acceptor_.open(endpoint.protocol(), error);
    // Linux creates a Unix socket's file with the mode of its descriptor, so it is never open to
    // other users.
    if (!error && from_operator_ && fchmod(acceptor_.native_handle(), S_IRUSR | S_IWUSR) != 0) {
      error.assign(errno, boost::system::system_category());
    }
    if (!error) acceptor_.set_option(asio::socket_base::reuse_address(true), error);
    if (!error) acceptor_.bind(endpoint, error);
    if (!error) acceptor_.listen(asio::socket_base::max_listen_connections, error);
    return error;
  }

  void Accept() {
    acceptor_.async_accept(
        asio::make_strand(shared_->io), [this](Error error, typename Protocol::socket socket) {
          if (error == asio::error::operation_aborted || !acceptor_.is_open()) return;
          if (!error) {
            Take(std::move(socket));
            return Accept();
          }
          // For example out of file descriptors.
          retry_.expires_after(kAfterAcceptFailed);
          retry_.async_wait([this](Error cancelled) {
            if (!cancelled) Accept();
          });
        });
  }

  void Close() {
    asio::post(acceptor_.get_executor(), [this] {
      Error ignored;
      acceptor_.close(ignored);
      retry_.cancel();
    });
  }

  typename Protocol::endpoint endpoint() const { return acceptor_.local_endpoint(); }

 private:
  void Take(typename Protocol::socket socket) {
    auto connection =
        std::make_shared<HttpConnection>(shared_, std::move(socket), from_operator_);
    {
      std::lock_guard lock(shared_->mutex);
      // The operator's requests are never rejected because of other clients.
      if (!from_operator_ && shared_->open.size() >= shared_->limits.connections) {
        return connection->Refuse();
      }
      shared_->open.emplace(connection.get(), connection);
    }
    connection->Start();
  }

  const std::shared_ptr<HttpShared> shared_;
  const bool from_operator_;
  typename Protocol::acceptor acceptor_{asio::make_strand(shared_->io)};
  asio::steady_timer retry_{acceptor_.get_executor()};
};

struct HttpServer::Impl {
  explicit Impl(const HostPort& a) : address(a) {}

  absl::Status Listen() {
    Error error;
    tcp::resolver resolver(shared->io);
    const auto found =
        resolver.resolve(address.host, std::to_string(address.port),
                         tcp::resolver::passive | tcp::resolver::numeric_service, error);
    if (!error) error = clients.Listen(*found.begin());
    if (error) {
      return absl::UnavailableError(absl::StrCat("http: cannot listen on ", FormatHostPort(address),
                                                 ": ", error.message(),
                                                 "; free the port or change http.listen"));
    }
    address.port = clients.endpoint().port();
    return absl::OkStatus();
  }

  std::vector<std::shared_ptr<HttpConnection>> Open() {
    std::lock_guard lock(shared->mutex);
    std::vector<std::shared_ptr<HttpConnection>> open;
    for (const auto& [key, weak] : shared->open) {
      if (auto connection = weak.lock()) open.push_back(std::move(connection));
    }
    return open;
  }

  HostPort address;
  const std::shared_ptr<HttpShared> shared = std::make_shared<HttpShared>();
  HttpAcceptor<tcp> clients{shared, /*from_operator=*/false};
  HttpAcceptor<Unix> operator_socket{shared, /*from_operator=*/true};
  std::string operator_path;  // empty: none
  std::vector<std::thread> threads;
};

HttpServer::HttpServer(std::unique_ptr<Impl> impl) : impl_(std::move(impl)) {}
HttpServer::~HttpServer() { Shutdown(); }

absl::StatusOr<std::unique_ptr<HttpServer>> HttpServer::Start(const HostPort& address,
                                                              std::shared_ptr<ServerTls> tls,
                                                              const HttpLimits& limits,
                                                              HttpHandler handler) {
  auto impl = std::make_unique<Impl>(address);
  impl->shared->limits = limits;
  impl->shared->handler = std::move(handler);
  impl->shared->tls = std::move(tls);
  if (absl::Status status = impl->Listen(); !status.ok()) return status;
  impl->clients.Accept();
  for (int i = 0; i < kThreads; ++i) {
    impl->threads.emplace_back([shared = impl->shared] { shared->io.run(); });
  }
  return std::unique_ptr<HttpServer>(new HttpServer(std::move(impl)));
}

absl::Status HttpServer::AddOperatorSocket(const std::string& path) {
  unlink(path.c_str());
  const Error error = impl_->operator_socket.Listen(Unix::endpoint(path));
  if (error) {
    return absl::UnavailableError(
        absl::StrCat("cannot create the operator's socket ", path, ": ", error.message()));
  }
  impl_->operator_path = path;
  impl_->operator_socket.Accept();
  return absl::OkStatus();
}

const HostPort& HttpServer::address() const { return impl_->address; }

void HttpServer::Shutdown() {
  HttpShared& shared = *impl_->shared;
  if (shared.stopped) return;
  impl_->clients.Close();
  impl_->operator_socket.Close();
  if (!impl_->operator_path.empty()) unlink(impl_->operator_path.c_str());
  for (const auto& connection : impl_->Open()) connection->Stop();
  {
    std::unique_lock lock(shared.mutex);
    shared.changed.wait_for(lock, kShutdownTime, [&] { return shared.open.empty(); });
  }
  shared.io.stop();
  for (std::thread& thread : impl_->threads) thread.join();
  // The remaining connections end on this thread, and so do the tasks that hold them.
  for (const auto& connection : impl_->Open()) connection->Abandon();
  shared.stopped = true;
  shared.io.restart();
  shared.io.poll();
}

}  // namespace decentd
