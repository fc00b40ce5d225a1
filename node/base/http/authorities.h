// Selects the certificate authorities for a request of libcurl, which reads no variable itself.
#pragma once

#include <curl/curl.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <utility>

#include "node/base/text/text.h"

namespace decentd {

// The authorities of a PEM file and of a folder, which all requests of the process share. Parsing
// the system's file takes 60 ms. libcurl has a cache only for a file without a folder, but the
// system's folder must stay trusted beside a company's file. Thread-safe.
class SharedAuthorities {
 public:
  // Both paths can be empty. Returns false, and changes nothing, if the file is not readable.
  static bool Apply(CURL* easy, const std::string& file, const std::string& folder) {
    static auto* const all = new std::map<std::pair<std::string, std::string>, SharedAuthorities>;
    const std::lock_guard lock(mutex_);
    SharedAuthorities& authorities = (*all)[{file, folder}];
    if (!authorities.Load(file, folder) ||
        curl_easy_setopt(easy, CURLOPT_SSL_CTX_FUNCTION, &SetStore) != CURLE_OK) {
      return false;
    }
    curl_easy_setopt(easy, CURLOPT_SSL_CTX_DATA, &authorities);
    curl_easy_setopt(easy, CURLOPT_CAINFO, nullptr);
    curl_easy_setopt(easy, CURLOPT_CAPATH, nullptr);
    curl_easy_setopt(easy, CURLOPT_PROXY_CAINFO, nullptr);
    curl_easy_setopt(easy, CURLOPT_PROXY_CAPATH, nullptr);
    return true;
  }

 private:
  // Differs after each change of the file, or of the folder's entries.
  static std::string VersionOf(const std::string& path) {
    struct stat status = {};
    if (::stat(path.c_str(), &status) != 0) return "";
    return Concat(status.st_ino, " ", status.st_size, " ", status.st_ctim.tv_sec, " ",
                  status.st_ctim.tv_nsec);
  }

  bool Load(const std::string& file, const std::string& folder) {
    std::string version = Concat(VersionOf(file), ",", VersionOf(folder));
    if (store_ != nullptr && version == version_) return true;
    Store store(X509_STORE_new(), X509_STORE_free);
    const auto or_null = [](const std::string& path) {
      return path.empty() ? nullptr : path.c_str();
    };
    if (store == nullptr ||
        X509_STORE_load_locations(store.get(), or_null(file), or_null(folder)) != 1) {
      ERR_clear_error();
      return false;
    }
    // As in libcurl, an intermediate authority can be trusted without its root.
    X509_STORE_set_flags(store.get(), X509_V_FLAG_TRUSTED_FIRST | X509_V_FLAG_PARTIAL_CHAIN);
    store_ = std::move(store);
    version_ = std::move(version);
    return true;
  }

  static CURLcode SetStore(CURL* /*easy*/, void* context, void* self) {
    const std::lock_guard lock(mutex_);
    X509_STORE* store = static_cast<SharedAuthorities*>(self)->store_.get();
    const bool is_set = SSL_CTX_set1_verify_cert_store(static_cast<SSL_CTX*>(context), store) == 1;
    return is_set ? CURLE_OK : CURLE_OUT_OF_MEMORY;
  }

  using Store = std::unique_ptr<X509_STORE, decltype(&X509_STORE_free)>;

  static inline std::mutex mutex_;
  Store store_{nullptr, X509_STORE_free};
  std::string version_;
};

// Where a request finds its authorities. An empty path means libcurl's default.
struct AuthorityPaths {
  std::string file{}, folder{};
};

// The variables of the program curl. The first one has priority.
inline AuthorityPaths AuthoritiesOfEnvironment() {
  const auto value = [](const char* variable) {
    const char* path = std::getenv(variable);
    return std::string(path == nullptr ? "" : path);
  };
  if (!value("CURL_CA_BUNDLE").empty()) return {value("CURL_CA_BUNDLE")};
  return {value("SSL_CERT_FILE"), value("SSL_CERT_DIR")};
}

// Fills in libcurl's defaults. False if it does not report them, or uses another library for TLS.
inline bool AddDefaultAuthorities([[maybe_unused]] CURL* easy,
                                  [[maybe_unused]] AuthorityPaths& paths) {
#if LIBCURL_VERSION_NUM >= 0x075400
  const char* library = curl_version_info(CURLVERSION_NOW)->ssl_version;
  const char *file = nullptr, *folder = nullptr;
  if (library == nullptr ||
      !std::string_view(library).starts_with(Concat("OpenSSL/", OPENSSL_VERSION_MAJOR, ".")) ||
      curl_easy_getinfo(easy, CURLINFO_CAINFO, &file) != CURLE_OK ||
      curl_easy_getinfo(easy, CURLINFO_CAPATH, &folder) != CURLE_OK) {
    return false;
  }
  if (paths.file.empty() && file != nullptr) paths.file = file;
  if (paths.folder.empty() && folder != nullptr) paths.folder = folder;
  return !paths.file.empty();
#else
  return false;
#endif
}

inline bool MayUseTlsProxy() {
  return std::ranges::any_of(std::array{"https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"},
                             [](const char* variable) {
                               const char* url = std::getenv(variable);
                               return url != nullptr && LowerCase(url).starts_with("https:");
                             });
}

// `file`: the setting tls_authority, or empty. Without it, and for a proxy, the environment
// applies.
inline void TrustAuthorities(CURL* easy, const std::string& url, const std::string& file) {
  const AuthorityPaths of_proxy = AuthoritiesOfEnvironment();
  AuthorityPaths of_server = file.empty() ? of_proxy : AuthorityPaths{file};
  // A shared store would also apply to the proxy.
  const bool can_share =
      LowerCase(url).starts_with("https:") && (file.empty() || !MayUseTlsProxy());
  if (can_share && AddDefaultAuthorities(easy, of_server) &&
      SharedAuthorities::Apply(easy, of_server.file, of_server.folder)) {
    return;
  }
  // Otherwise libcurl reads them for each request, and reports a wrong file.
  const auto set = [&](CURLoption option, const std::string& path) {
    if (!path.empty()) curl_easy_setopt(easy, option, path.c_str());
  };
  set(CURLOPT_CAINFO, of_server.file);
  set(CURLOPT_CAPATH, of_server.folder);
  set(CURLOPT_PROXY_CAINFO, of_proxy.file);
  set(CURLOPT_PROXY_CAPATH, of_proxy.folder);
}

// For the end of libcurl's message. Empty for errors that have no relation to certificates.
inline std::string AdviceOnAuthorities(CURLcode code, std::string_view message) {
  if (code == CURLE_SSL_CACERT_BADFILE) {
    return "; check tls_authority, CURL_CA_BUNDLE and SSL_CERT_FILE, which must name a PEM file";
  }
  if (code != CURLE_PEER_FAILED_VERIFICATION) return "";
  // libcurl has one code for all faults of a certificate.
  const auto has = [&](std::string_view words) { return message.find(words) != message.npos; };
  if (has("subject name") || has("common name") || has("subjectAltName")) {
    return "; use a host name that the certificate lists, or add this one to the certificate";
  }
  if (has("has expired") || has("not yet valid")) {
    return "; renew the server's certificate, or correct this machine's clock";
  }
  return "; if your company has its own certificate authority, name its PEM file in CURL_CA_BUNDLE "
         "or in the setting tls_authority";
}

}  // namespace decentd
