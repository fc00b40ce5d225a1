#include "tools/decentctl/asking/query_options.h"

#include <utility>

#include "absl/strings/str_cat.h"
#include "node/base/text/encoding.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "tools/decentctl/asking/question_files.h"
#include "tools/decentctl/asking/question_input.h"
#include "tools/decentctl/asking/tool_list.h"

namespace decentd {
namespace {

absl::StatusOr<ToolOffer> Tools(const Context& context, const AskOptions& options) {
  const std::string& file = options.tools;
  absl::StatusOr<std::string> text = options.tools_json.empty() ? "[]" : options.tools_json;
  if (!file.empty()) text = ReadDefinitions(file, options.encoding);
  if (!text.ok()) return text.status();
  absl::StatusOr<ToolList> list = ReadToolList(*text);
  if (!list.ok()) {
    return absl::InvalidArgumentError(
        absl::StrCat(file.empty() ? "tools" : file, ": ", list.status().message()));
  }
  for (const std::string& warning : list->warnings) context.Warn(warning);
  std::vector<std::string> names;
  for (const Tool& tool : list->offer.tools) names.push_back(tool.name);
  if (absl::Status valid = CheckToolPolicy(options.tool_policy, names); !valid.ok()) return valid;
  ApplyToolPolicy(options.tool_policy, list->offer);
  return std::move(list->offer);
}

// `judge` prints the winning file, which can be a patch, so UTF-8 keeps its exact bytes.
absl::StatusOr<std::string> ReadCandidateFile(const Context& context, const AskOptions& options,
                                              const std::string& path) {
  absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxConfigBytes);
  if (!bytes.ok()) return bytes;
  const EncodingOption encoding =
      ReadsOneText(options) ? options.encoding : EncodingAmongTexts(*bytes, options.encoding);
  absl::StatusOr<std::string> text = DecodeUserText(context, path, *bytes, encoding);
  if (text.ok() && bytes->starts_with(kUtf8Mark)) text->insert(0, kUtf8Mark);
  return text;
}

absl::StatusOr<std::string> ReadAnswerFile(const Context& context, const AskOptions& options,
                                           const std::string& path) {
  if (!options.checks) return ReadCandidateFile(context, options, path);
  absl::StatusOr<Document> file =
      ReadUserFile(context, path, options.encoding, ReadsOneText(options));
  if (!file.ok()) return file.status();
  if (!file->is_picture()) return std::move(file->content);
  return absl::InvalidArgumentError(
      path + " is a picture, but a check needs a text; to show it to the models, use --file");
}

absl::StatusOr<std::vector<Answer>> Candidates(const Context& context, const AskOptions& options) {
  std::vector<std::string> texts = options.answers;
  for (const std::string& file : options.answer_files) {
    absl::StatusOr<std::string> text = ReadAnswerFile(context, options, file);
    if (!text.ok()) return text.status();
    texts.push_back(*std::move(text));
  }
  std::vector<Answer> candidates;
  for (std::string& text : texts) {
    if (text.empty()) return absl::InvalidArgumentError("an answer is empty");
    candidates.push_back({.text = std::move(text), .model = "", .finish_reason = "", .usage = {}});
  }
  if (candidates.size() <= limits::kMaxCandidates) return candidates;
  return absl::InvalidArgumentError(
      absl::StrCat("expected at most ", limits::kMaxCandidates, " answers, found ",
                   candidates.size()));
}

// Providers then cache a document for `ask --continue`. This costs a quarter more, and saves nine
// tenths in the next turn. Models cache later turns without a mark.
void MarkLongQuestion(std::vector<ChatMessage>& messages) {
  constexpr size_t kMinMarkedBytes = 8'192;
  size_t bytes = 0;
  for (const ChatMessage& message : messages) bytes += message.content.size();
  messages.back().cache_mark |= bytes >= kMinMarkedBytes;
}

}  // namespace

Transcript TextOfQuestion(const AskOptions& options, ChatMessage question) {
  std::vector<ChatMessage> messages;
  if (!options.system.empty()) messages.push_back({"system", options.system});
  question.role = "user";
  messages.push_back(std::move(question));
  return Transcript::OfRequest(std::move(messages));
}

absl::StatusOr<std::optional<ConfidenceLevel>> MinimumOf(const AskOptions& options) {
  const std::optional<ConfidenceLevel> minimum = ParseMinConfidence(options.min_confidence);
  if (minimum || options.min_confidence.empty()) return minimum;
  return absl::InvalidArgumentError("min_confidence must be rejected, low, medium or high");
}

absl::StatusOr<InquiryRequest> MakeRequest(const Context& context, const AskOptions& options,
                                           Transcript text) {
  absl::StatusOr<ToolOffer> offer = Tools(context, options);
  if (!offer.ok()) return offer.status();
  absl::StatusOr<std::vector<Answer>> candidates = Candidates(context, options);
  if (!candidates.ok()) return candidates.status();
  InquiryRequest query;
  query.cost_limits = options.cost_limits;
  query.min_score = options.min_score;
  const auto minimum = MinimumOf(options);
  if (!minimum.ok()) return minimum.status();
  query.min_confidence = *minimum;
  query.asks_about_picture = true;
  query.offer = *std::move(offer);
  query.candidates = *std::move(candidates);
  std::vector<Image> images;
  for (const std::string& file : options.images) {
    absl::StatusOr<std::string> bytes = ReadFileBytes(file, kMaxDocumentBytes);
    if (!bytes.ok()) return bytes.status();
    absl::StatusOr<Document> picture = ReadPicture(*bytes);
    if (!picture.ok()) {
      return absl::InvalidArgumentError(absl::StrCat(file, " ", picture.status().message()));
    }
    images.push_back({std::move(picture->type), std::move(picture->content)});
  }
  std::vector<Image>& of_files = text.Edit().back().images;
  of_files.insert(of_files.begin(), images.begin(), images.end());
  if (options.remembers && !options.continues && !options.checks) MarkLongQuestion(text.Edit());
  query.SetText(std::move(text));
  query.judge_harm = options.judge_harm;
  query.judges_optional = options.judges_optional;
  query.sampling.max_tokens = options.max_tokens;
  query.sampling.temperature = options.temperature;
  query.sampling.top_p = options.top_p;
  query.sampling.seed = options.seed;
  query.sampling.reasoning_effort = options.reasoning_effort;
  query.committee = options.committee;
  query.wait_for_all = options.wait_for_all;
  return query;
}

}  // namespace decentd
