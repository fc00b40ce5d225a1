#include "node/api/misplaced_choice.h"

#include <algorithm>
#include <initializer_list>
#include <string_view>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/core/confidence.h"

namespace decentd {
namespace {

constexpr size_t kMaxFieldNameBytes = 64;

using NameParts = std::initializer_list<std::string_view>;

bool IsOneOfNames(std::string_view name, NameParts names) {
  return std::ranges::find(names, name) != names.end();
}

bool HasEnding(std::string_view name, NameParts endings) {
  return std::ranges::any_of(endings, [&](std::string_view one) { return name.ends_with(one); });
}

// The letters in lower case, without these endings: "memberNames[0]" becomes "member".
std::string StemOfName(std::string_view name, NameParts endings) {
  std::string stem = LowerCase(name);
  std::erase_if(stem, [](char c) { return !absl::ascii_isalpha(c); });
  for (const std::string_view ending : endings) {
    if (stem.ends_with(ending)) stem.resize(stem.size() - ending.size());
  }
  return stem;
}

// Whether at most one letter is added, missing, replaced, or swapped with its neighbor.
bool IsWithinOneSlip(std::string_view word, std::string_view right) {
  while (!word.empty() && right.starts_with(word.front())) {
    word.remove_prefix(1);
    right.remove_prefix(1);
  }
  while (!word.empty() && right.ends_with(word.back())) {
    word.remove_suffix(1);
    right.remove_suffix(1);
  }
  const size_t differing = std::max(word.size(), right.size());
  return differing <= 1 || (differing == 2 && std::ranges::is_permutation(word, right));
}

// `member_id` and `member_since` describe an end user, so "member" must be the last word.
bool ResemblesMembers(std::string_view name) {
  if (name.starts_with("members") && !name.starts_with("membership")) return true;
  const std::string stem = StemOfName(name, {"only", "list", "names", "name", "ids"});
  if (HasEnding(stem, {"remember", "remembers", "ismember", "judgelonemember"})) return false;
  if (HasEnding(stem, {"member", "members"})) return true;
  if (IsWithinOneSlip(stem, "members") || IsWithinOneSlip(stem, "member")) return true;
  // "numbers" is only two slips away, so further slips must keep to the word's own letters.
  return stem.starts_with("mem") && stem.find('b') != std::string::npos &&
         stem.find_first_not_of("members") == std::string::npos;
}

// `embedding_model` is a model for another task, so only some words may precede "model".
bool ResemblesModel(std::string_view name, bool is_nested) {
  std::string stem = StemOfName(name, {"list", "names", "name", "ids", "id"});
  for (const std::string_view start : {"x", "decent", "council", "use", "chat", "llm"}) {
    if (stem.starts_with(start)) stem.erase(0, start.size());
  }
  // Objects such as `tool_choice` have these words as their own fields.
  if (is_nested && IsOneOfNames(stem, {"mode", "modes", "modal", "modals"})) return false;
  return IsWithinOneSlip(stem, "model") || IsWithinOneSlip(stem, "models");
}

// A parameter that protects the client, and the words that mean it, apart from one slip.
struct Safeguard {
  const char* name;
  std::vector<std::string_view> stems;
  bool only_in_judgements = false;  // other programs send such a field for their searches
};

const std::vector<Safeguard>& Safeguards() {
  static const std::vector<Safeguard> safeguards = {
      {"guard", {"guard", "guards", "guarded"}},
      {"require_agreed", {"requireagreed", "requireagreement"}},
      {"always_judged", {"alwaysjudged"}},
      {"prose_arguments", {"prosearguments", "proseargs"}},
      {"on_withheld", {"onwithheld"}},
      {"wait_for_all", {"waitforall"}},
      {"max_cost_usd", {"maxcostusd", "maxcost", "maxusd"}},
      {"max_total_tokens", {"maxtotaltokens", "maxtokenstotal", "totalmaxtokens"}},
      {"min_score", {"minscore", "minimumscore"}, true},
      {"judge_harm", {"judgeharm"}, true},
  };
  return safeguards;
}

// Other programs have numbers with such names, so the value must be a level.
bool ResemblesMinimum(std::string_view stem, const Json& value) {
  if (!ParseMinConfidence(LowerCase(TextAt(value, {})))) return false;
  return IsWithinOneSlip(stem, "minconfidence") ||
         (stem.starts_with("min") && ContainsAny(stem, {"conf"}));
}

// The name of the safeguard that this field resembles, or null. `guardrails` and `prompt_guard` are
// features of other servers, so only some words may surround the name.
const char* ResembledSafeguard(std::string_view name, const Json& value, bool in_judgement) {
  if (value == false || value.empty()) return nullptr;  // requests no protection
  std::string stem = StemOfName(name, {"list", "names", "calls", "tools", "tool"});
  for (const std::string_view start : {"x", "decent", "council", "use", "enable", "tool"}) {
    if (stem.starts_with(start)) stem.erase(0, start.size());
  }
  if (ResemblesMinimum(stem, value)) return "min_confidence";
  const auto is_meant = [&](std::string_view right) { return IsWithinOneSlip(stem, right); };
  for (const Safeguard& safeguard : Safeguards()) {
    if (safeguard.only_in_judgements && !in_judgement) continue;
    if (std::ranges::any_of(safeguard.stems, is_meant)) return safeguard.name;
  }
  return nullptr;
}

bool HoldsClientData(std::string_view name, const Json& value) {
  const std::string stem = StemOfName(name, {});
  if (value.is_array()) {
    return IsOneOfNames(
        stem, {"messages", "input", "system", "answers", "documents", "tools", "functions"});
  }
  return HasEnding(stem, {"metadata", "schema", "format"}) ||
         IsOneOfNames(stem, {"meta", "properties", "guidedjson", "structuredoutputs"});
}

class ChoiceSearch {
 public:
  explicit ChoiceSearch(const Json& request)
      : request_(request), has_model_(!TextAt(request, {"model"}).empty()) {}

