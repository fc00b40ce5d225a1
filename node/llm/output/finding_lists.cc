#include "node/llm/output/finding_lists.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "node/base/json/json_text.h"
#include "node/base/json/loose_json.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

// The scales of linters, SARIF and bug trackers. An unknown word must not bury a finding.
const char* RequestedSeverity(const std::string& word) {
  if (ContainsAny(word, {"critical", "blocker", "fatal", "severe", "highest", "p0"})) {
    return word.starts_with("no") ? "major" : "critical";
  }
  static const RE2 minor(R"(^\W*(minor|low|nit|info|note|hint|trivial|style|cosmetic|suggest))");
  return RE2::PartialMatch(word, minor) ? "minor" : "major";
}

// As JSON. Empty if the item describes no fault.
std::string InRequestedForm(const LooseValue& item) {
  std::map<std::string, std::string> fields;
  for (const auto& [name, value] : item.members) {
    if (JsonWord(value.text) != "null") fields[LowerCase(name)] = Unescaped(value.text);
  }
  uint32_t line = 0;
  RE2::PartialMatch(fields["line"], R"((\d+))", &line);  // "41-42"
  std::string out = Concat(R"({"line":)", line, R"(,"severity":")",
                           RequestedSeverity(LowerCase(fields["severity"])), "\"");
  for (const char* name : {"file", "quote", "remedy"}) {
    Append(out, ",\"", name, "\":", JsonString(fields[name]));
  }
  std::string fault = fields["fault"];
  if (IsBlank(fault) && !fields["severity"].empty()) {  // the model has chosen another name
    for (const auto& [name, text] : fields) {
      const bool known = ContainsAny(name, {"file", "line", "quote", "severity", "remedy"});
      if (!known && text.size() > fault.size()) fault = text;
    }
  }
  if (IsBlank(fault) && IsBlank(fields["remedy"])) return "";
  return Concat(out, R"(,"fault":)", JsonString(fault), "}");
}

bool NamesFault(std::string_view text) {
  static const RE2 fault(R"((?i)\b(fault|severity)["']\s*:)");
  return RE2::PartialMatch({text.data(), text.size()}, fault);
}

// The distinct findings of one reply, in their order.
struct ReplyFindings {
  std::vector<std::string> items{};
  std::set<std::string> known{};
  size_t repeated = 0, unusable = 0;

  void Add(const LooseValue& item) {
    const std::string json = InRequestedForm(item);
    if (json.empty()) {
      ++unusable;
    } else if (known.insert(json).second) {
      items.push_back(json);
    } else {
      ++repeated;
    }
  }

  // False if the value is no list of findings, and has none.
  bool AddLists(const LooseValue& value, bool is_whole_reply) {
    if (value.kind == LooseValue::Kind::kArray) {
      if (!NamesFault(value.text)) return value.members.empty() && is_whole_reply;
      for (const LooseMember& item : value.members) Add(item.value);
      return true;
    }
    bool found = false;
    for (const auto& [name, list] : value.members) {
      if (name != "findings" || list.kind != LooseValue::Kind::kArray) continue;
      for (const LooseMember& item : list.members) Add(item.value);
      // Beside an empty list, another member can hold an error or the real findings.
      found |= !list.members.empty() || value.members.size() == 1;
    }
    return found;
  }
};

}  // namespace

std::string JoinFindingLists(std::string& answer, bool cut) {
  ReplyFindings found;
  bool has_list = false;
  std::string rest = answer;
  const LooseJson json = FindLooseJson(answer);
  for (const LooseValue& value : json.values) {
    if (found.AddLists(value, json.values.size() == 1)) {
      has_list = true;
      rest.replace(value.text.data() - answer.data(), value.text.size(), value.text.size(), ' ');
    } else if (cut) {
      found.Add(value);  // an item of a list without an end
    }
  }
  // A model that repeats itself, or has used its share, has written all findings that count.
  const bool exhausted = found.repeated > 1 || found.items.size() >= limits::kMaxFindings;
  if (cut && !exhausted) return "further findings may be missing";
  if (!cut && NamesFault(rest)) return "the model wrote findings outside a valid JSON list";
  if (found.items.empty() && found.unusable > 0) return "a finding of the model has no \"fault\"";
  // No rule can tell praise from "I cannot review this", so only a fence may surround an all-clear.
  static const RE2 fence(R"((?i)(\s|\x{FEFF}|[`~]+(json)?|</?\w+>)*)");
  if (found.items.empty() && !(has_list && RE2::FullMatch(rest, fence))) {
    return "the model wrote text, but no finding; a clean review is {\"findings\": []} alone";
  }
  answer = Concat(R"({"findings":[)", Join(found.items, ","), "]}");
  return "";
}

}  // namespace decentd::llm
