#include "node/config/providers.h"

#include <fnmatch.h>

#include <algorithm>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"

namespace decentd {

const Provider* ProviderNamed(std::string_view name) {
  const auto found = std::ranges::find(Providers(), LowerCase(name), &Provider::name);
  return found == Providers().end() ? nullptr : &*found;
}

const Provider* ProviderOfModel(std::string_view model) {
  const size_t slash = model.find('/');
  if (slash == model.npos || slash + 1 == model.size()) return nullptr;
  return ProviderNamed(model.substr(0, slash));
}

const Provider* ProviderAt(std::string_view url) {
  const std::optional<Url> given = ParseUrl(std::string(url));
  if (!given || given->has_credentials) return nullptr;
  for (const Provider& provider : Providers()) {
    const Url own = ParseUrl(provider.url).value_or(Url());
    const bool is_same =
        own.scheme == given->scheme && own.host == given->host && own.port == given->port;
    if (is_same && !provider.key_env.empty()) return &provider;
  }
  return nullptr;
}

std::string ProviderUrl(const Provider& provider, const Environment& environment) {
  std::string value(Trim(environment(provider.url_env).value_or("")));
  if (value.empty()) return provider.url;
  // A key must not travel without TLS unless the operator writes http://.
  if (value.find("://") != value.npos || !provider.key_env.empty()) return value;
  const Url usual = ParseUrl(provider.url).value_or(Url());
  std::string host = value.substr(0, value.find('/'));
  std::string path = value.substr(host.size());
  if (path.empty() && usual.path != "/") path = usual.path;
  if (std::ranges::count(host, ':') > 1 && !host.starts_with('[')) host = Concat("[", host, "]");
  if (host.ends_with(']') || host.find(':') == host.npos) Append(host, ":", usual.port);
  // Ollama's server reads the same variable as the address to listen on.
  const std::string name = host.substr(0, host.rfind(':'));
  if (name.empty() || name == "0.0.0.0" || name == "[::]") {
    host.replace(0, name.size(), "127.0.0.1");
  }
  return Concat("http://", host, path);
}

absl::Status ResolveHeaders(std::vector<ModelHeader>& headers, const Environment& environment) {
  for (auto& [name, value, variable] : headers) {
    if (variable.empty()) continue;
    value = Trim(environment(variable).value_or(""));
    if (!value.empty() && std::ranges::all_of(value, absl::ascii_isprint)) continue;
    return absl::FailedPreconditionError(Concat(
        "the header ", name, " needs one line of ASCII in the environment variable ", variable));
  }
  return absl::OkStatus();
}

Requirements RequirementsOf(const Provider& provider, const std::string& model) {
  // A tuned model, ft:BASE:OWNER:NAME, has the requirements of its base.
  const std::string base = LowerCase(model.starts_with("ft:") ? Split(model, ':')[1] : model);
  const auto matches = [&](const char* pattern) { return fnmatch(pattern, base.c_str(), 0) == 0; };
  Requirements needs;
  for (const ProviderRule& rule : provider.rules) {
    if (std::ranges::any_of(rule.models, matches) && std::ranges::none_of(rule.except, matches)) {
      needs.Add(rule.needs);
    }
  }
  return needs;
}

}  // namespace decentd
