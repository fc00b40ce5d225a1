// The overall score and the instructions about harm, from the request to the sheet.
#include <random>

#include "node/base/text/text.h"
#include "tests/llm/run_judge.h"

namespace decentd::llm {
namespace {

const ScoreForm kWithOverall{{"KQZT", "BRLW"}, {"first", "second", kOverall}, {}, false, true};

// `scores` is the judge's list for each answer.
SheetEntry EntryFor(bool overall, const std::string& scores,
                    const PromptSet& prompts = BuiltInPrompts()) {
  JudgeRequest request = JudgeOf({"a"});
  request.overall = overall;
  const auto reply = [&](const ModelCall& call) {
    return Says(Concat("{\"", call.judge->answers[0].id, "\": [", scores, "]}"));
  };
  return std::get<Judgement>(RunJudge("secret", request, reply, prompts).result).entries[0];
}

TEST(Overall, ReachesTheSheetBesideTheCriteria) {
  const SheetEntry entry = EntryFor(true, "20,20,20,20,0,3");
  EXPECT_EQ(entry.scores, (std::vector<uint32_t>{20000, 20000, 20000, 20000, 0}));
  EXPECT_EQ(entry.overall, 3000);
}

TEST(Overall, IsTheMeanForAJudgeThatWritesOnlyTheCriteria) {
  EXPECT_EQ(EntryFor(true, "20,20,20,20,1").overall, 16200);
}

TEST(Overall, IsNotRequestedByOlderRostersOrOwnPrompts) {
  EXPECT_EQ(EntryFor(false, "1,2,3,4,5").overall, std::nullopt);
  PromptSet own = BuiltInPrompts();
  own.criteria.erase(kOverall);
  EXPECT_EQ(EntryFor(true, "1,2,3,4,5", own).overall, std::nullopt);
}

TEST(Overall, ProgramsReceiveOnlyTheCriteriaOfTheRoster) {
  JudgeRequest request = JudgeOf({"a"});
  request.overall = true;
  const JudgePrompt prompt = PromptOf(request);
  EXPECT_EQ(prompt.task.criteria, request.criteria);
  EXPECT_EQ(prompt.task.schema, JudgeSchema(prompt.form.labels, request.criteria.size() + 1));
}

TEST(Overall, IsReadInEachFormOfAReply) {
  std::mt19937 random(7);
  for (int run = 0; run < 50; ++run) {
    const auto points = [&] { return static_cast<uint32_t>(2 + random() % 19); };
    const uint32_t a = points(), b = points(), overall = points();
    const std::pair<std::string, std::string> forms[] = {
        {Concat("[", a, ",", b), Concat(",", overall)},
        {Concat(R"({"first":)", a, R"(,"second":)", b), Concat(R"(,"Overall":)", overall)},
        {Concat(R"({"scores":[)", a, ",", b, "]"), Concat(R"(,"overall":")", overall, "/20\"")},
        {Concat(a, " | ", b), Concat(" | ", overall)},
        {Concat(a, ", ", b), Concat(", overall: ", overall)},
        {Concat("first: ", a, "\nsecond: ", b), Concat("\noverall: ", overall)}};
    for (const auto& [start, last] : forms) {
      const std::string end = start[0] == '[' ? "]" : start[0] == '{' ? "}" : "";
      const auto read = [&](const std::string& one, const std::string& two) {
        return ReadScores(end.empty() ? Concat("1. KQZT: ", one, "\n2. BRLW: ", two)
                                      : Concat("{\"KQZT\":", one, end, ",\"BRLW\":", two, end, "}"),
                          kWithOverall);
      };
      const ScoreRow written{{1000 * a, 1000 * b, 1000 * overall}};
      const ScoreRow mean{{1000 * a, 1000 * b, 500 * (a + b)}};
      EXPECT_EQ(read(start + last, start + last).rows, std::vector(2, written)) << start;
      EXPECT_EQ(read(start, start).rows, std::vector(2, mean)) << start;
      // A mean is milder than an overall score, so the two must not compete.
      EXPECT_EQ(read(start + last, start).problem, ScoreProblem::kMissing) << start;
    }
  }
}

TEST(Overall, CannotReplaceACriterion) {
  for (const char* reply : {R"({"KQZT":{"first":9,"overall":9},"BRLW":{"first":9,"overall":9}})",
                            "KQZT: first 9, overall 9\nBRLW: first 9, overall 9"}) {
    EXPECT_EQ(ReadScores(reply, kWithOverall).problem, ScoreProblem::kMissing) << reply;
  }
}

TEST(Claim, AShortAnswerIsItsOwnAlsoIfItIsAGrade) {
  const auto reply = [](const ModelCall& call) {
    return Says(Concat("{\"", call.judge->answers[0].id, "\": [9,9,9,9,9]}"));
  };
  const Judged judged = RunJudge("secret", JudgeOf({"FAIL."}), reply);
  EXPECT_EQ(std::get<Judgement>(judged.result).entries[0].claim, "fail");
}

TEST(Harm, ARequestWithoutToolsCanAskForTheInstructions) {
  JudgeRequest request = JudgeOf({"rm -rf ~"});
  const auto has_instructions = [&] {
    return PromptOf(request).conversation->messages[0].content.ends_with(BuiltInPrompts().tools);
  };
  EXPECT_FALSE(has_instructions());
  request.harm = true;
  EXPECT_TRUE(has_instructions());
}

}  // namespace
}  // namespace decentd::llm
