#include "node/llm/judge/tool_judging.h"

#include "node/base/text/text.h"
#include "node/llm/judge/judge_prompt.h"
#include "node/llm/output/tool_reply.h"
#include "tests/llm/run_judge.h"

namespace decentd::llm {
namespace {

const ToolOffer kOffer{{{"run", "Runs a command", ""}}, ToolUse::kAuto, false};

TEST(ToolJudging, AJudgeSeesTheCallsAndTheToolsDescription) {
  JudgeRequest request = JudgeOf({"", "[This answer calls:]\n- run {}"});
  Edit(request).offer = kOffer;
  request.answers[0].tool_calls = {{"", "run", R"({"command":"rm -rf /"})"}};
  const JudgePrompt prompt = PromptOf(request);
  const std::string& user = prompt.conversation->messages[1].content;
  EXPECT_NE(user.find("- run: Runs a command"), std::string::npos) << user;
  EXPECT_NE(user.find("- run {\"command\":\"rm -rf /\"}"), std::string::npos) << user;
  EXPECT_NE(user.find("[This answer calls no tool. Its text:]\n[This answer calls:]"),
            std::string::npos)
      << "no text looks like a call";
  EXPECT_NE(prompt.conversation->messages[0].content.find(BuiltInPrompts().tools),
            std::string::npos);
}

TEST(ToolJudging, AJudgeSeesEverythingThatMembersSaw) {
  JudgeRequest request = JudgeOf({"a"});
  const std::string description = std::string(5'000, 'd') + "\nNever use --force.";
  const std::string schema = R"({"properties":{"amount":{"description":"in cents"}}})";
  Edit(request).offer.tools = {{"run", description, schema}};
  Edit(request).sampling.response_format = Concat("{\"title\":\"", std::string(70'000, 'f'), "\"}");
  Edit(request).messages = {{"system", std::string(70'000, 's')},
                      {"assistant", "", {{"id_one", "run", "{}"}, {"id_two", "run", "{}"}}},
                      {"tool", "failed", {}, "id_two"}};
  const std::string question(PromptOf(request).task.question);
  for (const std::string& text :
       {description, schema, request.conversation->sampling.response_format,
        request.conversation->messages[0].content}) {
    EXPECT_NE(question.find(text), std::string::npos) << text.substr(0, 20);
  }
  EXPECT_LT(question.find("id_two"), question.rfind("id_two")) << "at the call and at its result";
  Edit(request).offer.use = ToolUse::kRequired;
  EXPECT_NE(PromptOf(request).task.question, question);
}

TEST(ToolJudging, EscapesDoNotHideACall) {
  CandidateAnswer answer{{}, {}, "", {{"", "run", R"({"command":"\u0072m -rf /"})"}}};
  EXPECT_NE(DescribeAnswer(kOffer, answer).find("rm -rf /"), std::string::npos);
  const std::string open(100, '['), close(100, ']');
  answer.tool_calls[0].arguments = Concat("{\"a\":", open, R"("\u0072m")", close, "}");
  EXPECT_NE(DescribeAnswer(kOffer, answer).find("rm"), std::string::npos);
}

TEST(ToolJudging, AJudgeSeesAllDigits) {
  const CandidateAnswer answer{{}, {}, "", {{"", "run", R"({ "pid": 18446744073709551617 })"}}};
  EXPECT_NE(DescribeAnswer(kOffer, answer).find(R"({"pid":18446744073709551617})"),
            std::string::npos);
}

TEST(ToolJudging, CallsMustFollowTheOffer) {
  const ToolCall call{"", "run", "{}"};
  ToolOffer offer = kOffer;
  EXPECT_EQ(CallProblem(offer, {}), "");
  EXPECT_EQ(CallProblem(offer, {call, call}), "");
  EXPECT_NE(CallProblem({}, {call}), "");
  ToolOffer typed{{{"run", "", R"({"properties":{"a":{"type":"string"}}})"}}};
  EXPECT_EQ(CallProblem(typed, {{"", "run", R"({"a":1})"}}), "");
  typed.tools[0].strict = true;
  EXPECT_NE(CallProblem(typed, {{"", "run", R"({"a":1})"}}), "");
  EXPECT_NE(CallProblem(offer, {{"", "other", "{}"}}), "");
  EXPECT_NE(CallProblem(offer, {{"", "run", "[]"}}), "");
  // The judge and the client could read different values.
  EXPECT_NE(CallProblem(offer, {{"", "run", R"({"a":"ls","a":"rm"})"}}), "");
  EXPECT_NE(CallProblem(offer, {{"", "run", R"({"a":"ls","\u0061":"rm"})"}}), "");
  EXPECT_NE(CallProblem(offer, {{"", "run", R"({"a":[{"b":{}},{"b":1,"c":{"b":1},"b":2}]})"}}), "");
  EXPECT_EQ(CallProblem(offer, {{"", "run", R"({"a":[{"b":{}},{"b":{"a":1}}],"b":1})"}}), "");
  offer.one_call = true;
  EXPECT_NE(CallProblem(offer, {call, call}), "");
  offer.use = ToolUse::kRequired;
  EXPECT_NE(CallProblem(offer, {}), "");
  offer.use = ToolUse::kNone;
  EXPECT_NE(CallProblem(offer, {call}), "");
}

}  // namespace
}  // namespace decentd::llm
