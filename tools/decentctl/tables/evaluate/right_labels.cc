#include "tools/decentctl/tables/evaluate/right_labels.h"

#include <re2/re2.h>

#include <optional>
#include <vector>

#include "node/base/json/json_text.h"
#include "node/base/json/labels.h"
#include "node/base/json/loose_json.h"

namespace decentd::evaluation {
namespace {

bool DeniesLabel(const std::string& introduction) {
  static const re2::RE2 denial(
      R"((?i)(?:^|\PL)(?:no|not|none|nothing|neither|never|wrong|incorrect|unlikely|except|)"
      R"(\pL+n['’]t|exclu\pL+|reject\pL*|nicht|kein\pL*|pas|non|não|niet|nie|не)(?:\PL|$)|[不非])");
  return re2::RE2::PartialMatch(introduction, denial);
}

// The labels of a cell with JSON, as lines. Of an object, "answer" counts, or else the first
// member, unless another one has labels too.
std::optional<std::string> LabelLinesOf(const llm::LooseValue& value, const llm::Labels& labels) {
  static const re2::RE2 conjunction(" and | & ");
  if (value.is_scalar()) {
    std::string text = llm::Unescaped(value.text);
    if (!labels.Several(text)) re2::RE2::GlobalReplace(&text, conjunction, ",");
    return labels.Several(text) ? std::optional(text + "\n") : std::nullopt;
  }
  const bool is_list = value.kind == llm::LooseValue::Kind::kArray;
  for (const llm::LooseMember& member : value.members) {
    if (LowerCase(member.key) == "answer") return LabelLinesOf(member.value, labels);
  }
  std::string lines;
  for (const llm::LooseMember& member : value.members) {
    const std::optional<std::string> more = LabelLinesOf(member.value, labels);
    const bool counts = is_list || &member == &value.members.front();
    if (counts != more.has_value()) return std::nullopt;
    if (counts && DeniesLabel(std::string(member.key))) return std::nullopt;
    lines += more.value_or("");
  }
  return is_list || !lines.empty() ? std::optional(lines) : std::nullopt;
}

// The parts of a text that can state its labels: all of it, and its first and last line without
// an introduction or a remark.
Texts StatementsInCell(const std::string& text) {
  static const re2::RE2 introduction(
      R"((?i)^\W*(?:the )?(?:final |correct |best )?\pL+(?: is:?| are:?|[:：]))"),
      remark(R"((?:[.!] | [-–—] | \(|,? because ).*)"),
      sentence(R"((?i)(?:(?:this|it|that)(?: is|'s| looks like| belongs to)|)"
               R"(I(?: would|'d)? (?:say|choose|(?:classify|label) (?:this|it) as)) )"
               R"((?:an? |the )?(.+?))"
               R"((?: (?:issue|problem|question|request|report|category|team))?\.?)");
  Texts parts = {text};
  if (IsBlank(text)) return parts;
  const std::vector<std::string_view> lines = Split(Trim(text), '\n');
  for (const size_t at : {size_t{0}, lines.size() - 1}) {
    const std::string whole(Trim(lines[at])), above(at > 0 ? Trim(lines[at - 1]) : "");
    std::string line = whole, named;
    re2::RE2::Replace(&line, introduction, "");
    if (above.ends_with(':') && DeniesLabel(above)) continue;
    if (DeniesLabel(whole.substr(0, whole.size() - line.size()))) continue;
    parts.push_back(line);
    if (re2::RE2::FullMatch(whole, sentence, &named)) parts.push_back(named);
    if (re2::RE2::Replace(&line, remark, "")) parts.push_back(line);
  }
  return parts;
}

}  // namespace

std::string RightLabels(const AnswerForm& form, const std::string& cell) {
  static const re2::RE2 conjunction(" and | & "), markup(R"((?m)^```\w*$|</?\w+>|\*\*)"),
      only_json(R"((?s)\s*(?:```\w*\s*)?[{\[].*[}\]][\s`]*)");
  if (cell.empty()) throw BadRow("the answer is missing; write [] for a row without labels");
  if (const auto value = form.LabelsIn(cell)) return PlainValue(*value);
  const llm::Labels labels(form.labels());
  const llm::LooseJson json = llm::FindLooseJson(cell);
  std::string text = cell;
  if (json.values.size() == 1 && re2::RE2::FullMatch(cell, only_json)) {
    text = LabelLinesOf(json.values[0], labels).value_or("");
  } else {
    re2::RE2::GlobalReplace(&text, markup, "");
  }
  for (std::string& part : StatementsInCell(text)) {
    if (!form.LabelsIn(part)) re2::RE2::GlobalReplace(&part, conjunction, ",");
    const auto value = form.LabelsIn(part);
    if (value && !labels.HasRival(text, part)) return PlainValue(*value);
  }
  throw BadRow("the answer '", cell, "' is not among --labels");
}

}  // namespace decentd::evaluation
