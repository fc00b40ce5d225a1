#include "node/llm/judge/judge_prompt.h"

#include <algorithm>
#include <utility>

#include "nlohmann/json.hpp"
#include "node/base/text/template.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/llm/judge/judge_labels.h"
#include "node/llm/output/thought_tags.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

using OrderedJson = nlohmann::ordered_json;

std::string Words(std::string name) {
  std::replace(name.begin(), name.end(), '_', ' ');
  return name;
}

std::string Fenced(std::string_view label, std::string_view text) {
  return Concat("<<<BEGIN ", label, ">>>\n", text, "\n<<<END ", label, ">>>");
}

}  // namespace

size_t Excerpt::bytes() const {
  size_t bytes = range.size();
  for (const std::string& answer : answers) bytes += answer.size();
  return bytes;
}

std::string WithoutMarkers(std::string text) {
  // Tokenizers match exactly, so <ThinkingPanel>, [RethinkDB] and table[inst] are ordinary text.
  static const RE2 token(
      R"((<)(\|[A-Za-z/][^\s<>|]*\|?>|｜|(?:channel|turn)\|>)"
      R"(|(?:/?(?:[a-z]+[:_])?think|/?thought|/s|(?:seed:)?eos|(?:start|end)_of_turn|unused\d+)>))"
      R"(|(\[)(/?(?:INST|THINK)\])|(◁)(/?think▷))");
  RE2::GlobalReplace(&text, token, R"(\1\3\5 \2\4\6)");
  return text;
}

std::string JudgeSchema(const std::vector<std::string>& labels, size_t criteria) {
  const OrderedJson notes = {
      {"type", "array"},
      {"items", {{"type", "string"}, {"maxLength", limits::kMaxReasonBytes}}},
      {"minItems", 2},
      {"maxItems", 2}};
  const OrderedJson marks = {
      {"type", "array"},
      {"items", {{"type", "integer"}, {"minimum", 0}, {"maximum", limits::kMaxScore / 1000}}},
      {"minItems", criteria},
      {"maxItems", criteria}};
  OrderedJson schema = {{"type", "object"},
                        {"properties", OrderedJson::object()},
                        {"required", OrderedJson::array()},
                        {"additionalProperties", false}};
  for (const std::string& label : labels) {
    schema["properties"][Concat(label, kNotesSuffix)] = notes;
    schema["properties"][label] = marks;
  }
  for (const auto& member : schema["properties"].items()) schema["required"].push_back(member.key());
  return schema.dump();
}

