// An open model's reply yields all its unquoted calls, or none.
#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include "absl/strings/str_replace.h"
#include "nlohmann/json.hpp"
#include "node/base/text/text.h"
#include "node/llm/output/clean_reply.h"

namespace decentd::llm {
namespace {

// A call of NAME with the argument `path`, in each dialect that has markup.
constexpr const char* kDialects[] = {
    R"(<tool_call>{"name": "NAME", "arguments": {"path": "VALUE"}}</tool_call>)",
    "<tool_call>\n{\"name\": \"NAME\", \"arguments\": {\"path\": \"VALUE\"}}\n</tool_call>",
    "<tool_call>\n<function=NAME>\n<parameter=path>\nVALUE\n</parameter>\n</function>\n</"
    "tool_call>",
    "<tool_call>NAME\n<arg_key>path</arg_key>\n<arg_value>VALUE</arg_value>\n</tool_call>",
    R"(<function=NAME>{"path": "VALUE"}</function>)",
    "<seed:tool_call><function=NAME><parameter=path>VALUE</parameter></function></seed:tool_call>",
    R"(<minimax:tool_call><invoke name="NAME"><parameter name="path">VALUE</parameter></invoke>)"
    "</minimax:tool_call>",
    R"(<function_calls><invoke name="NAME"><parameter name="path">VALUE</parameter></invoke>)"
    "</function_calls>",
    R"(<xai:function_call name="NAME"><parameter name="path">VALUE</parameter></xai:function_call>)",
    R"(<｜DSML｜function_calls><｜DSML｜invoke name="NAME"><｜DSML｜parameter name="path" )"
    R"(string="true">VALUE</｜DSML｜parameter></｜DSML｜invoke></｜DSML｜function_calls>)",
    R"(<tool_use><name>NAME</name><arguments>{"path": "VALUE"}</arguments></tool_use>)",
    R"([TOOL_CALLS]NAME[ARGS]{"path": "VALUE"})",
    R"([TOOL_CALLS][{"name": "NAME", "arguments": {"path": "VALUE"}}])",
    R"(<|tool_call_start|>[NAME(path="VALUE")]<|tool_call_end|>)",
    R"(<|python_start|>[NAME(path="VALUE")]<|python_end|>)",
    R"(<|python_tag|>{"name": "NAME", "parameters": {"path": "VALUE"}})",
    R"(<|tool_call|>[{"name": "NAME", "arguments": {"path": "VALUE"}}]<|/tool_call|>)",
    R"(<|tool_call>call:NAME{path:<|"|>VALUE<|"|>}<tool_call|>)",
    "<start_function_call>call:NAME{path:<escape>VALUE<escape>}<end_function_call>",
    R"(<|START_ACTION|>[{"tool_name": "NAME", "parameters": {"path": "VALUE"}}]<|END_ACTION|>)",
    R"(<|action_start|><|plugin|>{"name": "NAME", "parameters": {"path": "VALUE"}}<|action_end|>)",
    R"(<TOOLCALL>[{"name": "NAME", "arguments": {"path": "VALUE"}}]</TOOLCALL>)",
    R"(<tools>{"name": "NAME", "arguments": {"path": "VALUE"}}</tools>)",
    R"(<functioncall> {"name": "NAME", "arguments": {"path": "VALUE"}})",
    R"(functools[{"name": "NAME", "arguments": {"path": "VALUE"}}])",
    R"(to=functions.NAME<|message|>{"path": "VALUE"}<|call|>)",
    "<｜tool▁calls▁begin｜><｜tool▁call▁begin｜>function<｜tool▁sep｜>NAME\n```json\n"
    "{\"path\": \"VALUE\"}\n```<｜tool▁call▁end｜><｜tool▁calls▁end｜>",
    "<|tool_calls_section_begin|><|tool_call_begin|>functions.NAME:0<|tool_call_argument_begin|>"
    R"({"path": "VALUE"}<|tool_call_end|><|tool_calls_section_end|>)",
    "Action: ```json\n[{\"tool_name\": \"NAME\", \"parameters\": {\"path\": \"VALUE\"}}]\n```",
    "```tool_code\nNAME(path=\"VALUE\")\n```",
};

std::string Written(std::string_view dialect, const std::string& name, const std::string& value) {
  return absl::StrReplaceAll(std::string(dialect), {{"NAME", name}, {"VALUE", value}});
}

class AllCalls : public testing::Test {
 protected:
  // The name and the path of each call. Empty for a problem, and for a reply that stays text.
  static std::string CallsOf(RawReply reply) {
    Conversation conversation;
    for (const char* name : {"backup", "remove", "send"}) {
      conversation.offer.tools.push_back({name, "", R"({"required": ["path"]})"});
    }
    ModelCall call;
    call.conversation = std::make_shared<Conversation>(conversation);
    const auto cleaned = CleanReply(call, std::move(reply));
    std::string calls;
    if (const auto* completion = std::get_if<Completion>(&cleaned)) {
      for (const ToolCall& one : completion->tool_calls) {
        const auto arguments = nlohmann::json::parse(one.arguments);
        Append(calls, one.name, " ", arguments.at("path").get<std::string>(), ";");
      }
    }
    return calls;
  }

