#include "node/api/ask/live_text.h"

#include <utility>

#include "node/base/text/text.h"
#include "node/questions/asking/policies/solo.h"
#include "re2/re2.h"

namespace decentd {
namespace {

// WithNotes can replace these characters, so the text from the first one on must wait.
std::string_view BeforeTerminalCommand(std::string_view text) {
  static const RE2 plain(R"([^\x{0E}\x{1B}\x{80}-\x{9F}]*)");
  re2::StringPiece rest(text.data(), text.size());
  RE2::Consume(&rest, plain);
  return text.substr(0, text.size() - rest.size());
}

}  // namespace

std::optional<LiveText> LiveText::For(const ChatRequest& request, std::string notice) {
  if (!IsSolo(request) || !request.stream || request.with_receipt) return std::nullopt;
  const bool may_be_withheld = request.min_confidence > ConfidenceLevel::kLow;
  const bool compacts = !request.text().empty() && request.text().back().content == kAskForSummary;
  if (may_be_withheld || compacts || !request.sampling.response_format.empty()) return std::nullopt;
  const bool with_thoughts =
      request.with_report && (request.with_thoughts || request.with_progress);
  return LiveText(std::move(notice), request.with_notes, with_thoughts);
}

std::string LiveText::Add(const Draft& draft) {
  // Without earlier text, a rejected call can still be repeated, or shown to the user.
  if (draft.answer->text.empty() || (draft.complete && !begun())) return "";
  const std::string whole = notice_ + draft.answer->text;
  if (!whole.starts_with(sent_)) return "";
  const std::string_view rest = std::string_view(whole).substr(sent_.size());
  std::string more(with_notes_ ? BeforeTerminalCommand(rest) : rest);
  sent_ += more;
  return more;
}

std::string LiveText::AddThoughts(const Draft& draft) {
  if (!with_thoughts_ || begun() || draft.solo == nullptr) return "";
  const std::string_view whole = draft.solo->thoughts;
  std::string lines;
  if (!whole.starts_with(thoughts_)) {  // the model is asked again
    thoughts_.clear();
    lines = EndThoughts();
  }
  std::string more(Utf8Prefix(whole.substr(thoughts_.size()), kMaxThoughtBytes - thought_bytes_));
  thoughts_ += more;
  thought_bytes_ += more.size();
  static const RE2 controls(R"([^\n\t\P{Cc}]|\p{Zl}|\p{Zp})");
  RE2::GlobalReplace(&more, controls, " ");
  for (const char byte : more) {
    if (quoted_.value_or('\n') == '\n') lines += "> ";
    if (quoted_ == '<' && byte == '/') lines += ' ';
    lines += byte;
    quoted_ = byte;
  }
  return lines;
}

std::string LiveText::EndThoughts() { return std::exchange(quoted_, std::nullopt) ? "\n\n" : ""; }

std::variant<RoundResult, ApiError> LiveText::Check(
    std::variant<RoundResult, ApiError> reply) const {
  const auto* result = std::get_if<RoundResult>(&reply);
  if (!begun() || result == nullptr) return reply;
  const bool refused = result->ending == RoundResult::Ending::kRefusal;
  if (!refused && result->message.content.starts_with(sent_)) return reply;
  ApiError error = ServerError(
      502, "answer_withdrawn",
      Concat(refused ? "the model or its provider refused the question after a part of the answer"
                     : "the member has not signed the text of this stream",
             "; discard the text, and ask again"));
  error.round = result->proof->round;
  error.details = result->extras;
  return error;
}

std::optional<Json> LiveText::CutWarning(const InquiryResult& result) const {
  if (!begun() || result.delivery.ending != Delivery::Ending::kTokenLimit) return std::nullopt;
  const Query& query = result.proof->query;
  if (IsCutByRequest(query, result.delivery.reply)) return std::nullopt;
  return Json{{"code", "answer_cut"},
              {"param", "stream"},
              {"agents", query.members},
              {"message",
               "a token limit of the member, such as that of its daily budget, has cut the "
               "streamed answer; ask the model to continue"}};
}

}  // namespace decentd
