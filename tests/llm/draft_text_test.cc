#include "node/llm/output/draft_text.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <random>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/llm/backends/http/streamed_draft.h"
#include "node/llm/backends/openai/format.h"

namespace decentd::llm {
namespace {

constexpr std::string_view kSpoken = "Paris is 3 < 4 [km] away.";

// A chunk can end after each character.
void ExpectOnlyTheAnswer(const std::string& reply, bool begins_in_thought = false) {
  for (size_t size = 0; size <= reply.size(); ++size) {
    const std::string draft = DraftText(Utf8Prefix(reply, size), {begins_in_thought});
    ASSERT_TRUE(kSpoken.starts_with(draft)) << reply.substr(0, size) << "\nshows: " << draft;
  }
  EXPECT_EQ(DraftText(reply, {begins_in_thought}), kSpoken);
}

TEST(DraftText, NoBeginningOfAReplyShowsAThoughtOrMarkup) {
  for (const char* thought : {
           "",
           "<think>\nSecret.\n</think>\n\n",
           " <think> okay so, secret.</think>",
           "<think>I end with `</think>` and a secret.</think>",
           "<think>One.</think><think>Secret.</think>",
           "[THINK]Secret.[/THINK]",
           "◁think▷Secret.◁/think▷",
           "<seed:think>Secret.</seed:think>",
           "<|START_THINKING|>Secret.<|END_THINKING|><|START_RESPONSE|>",
           "<think>Secret.</think><answer>",
           "<|channel>thought\nSecret.<channel|>",
           "<unused94>thought\nSecret.<unused95>",
           "<|channel|>analysis<|message|>Secret.<|end|><|start|>assistant"
           "<|channel|>final<|message|>",
           "analysisSecret.assistantfinal",
           "Here is my thought process: Secret. Here is my response: ",
           "<|im_start|>assistant\n<think>Secret.</think>",
       }) {
    ExpectOnlyTheAnswer(Concat(thought, kSpoken, "<|im_end|>"));
  }
}

TEST(DraftText, AModelWhoseTemplateOpensTheThoughtIsRecognised) {
  const std::string reply = Concat("A secret.\n</think>\n\n", kSpoken);
  EXPECT_TRUE(BeginsInThought(reply));
  ExpectOnlyTheAnswer(reply, /*begins_in_thought=*/true);
  for (const char* other : {"Paris.", "<think>A.</think>B.", "Write `</think>` at the end."}) {
    EXPECT_FALSE(BeginsInThought(other)) << other;
  }
}

TEST(DraftText, TextBeforeACallAppearsButNotTheCall) {
  const DraftRules rules{.markup = {.has_tools = true}};
  EXPECT_EQ(DraftText("I look it up.\n<tool_call>{\"name\"", rules), "I look it up.");
  EXPECT_EQ(DraftText("I look it up.\nAction", rules), "I look it up.");
  for (const char* text : {"A cat", "```python\nprint(1)", "[The manual](url) says"}) {
    EXPECT_EQ(DraftText(text, rules), text);
  }
}

std::string RandomReply(std::mt19937& random, size_t max_words = 12) {
  constexpr std::array kStarts{"",
                               "\n\n",
                               "    ",
                               "<think>Hm. END</think>\n",
                               "assistant\n\n",
                               "[THINK]Hm.[/THINK]",
                               "<|im_start|>assistant\n"};
  constexpr std::array kWords{"Grüße",      "3 < 4", "[km]", "中文。", "\n\n", "EN", "END",    "E",
                              "`</think>`", "```",   "A",    "t.",     "Q:",   "{}", "Action:"};
  constexpr std::array kEnds{"", "<|im_end|>",
                             "\n<tool_call>{\"name\": \"now\", \"arguments\": {}}</tool_call>",
                             "\n[TOOL_CALLS][{\"name\": \"now\", \"arguments\": {}}]",
                             "\nfunctools[{\"name\": \"now\", \"arguments\": {}}]"};
  constexpr std::array kCalls{"{\"name\": \"now\", \"arguments\": {}}", "[now()]",
                              "```json\n[{\"name\": \"now\", \"arguments\": {}}]\n```"};
  const auto any = [&](const auto& texts) { return texts[random() % texts.size()]; };
  std::string reply = any(kStarts);
  if (random() % 10 == 0) return reply + any(kCalls);
  reply += "So";
  for (size_t words = random() % max_words; words > 0; --words) {
    reply += random() % 3 > 0 ? " " : "";
    reply += any(kWords);
  }
  return reply + any(kEnds);
}

TEST(DraftText, EachDraftOfARandomReplyBeginsItsAnswer) {
  std::mt19937 random(106);
  int with_text = 0;
  for (int run = 0; run < 400; ++run) {
    const auto conversation = std::make_shared<Conversation>();
    if (run % 2 == 0) conversation->sampling.stop = {"END", "\n\nQ:", "4 [k"};
    if (run % 3 > 0) conversation->offer.tools = {{"now", "", "{}"}};
    ModelCall call;
    call.conversation = conversation;
    const MarkupRules markup{.has_tools = run % 3 > 0};
    const DraftRules rules{.markup = markup, .stop = conversation->sampling.stop};
    const std::string reply = RandomReply(random);
    const auto cleaned = CleanReply(call, {.text = reply});
    ASSERT_TRUE(std::holds_alternative<Completion>(cleaned)) << reply;
    const std::string_view answer = Trim(std::get<Completion>(cleaned).text);
    for (size_t size = 0; size <= reply.size(); ++size) {
      const std::string draft = DraftText(Utf8Prefix(reply, size), rules);
      ASSERT_TRUE(answer.starts_with(Trim(draft))) << reply << "\nshows: " << draft;
    }
    with_text += DraftText(reply, rules).empty() ? 0 : 1;
  }
  EXPECT_GT(with_text, 340);
}

TEST(GrowingDraft, ShowsTheDraftOfTheWholeReply) {
  std::mt19937 random(119);
  for (int run = 0; run < 150; ++run) {
    const MarkupRules markup{.has_tools = run % 3 > 0};
    const DraftRules rules{.begins_in_thought = run % 7 == 0,
                           .markup = markup,
                           .stop = run % 4 == 0 ? std::vector<std::string>{"END", "\n\nQ:"}
                                                : std::vector<std::string>()};
    std::string reply = run % 5 == 0 ? "<think>Hm.</think><answer>" : "";
    reply += RandomReply(random, /*max_words=*/70);
    if (run % 5 == 0) reply += "</answer>";
    GrowingDraft growing(rules);
    for (size_t size = 0; size <= reply.size(); size += 1 + random() % 7) {
      const std::string_view part = Utf8Prefix(reply, size);
      growing.Read(part);
      const std::string whole = DraftText(part, rules);
      ASSERT_TRUE(growing.text().starts_with(whole)) << part;
      // After a thought, DraftText trims first, so that "E " still looks like the start of "END".
      const std::string_view more = Trim(std::string_view(growing.text()).substr(whole.size()));
      const auto begins = [&](std::string_view word) { return word.starts_with(more); };
      constexpr std::array kHeld{"END", "Q:", "Action: ```", "```", "<"};
      ASSERT_TRUE(std::ranges::any_of(kHeld, begins)) << part;
    }
  }
}

TEST(AnswerAfterDraft, BeginsWithTheDraftAndRepeatsNoWord) {
  EXPECT_EQ(AnswerAfterDraft("Paris", "\n\nParis is far."), "Paris is far.");
  EXPECT_EQ(AnswerAfterDraft("  x = 1", "x = 12"), "  x = 12");
  EXPECT_EQ(AnswerAfterDraft("Use ", "Use it."), "Use it.");
  EXPECT_EQ(AnswerAfterDraft("I look.", ""), "I look.");
  EXPECT_EQ(AnswerAfterDraft("Sure.", "Paris."), "Sure.\n\nParis.");
}

TEST(StreamedDraft, PacketsCanEndAnywhere) {
  std::string stream = ": waiting\r\n\r\n";
  for (const char* part : {"<thi", "nk>Secret.</th", "ink>Gr", "üße, ", "Paris."}) {
    Append(stream, R"(data: {"choices":[{"delta":{"content":")", part, "\"}}]}\r\n\r\n");
  }
  std::mt19937 random(47);
  for (int run = 0; run < 50; ++run) {
    std::vector<std::string> shown;
    ModelCall call;
    call.on_text = [&](const AnswerSoFar& so_far) { shown.emplace_back(so_far.text); };
    StreamedDraft draft(openai::Format(), call, {});
    Clock::time_point now;
    for (size_t at = 0, size = 0; at < stream.size(); at += size) {
      size = 1 + random() % 90;
      draft.Add(std::string_view(stream).substr(at, size));
      draft.Show(now += std::chrono::milliseconds(random() % 60));
    }
    draft.Show(draft.due().value_or(now));
    ASSERT_FALSE(shown.empty());
    EXPECT_EQ(shown.back(), "Grüße, Paris.");
    for (const std::string& text : shown) EXPECT_TRUE(shown.back().starts_with(text)) << text;
    draft.Withdraw("");
    EXPECT_EQ(shown.back(), "");
  }
}

}  // namespace
}  // namespace decentd::llm
