#include "tools/decentctl/table/row_prompt.h"

#include <re2/re2.h>

#include <algorithm>
#include <functional>
#include <utility>

#include "node/core/limits.h"
#include "node/json/exact_json.h"
#include "node/json/json_schema.h"
#include "node/json/labels.h"
#include "tools/decentctl/table/rows.h"

namespace decentd::evaluation {
namespace {

// One pass, so braces in a cell stay text.
std::string ExpandPrompt(const std::string& prompt,
                         const std::function<std::string(const std::string&)>& cell_of) {
  static const re2::RE2 next(R"re((?s)(.*?)(?:\{(\{[^{}]*\})\}|\{([^{}"\n]+)\}))re");
  re2::StringPiece rest(prompt);
  std::string text, before, literal, column;
  while (re2::RE2::Consume(&rest, next, &before, &literal, &column)) {
    Append(text, before, column.empty() ? literal : cell_of(column));
  }
  return Concat(text, rest);
}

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

Texts SchemaTypes() {
  return {"string", "integer", "number", "boolean", "array", "object", "null"};
}

// As JSON, or empty. Providers reject a mistyped type, and the nodes' check ignores it.
std::string UnknownType(const Json& schema) {
  if (!schema.is_object()) return "";
  for (const Json& type : schema.value("type", Json())) {
    if (std::ranges::count(SchemaTypes(), PlainValue(type)) == 0) return Dump(type);
  }
  if (std::string type = UnknownType(schema.value("items", Json())); !type.empty()) return type;
  for (const char* list : {"properties", "$defs", "definitions", "anyOf", "oneOf", "allOf"}) {
    for (const Json& inner : schema.value(list, Json())) {
      if (std::string type = UnknownType(inner); !type.empty()) return type;
    }
  }
  return "";
}

}  // namespace

Texts ColumnsOfPrompt(const std::string& prompt) {
  Texts columns;
  ExpandPrompt(prompt, [&](const std::string& column) { return columns.emplace_back(column); });
  return columns;
}

Texts MissingColumns(const std::string& prompt, const Texts& names) {
  Texts columns = ColumnsOfPrompt(prompt);
  std::erase_if(columns, [&](const std::string& column) {
    return std::ranges::any_of(names, [&](const std::string& name) {
      return (ColumnKey(column) + ".").starts_with(ColumnKey(name) + ".");
    });
  });
  return columns;
}

std::string FillPrompt(const std::string& prompt, const Json& row) {
  bool all_blank = true;
  const std::string text = ExpandPrompt(prompt, [&](const std::string& column) {
    std::string cell(Trim(PlainValue(Cells(row).Take({column}, /*exact=*/true).value)));
    all_blank &= cell.empty();
    return cell;
  });
  if (all_blank) throw BadRow("the cells that --prompt inserts are empty");
  return std::string(Trim(text));
}

absl::StatusOr<AnswerForm> AnswerForm::OfLabels(const Texts& labels, bool multiple) {
  AnswerForm form;
  Texts quoted;
  for (const std::string& given : labels) {
    const std::string label(Trim(given));
    if (label.empty() || std::ranges::count(form.labels_, label) > 0) continue;
    form.labels_.push_back(label);
    quoted.push_back(Dump(Json(label)));
  }
  if (quoted.size() < 2) return InvalidArgument("expected at least two labels, such as yes,no");
  const Json one = {{"type", "string"}, {"enum", form.labels_}};
  form.schema_ = InObject(multiple ? Json{{"type", "array"}, {"items", one}} : one);
  form.wrapped_ = true;
  form.multiple_ = multiple;
  form.instruction_ =
      Concat(R"(Reply with JSON of the form {"answer": )",
             multiple ? "[LABEL, ...]}. List each label that applies, or none" : "LABEL}",
             ". LABEL is one of: ", Join(quoted, ", "));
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
  if (const std::string type = UnknownType(schema); !type.empty()) {
    return InvalidArgument("the type ", type, " is unknown; expected ", Join(SchemaTypes(), ", "));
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
  // Nodes of earlier releases keep their model's order.
  if (multiple_)
    return ParseJson<Json>(llm::WithExactLabels(nlohmann::json(schema_), answer, true))
        .at("answer");
  const Json exact = ParseExactJson<Json>(answer);
  return wrapped_ ? exact.value("answer", Json()) : exact;
}

std::string AnswerForm::RightAnswer(const std::string& cell) const {
  if (cell.empty()) throw BadRow("the answer is missing; write [] for a row without labels");
  if (!multiple_ && std::ranges::count(labels_, cell) > 0) return cell;
  const auto value = ValueOf(llm::LabelsAsJson(nlohmann::json(schema_), cell, multiple_));
  if (!value.ok()) throw BadRow("the answer '", cell, "' is not among --labels");
  return PlainValue(*value);
}

std::string PlainValue(const Json& value) {
  if (value.is_null()) return "";
  return value.is_string() ? value.get<std::string>() : DumpExactJson(value);
}

}  // namespace decentd::evaluation
