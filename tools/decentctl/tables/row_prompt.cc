#include "tools/decentctl/tables/row_prompt.h"

#include <re2/re2.h>

#include <algorithm>
#include <set>
#include <utility>

#include "node/base/json/exact_json.h"
#include "node/base/json/json_schema.h"
#include "node/base/json/labels.h"
#include "node/base/json/schema_flaw.h"
#include "node/core/limits.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

// The length of the {NAME} with which the text begins, or 0. A name can contain braces too.
size_t LengthOfColumn(std::string_view text, const Texts& names) {
  size_t longest = 0;
  for (const std::string& name : names) {
    size_t end = text.find('}');
    for (auto inner = std::ranges::count(name, '}'); inner > 0 && end != text.npos; --inner) {
      end = text.find('}', end + 1);
    }
    const std::string key = ColumnKey(name);
    if (end == text.npos || key.empty() || ColumnKey(text.substr(1, end - 1)) != key) continue;
    longest = std::max(longest, end + 1);
  }
  return longest;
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

}  // namespace

RowPrompt::RowPrompt(std::string_view text, const Texts& names) {
  static const re2::RE2 doubled(R"(\{(\{[^{}]*\})\})"), plain(R"re(\{([^{}"\n]+)\})re"),
      mistyped(R"re(^(\{[^{}"\s:][^{}:\n]*\}))re");
  for (re2::StringPiece rest(text.data(), text.size()); !rest.empty();) {
    const size_t length = rest[0] == '{' ? LengthOfColumn({rest.data(), rest.size()}, names) : 0;
    std::string inner;
    if (length > 0) {
      columns_.emplace_back(rest.data() + 1, length - 2);
      rest.remove_prefix(length);
    } else if (re2::RE2::Consume(&rest, doubled, &inner)) {
      texts_.back() += inner;
    } else if (re2::RE2::Consume(&rest, plain, &inner)) {
      columns_.push_back(inner);
    } else {
      if (re2::RE2::PartialMatch(rest, mistyped, &inner)) {
        warnings_.push_back(
            Concat(inner, " in --prompt is no column, so the models read it as text"));
      }
      has_other_braces_ |= rest[0] == '{';
      const size_t bytes = std::min(rest.find('{', 1), rest.size());
      texts_.back().append(rest.data(), bytes);
      rest.remove_prefix(bytes);
    }
    texts_.resize(columns_.size() + 1);
  }
  for (const std::string& column : columns_) {
    const auto contains_it = [&](const std::string& name) {
      return (ColumnKey(column) + ".").starts_with(ColumnKey(name) + ".");
    };
    if (std::ranges::none_of(names, contains_it)) missing_.push_back(column);
  }
}

Texts RowPrompt::Inserted(const Json& row) const {
  Texts cells;
  for (const std::string& name : columns_) {
    // A row of JSON can have both "Text" and "text".
    cells.emplace_back(Trim(PlainValue(
        row.contains(name) ? row[name] : Cells(row).Take({name}, /*exact=*/true).value)));
  }
  return cells;
}

std::string RowPrompt::Fill(const Json& row) const {
  const Texts cells = Inserted(row);
  if (std::ranges::all_of(cells, [](const std::string& cell) { return IsBlank(cell); })) {
    throw BadRow("the cells that --prompt inserts are empty");
  }
  std::string text = texts_[0];
  for (size_t i = 0; i < cells.size(); ++i) Append(text, cells[i], texts_[i + 1]);
  return std::string(Trim(text));
}

absl::StatusOr<AnswerForm> AnswerForm::OfLabels(const Texts& labels, bool multiple,
                                                const std::string& guide) {
  AnswerForm form;
  Texts quoted;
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

}  // namespace decentd::evaluation
