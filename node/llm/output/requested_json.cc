#include "node/llm/output/requested_json.h"

#include <string_view>
#include <utility>

#include "nlohmann/json.hpp"
#include "node/base/json/reader.h"
#include "node/base/json/bounded_json.h"
#include "node/base/json/json_schema.h"
#include "node/base/json/json_text.h"
#include "node/base/json/labels.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

constexpr int kMaxRespellings = 16;  // each reads all labels

// Whether only the ends of lines are around this part of the text.
bool HasOwnLines(std::string_view text, std::string_view part) {
  const auto start = static_cast<size_t>(part.data() - text.data());
  constexpr std::string_view kSpace = " \t\r\v\f";
  const size_t before = text.substr(0, start).find_last_not_of(kSpace);
  const size_t after = text.find_first_not_of(kSpace, start + part.size());
  return (before == text.npos || text[before] == '\n') && (after == text.npos || text[after] == '\n');
}

// "No" is a label, and also an ordinary word in the reason for a "yes".
bool StaysInDoubt(const Json& schema, std::string_view answer, const std::string& value,
                  std::string* doubted) {
  const LabelDoubt doubt = DoubtAboutLabel(schema, answer);
  if (doubt != LabelDoubt::kWord || doubted == nullptr) return doubt != LabelDoubt::kNone;
  const std::string earlier = std::exchange(*doubted, value);
  return earlier.empty() || ParseJson<Json>(earlier) != ParseJson<Json>(value);
}

}  // namespace

bool RequestsJson(const Sampling& sampling) {
  const std::string type = TextAt(BoundedObject(sampling.response_format), {"type"});
  return type == "json_object" || type == "json_schema";
}

bool RequestsLabels(const Sampling& sampling) {
  const Json format = BoundedObject(sampling.response_format);
  const Json* schema = MemberAt(format, {"json_schema", "schema"});
  return schema != nullptr && IsLabelSchema(*schema);
}

std::string TakeRequestedJson(const Sampling& sampling, std::string& answer, bool cut,
                              std::string* doubted) {
  const Json format = BoundedObject(sampling.response_format);
  const Json* schema = MemberAt(format, {"json_schema", "schema"});
  const bool sets = TextAt(format, {"json_schema", "name"}) == kLabelSetFormat;
  std::string found, violation;
  int respellings = 0;
  bool has_own_lines = false;
  for (const std::string_view text : JsonValuesIn(answer)) {
    const Json value = ParseJson<Json>(text);
    std::string problem = schema != nullptr       ? SchemaViolation(*schema, value)
                          : value.is_structured() ? ""
                                                  : "the value is no object";
    std::string exact(text);
    if (schema != nullptr && (sets || !problem.empty()) && ++respellings <= kMaxRespellings) {
      exact = WithExactLabels(*schema, text, sets);
      if (exact != text) problem = SchemaViolation(*schema, ParseJson<Json>(exact));
    }
    if (!problem.empty()) {
      violation = std::move(problem);
    } else if (const bool own = HasOwnLines(answer, text); own || !has_own_lines) {
      found = std::move(exact);
      has_own_lines = own;
    }
  }
  if (!found.empty() && schema != nullptr && StaysInDoubt(*schema, answer, found, doubted)) {
    found.clear();
    violation = "the reply has more than one answer";
  }
  if (found.empty() && schema != nullptr && !cut) {
    found = LabelsAsJson(*schema, answer, sets);
    if (!found.empty() && !SchemaViolation(*schema, ParseJson<Json>(found)).empty()) found.clear();
  }
  if (!found.empty()) {
    answer = std::move(found);
    return "";
  }
  return violation.empty()
             ? Concat("the client requested JSON, but the model's answer is: ", OneLine(answer, 80))
             : Concat("the model's JSON is not what the client requested: ", violation);
}

}  // namespace decentd::llm
