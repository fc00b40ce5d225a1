#include "node/llm/backends/http/rejections.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <mutex>
#include <utility>

#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/llm/backends/http/hosted_tools.h"
#include "node/llm/backends/http/token_limits.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

// The table's patterns are compiled at their first use. Thread-safe.
const re2::RE2& Compiled(const std::string& pattern) {
  static std::mutex mutex;
  static auto* const known = new std::map<std::string, re2::RE2>;
  const std::lock_guard lock(mutex);
  return known->try_emplace(pattern, "(?s)" + pattern).first->second;
}

bool MeetsConditions(const RejectionRow& row, const ErrorFacts& error, const SentRequest& sent) {
  const auto is = [](const std::string& text, const std::string& pattern) {
    return pattern.empty() || re2::RE2::FullMatch(text, Compiled(pattern));
  };
  const auto is_code = [&](const std::string& code) { return is(code, row.code); };
  const auto occurs = [&](const std::string& words) {
    return re2::RE2::PartialMatch(error.words, Compiled(words));
  };
  return sent.Has(row.with) && (!row.with_delay || error.names_delay) &&
         is(Concat(error.status), row.status) && is(error.parameter, row.parameter) &&
         (row.code.empty() || std::ranges::any_of(error.codes, is_code)) &&
         std::ranges::all_of(row.words, occurs);
}

// Without its search, a model would answer from memory, and its operator would not notice.
bool IsOptionalField(const std::string& name, const SentRequest& sent) {
  if (!sent.fields.contains(name) || name == "model" || name == "stream" || name == "tools" ||
      name == "system" || name == "options" || name == "response_format") {
    return false;
  }
  nlohmann::ordered_json alone;
  alone[name] = sent.fields[name];
  return !RemoveHostedTools(alone);
}

// The first member of the request that the words name, or empty.
std::string NamedField(const std::string& words, const SentRequest& sent) {
  // Of two that exclude each other, the less important one is first.
  std::vector<std::string> names = {"stream_options", "top_p", "temperature", "seed", "stop"};
  const size_t usual = names.size();
  for (const auto& member : sent.fields.items()) names.push_back(member.key());
  for (size_t i = 0; i < names.size(); ++i) {
    if (!IsOptionalField(names[i], sent)) continue;
    // "topP" names top_p. "provider" is also an ordinary word, so it needs quotation marks.
    const std::string name = Join(Split(re2::RE2::QuoteMeta(LowerCase(names[i])), '_'), "_?");
    const char* edge = i < usual || names[i].find('_') != std::string::npos ? "\\b" : "['\"`]";
    if (re2::RE2::PartialMatch(words, Concat(edge, name, edge))) return names[i];
  }
  return "";
}

// The optional member of the body that contains the error's parameter, or empty.
std::string RejectedField(const ErrorFacts& error, const SentRequest& sent) {
  const std::string name = error.parameter.substr(0, error.parameter.find('.'));
  return IsOptionalField(name, sent) ? name : "";
}

ProblemKind KindAfterHeaders(const RejectionRow& row, const ErrorFacts& error) {
  using enum ProblemKind;
  if (IsPassing(row.kind)) return error.should_retry == "false" ? kPermanent : row.kind;
  const bool unexplained = (row.kind == kRefused || row.kind == kPermanent) && row.code.empty() &&
                           row.words.empty() && row.cause == AbstainCause::kOther;
  return unexplained && error.should_retry == "true" ? kRepeatable : row.kind;
}

}  // namespace

std::optional<Remedy> ChangeParameter(const ErrorFacts& error, const SentRequest& sent) {
  const std::string name = RejectedField(error, sent);
  // Token limits have their own remedies.
  if (name.empty() || name.ends_with("_tokens")) return std::nullopt;
  return ChangeNamedField(error, sent);
}

std::optional<Remedy> ChangeUsualParameter(const ErrorFacts& error, const SentRequest& sent) {
  const std::string name = RejectedField(error, sent);
  const auto& value = ValueAt(sent.fields, {name.c_str()});
  bool usual = name != "stop" && name != "prompt_cache_key";  // any text of a client
  if (name == "temperature") usual = value <= 1;
  if (name == "top_p") usual = value > 0;
  if (name == "seed") usual = value > 0 && value <= INT32_MAX;
  return usual ? ChangeParameter(error, sent) : std::nullopt;
}

// A server can reject one level, or each level beside tools, also the model's default.
std::optional<Remedy> ChangeEffort(const ErrorFacts& error, const SentRequest& sent) {
  Remedy remedy;
  if (!sent.effort.empty()) {
    remedy.steps.push_back({.omitted_efforts = {{sent.effort, sent.Has(Trait::kTools)}}});
  } else if (const std::string name = RejectedField(error, sent); !name.empty()) {
    remedy.steps.push_back({.fields = {{name, ""}}});  // of extra_body
  }
  if (sent.Has(Trait::kTools)) {
    remedy.steps.insert(remedy.steps.end(), {Requirements{{Quirk::kNoThoughtsWithTools}},
                                             Requirements{{Quirk::kNoTools}}});
  }
  return remedy.steps.empty() ? std::nullopt : std::optional(remedy);
}

std::optional<Remedy> ChangeNamedField(const ErrorFacts& error, const SentRequest& sent) {
  std::string name = RejectedField(error, sent);
  // "unknown field `seed`, expected one of `model`, `top_p`": the list names accepted members.
  if (name.empty()) name = NamedField(error.words.substr(0, error.words.find("one of")), sent);
  if (name.empty()) return std::nullopt;
  // A token limit with a wrong value must stay, and servers can ignore its other name.
  if (name.ends_with("_tokens") && ConcernsLimitValue(error, sent)) return LowerLimit(error, sent);
  std::string other;
  if (name == "max_tokens") other = "max_completion_tokens";
  if (name == "max_completion_tokens") other = "max_tokens";
  // Mistral's form of errors, also behind a gateway.
  if (name == "seed" && ContainsAny(error.words, {"extra inputs"})) other = "random_seed";
  return Remedy{{Requirements{.fields = {{name, other}}}}};
}

std::optional<Remedy> OmitOptionalField(const ErrorFacts&, const SentRequest&) {
  Remedy remedy{{Requirements{{Quirk::kNoSchema}}, Requirements{{Quirk::kNoForm}}}};
  for (const char* name : {"seed", "reasoning_effort", "top_p", "temperature", "stop"}) {
    remedy.steps.push_back({.fields = {{name, ""}}});
  }
  remedy.steps.push_back({{Quirk::kNoCacheHints}});
  return remedy;
}

Diagnosis Diagnose(const ErrorFacts& error, const SentRequest& sent) {
  for (const RejectionRow& row : RejectionTable()) {
    if (!MeetsConditions(row, error, sent)) continue;
    std::optional<Remedy> remedy = row.remedy != nullptr ? row.remedy(error, sent) : Remedy{};
    if (!remedy) continue;
    for (const Quirk step : row.steps) remedy->steps.push_back({{step}});
    remedy->lasting |= row.lasting;
    return {&row, KindAfterHeaders(row, error), *std::move(remedy)};
  }
  return {&RejectionTable().back(), ProblemKind::kPermanent, {}};
}

}  // namespace decentd::llm
