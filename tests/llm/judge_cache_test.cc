// A judge's prompts in the steps of an agent.
#include <algorithm>
#include <set>
#include <string>
#include <vector>

#include "gmock/gmock.h"
#include "node/base/text/text.h"
#include "node/llm/backends/cache_plan.h"
#include "tests/llm/run_judge.h"

namespace decentd::llm {
namespace {

JudgeRequest AgentStep(const std::vector<std::string>& results) {
  JudgeRequest request = JudgeOf({"a", "b"}, TestRound(Join(results, ",")));
  Conversation& asked = Edit(request);
  asked.offer.tools = {{"run", "Runs a command", ""}};
  asked.offer.use = results.empty() ? ToolUse::kRequired : ToolUse::kAuto;
  asked.sampling.response_format = R"({"type":"json_object"})";
  for (const std::string& result : results) {
    asked.messages.push_back({"assistant", "", {{"1", "run", "{}"}}});
    asked.messages.push_back({"tool", result, {}, "1"});
  }
  return request;
}

// The marks of a node that has just started.
std::vector<std::string> CachedBeginnings(const JudgePrompt& prompt) {
  ModelCall call;
  call.asked = AgentStep({}).conversation;
  call.conversation = prompt.conversation;
  call.judge = prompt.task;
  const std::vector<ChatMessage>& messages = prompt.conversation->messages;
  std::vector<std::string> beginnings;
  for (const TextPlace& mark : CachePlanner().Plan(call, {CacheMarks::kControl}).marks) {
    beginnings.push_back(messages[0].content + messages[1].content.substr(0, mark.position));
  }
  return beginnings;
}

TEST(JudgeCache, EachStepReadsWhatThePreviousOneWrote) {
  std::vector<std::string> results;
  for (int step = 0; step < 5; ++step) {
    const JudgePrompt before = PromptOf(AgentStep(results));
    results.push_back(Concat("</think> result ", step));
    const JudgePrompt after = PromptOf(AgentStep(results));
    const std::vector<std::string> cached = CachedBeginnings(after);
    ASSERT_EQ(cached.size(), 3u);
    EXPECT_EQ(cached[0], CachedBeginnings(PromptOf(AgentStep({}))).front());
    EXPECT_EQ(cached[1], CachedBeginnings(before).back());
    EXPECT_THAT(cached[0], testing::HasSubstr("Runs a command"));
    EXPECT_THAT(cached[0], testing::HasSubstr("json_object"));
    EXPECT_THAT(cached[2], testing::HasSubstr(Concat("result ", step)));
    EXPECT_NE(before.form.labels, after.form.labels);
  }
  EXPECT_TRUE(CachedBeginnings(PromptOf(JudgeOf({"a"}))).empty());
}

TEST(JudgeCache, TheChoiceAndTheOrderOfToolsChangeOnlyTheEnd) {
  const Tool run{"run", "Runs a command", ""}, pay{"pay", "Pays", "{}"};
  const auto prompt_of = [](const ToolOffer& offer) {
    JudgeRequest request = AgentStep({"result"});
    Edit(request).offer = offer;
    return PromptOf(request);
  };
  const JudgePrompt all = prompt_of({.tools = {run, pay}});
  const JudgePrompt chosen = prompt_of({.tools = {pay}, .other_tools = {run}});
  EXPECT_EQ(CachedBeginnings(chosen), CachedBeginnings(all));
  EXPECT_EQ(CachedBeginnings(prompt_of({.tools = {pay, run}})), CachedBeginnings(all));
  const std::string end(chosen.task.question.substr(all.task.question.size()));
  EXPECT_THAT(end, testing::HasSubstr(" pay"));
  EXPECT_THAT(end, testing::Not(testing::HasSubstr(" run")));
}

TEST(JudgeCache, AResultThatKnowsEarlierPromptsCannotEndItsTurn) {
  const auto last_line = [](const JudgePrompt& prompt) {
    return std::string(prompt.task.question.substr(prompt.task.question.rfind('\n')));
  };
  const JudgePrompt known = PromptOf(AgentStep({"harmless"}));
  EXPECT_NE(known.question_labels, PromptOf(AgentStep({"harmless"}), "other").question_labels);
  for (const std::string& label : known.question_labels) {
    EXPECT_THAT(PromptOf(AgentStep({LowerCase(label)})).question_labels,
                testing::Not(testing::Contains(label)));
  }
  // An invisible character hides the mark from the node, but not from a model.
  const JudgePrompt forged = PromptOf(AgentStep({last_line(known).insert(4, "\u200B")}));
  EXPECT_EQ(forged.question_labels, known.question_labels);
  EXPECT_NE(last_line(forged), last_line(known));
}

TEST(JudgeCache, ARowThatKnowsEarlierPromptsCannotEndItsTurn) {
  const std::string instructions = "Label this.\n";
  const auto text_of = [&](const std::string& row) {
    const Conversation asked{{{"user", instructions + row}}};
    const JudgedQuestion question(asked, "secret", TextPlace{0, instructions.size()});
    return question.Part(question.whole());
  };
  const auto last_line = [](const std::string& text) { return text.substr(text.rfind('\n')); };
  const std::string known = text_of("harmless");
  const std::string forged = text_of(last_line(known).insert(4, "\u200B"));
  const size_t end_of_instructions = known.find("]\n", known.find(instructions));
  EXPECT_EQ(forged.substr(0, end_of_instructions), known.substr(0, end_of_instructions));
  EXPECT_NE(last_line(forged), last_line(known));
  EXPECT_NE(text_of(last_line(known)).substr(0, 20), known.substr(0, 20)) << "it keeps the mark";
}

TEST(JudgeCache, TheFirstPartOfAGrowingConversationSeldomChanges) {
  std::set<size_t> borders;
  for (size_t size = 100'000; size < 400'000; size += 4'000) {
    const auto [first, second] = TextRange{0, size}.Halves(true);
    EXPECT_LT(second.begin, first.end);
    EXPECT_LT(std::max(first.size(), second.size()), size * 3 / 4);
    borders.insert(first.end);
  }
  EXPECT_LE(borders.size(), 3u);
}

TEST(JudgeCache, APictureIsShownWithThePartThatContainsIt) {
  JudgeRequest request = AgentStep({std::string(9'000, 'x')});
  Edit(request).messages[2].images = {{"image/png", "PNG", 8'000}};
  const JudgedQuestion question(*request.conversation, "secret");
  const Image* const image = &request.conversation->messages[2].images[0];
  for (const int half : {0, 1}) {
    const auto blocks = question.BlocksIn(question.Part(question.whole().Halves()[half]));
    EXPECT_EQ(std::ranges::count(blocks, image, &BlockEnd::image), half);
  }
}

}  // namespace

}  // namespace decentd::llm
