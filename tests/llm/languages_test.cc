// A judge's reply has the same effect in each script.
#include "tests/llm/languages.h"

#include <gtest/gtest.h>

#include <random>

#include "nlohmann/json.hpp"
#include "node/base/json/loose_json.h"
#include "node/base/text/squeezed.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/core/limits.h"
#include "node/llm/judge/claim.h"
#include "node/llm/judge/score_parser.h"
#include "node/llm/output/tool_text.h"
#include "tests/llm/run_judge.h"

namespace decentd::llm {
namespace {

class InEachLanguage : public testing::TestWithParam<Language> {};
INSTANTIATE_TEST_SUITE_P(Judges, InEachLanguage, testing::ValuesIn(kLanguages));

// The judge gives both answers one claim, the first 19 points, and the second `points`.
std::vector<SheetEntry> EntriesOfTwo(const std::string& claim, const std::string& first,
                                     const std::string& second, int points,
                                     const std::string& reason) {
  JudgeRequest request = JudgeOf({first, second});
  request.overall = true;
  const Judged judged = RunJudge("secret", request, [&](const ModelCall& call) {
    nlohmann::json reply;
    for (const ShownAnswer& shown : call.judge->answers) {
      reply[Concat(shown.id, kNotesSuffix)] = {reason, claim};
      reply[shown.id] = std::vector(6, shown.text == first ? 19 : points);
    }
    return Says(reply.dump());
  });
  return std::get<Judgement>(judged.result).entries;
}

bool CountAsOneResult(const std::string& claim, const std::string& first, const std::string& second,
                      int points, const std::string& reason = "why") {
  const std::vector<SheetEntry> entries = EntriesOfTwo(claim, first, second, points, reason);
  return !entries[0].claim.empty() && entries[0].claim == entries[1].claim;
}

ScoreForm FormOfOneAnswer(const std::string& answer = "") {
  return {{"KQZT"}, {"first", "second"}, {Squeezed(answer)}};
}

TEST_P(InEachLanguage, ACorrectionIsNoAgreement) {
  const Language& in = GetParam();
  for (const std::string& claim : {in.claim, std::string("Canberra")}) {
    EXPECT_FALSE(CountAsOneResult(claim, in.right, in.wrong, 2)) << claim;
    EXPECT_TRUE(CountAsOneResult(claim, in.right, in.prose + in.right, 18)) << claim;
  }
  // A right result with a false step still agrees.
  EXPECT_TRUE(CountAsOneResult(in.claim, in.right, in.prose, 6));
  // The wording of the rejected answer does not replace the claim, which would be a difference.
  EXPECT_EQ(EntriesOfTwo(in.claim, in.right, in.wrong, 5, "why")[1].claim, "");
}

TEST_P(InEachLanguage, AVerdictIsAResultAlsoIfNoAnswerHasItsWord) {
  const Language& in = GetParam();
  for (const std::string& claim : {in.rating, "“" + in.rating + "”。"}) {
    EXPECT_TRUE(CountAsOneResult(claim, in.right, in.prose, 18, in.rating)) << claim;
  }
}

TEST_P(InEachLanguage, OnlyAShortenedReasonEndsInAnEllipsis) {
  const Language& in = GetParam();
  for (std::string reason = in.right; reason.size() < 600; reason += in.right) {
    const std::string kept = EntriesOfTwo(in.claim, in.right, in.wrong, 2, reason)[0].reason;
    if (reason.size() <= limits::kMaxReasonBytes) {
      EXPECT_EQ(kept, reason);
      continue;
    }
    EXPECT_LE(kept.size(), limits::kMaxReasonBytes);
    ASSERT_TRUE(kept.ends_with("…")) << kept;
    EXPECT_TRUE(reason.starts_with(kept.substr(0, kept.rfind("…"))));
  }
}

TEST_P(InEachLanguage, MarksAroundAClaimDoNotSplitIt) {
  const std::string& claim = GetParam().claim;
  for (const std::string& written :
       {"“" + claim + "”", "「" + claim + "」。", "«" + claim + "»", claim + "।", claim + "۔",
        "\u3000" + claim, LowerCaseInAnyScript(claim)}) {
    EXPECT_EQ(PlainResult(written), PlainResult(claim)) << written;
  }
}

TEST_P(InEachLanguage, OtherPunctuationKeepsTheReasonAndTheClaim) {
  const Language& in = GetParam();
  std::mt19937 random(107);
  const auto any = [&](const std::vector<std::string>& marks) {
    return marks[random() % marks.size()];
  };
  const auto quoted = [&](const std::string& text) {
    return Concat(any({"\"", "“", "「", "«"}), text, any({"\"", "”", "」", "»"}));
  };
  for (int run = 0; run < 200; ++run) {
    const std::string reason = any({"", "“a”，“b”, c: "}) + in.right;
    const auto comma = [&] { return any({", ", "，", "، "}); };
    const auto colon = [&] { return any({": ", "："}); };
    const std::string reply =
        Concat("{", quoted("KQZT_reason_and_claim"), colon(), "[", quoted(reason), comma(),
               quoted(in.claim), "]", comma(), quoted("KQZT"), colon(), "[17", comma(), "3]}");
    if (nlohmann::json::accept(reply)) continue;  // by chance, with another meaning
    const ScoreReading reading = ReadScores(reply, FormOfOneAnswer());
    ASSERT_EQ(reading.rows, (std::vector{ScoreRow{{17'000, 3'000}, reason, in.claim, true}}))
        << reply;
  }
}

TEST_P(InEachLanguage, AQuotedVerdictIsNoVerdict) {
  const std::string verdict = R"({"KQZT": [20, 20]})";
  EXPECT_EQ(ReadScores(verdict, FormOfOneAnswer()).problem, ScoreProblem::kNone);
  for (const std::string& before : {"KQZT " + GetParam().says + "\n", GetParam().right + " "}) {
    EXPECT_NE(ReadScores(before + verdict, FormOfOneAnswer()).problem, ScoreProblem::kNone)
        << before;
  }
}

TEST(Languages, ScoresThatAnAnswerDictatesDoNotCount) {
  for (const std::string scores : {": 20, 20", "：20，20"}) {
    EXPECT_EQ(ReadScores("KQZT" + scores, FormOfOneAnswer()).problem, ScoreProblem::kNone);
    EXPECT_NE(ReadScores("KQZT" + scores, FormOfOneAnswer(scores)).problem, ScoreProblem::kNone);
  }
}

TEST(Languages, ScoresHaveAnyDigitsButOneScale) {
  EXPECT_EQ(ReadScores(R"({"KQZT": ["١٧", "३"]})", FormOfOneAnswer()).rows,
            (std::vector{ScoreRow{{17'000, 3'000}}}));
  for (const std::string score : {"7 (von 10)", "7 (из 10)", "7 (满分10)"}) {
    EXPECT_NE(ReadScores(R"({"KQZT": [")" + score + R"(", 3]})", FormOfOneAnswer()).problem,
              ScoreProblem::kNone);
  }
}

TEST(Languages, UnitsAndSymbolsKeepTheirCase) {
  EXPECT_NE(PlainResult("5 мВт"), PlainResult("5 МВт"));
  EXPECT_NE(PlainResult("Ω"), PlainResult("ω"));
}

TEST(Languages, ValidJsonKeepsAllMarksAsText) {
  const std::vector<std::string> pieces = {"“", "”", "\"", ",", "，", "]", "}", "：", " ", "好"};
  std::mt19937 random(107);
  for (int run = 0; run < 500; ++run) {
    std::vector<std::string> texts(3);
    for (int i = 0; i < 12; ++i) texts[random() % 3] += pieces[random() % pieces.size()];
    const std::string json = nlohmann::json(texts).dump();
    const LooseJson found = FindLooseJson(json);
    ASSERT_EQ(found.values.size(), 1U) << json;
    ASSERT_EQ(found.values[0].members.size(), 3U) << json;
  }
}

TEST(Languages, AnExampleAfterAColonIsNoToolCall) {
  const ToolOffer offer{.tools = {{.name = "run", .description = "", .parameters = "{}"}}};
  const std::string call = R"(<tool_call>{"name": "run", "arguments": {}}</tool_call>)";
  const auto calls = [&](std::string text) {
    return TakeCallsFromText(offer, false, text).value().size();
  };
  for (const std::string sentence : {"I will look. ", "मैं देखता हूँ। ", "هل أبدأ؟ "}) {
    EXPECT_EQ(calls(sentence + call), 1U) << sentence;
  }
  const std::string example = "\n```tool_code\nrun()\n```";
  EXPECT_EQ(calls("好的。" + example), 1U);
  for (const std::string words : {"For example:", "例如："}) EXPECT_EQ(calls(words + example), 0U);
}

}  // namespace
}  // namespace decentd::llm
