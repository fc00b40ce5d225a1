#include "node/config/stored_keys.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/config/client_config.h"
#include "node/config/files.h"
#include "node/config/providers.h"

namespace decentd {
namespace {

std::filesystem::path StoredKeysFolder(const Environment& environment) {
  const std::string folder = UserConfigDirectory(environment);
  return folder.empty() ? "" : folder + "/keys";
}

}  // namespace

std::string KeyOwnerOfUrl(std::string_view url) {
  const std::string lower = LowerCase(url);
  if (!lower.starts_with("http://") && !lower.starts_with("https://")) return "";
  const bool has_tls = lower.starts_with("https");
  std::string address = AuthorityOf(lower);
  if (address.ends_with(has_tls ? ":443" : ":80")) address.resize(address.rfind(':'));
  const bool valid = !address.empty() && std::ranges::all_of(address, [](char c) {
    return absl::ascii_isalnum(c) || std::string_view(".-_:[]").find(c) != std::string_view::npos;
  });
  if (!valid) return "";
  return (has_tls ? "https://" : "http://") + address;
}

std::filesystem::path StoredKeyFile(const std::string& owner, const Environment& environment) {
  const std::filesystem::path folder = StoredKeysFolder(environment);
  if (folder.empty() || owner.empty()) return {};
  return folder / absl::StrReplaceAll(owner, {{"://", "+"}});
}

bool HasStoredKey(const std::string& owner, const Environment& environment) {
  std::error_code ignored;
  return exists(StoredKeyFile(owner, environment), ignored);
}

std::vector<std::string> StoredKeyOwners(const Environment& environment) {
  std::vector<std::string> owners;
  std::error_code ignored;
  for (const auto& file :
       std::filesystem::directory_iterator(StoredKeysFolder(environment), ignored)) {
    const std::string owner = absl::StrReplaceAll(file.path().filename().string(), {{"+", "://"}});
    if (ProviderNamed(owner) != nullptr || KeyOwnerOfUrl(owner) == owner) owners.push_back(owner);
  }
  std::ranges::sort(owners);
  return owners;
}

std::filesystem::path ServerFileOfKey(const std::string& owner, const Environment& environment) {
  return std::filesystem::path(UserConfigDirectory(environment)) / "key_servers" / owner;
}

std::vector<std::string> OwnersOfKeyFile(const std::string& path, const Environment& environment) {
  std::vector<std::string> owners = StoredKeyOwners(environment);
  std::erase_if(owners, [&](const std::string& owner) {
    std::error_code missing;
    return !equivalent(StoredKeyFile(owner, environment), path, missing);
  });
  return owners;
}

bool IsServerOf(const std::string& owner, std::string_view url, const Environment& environment) {
  const std::string server = KeyOwnerOfUrl(url);
  if (server.empty()) return false;
  const Provider* provider = ProviderNamed(owner);
  if (provider == nullptr) return server == owner;
  if (server == KeyOwnerOfUrl(provider->url)) return true;
  if (server == KeyOwnerOfUrl(ProviderUrl(*provider, environment))) return true;
  return HasStoredKey(owner, environment) &&
         server == ReadTextFile(ServerFileOfKey(owner, environment)).value_or("");
}

std::string KeyOwnerOf(const OpenAiBackend& backend, const Environment& environment) {
  std::string server = KeyOwnerOfUrl(backend.url);
  const auto provider = std::ranges::find(Providers(), backend.api_key_env, &Provider::key_env);
  if (provider == Providers().end() || HasStoredKey(server, environment)) return server;
  return IsServerOf(provider->name, backend.url, environment) ? provider->name : server;
}

}  // namespace decentd
