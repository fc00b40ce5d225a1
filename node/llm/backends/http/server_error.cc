#include "node/llm/backends/http/server_error.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/quotations.h"
#include "node/llm/backends/http/reply_body.h"
#include "node/llm/backends/http/retry_delay.h"
#include "node/llm/output/without_keys.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

constexpr size_t kMaxWordsBytes = 300;
constexpr size_t kMaxReadBytes = 8192;  // of one error's text

// The rest of a page has links and advice, whose words say nothing about the request.
std::string ReadableText(std::string_view error) {
  constexpr size_t kMaxPageBytes = 256 << 10;
  static const re2::RE2 page("(?i)<(!doctype html|html|body)\\b");
  static const re2::RE2 markup(
      R"((?is)(\s|&nbsp;|<!--.*?-->|<style\b.*?(</style>|$)|<script\b.*?(</script>|$)|<[^>]*>)+)");
  std::string text(error.substr(0, kMaxReadBytes));
  if (!re2::RE2::PartialMatch(text, page)) return text;
  text = error.substr(0, kMaxPageBytes);
  re2::RE2::GlobalReplace(&text, markup, " ");
  return std::string(Utf8Prefix(Trim(text), kMaxWordsBytes));
}

// Everything that an error says in words, from wherever the server puts it.
std::string ErrorWords(const Json& json, int depth = 0) {
  if (json.is_string()) return ReadableText(json.get_ref<const std::string&>());
  std::string words;
  if (depth > 5 || !json.is_structured()) return words;
  const auto add = [&](const std::string& more) {
    if (IsBlank(more) || words.size() > kMaxReadBytes) return;
    Append(words, words.empty() ? "" : ": ", more);
  };
  if (json.is_array()) {
    for (const Json& item : json) add(ErrorWords(item, depth + 1));
    return words;
  }
  for (const char* name : {"loc", "message", "msg", "status_msg", "error", "errors", "detail"}) {
    if (const Json* member = MemberAt(json, {name})) add(ErrorWords(*member, depth + 1));
  }
  // OpenRouter: the error of the provider behind it.
  if (const Json* raw = MemberAt(json, {"metadata", "raw"}); raw != nullptr && raw->is_string()) {
    const Json inner = ParseJson<Json>(raw->get_ref<const std::string&>());
    add(inner.is_structured() ? ErrorWords(inner, depth + 1) : ErrorWords(*raw));
  }
  return words;
}

// Some servers have a general message, and the cause in a member of their own. Appends each further
// sentence that fits. Copies of the request or of the model's output are no words of the server.
void AppendFurtherSentences(const Json& json, std::string& words, int depth = 0) {
  static const re2::RE2 copy(
      R"((?i)(\w*_)?(inputs?|prompt|messages|body|request|content|text|generation|output|choices|raw))");
  if (json.is_string()) {
    const std::string sentence = ShownWords(json.get_ref<const std::string&>());
    const bool is_new = sentence.find(' ') != sentence.npos && words.find(sentence) == words.npos;
    if (is_new && words.size() + sentence.size() < kMaxWordsBytes) Append(words, ": ", sentence);
  } else if (json.is_structured() && depth <= 5) {
    for (const auto& member : json.items()) {
      if (re2::RE2::FullMatch(member.key(), copy)) continue;
      AppendFurtherSentences(member.value(), words, depth + 1);
    }
  }
}

// Gateways and OAuth servers (RFC 6750, RFC 9209) can have their cause only in a header.
void AppendCausesInHeaders(const HttpReply& reply, std::string& words) {
  static const re2::RE2 cause("(error(type|-code)?|message|reason|authenticate|proxy-status)$");
  for (const auto& [name, value] : reply.headers) {
    if (value.empty() || !re2::RE2::PartialMatch(name, cause)) continue;
    const std::string header = ShownWords(Concat(name, ": ", value));
    if (words.empty() || (words.find(value) == words.npos &&
                          words.size() + header.size() < kMaxWordsBytes)) {
      Append(words, words.empty() ? "" : "; ", header);
    }
  }
}

// Codes as text: "429", "context_length_exceeded", "resource_exhausted".
void AddCodes(const Json& error, std::vector<std::string>& codes) {
  for (const Json& item : ItemsAt(error, {})) AddCodes(item, codes);
  for (const char* name :
       {"code", "type", "status", "status_code", "error_type", "error_code", "reason", "quotaId"}) {
    const Json& code = ValueAt(error, {name});
    if (code.is_string()) codes.push_back(LowerCase(code.get<std::string>()));
    if (code.is_number_integer()) codes.push_back(code.dump());
  }
  for (const char* name : {"innererror", "details", "violations"}) {
    if (const Json* inner = MemberAt(error, {name})) AddCodes(*inner, codes);
  }
}

