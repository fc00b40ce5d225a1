#include "node/llm/backends/http/api_key.h"

#include "absl/strings/ascii.h"
#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/reply_body.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

constexpr size_t kMinHiddenKeyBytes = 4;  // shorter "keys" are placeholders found in any text
constexpr size_t kMinUniqueKeyBytes = 20;

// Each sign can stand as it is, or with the escapes of URLs, JSON or HTML. Gateways nest them.
std::string PatternOf(const std::string& key) {
  std::string pattern;
  for (const char c : key) {
    const int code = static_cast<unsigned char>(c);
    const std::string escaped = absl::StrFormat(
        R"((?:\\*\x%1$02x|(?i:%%(?:25)*%1$02x|\\+u00%1$02x|&(?:amp;)*#(?:x%1$02x|0*%1$d);)))",
        code);
    pattern += absl::ascii_isalnum(c) ? std::string(1, c) : escaped;
  }
  return pattern;
}

std::string SecretPartOf(std::string key) {
  static const re2::RE2 prefix(
      R"(^(?:sk-(?:ant-[a-z]+\d\d-|or-v\d-|proj-|svcacct-|admin-)?|gsk_|xai-|hf_|AIzaSy)"
      R"(|github_pat_|bedrock-api-key-|eyJ[\w-]*\.))");
  if (key.size() < kMinUniqueKeyBytes) return "";
  re2::RE2::Replace(&key, prefix, "");
  return key;
}

std::string KeyInHeader(const ModelHeader& header) {
  return header.variable.empty() ? "" : header.value.substr(header.value.find(' ') + 1);
}

bool IsAnswer(const HttpReply& reply, const WireFormat& format) {
  nlohmann::json body;
  return reply.status == 200 && ReadReplyBody(format, reply.body, body).ok() &&
         ReportedError(body) == nullptr && format.read(body);
}

}  // namespace

bool UsesKeyOfProvider(const OpenAiBackend& options) {
  return LowerCase(options.api_key_env) == options.provider + "_api_key";
}

std::string SecretsInAnswers(const std::string& key, const std::vector<ModelHeader>& headers) {
  constexpr char kSeparator[] = "\xFF";  // no text has this byte
  std::string secrets = SecretPartOf(key);
  for (const ModelHeader& header : headers) {
    // The parts of other values, such as an address, also occur in honest answers.
    if (!ContainsAny(LowerCase(header.name),
                     {"auth", "key", "token", "secret", "password", "cookie"}))
      continue;
    Append(secrets, kSeparator, SecretPartOf(KeyInHeader(header)));
  }
  return secrets;
}

void HideKey(const std::string& key, const WireFormat& format, HttpReply& reply) {
  if (key.size() < kMinHiddenKeyBytes) return;
  const re2::RE2 pattern(PatternOf(key), re2::RE2::Latin1);
  if (re2::RE2::PartialMatch(reply.body, pattern)) {
    const std::string hidden = IsAnswer(reply, format) ? SecretPartOf(key) : key;
    const re2::RE2 of_hidden(PatternOf(hidden), re2::RE2::Latin1);
    if (!hidden.empty()) re2::RE2::GlobalReplace(&reply.body, of_hidden, "[secret]");
  }
  if (reply.status == 200) return;
  for (auto& [name, value] : reply.headers) re2::RE2::GlobalReplace(&value, pattern, "[secret]");
}

void HideHeaders(const std::vector<ModelHeader>& headers, const WireFormat& format,
                 HttpReply& reply) {
  for (const ModelHeader& header : headers) HideKey(KeyInHeader(header), format, reply);
}

std::string KeySource(const OpenAiBackend& options) {
  return options.api_key_env.empty() ? "api_key_file" : options.api_key_env;
}

std::string KeyAdvice(const OpenAiBackend& options, const std::string& key) {
  if (key.empty()) {
    return "; the node sends no key, so set api_key_env or api_key_file (DECENTD_API_KEY_N for up)";
  }
  const std::string advice = "; check the key in " + KeySource(options);
  if (key.find_first_of("\"'`") != std::string::npos) {
    return advice + ": it contains quotation marks, so remove them";
  }
  constexpr char kRestart[] = "; a running node needs a restart to use a new key";
  if (options.api_key_env.empty()) return advice + kRestart;
  // Other keys are stored under the server's address, which peers must not read.
  const bool of_provider = UsesKeyOfProvider(options);
  return Concat(advice, ", or if it is unset, replace the stored key with 'decentctl keys set ",
                of_provider ? options.provider : "URL", "'", kRestart);
}

}  // namespace decentd::llm
