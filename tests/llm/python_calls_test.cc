#include "node/llm/output/python_calls.h"

#include <gtest/gtest.h>

#include <string>

namespace decentd::llm {
namespace {

const ToolOffer kRunAndNow{{{"run", "", ""}, {"now", "", ""}}, ToolUse::kAuto, false};

std::string Read(std::string_view text) {
  std::string all;
  const CallsInText found = PythonCalls(kRunAndNow, text);
  for (const ToolCall& call : found.calls) all += call.name + call.arguments + ";";
  return all + found.rest;
}

TEST(PythonCalls, ReadsLiterals) {
  EXPECT_EQ(Read(R"([run(a="b", c=[1, -2.5,], d={'e': None, "f": True}), now()])"),
            R"(run{"a": "b", "c": [1, -2.5], "d": {"e": null, "f": true}};now{};)");
  EXPECT_EQ(Read("run(a=18446744073709551617)"), R"(run{"a": 18446744073709551617};)");
  EXPECT_EQ(Read(R"([run(a='it\'s \d\n', b="""say "no"
"""),])"),
            R"(run{"a": "it's \\d\n", "b": "say \"no\"\n"};)");
}

TEST(PythonCalls, EndAtTheListOrAtMarkup) {
  EXPECT_EQ(Read("[now()] I wait."), "now{}; I wait.");
  EXPECT_EQ(Read("run(a='</b>')<|python_end|>"), R"(run{"a": "</b>"};<|python_end|>)");
}

TEST(PythonCalls, IgnoresOtherText) {
  for (const char* text :
       {"", "[]", "run", "[run]", "[run(1)]", R"([run("a")])", "[run(a=b)]", "[run(a=now())]",
        "[run(a=1), print(b=1)]", "run(a=1) is the call.", "[run(a=1)", "[run(a=", "[run(a='b",
        "[run(a='b\\", "[now() now()]", "[run(a=1+1)]", "[run(a='\\101')]", "[run(a=f'b')]"}) {
    EXPECT_EQ(Read(text), "") << text;
  }
  EXPECT_EQ(Read("[run(a=" + std::string(100'000, '[')), "");
}

}  // namespace
}  // namespace decentd::llm
