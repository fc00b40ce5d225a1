#include "node/llm/backends/http/urls.h"

#include <optional>
#include <string_view>

#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

std::string PathOf(const std::string& url) {
  std::string path = ParseUrl(url).value_or(Url()).path;
  while (path.ends_with('/')) path.pop_back();
  return path;
}

}  // namespace

absl::Status CheckServerUrl(const std::string& url) {
  const std::optional<Url> parts = ParseUrl(url);
  if (!parts) {
    return absl::InvalidArgumentError(
        "url: expected an http or https address such as http://127.0.0.1:8080/v1");
  }
  if (parts->scheme != "http" && parts->scheme != "https") {
    return absl::InvalidArgumentError("url: expected an address that starts with http or https");
  }
  if (parts->has_credentials) {
    return absl::InvalidArgumentError(
        "url: expected an address without user name and password; use api_key_env or api_key_file");
  }
  return absl::OkStatus();
}

std::string RouteUrl(const std::string& url, const WireFormat& format, WireRoute route) {
  std::string path = PathOf(url);
  for (const std::string_view end :
       {format.route.path, std::string_view(route.at_root ? "/v1" : "")}) {
    if (path.ends_with(end)) path.resize(path.size() - end.size());
  }
  return WithUrlPath(url, Concat(path, route.path));
}

bool IsSameApi(const std::string& from, const std::string& to, WireRoute route) {
  const std::optional<Url> a = ParseUrl(from), b = ParseUrl(to);
  if (!a || !b || a->host != b->host || !PathOf(to).ends_with(route.path)) return false;
  if (a->scheme != b->scheme) return a->scheme == "http";
  return a->port == b->port;
}

std::string VersionHint(const std::string& url) {
  const std::string path = PathOf(url);
  const bool has_version = re2::RE2::PartialMatch(path, "/v[0-9]");
  if (has_version || path.find("/deployments/") != std::string::npos) return "";  // Azure
  return Concat("; the address may lack its version: try url ",
                WithUrlPath(url.substr(0, url.find('?')), path + "/v1"));
}

}  // namespace decentd::llm
