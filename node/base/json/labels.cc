#include "node/base/json/labels.h"

#include <re2/re2.h>
#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <set>
#include <utility>

#include "node/base/json/exact_json.h"
#include "node/base/json/json_text.h"
#include "node/base/json/loose_json.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using LabelList = std::vector<std::string>;

constexpr size_t kMaxLabelReplyBytes = 4096, kMaxPartsOfLabel = 16;

// Signs that can distinguish labels stay, as in "-1", "A-", "C++" and ".5".
std::string LabelKey(std::string_view text) {
  static const re2::RE2 around(
      R"(^(?:[\s"'`*_\p{Ps}\p{Pi}\p{Pf}]|[-•#]+ )+|[\s"'`*_.!,;。\p{Pe}\p{Pi}\p{Pf}]+$)"),
      gap(R"((\pL)[-\s_]+(\pL))");
  std::string key(text);
  const std::unique_ptr<utf8proc_uint8_t, void (*)(void*)> folded(
      utf8proc_NFKC_Casefold(reinterpret_cast<const utf8proc_uint8_t*>(key.c_str())), std::free);
  if (folded) key = reinterpret_cast<const char*>(folded.get());
  re2::RE2::GlobalReplace(&key, around, "");
  re2::RE2::GlobalReplace(&key, gap, R"(\1 \2)");
  return key;
}

// The key of a number without the zeros that end its fraction. Empty for other keys.
std::string NumberKey(const std::string& key) {
  static const re2::RE2 number(R"(([-+]?\d+)(?:\.(\d*?)0*)?)");
  std::string whole, fraction;
  return re2::RE2::FullMatch(key, number, &whole, &fraction) ? Concat(whole, ".", fraction) : "";
}

// The views point into the text.
std::vector<std::string_view> PartsOfList(std::string_view text) {
  static const re2::RE2 next("([^,;|、，\n]+)");
  std::vector<std::string_view> parts;
  re2::StringPiece rest(text.data(), text.size()), part;
  while (re2::RE2::FindAndConsume(&rest, next, &part)) {
    const std::string_view trimmed = Trim({part.data(), part.size()});
    if (!trimmed.empty()) parts.push_back(trimmed);
  }
  return parts;
}

std::string SpacedWords(std::string key) {
  static const re2::RE2 other(R"([^\pL\pN]+)");
  re2::RE2::GlobalReplace(&key, other, " ");
  return Concat(" ", Trim(key), " ");
}

const nlohmann::json& SchemaPart(const nlohmann::json& schema, std::string_view name) {
  static const nlohmann::json absent;
  return schema.contains(name) ? schema[name] : absent;
}

class Speller {
 public:
  Speller(const nlohmann::json& root, bool sets) : root_(root), sets_(sets) {}

  // Pydantic and Zod write an enum as a reference, and an optional one as a choice with null.
  const nlohmann::json& Resolved(const nlohmann::json& schema) const {
    const nlohmann::json& choice = SchemaPart(schema, "anyOf");
    const bool optional =
        choice.is_array() && choice.size() == 2 && SchemaPart(choice[1], "type") == "null";
    const nlohmann::json* found = optional ? &choice[0] : &schema;
    const auto* path = SchemaPart(*found, "$ref").get_ptr<const std::string*>();
    if (path == nullptr || path->size() > 256) return *found;
    for (const std::string_view name : Split(*path, '/')) {
      found = name == "#" ? &root_ : &SchemaPart(*found, std::string(name));
    }
    return *found;
  }

  // Null unless the schema lists texts.
  const Labels* LabelsOf(const nlohmann::json& schema) {
    const nlohmann::json& list = SchemaPart(Resolved(schema), "enum");
    const auto [entry, is_new] = labels_.try_emplace(&list);
    if (is_new && list.is_array() &&
        std::all_of(list.begin(), list.end(), [](const auto& one) { return one.is_string(); })) {
      entry->second.emplace(list.get<LabelList>());
    }
    return entry->second ? &*entry->second : nullptr;
  }

  void Respell(const nlohmann::json& given, nlohmann::ordered_json& value) {
    const nlohmann::json &schema = Resolved(given), &items = SchemaPart(schema, "items");
    if (value.is_object()) {
      for (const auto& member : value.items()) {
        Respell(SchemaPart(SchemaPart(schema, "properties"), member.key()), member.value());
      }
    } else if (value.is_array()) {
      const Labels* labels = sets_ ? LabelsOf(items) : nullptr;
      for (nlohmann::ordered_json& item : value) {
        Respell(items, item);
        if (labels && !(item.is_string() && labels->One(item.get<std::string>()))) labels = nullptr;
      }
      if (labels) value = labels->AsSet(value.get<LabelList>());
    } else if (const Labels* labels = LabelsOf(schema); labels && !value.is_null()) {
      const auto label =
          labels->One(value.is_string() ? value.get<std::string>() : DumpExactJson(value));
      if (label) value = *label;
    }
  }

 private:
  const nlohmann::json& root_;
  const bool sets_;
  std::map<const nlohmann::json*, std::optional<Labels>> labels_;
};

// A schema whose only member is a label or a list of labels.
struct LabelRequest {
  std::string name;
  bool is_list;
  Labels labels;
};

std::optional<LabelRequest> LabelRequestOf(const nlohmann::json& schema) {
  const nlohmann::json& members = SchemaPart(schema, "properties");
  if (!members.is_object() || members.size() != 1) return std::nullopt;
  Speller speller(schema, /*sets=*/false);
  const nlohmann::json& wanted = speller.Resolved(members.front());
  const bool is_list = wanted.contains("items");
  const Labels* labels = speller.LabelsOf(is_list ? wanted["items"] : wanted);
  if (labels == nullptr) return std::nullopt;
  return LabelRequest{members.begin().key(), is_list, *labels};
}

// Of an object, only the requested member counts. Another name can mean anything, as "not" does.
std::optional<LabelList> LabelsInValue(const LabelRequest& request, const LooseValue& value) {
  if (value.is_scalar()) return request.labels.Several(Unescaped(value.text));
  if (value.kind == LooseValue::Kind::kObject) {
    const auto is_named = [&](const LooseMember& one) {
      return LabelKey(one.key) == LabelKey(request.name);
    };
    if (std::ranges::count_if(value.members, is_named) != 1) return std::nullopt;
    return LabelsInValue(request, std::ranges::find_if(value.members, is_named)->value);
  }
  LabelList all;
  for (const LooseMember& member : value.members) {
    const auto more = LabelsInValue(request, member.value);
    if (!more) return std::nullopt;
    all.insert(all.end(), more->begin(), more->end());
  }
  return all;
}

// Removes a fence, and the requested member's name, as in "Answer: bug" or "<answer>bug</answer>".
std::string WithoutFrame(std::string_view reply, const std::string& name) {
  static const re2::RE2 fence(R"((?s)```\w*\s*?\n(.*)```)"), tagged(R"((?s)<(\w+)>(.*)</\w+>)"),
      named("(?s)([^:：{]+)[:：](.*)");
  std::string text(Trim(reply)), frame, inside;
  if (re2::RE2::FullMatch(text, fence, &inside)) text = Trim(inside);
  for (const re2::RE2* pattern : {&tagged, &named}) {
    const bool is_framed = re2::RE2::FullMatch(text, *pattern, &frame, &inside);
    if (is_framed && LabelKey(frame) == LabelKey(name)) text = Trim(inside);
  }
  return text;
}

std::optional<LabelList> LabelsInReply(const LabelRequest& request, std::string_view reply) {
  if (auto whole = request.labels.Several(reply)) return whole;
  const std::string text = WithoutFrame(reply, request.name);
  const LooseJson loose = FindLooseJson(text);
  const bool is_value = loose.values.size() == 1 && loose.values[0].text == text;
  return is_value ? LabelsInValue(request, loose.values[0]) : request.labels.Several(text);
}

}  // namespace

Labels::Labels(LabelList labels) : labels_(std::move(labels)) {
  for (size_t i = 0; i < labels_.size(); ++i) {
    const std::string key = LabelKey(labels_[i]), number = NumberKey(key);
    by_key_.emplace(key, i);
    if (!number.empty()) by_number_.emplace(number, i);
    max_parts_ = std::clamp(PartsOfList(labels_[i]).size(), max_parts_, kMaxPartsOfLabel);
  }
}

std::optional<std::string> Labels::One(std::string_view text) const {
  const std::string key = LabelKey(text);
  const auto [first, end] =
      by_key_.contains(key) ? by_key_.equal_range(key) : by_number_.equal_range(NumberKey(key));
  for (auto entry = first; entry != end; ++entry) {
    const std::string& label = labels_[entry->second];
    if (label == text || (std::next(first) == end && !entry->first.empty())) return label;
  }
  return std::nullopt;
}

std::optional<LabelList> Labels::Several(std::string_view text) const {
  if (const auto label = One(Trim(text))) return LabelList{*label};
  const std::vector<std::string_view> parts = PartsOfList(text);
  if (parts.empty()) return std::nullopt;
  LabelList found;
  // A label can contain separators, so the longest one counts.
  for (size_t first = 0; first < parts.size();) {
    size_t end = std::min(first + max_parts_, parts.size()) + 1;
    std::optional<std::string> label;
    while (!label && --end > first) {
      label = One({parts[first].data(), parts[end - 1].data() + parts[end - 1].size()});
    }
    if (!label) return std::nullopt;
    found.push_back(*label);
    first = end;
  }
  return found;
}

bool Labels::HasRival(std::string_view text, std::string_view own) const {
  const std::string words = SpacedWords(LabelKey(text)), own_words = SpacedWords(LabelKey(own));
  return std::ranges::any_of(by_key_, [&](const auto& entry) {
    const std::string label = SpacedWords(entry.first);
    return ContainsAny(words, {label}) && !ContainsAny(own_words, {label});
  });
}

LabelList Labels::AsSet(const LabelList& chosen) const {
  std::set<std::string> left(chosen.begin(), chosen.end());
  LabelList set;
  for (const std::string& label : labels_) {
    if (left.erase(label) > 0) set.push_back(label);
  }
  return set;
}

std::string WithExactLabels(const nlohmann::json& schema, std::string_view json, bool sets) {
  const auto given = ParseExactJson<nlohmann::ordered_json>(json, {.unique_names = true});
  if (given.is_discarded()) return std::string(json);
  nlohmann::ordered_json value = given;
  Speller(schema, sets).Respell(schema, value);
  return value == given ? std::string(json) : DumpExactJson(value);
}

bool IsLabelSchema(const nlohmann::json& schema) { return LabelRequestOf(schema).has_value(); }

std::string LabelsAsJson(const nlohmann::json& schema, std::string_view reply, bool sets) {
  const std::optional<LabelRequest> request = LabelRequestOf(schema);
  if (!request || reply.size() > kMaxLabelReplyBytes) return "";
  const std::optional<LabelList> found = LabelsInReply(*request, reply);
  if (!found || (!request->is_list && found->size() != 1)) return "";
  const nlohmann::json list = sets ? request->labels.AsSet(*found) : *found;
  return DumpExactJson(
      nlohmann::json::object({{request->name, request->is_list ? list : list[0]}}));
}

LabelDoubt DoubtAboutLabel(const nlohmann::json& schema, std::string_view reply) {
  if (CheckJson(Trim(reply), {.unique_names = true}).ok()) return LabelDoubt::kNone;
  const std::optional<LabelRequest> request = LabelRequestOf(schema);
  if (!request) return LabelDoubt::kNone;
  const LooseJson loose = FindLooseJson(reply);
  if (!loose.complete || loose.values.empty()) return LabelDoubt::kValue;
  const std::string_view value = loose.values[0].text;
  const auto differs = [&](const LooseValue& other) { return other.text != value; };
  if (std::ranges::any_of(loose.values, differs) || !IsUniqueObject(std::string(value)))
    return LabelDoubt::kValue;
  const auto offset = static_cast<size_t>(value.data() - reply.data());
  // Earlier lines can weigh all labels, but each later one can correct the value.
  const std::string_view later = reply.substr(reply.rfind('\n', offset) + 1);
  return request->labels.HasRival(later, value) ? LabelDoubt::kWord : LabelDoubt::kNone;
}

}  // namespace decentd::llm
