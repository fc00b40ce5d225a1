#include "tools/decentctl/asking/last_question.h"

#include <algorithm>

#include "node/base/text/text.h"
#include "node/core/bytes.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

constexpr std::string_view kLastQuestionStart = "decentd last question 2\n";
constexpr std::string_view kStartWithoutTimes = "decentd last question 1\n";
constexpr AnswerStanding kOlderAnswer{.is_known = false, .is_last = false};

// For an event that stores a conversation. Another question can have begun in the meantime.
LastQuestion AfterStoring(const LastQuestion& last, const std::optional<RoundId>& round,
                          uint64_t time) {
  LastQuestion after{.begun = std::max(last.begun, time), .asked = round ? last.asked : time};
  const bool is_overtaken = round ? round != last.round : time < last.begun;
  if (is_overtaken) {
    after.stored = kOlderAnswer;
  } else if (round) {
    after.stored = last.of_round;
  }
  if (after.stored.is_last) {
    after.answered_choice = last.choice;
  } else {
    after.choice = last.choice;
  }
  return after;
}

}  // namespace

QuestionEvent AddressedEvent(const Query& query, bool follows) {
  const std::string names = Join(query.members, ",");
  return {QuestionEvent::Kind::kAddressed, follows,
          names.empty() ? "" : Concat(kModelName, ":", names)};
}

bool IsLate(const LastQuestion& last, const QuestionEvent& event, const QuestionOrigin& origin) {
  using enum QuestionEvent::Kind;
  return origin.time < last.asked && event.kind != kBegun && event.kind != kAddressed;
}

LastQuestion AfterEvent(LastQuestion last, const QuestionEvent& event,
                        const QuestionOrigin& origin) {
  using enum QuestionEvent::Kind;
  if (IsLate(last, event, origin)) {
    // The next command can mean the late answer. So it gains no member by a choice, and the
    // follow-up of a private question does not reach the whole council.
    last.stored.is_known = false;
    if (last.choice.empty() && last.answered_choice.empty()) last.choice = origin.choice;
    return last;
  }
  const AnswerStanding overtaken{.is_known = event.follows, .is_last = false};
  switch (event.kind) {
    case kBegun:
      last.stored &= overtaken;
      last.of_round &= overtaken;
      if (!event.choice.empty()) last.choice = event.choice;
      last.begun = std::max(last.begun, origin.time);
      return last;
    case kAddressed:
      last.stored &= overtaken;
      return {.stored = last.stored,
              .is_unanswered = last.is_unanswered || !event.follows,
              .choice = event.choice,
              .begun = origin.time,
              .asked = origin.time};
    case kUnstored:
      if (origin.time >= last.begun) last.choice = event.choice;
      return last;
    case kSent:
    case kFailed:
      last.stored.is_last = false;
      last.is_unanswered = true;
      last.round = event.round;
      return last;
    case kAnswered:
    case kStopped:
      return AfterStoring(last, event.round, origin.time);
  }
  return last;
}

std::string EncodeLastQuestion(const LastQuestion& last, std::string_view asker) {
  ByteWriter out;
  out.Raw(kLastQuestionStart);
  out.String(asker);
  for (const AnswerStanding& standing : {last.stored, last.of_round}) {
    out.U8(standing.is_known);
    out.U8(standing.is_last);
  }
  out.U8(last.is_unanswered);
  out.String(last.round ? last.round->Hex() : "");
  for (const std::string& choice : {last.choice, last.answered_choice}) {
    out.U64(choice.size());
    out.Raw(choice);
  }
  out.U64(last.begun);
  out.U64(last.asked);
  return out.bytes();
}

LastQuestion DecodeLastQuestion(std::string_view bytes, std::string_view asker) {
  ByteReader in(bytes);
  const bool is_old = bytes.starts_with(kStartWithoutTimes);
  const bool is_record = in.Raw(kLastQuestionStart.size()) == kLastQuestionStart || is_old;
  const bool is_own = in.String() == asker;
  LastQuestion last;
  for (AnswerStanding* standing : {&last.stored, &last.of_round}) {
    standing->is_known = in.U8() != 0 && is_own;
    standing->is_last = in.U8() != 0;
  }
  last.is_unanswered = in.U8() != 0;
  if (const std::optional<Digest> round = Digest::FromHex(in.String())) last.round = {*round};
  last.choice = in.Raw(in.U64());
  last.answered_choice = in.Raw(in.U64());
  if (!is_old) {
    last.begun = in.U64();
    last.asked = in.U64();
  }
  if (is_record && in.ok() && in.AtEnd()) return last;
  return {kOlderAnswer, /*is_unanswered=*/true, std::nullopt, kOlderAnswer, kUnknownChoice};
}

}  // namespace decentd
