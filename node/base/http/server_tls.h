// The certificate and key of a server.
#pragma once

#include <boost/asio/ssl/context.hpp>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>

#include "absl/status/statusor.h"

namespace decentd {

// Thread-safe.
class ServerTls {
 public:
  using Context = std::shared_ptr<boost::asio::ssl::context>;

  // `warn` is called if renewed files cannot be used. INVALID_ARGUMENT or NOT_FOUND names the file
  // and the problem: not readable, not PEM, or a key that does not belong to the certificate.
  static absl::StatusOr<std::shared_ptr<ServerTls>> Load(
      std::string certificate_file, std::string key_file,
      std::function<void(const std::string&)> warn);

  // For the next connection. If the files have changed, they are loaded again. If they cannot be
  // used, the earlier certificate stays, and the next connection tries them again.
  Context Current();

 private:
  ServerTls(std::string certificate_file, std::string key_file,
            std::function<void(const std::string&)> warn)
      : certificate_file_(std::move(certificate_file)),
        key_file_(std::move(key_file)),
        warn_(std::move(warn)) {}
  std::string Stamp() const;  // changes with the files

  const std::string certificate_file_, key_file_;
  const std::function<void(const std::string&)> warn_;
  std::mutex mutex_;
  std::string stamp_;                       // of the files in use
  std::optional<std::string> warned_stamp_;  // of the last files that have failed
  Context context_;
};

}  // namespace decentd
