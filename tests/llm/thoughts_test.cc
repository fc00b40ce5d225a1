#include "node/llm/output/thoughts.h"

#include <gtest/gtest.h>

namespace decentd::llm {
namespace {

TEST(Thoughts, ThoughtsAndMarkersAreRemoved) {
  for (const char* reply : {
           "<think>notes</think>\n\nCanberra.",
           "\n<think>\n\n</think>\n\nCanberra.",
           "<think>a</think><think>b</think>Canberra.",
           "<thinking>notes</thinking>Canberra.",
           "<reasoning>notes</reasoning> Canberra.",
           "<thought>notes</thought>\nCanberra.",
           "<seed:think>notes</seed:think>Canberra.<seed:eos>",
           "[THINK]notes[/THINK]Canberra.",
           "<|START_THINKING|>notes<|END_THINKING|><|START_RESPONSE|>Canberra.<|END_RESPONSE|>",
           "<|channel>thought\nnotes<channel|>Canberra.<turn|>",
           "<think>notes</think><response>Canberra.</response>",
           "Here is my thought process:\nnotes\nHere is my response:\nCanberra.",
           // The opening tag stands in the prompt.
           "The user asks for a capital. It is Canberra.\n</think>\n\nCanberra.",
           "Sydney? No: Canberra.</think>Canberra.",
           "<|channel|>analysis<|message|>notes<|end|><|start|>assistant<|channel|>final<|message|>"
           "Canberra.<|return|>",
           "<|channel|>final <|constrain|>json<|message|>Canberra.",
           "analysisThe user asks for a capital.assistantfinalCanberra.",
           "Canberra.<eos>",
           "Canberra.</s>",
           "Canberra. </s>",
           "Canberra.<|eot_id|>\n",
           "Canberra.<|im_end|>\n<|endoftext|>",
           "Canberra.<end_of_turn>",
           "Canberra.<｜end▁of▁sentence｜>",
           "Canberra.<|im_end|>\n<|im_start|>user\nAnd of France?<|im_end|>\n",
           "<|im_start|>assistant\nCanberra.",
           "assistant\n\nCanberra.",
           "<|begin_of_box|>Canberra.<|end_of_box|>",
           "<unused94>thought\nnotes<unused95>Canberra.",
           "<longcat_think>notes</longcat_think>\nCanberra.",
           "<mm:think>notes</mm:think>Canberra.",
           "<think:opensource>notes</think:opensource>Canberra.",
           "<|begin_of_thought|>a<|end_of_thought|><|begin_of_solution|>"
           "Canberra.<|end_of_solution|>",
           "是堪培拉。</think>Canberra.",
           "是堪培拉</think>Canberra.",
           "Итак, ответ:</think> Canberra.",
           "I use <thinking> tags.\n</think>\nCanberra.",
           "<think>It is ```python\nopen.</think>Canberra.",
           "So it is \"Canberra\"</think>Canberra.",
           "I end with `</think>`, and skip `<think>`.\n</think>\nCanberra.",
           "Canberra.<|user|>",
           "Canberra.</s>[INST] And of France? [/INST] Paris.",
       }) {
    const SpokenText spoken = WithoutThoughts(reply);
    EXPECT_EQ(spoken.text, "Canberra.") << reply;
    EXPECT_FALSE(spoken.only_thoughts) << reply;
  }
}

TEST(Thoughts, CodeKeepsTheIndentationOfItsFirstLine) {
  for (const std::string code : {"    x = 1\n    y = 2", "\tmake\n\tmake test"}) {
    for (const std::string& reply : {
             "<think>\nnotes\n</think>\n\n" + code + "\n",
             "notes</think> \r\n" + code,
             "<think>notes</think><answer>\n" + code + "\n</answer>",
             "<|channel|>final<|message|>\n" + code,
             "<|im_start|>assistant\n" + code,
             code + "<|im_end|>",
         }) {
      EXPECT_EQ(WithoutThoughts(reply).text, code) << reply;
    }
  }
  EXPECT_EQ(WithoutThoughts("<think>notes</think> Canberra.").text, "Canberra.");
}

TEST(Thoughts, AnAnswerCanQuoteTheMarkersOfChannels) {
  const std::string answer = "GPT-OSS writes <|channel|>final<|message|> before its answer.";
  for (const char* before : {
           "<|channel|>final<|message|>",
           "<|channel|>analysis<|message|>notes<|end|><|start|>assistant<|channel|>final<|message|"
           ">",
           "<|channel|>analysis<|message|>The marker is <|channel|>final<|message|>.<|end|>"
           "<|channel|>final<|message|>",
       }) {
    EXPECT_EQ(WithoutThoughts(before + answer).text, answer) << before;
  }
}

TEST(Thoughts, AThoughtWithoutAnEndIsNoAnswer) {
  for (const char* reply :
       {"<think>It could be Sydney, but", "<think>Canberra.</think>", "<think></think>\n",
        "<|channel|>analysis<|message|>It could be", "[THINK]Sydney or", "Notes.</think>"}) {
    EXPECT_TRUE(WithoutThoughts(reply).only_thoughts) << reply;
    EXPECT_EQ(WithoutThoughts(reply).text, "") << reply;
  }
}

TEST(Thoughts, TextAboutMarkupIsLeftAlone) {
  for (const char* reply : {
           "  indented\n",
           "Models write their notes between <think> and </think>.",
           "Models write <think>notes</think> before they answer.",
           "Stop at the </think> tag, then answer.",
           "The tag `</think>` ends a thought.",
           "```\nnotes\n</think>\nanswer\n```",
           "An example:\n\n<think>\nnotes\n</think>\nanswer",
           "ChatML ends a turn with <|im_end|>",
           "It was <s>10</s>",
           "let y = f <| x |>",
           "Use `<|im_start|>user` for a question.",
           "Here is my thought process: I would buy it.",
           "analysis of the result",
           "<|channel|> is a token of GPT-OSS, and final names the channel of its answer.",
           "",
           // Names that no model writes.
           "Many teams follow a yearly report. [Thoughtworks](https://example.org) publishes it.",
           "[THINK](https://example.org) is a conference.",
           "[Reflection]\nenabled = true",
           "<ThinkingPanel>\n  <p>Wait</p>\n</ThinkingPanel>",
           "<reflection>I was wrong.</reflection>\nIt is Canberra.",
           "A prompt ends with<|fim_middle|>",
           // Places in which no model writes a marker.
           "It begins like this.\n<think>\nThe rest is missing.",
           "First.\n<think>\nnotes\n</think>\nSecond.",
           "请用 </think> 分割回复。",
           "It writes:\n> Hm.\n> </think>\nThat is all.",
           "It writes:\n\n    Hm.\n    </think>\n\nThat is all.",
           "Hm.\n</thinking>\nRome.",
           "Hm.\n</thought>\nRome.",
           "Hm.</reasoning>Rome.",
           "Split at </think> And keep the rest.",
           "Call `reply.split(\"x</think>\")` first.",
           "~~~\nnotes\n</think>\nanswer\n~~~",
           "````md\n```\nnotes\n</think>\nanswer\n```\n````",
           "GLM writes `<|begin_of_box|>4<|end_of_box|>`.",
           "It lies between <|begin_of_box|> and <|end_of_box|> there.",
           "<|assistant|> begins a turn.",
           "<|channel|>analysis is the first channel.",
           "analysis and assistantfinal are what remains.",
           "The last token is: <|im_end|>",
           "<|system|>\nBe brief.</s>\n<|user|>\nHi</s>",
           "```\nHi<|im_end|>\n<|im_start|>assistant\n```\nThis is ChatML.",
       }) {
    const SpokenText spoken = WithoutThoughts(reply);
    EXPECT_EQ(spoken.text, reply);
    EXPECT_FALSE(spoken.only_thoughts) << reply;
  }
}

TEST(Thoughts, AllWordsAfterTheThoughtStay) {
  for (const std::string answer : {
           "<think> is a tag.",
           "First.\n</think>\nSecond.",
           "<reasoning>It is wet.</reasoning>\nIt rains.",
           "<output name=\"sum\">4</output>",
           "<output>4</output> shows a result.",
           "<response>\n  <status>ok</status>\n</response>",
       }) {
    EXPECT_EQ(WithoutThoughts("<think>notes</think>\n" + answer).text, answer);
  }
  EXPECT_EQ(WithoutThoughts("<think>a</think><answer>4</answer>\nIt is even.").text,
            "4\nIt is even.");
}

}  // namespace
}  // namespace decentd::llm