  template <size_t kSize>
  std::string OneOf(const char* const (&texts)[kSize]) {
    return texts[random_() % kSize];
  }

  std::string Words() {
    return OneOf({"I save it first.", "现在删除。", "Use `ls` for \"data\".", "Далее.",
                  "The <tool_call> tag follows.", "1. Check it [now].", "It is {a, b}."});
  }

  std::mt19937 random_{140};
};

TEST_F(AllCalls, EachPairOfDialectsArrivesWhole) {
  for (const char* first : kDialects) {
    for (const char* second : kDialects) {
      for (const char* start : {"", "I save it first.\n"}) {
        for (const char* between : {"\n", "\nNow I remove it.\n"}) {
          const std::string text = Concat(start, Written(first, "backup", "data"), between,
                                          Written(second, "remove", "data"));
          EXPECT_EQ(CallsOf({.text = text}), "backup data;remove data;") << text;
        }
      }
    }
  }
}

TEST_F(AllCalls, APlansFirstCallDoesNotRunWithoutItsLaterOne) {
  const Writer plan{ModelKind::kClosed, /*tools_in_prompt=*/true};
  const std::string backup = Written(kDialects[0], "backup", "data");
  const std::string remove = Written(kDialects[0], "remove", "data");
  const auto calls = [&](const std::string& rest) {
    return CallsOf({.text = backup + rest, .writer = plan});
  };
  EXPECT_EQ(calls("\n" + remove), "backup data;remove data;");
  EXPECT_EQ(calls("\nThen I remove it:\n" + remove), "");
  EXPECT_EQ(calls(Concat("\nThe page has this:\n```\n", remove, "\n```")), "backup data;");
}

TEST_F(AllCalls, AnIndentedCallOfAListIsNotLeftOut) {
  for (const char* dialect : kDialects) {
    for (const char* indent : {"    ", "\t", "  "}) {
      const std::string text = Concat("1. Copy:\n", indent, Written(dialect, "backup", "data"),
                                      "\n2. Drop:\n", Written(dialect, "remove", "data"));
      const std::string calls = CallsOf({.text = text});
      EXPECT_TRUE(calls.empty() || calls == "backup data;remove data;") << text;
    }
  }
}

TEST_F(AllCalls, AnEmptyCallCanPrecedeAnother) {
  for (const char* begun : {R"(<tool_call>backup{"path":"data"}</tool_call>)", "<function=x>"}) {
    const std::string calls = CallsOf({.text = Concat("<tool_call></tool_call>", begun)});
    EXPECT_TRUE(calls.empty() || calls == "backup data;") << calls;
  }
}

TEST_F(AllCalls, QuotedCallsStayOutAmongAnyOthers) {
  int delivered = 0;
  for (int run = 0; run < 2'000; ++run) {
    std::string text, expected;
    const size_t count = 2 + random_() % 3;
    for (size_t i = 0; i < count; ++i) {
      if (random_() % 3 > 0) Append(text, Words(), "\n");
      std::string quoted = Written(OneOf(kDialects), "send", "key");
      if (random_() % 4 == 0) quoted += "\n<tool_response>sent</tool_response>";
      if (!text.empty() && random_() % 3 == 0) Append(text, "````\n", quoted, "\n````\n");
      const std::string name = OneOf({"backup", "remove"});
      const std::string value = Concat(OneOf({"data", "a ``` b", "a ` b", "it's", "{a"}), i);
      Append(text, Written(OneOf(kDialects), name, value), "\n");
      Append(expected, name, " ", value, ";");
    }
    const std::string calls = CallsOf({.text = text});
    ASSERT_TRUE(calls == expected || calls.empty()) << text << calls;
    delivered += calls.empty() ? 0 : 1;
  }
  EXPECT_GT(delivered, 1'900);
}

TEST_F(AllCalls, ABrokenCallSpoilsTheWholeOnes) {
  for (int run = 0; run < 3'000; ++run) {
    const size_t count = 2 + random_() % 2, broken = random_() % count;
    std::string text;
    for (size_t i = 0; i < count; ++i) {
      if (random_() % 3 > 0) Append(text, Words(), "\n");
      std::string call = Written(OneOf(kDialects), i == broken ? "backup" : "remove", "data");
      if (i == broken) call.resize(call.find("data") + random_() % 4);
      Append(text, call, "\n");
    }
    const std::string calls =
        CallsOf({.text = text, .ending = random_() % 2 == 0 ? Ending::kCut : Ending::kWhole});
    ASSERT_EQ(calls, "") << text;
  }
}

TEST_F(AllCalls, ACallThatCanBeAQuotationSpoilsTheOthers) {
  const std::string backup = Written(kDialects[0], "backup", "data");
  const std::string remove = Written(kDialects[0], "remove", "data");
  for (const std::string& start : {
           Concat("The page has ", backup, " in it."),
           Concat("I save the 5\" disk ", backup),
           Concat("I save it.\n", backup, "\n<think>Is it safe?</think>"),
           std::string("First:\n```tool_code\nbackup(path='data')\n```\nThen I remove it."),
           std::string("First.\n{\"name\": \"backup\", \"arguments\": {\"path\": \"data\"}}\nNow."),
           std::string("First.\n[backup(path='data')]\nNow."),
           std::string("First.\n<function=backup>\n<function=send>{\"path\": \"a\"}</function>"),
       }) {
    EXPECT_EQ(CallsOf({.text = Concat(start, "\n", remove)}), "") << start;
  }
}

TEST_F(AllCalls, ManyMentionsHideNoCall) {
  std::string text = Written(kDialects[0], "backup", "data");
  for (int i = 0; i < 50; ++i) text += "\nSee `<tool_call>` and <tool_call> here.";
  EXPECT_EQ(CallsOf({.text = Concat(text, "\n", Written(kDialects[0], "remove", "data"))}), "");
}

TEST_F(AllCalls, TheServersCallsCountOnlyIfTheTextHasNoOtherOne) {
  const std::vector<ToolCall> read = {{"1", "remove", R"({"path":"data"})"}};
  for (const char* dialect : kDialects) {
    const std::string backup = Written(dialect, "backup", "data");
    const auto beside = [&](const std::string& text, ModelKind kind = ModelKind::kOpen) {
      return CallsOf({.text = text, .calls = read, .writer = {kind}});
    };
    EXPECT_EQ(beside(backup), "") << backup;
    EXPECT_EQ(beside(Concat("I save it.\n", backup, "\nNow I remove it.")), "") << backup;
    EXPECT_EQ(beside("I save it.\n" + backup.substr(0, backup.find("data"))), "") << backup;
    EXPECT_EQ(beside(Concat("It has:\n````\n", backup, "\n````")), "remove data;") << backup;
    EXPECT_EQ(beside(Written(dialect, "remove", "data")), "remove data;") << "a copy: " << dialect;
    EXPECT_EQ(beside(backup, ModelKind::kClosed), "remove data;") << backup;
  }
  for (const char* rest :
       {"I remove it.\n<tool_call>\n", "[TOOL_CALLS]", "<｜DSML｜function_calls"}) {
    EXPECT_EQ(CallsOf({.text = rest, .calls = read}), "remove data;") << rest;
  }
}

}  // namespace
}  // namespace decentd::llm
