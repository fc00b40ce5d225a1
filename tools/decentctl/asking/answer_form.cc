#include "tools/decentctl/asking/answer_form.h"

#include <algorithm>
#include <set>
#include <utility>

#include "node/base/json/exact_json.h"
#include "node/base/json/json_schema.h"
#include "node/base/json/labels.h"
#include "node/base/json/reader.h"
#include "node/base/json/schema_flaw.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "tools/decentctl/base/user_text.h"

namespace decentd {
namespace {

Json InObject(Json schema) {
  Json object = {{"type", "object"}};
  // References begin at the root.
  for (const char* name : {"$defs", "definitions"}) {
    if (schema.contains(name)) object[name] = schema[name];
    schema.erase(name);
  }
  object["properties"]["answer"] = std::move(schema);
  object["required"] = Json::array({"answer"});
  object["additionalProperties"] = false;
  return object;
}

}  // namespace

absl::StatusOr<AnswerForm> AnswerForm::OfLabels(const std::vector<std::string>& labels,
                                                bool multiple, const std::string& guide) {
  AnswerForm form;
  std::vector<std::string> quoted;
  std::set<std::string> seen;
  for (const std::string& given : labels) {
    const std::string label(Trim(given));
    if (label.empty() || !seen.insert(label).second) continue;
    form.labels_.push_back(label);
    quoted.push_back(Dump(Json(label)));
  }
  if (quoted.size() < 2) return InvalidArgument("expected at least two labels, such as yes,no");
  if (quoted.size() > kMaxLabels) {
    return InvalidArgument("found ", quoted.size(), " labels; the limit is ", kMaxLabels,
                           ". Ask for a group first, and then for its labels");
  }
  const Json one = {{"type", "string"}, {"enum", form.labels_}};
  form.schema_ = InObject(multiple ? Json{{"type", "array"}, {"items", one}} : one);
  form.wrapped_ = true;
  form.multiple_ = multiple;
  form.instruction_ =
      Concat(R"(Reply with JSON of the form {"answer": )",
             multiple ? "[LABEL, ...]}. List each label that applies, or none" : "LABEL}",
             ". LABEL is one of: ", Join(quoted, ", "));
  if (!guide.empty()) Append(form.instruction_, "\n\nThe labels mean:", guide);
  return form;
}

absl::StatusOr<AnswerForm> AnswerForm::OfSchema(std::string text) {
  constexpr JsonLimits kSchemaLimits{.max_depth = limits::kMaxResponseFormatDepth - 4,
                                     .max_names = limits::kMaxResponseFormatProperties - 10};
  RemoveMarkdownFence(text);
  Json schema;
  if (absl::Status read = ReadJson(Trim(text), schema, kSchemaLimits); !read.ok()) return read;
  for (const char* outer : {"json_schema", "schema"}) {
    if (schema.contains(outer)) schema = Json(schema[outer]);
  }
  const auto keywords = {"type", "properties", "enum", "anyOf", "oneOf", "allOf", "$ref"};
  if (std::ranges::none_of(keywords, [&](const char* name) { return schema.contains(name); })) {
    return InvalidArgument(R"(expected a JSON schema, such as {"type": "integer"})");
  }
  if (const std::string flaw = llm::SchemaFlaw(nlohmann::json(schema)); !flaw.empty()) {
    return InvalidArgument(flaw);
  }
  AnswerForm form;
  if (schema.contains("properties")) schema.emplace("type", "object");
  form.wrapped_ = schema.value("type", Json()) != "object";
  form.schema_ = form.wrapped_ ? InObject(std::move(schema)) : std::move(schema);
  form.instruction_ = "Reply with JSON that matches this schema: " + Dump(form.schema_);
  return form;
}

void AnswerForm::ApplyTo(Query& query) const {
  if (!fixed()) return;
  Json format = {{"name", multiple_ ? llm::kLabelSetFormat : "answer"}, {"schema", schema_}};
  // OpenAI's strict mode rejects many valid schemas.
  if (!labels_.empty()) format["strict"] = true;
  query.sampling.response_format = Dump({{"type", "json_schema"}, {"json_schema", format}});
  query.judges_optional = true;
}

absl::StatusOr<Json> AnswerForm::ValueOf(const std::string& answer) const {
  if (!fixed()) return Json(std::string(Trim(answer)));
  const Json value = ParseJson<Json>(answer);
  const std::string violation =
      value.is_object() ? llm::SchemaViolation(nlohmann::json(schema_), nlohmann::json(value))
                        : "it is no JSON object";
  if (!violation.empty()) return InvalidArgument("the answer has another form: ", violation);
  // A stored proof can have the labels in its model's order.
  if (multiple_)
    return ParseJson<Json>(llm::WithExactLabels(nlohmann::json(schema_), answer, true))
        .at("answer");
  const Json exact = ParseExactJson<Json>(answer);
  return wrapped_ ? exact.value("answer", Json()) : exact;
}

std::optional<Json> AnswerForm::LabelsIn(const std::string& text) const {
  if (!multiple_ && std::ranges::count(labels_, text) > 0) return Json(text);
  const auto value = ValueOf(llm::LabelsAsJson(nlohmann::json(schema_), text, multiple_));
  if (!value.ok()) return std::nullopt;
  return std::make_optional<Json>(*value);
}

Json AnswerForm::Typed(const Json& value) const {
  const auto is_number = [](const std::string& label) {
    const Json number = ParseJson<Json>(label);
    return number.is_number() && Dump(number) == label;
  };
  if (multiple_ || labels_.empty() || !std::ranges::all_of(labels_, is_number)) return value;
  return ParseJson<Json>(PlainValue(value));
}

std::string PlainValue(const Json& value) {
  if (value.is_null()) return "";
  return value.is_string() ? value.get<std::string>() : DumpExactJson(value);
}

}  // namespace decentd
