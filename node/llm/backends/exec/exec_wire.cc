#include "node/llm/backends/exec/exec_wire.h"

#include <re2/re2.h>

#include <algorithm>
#include <utility>

#include "absl/strings/str_replace.h"
#include "nlohmann/json.hpp"
#include "node/base/json/reader.h"
#include "node/base/json/json_text.h"
#include "node/base/json/members.h"
#include "node/llm/backends/chat_json.h"
#include "node/llm/output/clean_reply.h"
#include "node/llm/output/tool_reply.h"
#include "node/base/text/text.h"

namespace decentd::llm {
namespace {

using Ordered = nlohmann::ordered_json;

constexpr size_t kMaxProgramErrorBytes = 300;

// The judge's schema without reasons and results.
Ordered ScoresSchema(const JudgeTask& task) {
  Ordered schema = ParseJson<Ordered>(task.schema);
  Ordered properties = Ordered::object(), ids = Ordered::array();
  for (const ShownAnswer& answer : task.answers) {
    properties[answer.id] = ValueAt(schema, {"properties", answer.id.c_str()});
    ids.push_back(answer.id);
  }
  schema["properties"] = std::move(properties);
  schema["required"] = std::move(ids);
  return schema;
}

CallFailure Unusable(std::string_view expected, std::string_view output) {
  return Failure(AbstainReason::kReplyUnusable,
                 Concat("the model program's output is ", expected, ": ", OneLine(output, 80)));
}

// Whether a model can have copied scores for "A1" from the prompt.
bool ShowsPositions(const JudgeTask& task) {
  static const re2::RE2 position(R"((?i)["']A1\\*["']|\bA1\s*[:=]\s*[\[{\d])");
  return re2::RE2::PartialMatch({task.question.data(), task.question.size()}, position) ||
         std::ranges::any_of(task.answers, [](const ShownAnswer& answer) {
           return re2::RE2::PartialMatch(answer.text, position);
         });
}

// Replaces the positions "A1", "A2" by the answers' ids, unless the verdict uses the ids.
std::string WithIds(const std::string& verdict, const JudgeTask& task) {
  std::vector<std::pair<std::string, std::string>> ids;
  for (const ShownAnswer& answer : task.answers) {
    if (verdict.find(answer.id) != std::string::npos) return verdict;
    ids.emplace_back(Concat("\"A", ids.size() + 1, "\""), JsonString(answer.id));
  }
  return absl::StrReplaceAll(verdict, ids);
}

// A program's own verdict in the form of a model's reply.
std::string ProgramVerdict(Ordered reply, const JudgeTask& task) {
  const Ordered reasons = reply.value("reasons", Ordered());
  const Ordered results = reply.value("results", Ordered());
  const Ordered scores = reply.value("scores", Ordered());
  // The parser would read a result such as "4" as a score.
  if (!scores.is_null()) reply.erase("results");
  Ordered verdict = ParseJson<Ordered>(WithIds(reply.dump(), task));
  for (size_t i = 0; i < task.answers.size(); ++i) {
    const std::string& id = task.answers[i].id;
    const auto note = [&](const Ordered& notes) {
      return TextAt(notes, {(notes.contains(id) ? id : Concat("A", i + 1)).c_str()});
    };
    if (scores.is_null() || (note(reasons).empty() && results.is_null())) continue;
    Ordered& notes = verdict[Concat(id, kNotesSuffix)] = Ordered::array({note(reasons)});
    if (!results.is_null()) notes.push_back(note(results));
  }
  // In a reason, "</think>" is no tag.
  return absl::StrReplaceAll(verdict.dump(), {{"<", "\\u003c"}});
}

}  // namespace

std::string ExecRequest(const ModelCall& call, bool images, bool verbatim) {
  Requirements needs{{images ? Quirk::kNoToolImages : Quirk::kNoImages}};
  if (verbatim) needs.quirks.insert(Quirk::kVerbatim);
  Prompt prompt = MakePrompt(call, call.conversation->sampling, std::move(needs));
  Ordered request = {{"type", call.judge.has_value() ? "judge" : "answer"},
                     {"round", call.round.Hex()},
                     {"messages", nullptr},  // set last, because a growing object is copied
                     {"sampling", Ordered::object()}};
  AddChatSampling(prompt.sampling, request["sampling"]);
  if (!prompt.form.is_null()) request["sampling"]["response_format"] = prompt.form;
  if (!prompt.tools.empty()) request["tools"] = ChatTools(prompt);
  AddToolChoice(prompt, request);
  if (call.judge.has_value()) {
    request["question"] = call.judge->question;
    request["answers"] = Ordered::array();
    for (const ShownAnswer& answer : call.judge->answers) {
      request["answers"].push_back({{"id", answer.id}, {"text", answer.text}});
    }
    request["criteria"] = call.judge->criteria;
    request["schema"] = ScoresSchema(*call.judge);
    request["schema_with_reasons"] = ParseJson<Ordered>(call.judge->schema);
  }
  request["messages"] = TakeChatMessages(prompt);
  return request.dump(-1, ' ', false, Ordered::error_handler_t::replace) + "\n";
}

CallResult ParseExecReply(std::string_view output, const ModelCall& call, const std::string& model,
                          bool verbatim) {
  if (IsBlank(output)) return Unusable("empty; expected a JSON object", output);
  const Ordered reply = ParseJson<Ordered>(WithFiniteNumbers(WithArgumentsAsText(output)));
  if (!reply.is_object()) return Unusable("not a JSON object in UTF-8", output);
  RawReply raw{TextAt(reply, {"text"}), ReadChatCalls(nlohmann::json(reply))};
  raw.usage.prompt_tokens = CountAt(reply, {"usage", "prompt_tokens"});
  raw.usage.completion_tokens = CountAt(reply, {"usage", "completion_tokens"});
  raw.usage.cost_micro_usd = CountAt(reply, {"usage", "cost_micro_usd"});
  raw.usage.cached_tokens = std::min(CountAt(reply, {"usage", "cached_tokens"}).value_or(0),
                                     raw.usage.prompt_tokens.value_or(0));
  if (const auto error = reply.find("error"); error != reply.end() && !error->is_null()) {
    std::string words = error->is_string() ? TextAt(*error, {}) : TextAt(*error, {"message"});
    if (words.empty()) words = error->dump(-1, ' ', false, Ordered::error_handler_t::replace);
    CallFailure failure =
        Failure(AbstainReason::kModelFailed,
                Concat("the model program reports: ", OneLine(words, kMaxProgramErrorBytes)));
    failure.usage = raw.usage;
    return failure;
  }
  const bool has_text = ValueAt(reply, {"text"}).is_string();
  if (!has_text && !call.judge.has_value() && !reply.contains("tool_calls")) {
    return Unusable("without a \"text\"", output);
  }
  if (call.judge && !has_text) {
    raw.text = ProgramVerdict(reply, *call.judge);
  } else if (call.judge && IsUniqueObject(raw.text) && !ShowsPositions(*call.judge)) {
    raw.text = WithIds(raw.text, *call.judge);
  }
  raw.model = TextAt(reply, {"model"});
  if (raw.model.empty()) raw.model = model;
  raw.reason = TextAt(reply, {"finish_reason"});
  if (!verbatim) return CleanOnlyReply(call, std::move(raw));
  Completion completion{std::move(raw.text), raw.model, raw.reason.empty() ? "stop" : raw.reason,
                        raw.usage};
  // Judges would decline an answer with forbidden calls.
  std::string problem = TakeToolCalls(*call.conversation, std::move(raw.calls), &completion);
  if (problem.empty()) return completion;
  return CallFailure{
      {AbstainReason::kReplyUnusable, std::move(problem)}, FailureKind::kNoReply, raw.usage};
}

}  // namespace decentd::llm
