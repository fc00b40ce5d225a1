#include "node/llm/output/finding_lists.h"

#include <cstdint>
#include <string_view>

#include "nlohmann/json.hpp"
#include "node/json/json_text.h"
#include "node/json/members.h"
#include "node/json/reader.h"
#include "node/text/text.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

// An unknown severity stays and violates the schema, because a guess could pass a gate.
nlohmann::json InRequestedForm(const nlohmann::json& item) {
  uint64_t line = CountAt(item, {"line"}).value_or(0);
  RE2::PartialMatch(TextAt(item, {"line"}), R"((\d+))", &line);  // "41-42"
  std::string severity = LowerCase(TextAt(item, {"severity"}));
  if (severity == "high" || severity == "medium") severity = "major";
  if (severity == "low") severity = "minor";
  nlohmann::json out = {{"line", line}, {"severity", severity}};
  for (const char* name : {"file", "quote", "fault", "remedy"}) out[name] = TextAt(item, {name});
  return out;
}

}  // namespace

std::string JoinFindingLists(std::string& answer) {
  static const RE2 fault(R"(\b(fault|severity)["']\s*:)");
  nlohmann::json findings = nlohmann::json::array();
  bool has_list = false;
  std::string rest = answer;
  for (const std::string_view text : JsonValuesIn(answer)) {
    const auto value = ParseJson<nlohmann::json>(text, {.unique_names = true});
    const bool bare = value.is_array() && RE2::PartialMatch(std::string(text), fault);
    const nlohmann::json& list = bare ? value : ValueAt(value, {"findings"});
    // Beside an empty list, another member can hold an error or the real findings.
    if (!list.is_array() || (list.empty() && value.size() > 1)) continue;
    for (const nlohmann::json& item : list) {
      if (IsBlank(TextAt(item, {"fault"}))) return "a finding of the model has no \"fault\"";
      findings.push_back(InRequestedForm(item));
    }
    has_list = true;
    rest.replace(text.data() - answer.data(), text.size(), text.size(), ' ');
  }
  if (RE2::PartialMatch(rest, fault)) return "the model wrote findings outside a valid JSON list";
  // No rule can tell praise from "I cannot review this", so only a fence may surround an all-clear.
  static const RE2 fence(R"((?i)(\s|[`~]+(json)?|</?\w+>)*)");
  if (findings.empty() && !RE2::FullMatch(rest, fence)) {
    return "the model wrote text, but no finding; a clean review is {\"findings\": []} alone";
  }
  if (has_list) answer = nlohmann::json{{"findings", findings}}.dump();
  return "";
}

}  // namespace decentd::llm
