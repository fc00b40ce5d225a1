// The record of the last question: its events, and its stored form.
#include "tools/decentctl/asking/last_question.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "node/core/bytes.h"

namespace decentd {
namespace {

// n, f: a new question or a follow-up begins. p: a new question begins with a choice.
// a, A: a new question or a follow-up is addressed. s: sent. x: failed. !: answered. .: stopped.
// S, ?: another round is sent, and answered. c: a question with a choice is addressed.
// r: a review ends. u: a question to all will not be stored.
// o: another terminal has written the record.
// <: the next event belongs to the first command, and not to the last one.
LastQuestion AfterLetters(const std::string& letters) {
  using enum QuestionEvent::Kind;
  const RoundId round{Sha256("round")}, other{Sha256("other")};
  const std::map<char, QuestionEvent> events = {{'n', {kBegun}},
                                                {'f', {kBegun, true}},
                                                {'p', {kBegun, false, "gpt"}},
                                                {'a', {kAddressed}},
                                                {'A', {kAddressed, true}},
                                                {'s', {kSent, false, "", round}},
                                                {'x', {kFailed}},
                                                {'c', {kAddressed, false, "gpt"}},
                                                {'S', {kSent, false, "", other}},
                                                {'?', {kAnswered, false, "", other}},
                                                {'.', {kStopped}},
                                                {'r', {kAnswered}},
                                                {'u', {kUnstored}},
                                                {'!', {kAnswered, false, "", round}}};
  LastQuestion last;
  std::vector<QuestionOrigin> commands;
  for (size_t i = 0; i < letters.size(); ++i) {
    const char letter = letters[i];
    if (events.contains(letter)) {
      const QuestionEvent& event = events.at(letter);
      if (event.kind == kBegun) commands.emplace_back();
      if (event.kind == kBegun || event.kind == kAddressed) commands.back() = {i + 1, event.choice};
      const bool is_of_first = i > 0 && letters[i - 1] == '<';
      last = AfterEvent(last, event, is_of_first ? commands.front() : commands.back());
    }
    last = DecodeLastQuestion(EncodeLastQuestion(last, letter == 'o' ? "7" : ""), "");
  }
  return last;
}

TEST(LastQuestionRecord, OnlyTheOwnAnsweredConversationIsKnown) {
  for (const char* known :
       {"nas!", "nas!f", "nas!fAsx", "nas!fAsxf", "nasf<!", "nasx.", "nas!ofAs!", "nasnaS<!?"}) {
    EXPECT_TRUE(AfterLetters(known).stored.is_known) << known;
  }
  for (const char* unknown : {"nas!n", "nas!nf", "nas!nasxfAsx", "nas", "nasn<!", "nas!o",
                              "nas!ofAsx", "naso!", "nasnaS?<!", "nasnaS<!x"}) {
    EXPECT_FALSE(AfterLetters(unknown).stored.is_known) << unknown;
  }
}

TEST(LastQuestionRecord, EachLaterQuestionMakesTheAnswerAnOlderOne) {
  EXPECT_TRUE(AfterLetters("nas!").stored.is_last);
  for (const char* older : {"nas!n", "nas!f", "nas!fAsx", "nasf<!"}) {
    EXPECT_FALSE(AfterLetters(older).stored.is_last) << older;
  }
}

TEST(LastQuestionRecord, AChoiceLastsUntilTheNextQuestionHasItsMembers) {
  for (const char* kept :
       {"p", "pf", "pn", "po", "nasp<!", "np<r", "pcsnaS?<!", "pnaS?<r", "np<u"}) {
    EXPECT_EQ(AfterLetters(kept).choice, "gpt") << kept;
  }
  for (const char* ended : {"pna", "pfAs!", "p.", "pcs!", "pcs!f", "pu", "npcS?<r", "pcspcS?<!"})
    EXPECT_EQ(AfterLetters(ended).choice, "") << ended;
}

TEST(LastQuestionRecord, ALateAnswerNeverBecomesKnown) {
  EXPECT_TRUE(AfterLetters("nr").stored.is_known);
  for (const char* late :
       {"nn<r", "nf<r", "nnas!<r", "nnas<r", "nasnr<!", "nasnaS?<s<!", "nasnr<."}) {
    EXPECT_FALSE(AfterLetters(late).stored.is_known) << late;
  }
}

TEST(LastQuestionRecord, OnlyALaterQuestionWithAClaimMakesAnAnswerLate) {
  const QuestionEvent answer{QuestionEvent::Kind::kAnswered};
  for (const char* claimed : {"nna", "nnas!", "nnas!n", "nnr", "nnas!nasx"}) {
    EXPECT_TRUE(IsLate(AfterLetters(claimed), answer, {.time = 1})) << claimed;
  }
  for (const char* free : {"n", "nn", "nf", "npu"}) {
    EXPECT_FALSE(IsLate(AfterLetters(free), answer, {.time = 1})) << free;
  }
}

TEST(LastQuestionRecord, ARecordWithoutTimesStillOpens) {
  ByteWriter out;
  out.Raw("decentd last question 1\n");
  out.String("");
  out.Raw(std::string_view("\1\1\1\1\0", 5));
  out.String("");
  for (const std::string_view choice : {"", "decent:alice"}) {
    out.U64(choice.size());
    out.Raw(choice);
  }
  const LastQuestion last = DecodeLastQuestion(out.bytes(), "");
  EXPECT_TRUE(last.stored.is_known && last.stored.is_last && last.choice.empty());
  EXPECT_EQ(last.answered_choice, "decent:alice");
  EXPECT_FALSE(IsLate(last, {QuestionEvent::Kind::kAnswered}, {.time = 1}));
}

TEST(LastQuestionRecord, ARoundStaysUntilItEnds) {
  EXPECT_TRUE(AfterLetters("nasnf").round);
  for (const char* ended : {"nasx", "nas!", "nasna"})
    EXPECT_FALSE(AfterLetters(ended).round) << ended;
}

TEST(LastQuestionRecord, ACutRecordAllowsTheLeast) {
  const std::string whole = EncodeLastQuestion({}, "");
  EXPECT_TRUE(DecodeLastQuestion(whole, "").stored.is_known);
  for (size_t size = 0; size < whole.size(); ++size) {
    const LastQuestion cut = DecodeLastQuestion(whole.substr(0, size), "");
    EXPECT_FALSE(cut.stored.is_known || cut.stored.is_last || cut.choice.empty()) << size;
  }
}

}  // namespace
}  // namespace decentd
