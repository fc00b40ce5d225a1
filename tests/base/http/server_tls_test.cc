// HTTPS, its certificate files, and their renewal.
#include "node/base/http/server_tls.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <openssl/pem.h>
#include <openssl/x509.h>
#include <sys/resource.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <fstream>

#include "node/base/http/http_server.h"
#include "node/questions/client/http_call.h"

namespace decentd {
namespace {

class ServerTlsTest : public ::testing::Test {
 protected:
  void SetUp() override {
    char name[] = "/tmp/decentd_tls_XXXXXX";
    ASSERT_NE(mkdtemp(name), nullptr);
    directory_ = name;
  }
  void TearDown() override {
    server_.reset();
    std::filesystem::remove_all(directory_);
  }

  std::string Path(const std::string& name) const { return directory_ + "/" + name; }

  // Writes NAME.key and NAME.crt, a self-signed certificate for "localhost".
  void WriteCertificate(const std::string& name) {
    EVP_PKEY* key = EVP_EC_gen("P-256");
    X509* x509 = X509_new();
    X509_set_version(x509, 2);
    ASN1_INTEGER_set(X509_get_serialNumber(x509), 1);
    X509_gmtime_adj(X509_getm_notBefore(x509), -60);
    X509_gmtime_adj(X509_getm_notAfter(x509), 3600);
    X509_NAME* subject = X509_get_subject_name(x509);
    X509_NAME_add_entry_by_txt(subject, "CN", MBSTRING_ASC,
                               reinterpret_cast<const unsigned char*>("localhost"), -1, -1, 0);
    X509_set_issuer_name(x509, subject);
    X509_set_pubkey(x509, key);
    X509_sign(x509, key, EVP_sha256());
    FILE* file = fopen(Path(name + ".crt").c_str(), "w");
    PEM_write_X509(file, x509);
    fclose(file);
    file = fopen(Path(name + ".key").c_str(), "w");
    PEM_write_PrivateKey(file, key, nullptr, nullptr, 0, nullptr, nullptr);
    fclose(file);
    X509_free(x509);
    EVP_PKEY_free(key);
  }

  absl::StatusOr<std::shared_ptr<ServerTls>> Load(const std::string& certificate,
                                                  const std::string& key) {
    return ServerTls::Load(Path(certificate), Path(key),
                           [this](const std::string&) { ++warnings_; });
  }

  void Serve() {
    const auto tls = Load("server.crt", "server.key");
    ASSERT_TRUE(tls.ok()) << tls.status();
    HttpHandler handler;
    handler.admit = [](const HttpRequest&) {
      Admitted admitted;
      admitted.handle = [](std::shared_ptr<HttpExchange> exchange) {
        exchange->Reply({.body = std::string(3'000'000, 'x')});
      };
      return admitted;
    };
    handler.describe = [](const HttpRequest&, int status, const std::string& message) {
      return HttpReply{.status = status, .body = message};
    };
    handler.answered = [](const HttpRequest&, int) {};
    auto server = HttpServer::Start(HostPort{"127.0.0.1", 0}, *tls, {}, handler);
    ASSERT_TRUE(server.ok()) << server.status();
    server_ = *std::move(server);
  }

  absl::StatusOr<HttpResponse> Get(const std::string& scheme, const std::string& authority) {
    const std::string port = std::to_string(server_->address().port);
    return Perform({scheme + "://localhost:" + port, ""}, {.tls_authority = Path(authority)},
                   {.path = "/"});
  }

  std::string directory_;
  int warnings_ = 0;
  std::unique_ptr<HttpServer> server_;
};

TEST_F(ServerTlsTest, AClientThatTrustsTheCertificateReadsTheWholeReply) {
  WriteCertificate("server");
  WriteCertificate("other");
  Serve();
  const auto reply = Get("https", "server.crt");
  ASSERT_TRUE(reply.ok()) << reply.status();
  EXPECT_EQ(reply->body.size(), 3'000'000u);
  EXPECT_EQ(Get("https", "other.crt").status().code(), absl::StatusCode::kUnavailable);
}

TEST_F(ServerTlsTest, PlainHttpReceivesAReadableReply) {
  WriteCertificate("server");
  Serve();
  const auto reply = Get("http", "server.crt");
  ASSERT_TRUE(reply.ok()) << reply.status();
  EXPECT_EQ(reply->status, 400);
}

TEST_F(ServerTlsTest, RenewedFilesAreUsedForTheNextConnection) {
  WriteCertificate("server");
  Serve();
  WriteCertificate("new");
  // The two files are replaced one after the other. Meanwhile the earlier certificate stays.
  std::filesystem::copy(Path("server.crt"), Path("old.crt"));
  std::filesystem::rename(Path("new.crt"), Path("server.crt"));
  EXPECT_TRUE(Get("https", "old.crt").ok());
  EXPECT_EQ(warnings_, 1);
  std::filesystem::rename(Path("new.key"), Path("server.key"));
  EXPECT_TRUE(Get("https", "server.crt").ok());
  EXPECT_FALSE(Get("https", "old.crt").ok());
  EXPECT_EQ(warnings_, 1);
}

// Root can read each file, so the test fails the read with the limit of open files.
TEST_F(ServerTlsTest, AFailedReadIsRepeatedAlthoughTheFilesAreUnchanged) {
  WriteCertificate("server");
  const auto tls = Load("server.crt", "server.key");
  ASSERT_TRUE(tls.ok()) << tls.status();
  const ServerTls::Context old = (*tls)->Current();
  WriteCertificate("new");
  std::filesystem::rename(Path("new.crt"), Path("server.crt"));
  std::filesystem::rename(Path("new.key"), Path("server.key"));
  rlimit usual{};
  ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit none{0, usual.rlim_max};
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &none), 0);
  const ServerTls::Context first = (*tls)->Current(), second = (*tls)->Current();
  ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &usual), 0);
  EXPECT_EQ(first, old);
  EXPECT_EQ(second, old);
  EXPECT_NE((*tls)->Current(), old);
  EXPECT_EQ(warnings_, 1);
}

TEST_F(ServerTlsTest, WrongFilesAreNamed) {
  WriteCertificate("one");
  WriteCertificate("two");
  std::ofstream(Path("text")) << "not PEM";
  const auto named = [&](const std::string& certificate, const std::string& key,
                         const std::string& file, absl::StatusCode code) {
    const absl::Status status = Load(certificate, key).status();
    EXPECT_EQ(status.code(), code) << status;
    EXPECT_THAT(std::string(status.message()), ::testing::HasSubstr(Path(file)));
  };
  named("missing", "one.key", "missing", absl::StatusCode::kNotFound);
  named("text", "one.key", "text", absl::StatusCode::kInvalidArgument);
  named("one.crt", "text", "text", absl::StatusCode::kInvalidArgument);
  named("one.crt", "two.key", "two.key", absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace decentd
