#include "node/json/labels.h"

#include <re2/re2.h>
#include <utf8proc.h>

#include <algorithm>
#include <cstdlib>
#include <memory>
#include <set>
#include <utility>

#include "node/json/exact_json.h"
#include "node/json/json_text.h"
#include "node/json/loose_json.h"
#include "node/text/text.h"

namespace decentd::llm {
namespace {

using LabelList = std::vector<std::string>;

constexpr size_t kMaxLabelReplyBytes = 4096;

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

std::string SpacedWords(std::string key) {
  static const re2::RE2 other(R"([^\pL\pN]+)");
  re2::RE2::GlobalReplace(&key, other, " ");
  return Concat(" ", Trim(key), " ");
}

const nlohmann::json& SchemaPart(const nlohmann::json& schema, const std::string& name) {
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

bool IsDenial(const std::string& introduction) {
  static const re2::RE2 denial(
      R"((?i)(?:^|\PL)(?:no|not|none|nothing|neither|never|wrong|incorrect|unlikely|except|\pL+n['’]t|)"
      R"(exclu\pL+|reject\pL*|nicht|kein\pL*|pas|non|não|niet|nie|не)(?:\PL|$)|[不非])");
  return re2::RE2::PartialMatch(introduction, denial);
}

// Of an object, the member `name` counts, or else the first one.
std::optional<LabelList> LabelsInValue(const Labels& labels, const LooseValue& value,
                                       const std::string& name) {
  if (value.is_scalar()) return labels.Several(Unescaped(value.text));
  const bool is_list = value.kind == LooseValue::Kind::kArray;
  const auto is_named = [&](const LooseMember& one) { return LabelKey(one.key) == LabelKey(name); };
  const bool guesses = !is_list && std::ranges::none_of(value.members, is_named);
  LabelList all;
  for (const LooseMember& member : value.members) {
    if (!is_list && !guesses && !is_named(member)) continue;
    const auto more = LabelsInValue(labels, member.value, name);
    // Behind the first member, a label can be a second choice or a score.
    if (guesses && &member != &value.members.front()) {
      if (more) return std::nullopt;
      continue;
    }
    if (!more || (guesses && IsDenial(std::string(member.key)))) return std::nullopt;
    all.insert(all.end(), more->begin(), more->end());
  }
  return is_list || !all.empty() ? std::optional(all) : std::nullopt;
}

}  // namespace

Labels::Labels(LabelList labels) : labels_(std::move(labels)) {
  for (size_t i = 0; i < labels_.size(); ++i) by_key_.emplace(LabelKey(labels_[i]), i);
}

std::optional<std::string> Labels::One(std::string_view text) const {
  const auto [first, end] = by_key_.equal_range(LabelKey(text));
  for (auto entry = first; entry != end; ++entry) {
    const std::string& label = labels_[entry->second];
    if (label == text || (std::next(first) == end && !entry->first.empty())) return label;
  }
  return std::nullopt;
}

std::optional<LabelList> Labels::Several(std::string_view text) const {
  static const re2::RE2 separator("[,;|、，]"), conjunction(" and | & ");
  if (const auto label = One(Trim(text))) return LabelList{*label};
  std::string lines(text);
  // A label can contain "and".
  for (const re2::RE2* pattern : {&separator, &conjunction}) {
    re2::RE2::GlobalReplace(&lines, *pattern, "\n");
    LabelList found;
    size_t parts = 0;
    for (const std::string_view part : Split(lines, '\n')) {
      parts += IsBlank(part) ? 0 : 1;
      if (const auto label = One(Trim(part))) found.push_back(*label);
    }
    if (parts > 0 && found.size() == parts) return found;
  }
  return std::nullopt;
}

std::optional<LabelList> Labels::InReply(std::string_view reply) const {
  static const re2::RE2 markup(R"((?m)^```\w*$|</?\w+>|\*\*)"),
      introduction(R"((?i)^\W*(?:the )?(?:final |correct |best )?\pL+(?: is:?| are:?|[:：]))"),
      explanation(R"((?:[.!] | [-–—] | \(|,? because ).*)"),
      sentence(R"((?i)(?:(?:this|it|that)(?: is|'s| looks like| belongs to)|)"
               R"(I(?: would|'d)? (?:say|choose|(?:classify|label) (?:this|it) as)) (?:an? |the )?)"
               R"((.+?)(?: (?:issue|problem|question|request|report|category|team))?\.?)");
  if (auto whole = Several(reply)) return whole;
  std::string text(reply);
  re2::RE2::GlobalReplace(&text, markup, "");
  if (auto whole = Several(text)) return whole;
  const std::vector<std::string_view> lines = Split(Trim(text), '\n');
  for (const size_t at : {size_t{0}, lines.size() - 1}) {
    const std::string whole(Trim(lines[at])), above(at > 0 ? Trim(lines[at - 1]) : "");
    std::string line = whole;
    re2::RE2::Replace(&line, introduction, "");
    if (IsDenial((above.ends_with(':') ? above : "") + whole.substr(0, whole.size() - line.size())))
      continue;
    auto found = Several(line);
    if (std::string named; !found && re2::RE2::FullMatch(whole, sentence, &named))
      found = Several(named);
    if (!found && re2::RE2::Replace(&line, explanation, "")) found = Several(line);
    if (!found) continue;
    const std::string words = SpacedWords(LabelKey(text));
    const std::string own = SpacedWords(LabelKey(Join(*found, " ")));
    const bool has_rival = std::ranges::any_of(by_key_, [&](const auto& entry) {
      const std::string label = SpacedWords(entry.first);
      return ContainsAny(words, {label}) && !ContainsAny(own, {label});
    });
    if (!has_rival) return found;
  }
  return std::nullopt;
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

std::string LabelsAsJson(const nlohmann::json& schema, std::string_view reply, bool sets) {
  const nlohmann::json& members = SchemaPart(schema, "properties");
  if (!members.is_object() || members.size() != 1 || reply.size() > kMaxLabelReplyBytes) return "";
  Speller speller(schema, sets);
  const std::string name = members.begin().key();
  const nlohmann::json& wanted = speller.Resolved(members.front());
  const bool is_list = wanted.contains("items");
  const Labels* labels = speller.LabelsOf(is_list ? wanted["items"] : wanted);
  if (labels == nullptr) return "";
  // A value inside a sentence can be a quotation.
  static const re2::RE2 only_value(R"((?s)\s*(?:```\w*\s*)?[{\[].*[}\]][\s`]*)");
  const LooseJson loose = FindLooseJson(reply);
  const auto found = loose.values.size() == 1 && re2::RE2::FullMatch(std::string(reply), only_value)
                         ? LabelsInValue(*labels, loose.values[0], name)
                         : labels->InReply(reply);
  if (!found || (!is_list && found->size() != 1)) return "";
  const nlohmann::json list = sets ? labels->AsSet(*found) : *found;
  return DumpExactJson(nlohmann::json::object({{name, is_list ? list : list[0]}}));
}

}  // namespace decentd::llm
