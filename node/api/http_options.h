// Settings of the HTTP API: the section `http` of node.yaml.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "crypto/digest.h"
#include "node/core/confidence.h"
#include "node/proof/tool_policy.h"
#include "node/questions/asking/choice.h"

namespace decentd {

// The reply to a request whose tool call is withheld.
enum class OnWithheld : uint8_t {
  kDefault,  // kAsk for a call that the guard holds, otherwise kError
  kAsk,      // a message that asks the user
  kError,
};
inline std::optional<OnWithheld> ParseOnWithheld(std::string_view name) {
  if (name == "ask") return OnWithheld::kAsk;
  return name == "error" ? std::optional(OnWithheld::kError) : std::nullopt;
}

// What an API key may do.
enum class KeyScope : uint8_t {
  kAll,
  kAsk,      // asks, and reads only its own rounds
  kRead,     // reads everything, and cannot ask
  kMetrics,  // reads only the metrics
};
inline constexpr const char* kKeyScopeNames[] = {"all", "ask", "read", "metrics"};
inline const char* KeyScopeName(KeyScope scope) { return kKeyScopeNames[static_cast<int>(scope)]; }

// The limits of one client. A client is an API key. Without API keys, all clients count as one.
struct ClientLimits {
  uint32_t max_requests_per_minute = 60;  // questions; 0 = no limit
  uint32_t max_open_rounds = 8;           // 0 = no limit
  uint32_t max_body_bytes = 48 << 20;  // the longest conversation, in escapes of JSON
  uint32_t max_concurrent_requests = 64;  // streams of events, too; 0 = no limit
  // Of all members, for the client's questions of one day (UTC); 0 = no limit.
  uint32_t max_tokens_per_day = 0;
  double max_cost_usd_per_day = 0;
  ToolPolicy tool_policy{};  // of this key, in addition to the node's
  OnWithheld on_withheld = OnWithheld::kDefault;
  bool guard_allows_missing_judges = false;
  std::optional<ConfidenceLevel> min_confidence{};
  bool cancel_on_disconnect = false;
  std::string name{};  // for people; a later key can have it too, so it grants no right
  KeyScope scope = KeyScope::kAll;
  std::optional<int64_t> expires_unix_ms{};
  // Only these members, each with its model, may receive the key's questions. No value: all.
  std::optional<MemberList> members{};

  bool ExpiredAt(int64_t unix_ms) const { return expires_unix_ms && *expires_unix_ms <= unix_ms; }
};

// By their names in requests, in lines of API keys and in node.yaml.
inline constexpr std::pair<const char*, std::vector<std::string> ToolPolicy::*> kToolPolicyLists[] = {
    {"require_agreed", &ToolPolicy::require_agreed},
    {"prose_arguments", &ToolPolicy::prose_arguments},
    {"always_judged", &ToolPolicy::always_judged},
    {"guard", &ToolPolicy::guard},
};

using ApiKeys = std::map<Digest, ClientLimits>;  // by the SHA-256 of each key

struct HttpOptions {
  std::string listen = "127.0.0.1:8400";  // host:port, port 0 = any free one
  std::string tls_certificate, tls_key;   // PEM files, both or none
  bool insecure = false;                  // other machines may connect without TLS
  // The API keys: a file with the SHA-256 of one key per line, or an environment variable with the
  // same content.
  std::string api_keys_file, api_keys_env;
  std::string access_file{};              // with the further keys of `decentctl access`, if it exists
  bool always_needs_key = false;          // also without these three, so that no client is admitted
  ClientLimits limits;                    // of each key without limits of its own
  ToolPolicy tool_policy;                 // for all clients
  // Of a chat. OpenAI's clients try three times for 600 s, and each attempt joins the same round.
  uint32_t request_timeout_ms = 29 * 60'000;
  uint32_t max_connections = 256;         // concurrent
  // Web pages of these origins may use the API from a browser, for example https://chat.example.org.
  std::vector<std::string> origins;
  bool progress = false;  // streams show the progress of their round, unless the request declines

  // Also if the files list no key. Otherwise, `listen` must be loopback.
  bool needs_key() const {
    return always_needs_key || !api_keys_file.empty() || !api_keys_env.empty() ||
           !access_file.empty();
  }
};

}  // namespace decentd