JudgePrompt MakeJudgePrompt(const PromptSet& prompts, const JudgeRequest& request,
                            const Excerpt& excerpt, std::string_view secret, std::string_view call,
                            std::string_view problem) {
  JudgePrompt prompt;
  const size_t count = excerpt.answers.size();
  SecretNumbers numbers(Concat(secret, request.round.digest.View(), call));
  prompt.order = RandomOrder(numbers, count);
  std::vector<std::string> texts;
  std::string question = excerpt.question->Part(excerpt.range);
  prompt.form.shows_thoughts = FindThoughtTag(question, 0).has_value();
  const size_t original_bytes = question.size();
  question = WithoutMarkers(std::move(question));
  bool has_markers = question.size() != original_bytes;
  for (size_t index : prompt.order) {
    prompt.form.shows_thoughts |= FindThoughtTag(excerpt.answers[index], 0).has_value();
    texts.push_back(WithoutMarkers(excerpt.answers[index]));
    has_markers |= texts.back().size() != excerpt.answers[index].size();
    prompt.form.shown.push_back(Squeezed(texts.back()));
  }
  prompt.form.shown.push_back(Squeezed(question));
  const std::string& fence = excerpt.question->fence();
  prompt.question_labels = {fence, excerpt.question->mark()};
  std::vector<std::string> labels = RandomLabels(numbers, count, prompt.form.shown);

  // An operator's own prompts ask for the overall score only if they define it.
  prompt.form.criteria = request.criteria;
  prompt.form.has_overall = request.overall && prompts.criteria.contains(kOverall) &&
                            std::ranges::count(request.criteria, kOverall) == 0;
  if (prompt.form.has_overall) prompt.form.criteria.emplace_back(kOverall);
  std::string criteria, scores, form, answers;
  for (const std::string& criterion : prompt.form.criteria) {
    const auto meaning = prompts.criteria.find(criterion);
    Append(criteria, criteria.empty() ? "" : "\n", "- ", criterion, ": ",
           meaning != prompts.criteria.end() ? meaning->second
                                             : Concat("20 = best in ", Words(criterion)));
    Append(scores, scores.empty() ? "" : ", ", "N");
  }
  for (size_t i = 0; i < count; ++i) {
    Append(answers, i == 0 ? "" : "\n", Fenced(labels[i], texts[i]));
    Append(form, i == 0 ? "{" : ", ", "\"", labels[i], kNotesSuffix, R"(": ["REASON", "CLAIM"], ")",
           labels[i], "\": [", scores, "]");
    prompt.task.answers.push_back({labels[i], std::move(texts[i])});
  }
  form += "}";
  if (has_markers) Append(answers, "\n", kNoteOnMarkers);
  answers += excerpt.padding;

  std::string system = Concat(prompts.system, "\n", prompts.reasons);
  if (request.harm || !request.conversation->offer.tools.empty()) {
    Append(system, "\n", prompts.tools);
  }
  if (excerpt.in_parts) Append(system, "\n", prompts.parts);
  const std::string& day = request.user_day.empty() ? request.signing_day : request.user_day;
  if (!day.empty()) Append(system, "\n", prompts.day);
  std::string user = count == 1 ? prompts.one_answer : prompts.all_answers;
  if (!problem.empty()) Append(user, "\n\n", prompts.repair);
  const size_t question_bytes = question.size();
  question = Fenced(fence, question);
  const std::string number = std::to_string(count);
  const std::vector<std::pair<std::string_view, std::string_view>> values = {
      {"question", question},
      {"answers", answers},
      {"criteria", criteria},
      {"count", number},
      {"form", form},
      {"day", day},
      {"fence", "X"},  // stands for any label
      {"problem", problem}};
  prompt.conversation = std::make_shared<Conversation>();
  std::vector<ChatMessage>& messages = prompt.conversation->messages;
  messages.push_back({"system", FillTemplate(system, values)});
  messages.push_back({"user", FillTemplate(user, values)});
  const size_t start = FillTemplate(user.substr(0, user.find("{{question}}")), values).size() +
                       question.find('\n') + 1;
  prompt.task.question = std::string_view(messages[1].content).substr(start, question_bytes);
  prompt.task.blocks = excerpt.question->BlocksIn(prompt.task.question);
  for (BlockEnd& block : prompt.task.blocks) block.position += start;
  prompt.task.criteria = request.criteria;
  prompt.task.schema = JudgeSchema(labels, prompt.form.criteria.size());
  prompt.form.labels = std::move(labels);
  return prompt;
}

std::string WithoutLabels(std::string reason, const JudgePrompt& prompt, size_t shown) {
  const auto replace = [&](const std::string& label, std::string_view words) {
    const std::string lower = LowerCase(reason), wanted = LowerCase(label);
    std::string changed;
    size_t copied = 0;
    for (size_t at; (at = lower.find(wanted, copied)) != lower.npos; copied = at + label.size()) {
      std::string_view before = std::string_view(lower).substr(copied, at - copied);
      for (const std::string_view word : {"answer ", "the "}) {
        if (!before.ends_with(word)) break;
        before.remove_suffix(word.size());
      }
      changed.append(reason, copied, before.size()).append(words);
    }
    reason.replace(0, copied, changed);
  };
  replace(prompt.form.labels[shown], "this answer");
  for (const std::string& label : prompt.form.labels) replace(label, "another answer");
  for (const std::string& label : prompt.question_labels) replace(label, "the question");
  return reason;
}

}  // namespace decentd::llm
