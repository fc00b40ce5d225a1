#include "node/config/http_config.h"

#include "node/base/text/text.h"
#include "node/config/key_limits.h"

namespace decentd {
namespace {

void ReadTls(MapReader& reader, HttpOptions& http) {
  reader.Path("tls_certificate", http.tls_certificate, Need::kOptional);
  reader.Path("tls_key", http.tls_key, Need::kOptional);
  reader.Bool("insecure", http.insecure, Need::kOptional);
  if (http.tls_certificate.empty() != http.tls_key.empty()) {
    reader.ProblemAt(http.tls_key.empty() ? "tls_certificate" : "tls_key",
                     "set both tls_certificate and tls_key, or none of them");
  }
}

void ReadListener(MapReader& reader, HttpOptions& http) {
  const std::optional<HostPort> listen = ReadListen(reader, http.listen, Need::kOptional);
  ReadTls(reader, http);
  const bool exposed = listen && !IsLoopback(listen->host);
  if (exposed && http.tls_key.empty() && !http.insecure) {
    reader.ProblemAt("listen",
                     "other machines could connect to this address without TLS; set "
                     "tls_certificate and tls_key, or insecure: true if a proxy provides TLS");
  }
}

void ReadLimit(MapReader& reader, const NamedLimit& limit, uint32_t& value) {
  reader.Number(limit.name, value, limit.min, limit.max, Need::kOptional);
}
void ReadLimit(MapReader& reader, const NamedLimit& limit, double& value) {
  std::optional<double> read;
  reader.OptionalDecimal(limit.name, read, limit.min, limit.max, "0");
  value = read.value_or(value);
}

void ReadApiKeySettings(MapReader& reader, HttpOptions& http) {
  reader.Path("api_keys", http.api_keys_file, Need::kOptional);
  reader.String("api_keys_env", http.api_keys_env, Need::kOptional);
  if (!http.api_keys_env.empty() && !http.api_keys_file.empty()) {
    reader.ProblemAt("api_keys_env", "set api_keys or api_keys_env, not both");
  }
  for (const NamedLimit& limit : kClientLimits) {
    std::visit([&](auto value) { ReadLimit(reader, limit, http.limits.*value); }, limit.value);
  }
}

void ReadWithholding(MapReader& reader, ClientLimits& limits) {
  reader.Bool("guard_allows_missing_judges", limits.guard_allows_missing_judges, Need::kOptional);
  reader.Bool("cancel_on_disconnect", limits.cancel_on_disconnect, Need::kOptional);
  std::string choice;
  reader.String("on_withheld", choice, Need::kOptional);
  const std::optional<OnWithheld> parsed = ParseOnWithheld(choice);
  if (!choice.empty() && !parsed) reader.ProblemAt("on_withheld", "expected ask or error");
  limits.on_withheld = parsed.value_or(limits.on_withheld);
  std::string minimum;
  reader.String("min_confidence", minimum, Need::kOptional);
  if (minimum.empty()) return;
  limits.min_confidence = ParseMinConfidence(minimum);
  if (!limits.min_confidence) {
    reader.ProblemAt("min_confidence", "expected rejected, low, medium or high");
  }
}

void ReadToolPolicy(MapReader& reader, ToolPolicy& policy) {
  for (const auto& [name, list] : kToolPolicyLists) {
    ToolPolicy alone;
    reader.AnyStrings(name, alone.*list);
    const absl::Status status = CheckWrittenPolicy(alone);
    if (!status.ok()) reader.ProblemAt(name, MessageOf(status));
    policy.*list = alone.*list;
  }
}

}  // namespace

std::optional<HostPort> ReadListen(MapReader& reader, std::string& out, Need need) {
  reader.String("listen", out, need);
  if (out.empty()) return std::nullopt;
  const absl::StatusOr<HostPort> address = ParseHostPort(out, /*allow_any_port=*/true);
  if (address.ok()) return *address;
  reader.ProblemAt("listen", MessageOf(address.status()));
  return std::nullopt;
}

absl::Status CheckWrittenPolicy(const ToolPolicy& policy) {
  for (const auto& [name, list] : kToolPolicyLists) {
    for (const std::string& entry : policy.*list) {
      const std::string word = LowerCase(entry);
      if (word == "true" || word == "yes" || word == "on" || word == "all" || word == "1" ||
          IsOtherSyntax(word)) {
        return InvalidArgument("expected plain names with commas between them, or * for all tools");
      }
    }
  }
  return CheckToolPolicy(policy);
}

void ReadHttp(MapReader reader, HttpOptions& http) {
  ReadListener(reader, http);
  ReadApiKeySettings(reader, http);
  ReadToolPolicy(reader, http.tool_policy);
  ReadWithholding(reader, http.limits);
  reader.Duration("request_timeout", http.request_timeout_ms, 1'000, uint64_t{24} * 60 * 60 * 1'000,
                  Need::kOptional);
  reader.Number("max_connections", http.max_connections, 1, 10'000, Need::kOptional);
  reader.Bool("progress", http.progress, Need::kOptional);
  reader.AnyStrings("origins", http.origins);
  for (const std::string& origin : http.origins) {
    const size_t host = origin.find("://");
    if (!origin.starts_with("http") || host == std::string::npos ||
        origin.find('/', host + 3) != std::string::npos) {
      reader.ProblemAt("origins", "expected origins such as https://chat.example.org");
    }
  }
  reader.Finish();
}

}  // namespace decentd
