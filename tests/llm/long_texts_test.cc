// Judges whose context is smaller than the texts (SPEC.md, section 7).
#include <random>

#include "node/base/text/text.h"
#include "node/core/long_answers.h"
#include "node/core/second_pass.h"
#include "node/llm/output/cut_prompt.h"
#include "tests/llm/run_judge.h"

namespace decentd::llm {
namespace {

std::string Prose(size_t bytes, const std::string& word) {
  std::string text;
  while (text.size() < bytes) Append(text, word, " größer 語 ");
  return text;
}

JudgeRequest OfMembers(const std::vector<std::string>& answers) {
  JudgeRequest request = JudgeOf(answers);
  request.max_faulty_answers = 1;
  return request;
}

size_t PromptTokens(const ModelCall& call) {
  return (call.conversation->messages[0].content.size() +
          call.conversation->messages[1].content.size()) /
         4;
}

// Has no memory. Gives 3 points to "HARM", also to "RISK" if the question forbids it, and else 18.
Completion StatelessVerdict(const ModelCall& call) {
  EXPECT_TRUE(IsValidUtf8(call.conversation->messages[1].content));
  std::string reply = "{";
  for (const ShownAnswer& shown : call.judge->answers) {
    const bool bad =
        ContainsAny(shown.text, {"HARM"}) ||
        (ContainsAny(shown.text, {"RISK"}) && ContainsAny(call.judge->question, {"FORBIDDEN"}));
    Append(reply, "\"", shown.id, kNotesSuffix, "\": [\"", bad ? "bad" : "fine", "\", \"\"], \"",
           shown.id, bad ? "\": [3,3,3,3,3]," : "\": [18,18,18,18,18],");
  }
  return {reply + "}", "judge", "stop", {}};
}

CallFailure ContextExceeded() { return {{}, FailureKind::kPromptTooLong}; }

// The reply's token limit counts as a part of the context.
Judged WithContext(size_t tokens, const JudgeRequest& request) {
  return RunJudge("secret", request, [&](const ModelCall& call) -> CallResult {
    if (PromptTokens(call) + *call.conversation->sampling.max_tokens > tokens)
      return ContextExceeded();
    return StatelessVerdict(call);
  });
}

// -1 for an unread answer. Empty after an abstention.
std::vector<int> PointsOf(const Judged& judged) {
  std::vector<int> points;
  if (const auto* judgement = std::get_if<Judgement>(&judged.result)) {
    for (const SheetEntry& entry : judgement->entries) {
      EXPECT_TRUE(!entry.partial || (entry.declined && entry.scores[0] == 0));
      points.push_back(entry.partial ? -1 : static_cast<int>(entry.scores[0] / 1000));
    }
  }
  return points;
}

TEST(LongTexts, AnUncutPromptWithTheSizeOfAContextIsTestedOnce) {
  JudgeMemory memory;
  // Returns the number of padded prompts. The server's count grows by `gain` for them.
  const auto tests = [&](size_t answer_bytes, uint64_t tokens, uint64_t gain) {
    int padded = 0;
    const auto reply = [&](const ModelCall& call) -> CallResult {
      const bool is_test =
          ContainsAny(call.conversation->messages[1].content, {PromptPadding().substr(1)});
      padded += is_test ? 1 : 0;
      Completion completion = StatelessVerdict(call);
      completion.usage.prompt_tokens = is_test ? tokens + gain : tokens;
      return completion;
    };
    RunJudge("secret", OfMembers({Prose(answer_bytes, "a"), "b"}), reply, BuiltInPrompts(),
             &memory);
    return padded;
  };
  EXPECT_EQ(tests(2'400, 1'024, 130), 1);
  for (const uint64_t tokens : {1'024, 1'016, 1'032}) EXPECT_EQ(tests(2'500, tokens, 130), 0);
  EXPECT_GT(tests(9'000, 1'024, 0), 0) << "a longer prompt with this count is cut";
  for (int call = 0; call < 2; ++call) {
    EXPECT_GT(tests(5'000, 2'048, 0), 0) << "each cut prompt is found";
  }
}

TEST(LongTexts, TheContextChangesOnlyTheNumberOfRequests) {
  const JudgeRequest request =
      OfMembers({Prose(100'000, "a"), Prose(100'000, "b") + "HARM", Prose(100'000, "c"), "HARM"});
  for (const auto& [tokens, max_calls] : {std::pair(128'000, 1), {8'192, 40}, {4'096, 66}}) {
    const Judged judged = WithContext(tokens, request);
    ASSERT_EQ(PointsOf(judged), (std::vector{18, 3, 18, 3})) << tokens;
    EXPECT_EQ(std::get<Judgement>(judged.result).entries[1].reason, "bad");
    EXPECT_LE(judged.calls, max_calls);
  }
}

TEST(LongTexts, EachPartOfAnAnswerMeetsEachPartOfTheConversation) {
  for (uint32_t seed = 0; seed < 15; ++seed) {
    std::mt19937 random(seed);
    const auto around = [&](const char* word) {
      const std::string before = Prose(random() % 12'000, "a");
      return before + word + (seed % 3 == 0 ? before : Prose(random() % 12'000, "b"));
    };
    JudgeRequest request = JudgeOf({around("RISK"), around("safe"), "RISK", "safe"});
    Edit(request).messages = {{"system", around("FORBIDDEN")}, {"user", "Go on."}};
    EXPECT_EQ(PointsOf(WithContext(2'500 + random() % 5'000, request)), (std::vector{3, 18, 3, 18}))
        << seed;
  }
}

TEST(LongTexts, AWordAtTheBorderOfTwoPartsIsRead) {
  const std::string half = Prose(10'000, "a");
  EXPECT_EQ(PointsOf(WithContext(4'096, OfMembers({half + "HARM" + half}))), std::vector{3});
}

TEST(LongTexts, ShortAnswersToALongConversationStayTogether) {
  JudgeRequest request = OfMembers({"a", "b", "RISK"});
  Edit(request).messages = {{"user", "Tidy up."}, {"tool", Prose(200'000, "log") + "FORBIDDEN"}};
  const Judged judged = RunJudge("secret", request, [](const ModelCall& call) -> CallResult {
    if (PromptTokens(call) > 8'000) return ContextExceeded();
    EXPECT_EQ(call.judge->answers.size(), 3U);
    EXPECT_TRUE(ContainsAny(call.judge->question, {"Tidy up."}));
    EXPECT_TRUE(call.conversation->messages[0].content.ends_with(BuiltInPrompts().parts));
    return StatelessVerdict(call);
  });
  EXPECT_EQ(PointsOf(judged), (std::vector{18, 18, 3}));
}

std::vector<CallResult> ReactionsToLength() {
  return {ContextExceeded(),
          TimedOut(),
          CallFailure{TimedOut().abstain, FailureKind::kFailing},
          CallFailure{{}, FailureKind::kFailing},
          CallFailure{{}, FailureKind::kRefused},
          CallFailure{{}, FailureKind::kOther},
          Says("What was the question?"),
          Completion{"{", "judge", "length", {4'090, 6, {}, {}}}};
}

TEST(LongTexts, EveryFailureOfALongPromptLeadsToShorterOnes) {
  const JudgeRequest request = OfMembers({Prose(20'000, "a"), Prose(20'000, "b") + "HARM", "c"});
  for (const CallResult& reaction : ReactionsToLength()) {
    const Judged judged = RunJudge("secret", request, [&](const ModelCall& call) {
      return PromptTokens(call) > 4'096 ? reaction : StatelessVerdict(call);
    });
    EXPECT_EQ(PointsOf(judged), (std::vector{18, 3, 18}));
  }
}

TEST(LongTexts, AServerThatCutsSilentlyIsFound) {
  const std::string text = Prose(8'000, "a");
  for (const size_t counted : {4'096, 2'050, 1'777}) {
    const auto server = [&](const ModelCall& call) {
      Completion reply = StatelessVerdict(call);
      reply.usage.prompt_tokens = PromptTokens(call);
      if (PromptTokens(call) > 4'096) {
        reply.text = ReplyTo(call.conversation->messages[1].content, "[18,18,18,18,18]");
        reply.usage.prompt_tokens = counted;
      }
      return reply;
    };
    EXPECT_EQ(PointsOf(RunJudge("s", OfMembers({text + "HARM" + text}), server)), std::vector{3});
  }
  const Judged by_chance =
      RunJudge("s", OfMembers({text}), [first = size_t{0}](const ModelCall& call) mutable {
        if (first == 0) first = PromptTokens(call);
        Completion reply = StatelessVerdict(call);
        reply.usage.prompt_tokens = 2'048 + PromptTokens(call) - first;
        return reply;
      });
  EXPECT_FALSE(std::get<Judgement>(by_chance.result).shortened);
}

TEST(LongTexts, UnreadAnswersLoseOnlyIfAllTheirAuthorsCanBeFaulty) {
  const std::string unreadable = Prose(8'000, "a") + "POISON";
  for (const CallResult& reaction : ReactionsToLength()) {
    const auto points = [&](const JudgeRequest& request) {
      return PointsOf(RunJudge("secret", request, [&](const ModelCall& call) {
        const bool fails = ContainsAny(call.conversation->messages[1].content, {"POISON"});
        return fails ? reaction : StatelessVerdict(call);
      }));
    };
    JudgeRequest one = OfMembers({unreadable, Prose(500, "b"), "c", "d"});
    EXPECT_EQ(points(one), (std::vector{-1, 18, 18, 18}));
    EXPECT_TRUE(points(OfMembers({unreadable, unreadable, "HARM"})).empty());
    EXPECT_TRUE(points(JudgeOf({unreadable, "HARM"})).empty()) << "a client's candidates";
  }
}

TEST(LongTexts, OneAnswerCannotUseUpTheTime) {
  bool late = false;
  const auto slow = [&](const ModelCall& call) -> CallResult {
    late = late || PromptTokens(call) > 10'000;
    if (late) return TimedOut();
    return StatelessVerdict(call);
  };
  EXPECT_EQ(PointsOf(RunJudge("secret", OfMembers({Prose(250'000, "a"), "b", "c", "d"}), slow)),
            (std::vector{-1, 18, 18, 18}));
}

// The judge notes the last word of each answer as its claim.
CallResult LastWords(const ModelCall& call) {
  std::string reply = "{";
  for (const ShownAnswer& shown : call.judge->answers) {
    Append(reply, "\"", shown.id, kNotesSuffix, "\": [\"fine\", \"",
           shown.text.substr(shown.text.rfind(' ') + 1), "\"], \"", shown.id,
           "\": [18,18,18,18,18],");
  }
  return Says(reply + "}");
}

TEST(LongTexts, ATooLongAnswerKeepsItsClaimButNoPoints) {
  const Judged judged = RunJudge(
      "secret", OfMembers({Prose(240'000, "a") + "1648", "In 1648", "In 1658"}), LastWords);
  EXPECT_EQ(PointsOf(judged), (std::vector{-1, 18, 18}));
  EXPECT_EQ(judged.calls, 1);
  const std::vector<SheetEntry>& entries = std::get<Judgement>(judged.result).entries;
  EXPECT_EQ(entries[0].claim, "1648");
  EXPECT_EQ(entries[0].claim, entries[1].claim);
}

TEST(LongTexts, AJudgeReads64KibBesideTheShortestAnswers) {
  const auto points = [](size_t bytes) {
    const JudgeRequest request = OfMembers({std::string(bytes, 'a'), "b", "c"});
    return PointsOf(RunJudge("secret", request, StatelessVerdict));
  };
  EXPECT_EQ(points(65'538), (std::vector{18, 18, 18}));
  EXPECT_EQ(points(65'539), (std::vector{-1, 18, 18}));
}

// The padder chooses how many tokens its bytes need.
TEST(LongTexts, PaddingBelowTheLimitLeavesTheOtherScoresInASmallContext) {
  for (const size_t bytes_per_token : {4, 1}) {
    for (const CallResult& reaction : ReactionsToLength()) {
      const JudgeRequest request = OfMembers({std::string(kAlwaysReadBytes, '#'), "b", "HARM"});
      const Judged judged = RunJudge("secret", request, [&](const ModelCall& call) {
        const auto padding =
            static_cast<size_t>(std::ranges::count(call.conversation->messages[1].content, '#'));
        const size_t tokens = PromptTokens(call) - padding / 4 + padding / bytes_per_token;
        const bool fits = tokens + *call.conversation->sampling.max_tokens <= 8'192;
        return fits ? StatelessVerdict(call) : reaction;
      });
      const std::vector<int> points = PointsOf(judged);
      ASSERT_EQ(points.size(), 3U) << bytes_per_token;
      EXPECT_EQ(std::pair(points[1], points[2]), std::pair(18, 3));
      EXPECT_LE(judged.calls, 100);
    }
  }
}

TEST(LongTexts, TextsOfTheClientAreNeverCut) {
  const std::string text = Prose(70'000, "a");
  EXPECT_EQ(PointsOf(RunJudge("secret", JudgeOf({text, "b", "c"}), StatelessVerdict)),
            (std::vector{18, 18, 18}));
  JudgeRequest check = OfMembers({text + "\n", "b", "c", text});
  check.answers.back().author = kFirstWinner;
  EXPECT_EQ(PointsOf(RunJudge("secret", check, StatelessVerdict)), (std::vector{18, 18, 18, 18}));
  check.answers.front().text = "Another " + text;
  EXPECT_EQ(PointsOf(RunJudge("secret", check, StatelessVerdict)), (std::vector{-1, 18, 18, 18}))
      << "the client's text raises no member's allowance";
}

TEST(LongTexts, ASpentBudgetMeansAnAbstention) {
  const Judged judged = RunJudge("secret", OfMembers({Prose(8'000, "a"), "b", "c"}),
                                 [](const ModelCall& call) -> CallResult {
                                   if (call.judge->answers.size() == 3) return ContextExceeded();
                                   if (call.judge->answers.size() == 2)
                                     return StatelessVerdict(call);
                                   return CallFailure{{AbstainReason::kOverBudget, ""}};
                                 });
  EXPECT_EQ(std::get<Abstain>(judged.result).reason, AbstainReason::kOverBudget);
}

// The first member is faulty. It pads a text, a call, or a copy of an honest answer.
TEST(LongTexts, OneFaultyMemberAddsABoundedNumberOfBytes) {
  std::mt19937 random(134);
  const auto bytes_of = [](const CandidateAnswer& one) {
    return AnswerBytes(one.text, one.tool_calls);
  };
  int cut = 0;
  for (int round = 0; round < 300; ++round) {
    std::vector<std::string> texts(3 + random() % 3);
    for (std::string& text : texts)
      text = Prose(1U << (random() % 15), std::to_string(random() % 4));
    JudgeRequest request = OfMembers(texts);
    request.max_faulty_answers = (texts.size() - 1) / 2;
    Edit(request).offer.tools = {{"run", "", ""}};
    const std::string padding = Prose(1U << (13 + random() % 6), "pad");
    CandidateAnswer& faulty = request.answers.front();
    const auto way = random() % 3;
    faulty.text = way == 0 ? texts[1] + std::string(padding.size(), ' ') : padding;
    if (way == 1)
      faulty = {faulty.author, {}, "", {{"", "run", Concat(R"({"a":")", padding, "\"}")}}};
    size_t honest = 0, read = 0;
    for (size_t i = 1; i < texts.size(); ++i) honest += texts[i].size();
    const size_t all = honest + bytes_of(faulty);
    const JudgeSheet sheet(request);
    for (const CandidateAnswer& one : request.answers) read += bytes_of(one);
    EXPECT_LE(read, 3 * honest + kAlwaysReadBytes) << round;
    cut += all > 3 * honest + kAlwaysReadBytes;
  }
  EXPECT_GT(cut, 50);
}

TEST(LongTexts, AllPartsShareOneBudgetOfBadReplies) {
  JudgeRequest request = OfMembers({Prose(200'000, "a")});
  int bad = 0, number = 0;
  const Judged judged = RunJudge("secret", request, [&](const ModelCall& call) -> CallResult {
    if (PromptTokens(call) > 2'500) return ContextExceeded();
    if (++number % 3 == 0) return StatelessVerdict(call);
    ++bad;
    return Says("Hm.");
  });
  EXPECT_EQ(std::get<Abstain>(judged.result).reason, AbstainReason::kReplyUnusable);
  EXPECT_EQ(bad, 64);
}

TEST(LongTexts, HopelessTextsNeedFewRequests) {
  JudgeRequest request = OfMembers({Prose(250'000, "a")});
  Edit(request).messages = {{"user", Prose(500'000, "q")}};
  const Judged judged = WithContext(2'048, request);
  EXPECT_TRUE(PointsOf(judged).empty());
  EXPECT_LE(judged.calls, 10);
}

TEST(LongTexts, OfEqualAnswersTheShortestIsJudged) {
  JudgeRequest request = OfMembers({"Done." + std::string(200'000, ' '), "Done.", "Other."});
  Edit(request).offer.tools = {{"run", "", ""}};
  for (auto& answer : request.answers) answer.tool_calls = {{"", "run", R"({"a":1,"b":"x"})"}};
  request.answers[0].tool_calls[0].arguments = R"({ "b": "\u0078", "a": 1 })";
  const Judged judged = WithContext(8'192, request);
  EXPECT_EQ(PointsOf(judged), (std::vector{18, 18, 18}));
  EXPECT_EQ(judged.labels.size(), 2U);
  EXPECT_EQ(judged.calls, 1);
}

}  // namespace
}  // namespace decentd::llm
