#include "node/base/http/server_tls.h"

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509err.h>
#include <sys/stat.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>
#include <sstream>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/base/http/tls_validity.h"

namespace decentd {
namespace {

namespace ssl = boost::asio::ssl;

absl::StatusOr<std::string> ReadPem(const std::string& path, const char* what) {
  constexpr off_t kMaxPemBytes = 1 << 20;
  // A pipe would block all new connections.
  if (struct stat info {};
      stat(path.c_str(), &info) == 0 && (!S_ISREG(info.st_mode) || info.st_size > kMaxPemBytes)) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the ", what, " ", path, " is not a regular file of at most ", kMaxPemBytes, " bytes"));
  }
  if (std::ifstream in(path, std::ios::binary); in) {
    std::ostringstream text;
    text << in.rdbuf();  // unlike an iterator, it does not throw if a read fails
    return text.str();
  }
  return absl::NotFoundError(absl::StrCat("cannot read the ", what, " ", path, ": ",
                                          strerror(errno)));
}

absl::StatusOr<ServerTls::Context> Read(const std::string& certificate_file,
                                        const std::string& key_file) {
  const absl::StatusOr<std::string> certificate = ReadPem(certificate_file, "TLS certificate");
  if (!certificate.ok()) return certificate.status();
  const absl::StatusOr<std::string> key = ReadPem(key_file, "TLS key");
  if (!key.ok()) return key.status();
  const auto context = std::make_shared<ssl::context>(ssl::context::tls_server);
  SSL_CTX_set_min_proto_version(context->native_handle(), TLS1_2_VERSION);
  // By default, OpenSSL would ask for the passphrase of an encrypted key on the terminal.
  context->set_password_callback([](size_t, ssl::context::password_purpose) { return ""; });
  boost::system::error_code error;
  context->use_certificate_chain(boost::asio::buffer(*certificate), error);
  if (error) {
    return absl::InvalidArgumentError(
        absl::StrCat(certificate_file, " has no certificate: expected PEM, -----BEGIN ",
                     "CERTIFICATE-----, the server's own first"));
  }
  context->use_private_key(boost::asio::buffer(*key), ssl::context::pem, error);
  const bool mismatch = error ? ERR_GET_REASON(static_cast<unsigned long>(error.value())) ==
                                    X509_R_KEY_VALUES_MISMATCH
                              : SSL_CTX_check_private_key(context->native_handle()) != 1;
  if (mismatch) {
    return absl::InvalidArgumentError(absl::StrCat(
        "the key in ", key_file, " does not belong to the certificate in ", certificate_file));
  }
  if (error) {
    return absl::InvalidArgumentError(
        absl::StrCat(key_file, " has no usable private key: expected PEM without a passphrase"));
  }
  return context;
}

absl::Time TimeOf(const ASN1_TIME* time) {
  tm parts{};
  ASN1_TIME_to_tm(time, &parts);
  return absl::FromTM(parts, absl::UTCTimeZone());
}

}  // namespace

absl::StatusOr<TlsValidity> ReadTlsValidity(const std::string& certificate_file,
                                            const std::string& key_file) {
  const absl::StatusOr<ServerTls::Context> context = Read(certificate_file, key_file);
  if (!context.ok()) return context.status();
  TlsValidity validity;
  const auto narrow = [&](const X509* certificate) {
    constexpr absl::Duration kMaxNotice = absl::Hours(14 * 24);
    const absl::Time from = TimeOf(X509_get0_notBefore(certificate));
    const absl::Time until = TimeOf(X509_get0_notAfter(certificate));
    validity.from = std::max(validity.from, from);
    validity.until = std::min(validity.until, until);
    const absl::Time due = until - std::min((until - from) / 3, kMaxNotice);
    if (due >= validity.due) return;
    validity.due = due;
    validity.end_of_due = until;
  };
  narrow(SSL_CTX_get0_certificate((*context)->native_handle()));
  STACK_OF(X509)* chain = nullptr;
  SSL_CTX_get_extra_chain_certs((*context)->native_handle(), &chain);
  for (int i = 0; i < sk_X509_num(chain); ++i) narrow(sk_X509_value(chain, i));
  return validity;
}

absl::StatusOr<std::shared_ptr<ServerTls>> ServerTls::Load(
    std::string certificate_file, std::string key_file,
    std::function<void(const std::string&)> warn) {
  std::shared_ptr<ServerTls> tls(
      new ServerTls(std::move(certificate_file), std::move(key_file), std::move(warn)));
  tls->stamp_ = tls->Stamp();
  absl::StatusOr<Context> context = Read(tls->certificate_file_, tls->key_file_);
  if (!context.ok()) return context.status();
  tls->context_ = *std::move(context);
  return tls;
}

std::string ServerTls::Stamp() const {
  std::string stamp;
  for (const std::string& file : {certificate_file_, key_file_}) {
    struct stat info {};
    if (stat(file.c_str(), &info) != 0) return "";
    absl::StrAppend(&stamp, info.st_ino, " ", info.st_size, " ", info.st_mtim.tv_sec, ".",
                    info.st_mtim.tv_nsec, " ");
  }
  return stamp;
}

ServerTls::Context ServerTls::Current() {
  std::lock_guard lock(mutex_);
  const std::string stamp = Stamp();
  if (stamp == stamp_) return context_;
  absl::StatusOr<Context> renewed = Read(certificate_file_, key_file_);
  if (renewed.ok()) {
    context_ = *std::move(renewed);
    stamp_ = stamp;
    warned_stamp_.reset();
  } else if (std::exchange(warned_stamp_, stamp) != stamp) {
    warn_(absl::StrCat("the renewed TLS files cannot be used, the earlier certificate stays: ",
                       std::string(renewed.status().message())));
  }
  return context_;
}

}  // namespace decentd