  // `path`: of `value`. Empty at the top level.
  std::optional<MisplacedChoice> In(const Json& value, const std::string& path) const {
    if (!value.is_structured()) return std::nullopt;
    for (const auto& field : value.items()) {
      auto found = value.is_array() ? In(field.value(), path + "[]")
                                    : InField(field.key(), field.value(), path);
      if (found) return found;
    }
    return std::nullopt;
  }

 private:
  static std::string PathOf(const std::string& parent, std::string_view name) {
    return Concat(parent, parent.empty() ? "" : ".", OneLine(name, kMaxFieldNameBytes));
  }

  // The right field, or its copy: some clients send `extra_body` both unpacked and whole.
  bool HasEffect(const char* meant, std::string_view name, const Json& value) const {
    return name == meant && value == ValueAt(request_, {meant});
  }

  std::optional<MisplacedChoice> InField(std::string_view name, const Json& value,
                                         const std::string& parent) const {
    if (value.is_null() || (name == "model" && value == "")) return std::nullopt;  // absent
    if (HasEffect("members", name, value)) return std::nullopt;
    name = Utf8Prefix(name, kMaxFieldNameBytes);
    const std::string path = PathOf(parent, name);
    if (ResemblesMembers(name)) return MisplacedChoice{path, "members"};
    if (!has_model_ && ResemblesModel(name, !parent.empty())) return MisplacedChoice{path, "model"};
    const char* safeguard = ResembledSafeguard(name, value, request_.contains("answers"));
    if (safeguard != nullptr && !HasEffect(safeguard, name, value)) {
      return MisplacedChoice{path, safeguard};
    }
    if (name == "tools" && value.is_array()) return InTools(value, path);
    return HoldsClientData(name, value) ? std::nullopt : In(value, path);
  }

  // A safeguard can stand beside a tool's `strict`. The tool's schema is the client's data.
  static std::optional<MisplacedChoice> InTools(const Json& value, const std::string& path) {
    if (!value.is_structured()) return std::nullopt;
    for (const auto& field : value.items()) {
      const std::string_view name = Utf8Prefix(field.key(), kMaxFieldNameBytes);
      const std::string inner = value.is_array() ? path + "[]" : PathOf(path, name);
      if (const char* meant = ResembledSafeguard(name, field.value(), /*in_judgement=*/false)) {
        return MisplacedChoice{inner, meant};
      }
      if (!value.is_array() && !IsOneOfNames(name, {"function", "custom", "tools"})) continue;
      if (auto found = InTools(field.value(), inner)) return found;
    }
    return std::nullopt;
  }

  const Json& request_;
  const bool has_model_;
};

}  // namespace

std::optional<MisplacedChoice> FindMisplacedChoice(const Json& request) {
  return FindChoiceBeside(request, request);
}

std::optional<MisplacedChoice> FindChoiceBeside(const Json& request, const Json& fields) {
  return ChoiceSearch(request).In(fields, "");
}

}  // namespace decentd