// "tools[0].name" and "tools.0.name" become "tools.name". Without `param`, the words have the path.
std::string ParameterPath(std::string param, const std::string& words) {
  static const re2::RE2 path(R"(\b((?:tools|input|messages)[.\[]+\d[\w.\[\]]*))");
  static const re2::RE2 index(R"(\.?\[\d+\]|\.\d+\b|\.$)");
  if (param.empty()) re2::RE2::PartialMatch(words, path, &param);
  param.resize(std::min(param.size(), kMaxWordsBytes));
  re2::RE2::GlobalReplace(&param, index, "");
  return param;
}

// The status that a body states where the reply's own says 200.
long StatusOf(const HttpReply& reply, const Json& error) {
  for (const char* name : {"code", "status", "status_code"}) {
    const uint64_t status = CountAt(error, {name}).value_or(0);
    if (reply.status == 200 && status >= 400 && status < 600) return static_cast<long>(status);
  }
  return reply.status;
}

// A server begins with its own words, even if the conversation contains them too.
std::string OwnWords(const std::string& words, const std::vector<ChatMessage>& messages) {
  constexpr size_t kMaxOpeningBytes = 60;
  const size_t opening = std::min({words.find_first_of(":'\"`"), words.size(), kMaxOpeningBytes});
  return WithoutQuotations(words, messages).replace(0, opening, words, 0, opening);
}

// Model servers write their errors in JSON. Proxies send a page or no body, with these statuses.
bool IsErrorOfProxy(const HttpReply& reply, const Json& body, AbstainCause of_row) {
  const bool unexplained = of_row == AbstainCause::kOther || of_row == AbstainCause::kForbidden;
  return !reply.proxy.empty() && unexplained && !body.is_object() &&
         (reply.status == 403 || reply.status >= 500);
}

}  // namespace

std::string ShownWords(std::string_view error) {
  constexpr size_t kEndBytes = 100;  // a traceback or a chain of errors ends with its cause
  constexpr std::string_view kGap = " ... ";
  const std::string line = OneLine(WithoutLikelyKeys(ReadableText(error)), 2 * kMaxReadBytes);
  if (line.size() <= kMaxWordsBytes) return line;
  return Concat(Utf8Prefix(line, kMaxWordsBytes - kEndBytes - kGap.size()), kGap,
                LastOneLine(line, kEndBytes));
}

ServerError ReadServerError(const HttpReply& reply, const Json& body, const SentRequest& sent,
                            const std::vector<ChatMessage>& messages) {
  const Json* found = ReportedError(body);
  const Json& error = found == nullptr ? body : *found;
  const long status = StatusOf(reply, error);
  std::string shown = ErrorWords(error);
  const bool has_message = !IsBlank(shown);
  if (!has_message) {
    shown = ReadableText(
        found != nullptr ? error.dump(-1, ' ', false, Json::error_handler_t::replace) : reply.body);
  }
  std::string said = IsBlank(shown) ? "" : ShownWords(shown);
  if (has_message) AppendFurtherSentences(error, said);
  AppendCausesInHeaders(reply, said);
  if (said.empty()) said = "no message";
  ErrorFacts facts{status, OwnWords(LowerCase(shown), messages)};
  const Json forwarded = ParseJson<Json>(TextAt(error, {"metadata", "raw"}));
  std::string param;
  for (const Json* part : {&error, &ValueAt(forwarded, {"error"})}) {
    AddCodes(*part, facts.codes);
    if (param.empty()) param = TextAt(*part, {"param"});
  }
  if (param == "None") param.clear();  // LiteLLM
  facts.parameter = ParameterPath(param, facts.words);
  if (!param.empty()) Append(facts.words, " ", facts.parameter);
  // Mistral states a quota of 0 only in a header.
  if (reply.Header("x-ratelimit-limit-req-minute") == "0") facts.words += " limit: 0";
  facts.should_retry = LowerCase(reply.Header("x-should-retry"));
  static const re2::RE2 busy(kBusyCodes);
  const auto is_busy = [](const std::string& code) { return re2::RE2::FullMatch(code, busy); };
  if (status == 200 && std::ranges::any_of(facts.codes, is_busy)) facts.status = 429;
  const bool may_name_wait = facts.status == 429 || facts.status == 503;
  const auto delay = RetryDelay(reply, error, may_name_wait ? facts.words : "");
  facts.names_delay = delay.has_value();

  auto [row, kind, remedy] = Diagnose(facts, sent);
  ReplyProblem problem{kind, "", row->cause};
  if (status != 200) {
    problem.detail = Concat("HTTP ", status, " from the model server: ", said);
  } else if (IsBlank(reply.body)) {
    problem.detail = "the model server's reply is empty";
  } else {
    problem.detail = Concat("the model server reports an error: ", said);
  }
  if (IsErrorOfProxy(reply, body, row->cause)) {
    problem.cause = AbstainCause::kProxy;
    Append(problem.detail, "; the request went through the proxy ", reply.proxy,
           ", so list the server's host in no_proxy if the proxy cannot reach it");
  } else {
    problem.detail += row->advice;
  }
  return {std::move(problem), delay, std::move(remedy), said, facts.status};
}

}  // namespace decentd::llm
