// Selects the certificate authorities for a request of libcurl, which reads no variable itself.
#pragma once

#include <curl/curl.h>

#include <cstdlib>
#include <string>
#include <string_view>

namespace decentd {

// `file`: the setting tls_authority, or empty. Without it, and for a proxy, the variables of the
// program curl apply. The first one has priority.
inline void TrustAuthorities(CURL* easy, const std::string& file) {
  const auto obey = [&](const char* variable, CURLoption of_server, CURLoption of_proxy) {
    const char* path = std::getenv(variable);
    if (path == nullptr || *path == '\0') return false;
    if (file.empty()) curl_easy_setopt(easy, of_server, path);
    curl_easy_setopt(easy, of_proxy, path);
    return true;
  };
  if (!file.empty()) curl_easy_setopt(easy, CURLOPT_CAINFO, file.c_str());
  if (obey("CURL_CA_BUNDLE", CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO)) return;
  obey("SSL_CERT_FILE", CURLOPT_CAINFO, CURLOPT_PROXY_CAINFO);
  obey("SSL_CERT_DIR", CURLOPT_CAPATH, CURLOPT_PROXY_CAPATH);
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
