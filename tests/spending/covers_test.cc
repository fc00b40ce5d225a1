// The token limits and the cost of covered requests, in each provider's format.
#include <gtest/gtest.h>

#include "node/base/text/text.h"
#include "node/llm/backends/http/attempts.h"
#include "node/llm/backends/http/token_limits.h"
#include "node/llm/compose/formats.h"
#include "node/llm/judge/judge_sheet.h"
#include "node/proof/usage_gaps.h"
#include "node/spending/spending.h"

namespace decentd::llm {
namespace {

using nlohmann::json;
using Pointer = json::json_pointer;

HttpReply ChatReply(const std::string& text, const std::string& reason, const json& usage) {
  const json choice = {{"message", {{"content", text}}}, {"finish_reason", reason}};
  return {200, {}, json{{"choices", {choice}}, {"usage", usage}}.dump()};
}

json Counts(int written) { return {{"prompt_tokens", 10}, {"completion_tokens", written}}; }

HttpReply Rejection(long status, const std::string& words, const std::string& type = "") {
  return {status, {}, json{{"error", {{"message", words}, {"type", type}}}}.dump()};
}

class CoversTest : public ::testing::Test {
 protected:
  // Begins a call of the node's own client, and returns its first request.
  json Ask(int64_t budget_tokens, std::optional<uint32_t> max_tokens = std::nullopt) {
    attempts_.reset();
    call_ = {};
    spending_.SetLimits({.total = {.tokens = Spent().tokens + budget_tokens}});
    const auto query = std::make_shared<Query>();
    query->messages = {{"user", "Why?"}};
    query->sampling.max_tokens = max_tokens;
    query->offer.tools = tools_;
    call_.conversation = call_.asked = query;
    call_.meter = *spending_.Reserve({{"a", "a"}, true}, {*query, true});
    attempts_.emplace(call_, options_, FindFormat, memory_);
    const auto request = std::get<Attempts::Request>(attempts_->Next());
    if (!request.is_probe) return json::parse(request.body);
    attempts_->Read(Rejection(400, "The limit is too low."));
    return Next();
  }
  json Next() { return json::parse(std::get<Attempts::Request>(attempts_->Next()).body); }
  bool AsksAgainAfter(const HttpReply& reply) {
    return std::holds_alternative<Attempts::Again>(attempts_->Read(reply));
  }
  spending::Row Booked() {
    spending_.Flush();
    const spending::Rows rows = *spending_.ReadToday();
    return rows.empty() ? spending::Row() : rows.front();
  }
  spending::Amount Spent() { return Booked().spent(); }

  spending::MemoryLedger ledger_;
  spending::Spending spending_{ledger_, {.node = "a", .now_unix_ms = [] { return 0; }}};
  OpenAiBackend options_;
  decltype(ToolOffer::tools) tools_;
  ModelMemory memory_;
  ModelCall call_;
  std::optional<Attempts> attempts_;
};

TEST_F(CoversTest, NoSettingLiftsTheLimit) {
  const struct {
    const char *format, *extra_body, *place;
  } rows[] = {{"openai", "", "/max_tokens"},
              {"openai", R"({"max_completion_tokens": 90000})", "/max_completion_tokens"},
              {"openai", R"({"max_tokens": null})", "/max_tokens"},
              {"openai", R"({"max_tokens": -1})", "/max_tokens"},
              {"openai", R"({"n_predict": -1})", "/n_predict"},
              {"responses", "", "/max_output_tokens"},
              {"responses", R"({"max_output_tokens": 90000})", "/max_output_tokens"},
              {"anthropic", "", "/max_tokens"},
              {"anthropic", R"({"max_tokens": 90000})", "/max_tokens"},
              {"ollama", "", "/options/num_predict"},
              {"ollama", R"({"options": {"num_predict": -1}})", "/options/num_predict"}};
  for (const auto& row : rows) {
    options_.format = row.format;
    options_.extra_body = row.extra_body;
    for (const auto max_tokens : {std::optional<uint32_t>(), std::optional<uint32_t>(128'000)}) {
      EXPECT_EQ(Ask(20'000, max_tokens)[Pointer(row.place)], 8'192) << row.format << row.extra_body;
    }
  }
}

TEST_F(CoversTest, AThinkingBudgetStaysWhileItCanBePaid) {
  options_.format = options_.provider = "anthropic";
  options_.extra_body = R"({"thinking": {"type": "enabled", "budget_tokens": 16000}})";
  const json rich = Ask(100'000);
  EXPECT_EQ(rich["thinking"]["budget_tokens"], 16'000);
  EXPECT_GT(rich["max_tokens"], 16'000);
  const json poor = Ask(5'000, 100);
  EXPECT_LT(poor["max_tokens"], 5'000);
  EXPECT_LT(poor["thinking"]["budget_tokens"], poor["max_tokens"]);
}

TEST_F(CoversTest, ARepairedRequestIsCoveredToo) {
  Ask(30'000);
  ASSERT_TRUE(AsksAgainAfter(
      Rejection(400, "Unsupported parameter: 'max_tokens'. Use 'max_completion_tokens' instead.")));
  EXPECT_EQ(Next()["max_completion_tokens"], 8'192);
  ASSERT_TRUE(AsksAgainAfter(Rejection(400, "Bad request")));
  EXPECT_EQ(Next()["max_completion_tokens"], 4'096) << "the limit can be the cause";

  Ask(30'000);
  ASSERT_TRUE(AsksAgainAfter(
      Rejection(400, "`max_tokens` must be greater than `thinking.budget_tokens` (20000)")));
  const json raised = Next();
  EXPECT_GT(raised["max_tokens"], 20'000);
  EXPECT_LT(raised["max_tokens"], 30'000);
}

TEST_F(CoversTest, AReplyThatOnlyTheBudgetHasCutIsNoAnswer) {
  for (const auto& [text, reason] :
       {std::pair("Half", "length"), {"", "length"}, {"Half", "stop"}}) {
    Ask(40'000);
    ASSERT_TRUE(AsksAgainAfter(ChatReply(text, reason, Counts(8'192))));
    const int rest = Next()["max_tokens"];
    EXPECT_NEAR(rest, 40'000 - 8'202, 20);
    ASSERT_TRUE(AsksAgainAfter(ChatReply(text, reason, Counts(rest))));
    EXPECT_EQ(std::get<CallFailure>(attempts_->Next()).abstain.reason, AbstainReason::kOverBudget);
  }
}

TEST_F(CoversTest, TheClientsOwnLimitStillCutsAnAnswer) {
  Ask(100'000, 9'000);
  ASSERT_TRUE(AsksAgainAfter(ChatReply("Half", "length", Counts(8'192))));
  EXPECT_EQ(Next()["max_tokens"], 9'000);
  const auto outcome = attempts_->Read(ChatReply("More", "length", Counts(9'000)));
  EXPECT_EQ(std::get<Completion>(std::get<CallResult>(outcome)).finish_reason, "length");
}

TEST_F(CoversTest, AReplyWithoutCountsCountsByItsText) {
  for (const json& usage :
       {json(), Counts(0), json{{"prompt_tokens", 0}, {"completion_tokens", 0}}}) {
    const int64_t before = Spent().tokens;
    Ask(100'000);
    attempts_->Read(ChatReply(std::string(8'000, 'a'), "stop", usage));
    EXPECT_GT(Spent().tokens - before, 2'000) << usage;
    EXPECT_LT(Spent().tokens - before, 8'000) << usage;
  }
  EXPECT_EQ(Booked().reported, spending::Amount());
}

TEST_F(CoversTest, APartialReportCountsItsThoughts) {
  Ask(100'000);
  attempts_->Read(ChatReply("Yes", "stop", {{"completion_tokens", 5'000}}));
  EXPECT_GT(Spent().tokens, 5'000);
}

TEST_F(CoversTest, ABrokenStreamKeepsItsCoverAlthoughItsStartHasCounts) {
  options_.format = "anthropic";
  Ask(100'000);
  const char* start = R"(data: {"type": "message_start", "message": {"content": [], )"
                      R"("usage": {"input_tokens": 10, "output_tokens": 1}}})";
  attempts_->ReadBroken({200, {}, Concat(start, "\n\n")}, true);
  EXPECT_EQ(Booked().reported, spending::Amount());
  EXPECT_GT(Booked().estimated.tokens, 8'192);
}

TEST_F(CoversTest, AStreamThatFailsAfterItsFirstWordsKeepsItsCover) {
  const struct {
    const char *format, *words;
  } rows[] = {{"openai", R"(data: {"choices": [{"delta": {"content": "Half"}}]})"},
              {"ollama", R"({"message": {"content": "Half"}, "done": false})"},
              {"anthropic", R"(data: {"type": "message_start", "message": {"content": [], )"
                            R"("usage": {"input_tokens": 10, "output_tokens": 1}}})"
                            "\n\n"
                            R"(data: {"type": "content_block_start", "index": 0, )"
                            R"("content_block": {"type": "text", "text": "Half"}})"}};
  for (const auto& row : rows) {
    const int64_t before = Spent().tokens;
    options_.format = row.format;
    memory_.knows_abilities = true;
    Ask(100'000);
    const char* error = R"(data: {"type": "error", "error": {"message": "Overloaded"}})";
    attempts_->Read({200, {}, Concat(row.words, "\n\n", error, "\n\n")});
    EXPECT_GT(Spent().tokens - before, 8'192) << row.format;
  }
}

TEST_F(CoversTest, NoRequestLeavesWithoutItsLimit) {
  options_.format = "responses";
  Ask(100'000);
  ASSERT_TRUE(AsksAgainAfter(Rejection(400, "Unsupported parameter: max_output_tokens")));
  EXPECT_TRUE(std::holds_alternative<CallFailure>(attempts_->Next()));
  EXPECT_EQ(Spent().tokens, 0);
}

TEST_F(CoversTest, AShortRequestHasOneReplyToo) {
  options_.extra_body = R"({"best_of": 4})";
  EXPECT_FALSE(Ask(100'000, 100).contains("best_of"));
}

TEST_F(CoversTest, CallsThatTheBudgetHasCutAreNoAnswer) {
  tools_ = {{"list", "", R"({"type": "object"})"}};
  Ask(40'000);
  const json call = {{"type", "function"}, {"function", {{"name", "list"}, {"arguments", "{}"}}}};
  const json choice = {{"message", {{"tool_calls", {call}}}}, {"finish_reason", "length"}};
  EXPECT_TRUE(
      AsksAgainAfter({200, {}, json{{"choices", {choice}}, {"usage", Counts(8'192)}}.dump()}));
  EXPECT_GT(Next()["max_tokens"], 8'192);
}

TEST_F(CoversTest, AnErrorIsFreeUnlessTheModelCanStillBeRunning) {
  for (const long status : {200, 400, 401, 408, 429, 500, 502, 503, 504, 524, 529}) {
    const int64_t before = Spent().tokens;
    Ask(100'000);
    attempts_->Read(Rejection(status, "failed"));
    EXPECT_EQ(Spent().tokens > before, status == 408 || status == 504 || status == 524) << status;
  }
}

TEST_F(CoversTest, AFailedStreamIsFreeOnlyBeforeAnyOutputAndWithoutATimeout) {
  const auto failed = [](const json& error, const json& output = json::array()) {
    return json{{"type", "response.failed"},
                {"response", {{"status", "failed"}, {"output", output}, {"error", error}}}};
  };
  const auto added = [](const char* type) {
    return json{{"type", "response.output_item.added"}, {"item", {{"type", type}}}};
  };
  const auto choice = [](const char* text, const json& reason, const json& error) {
    const json only = {{"delta", {{"content", text}}}, {"finish_reason", reason}};
    return json{{"choices", json::array({only})}, {"error", error}};
  };
  const json created = {{"type", "response.created"},
                        {"response", {{"status", "in_progress"}, {"output", json::array()}}}};
  const json busy = {{"code", "server_is_overloaded"}, {"message", "Try again."}};
  const json event = {{"type", "error"}, {"error", busy}};
  const json thought = {{"type", "response.reasoning_summary_text.delta"}, {"output_index", 0}};
  const json search = {{"type", "web_search_call"}};
  const struct {
    const char* format;
    std::vector<json> events;
    bool is_free;
  } rows[] = {
      {"responses", {created, failed(busy)}, true},
      {"responses", {created, failed(nullptr)}, true},
      {"responses", {created, event, failed(busy)}, true},
      {"responses", {failed(busy)["response"]}, true},
      {"openai", {choice("", nullptr, nullptr), choice("", "error", busy)}, true},
      {"responses", {created, created}, false},  // the stream breaks off
      {"responses", {created, added("reasoning"), failed(busy)}, false},
      {"responses", {created, added("function_call"), failed(busy)}, false},
      {"responses", {created, added("reasoning"), event}, false},
      {"responses", {created, thought, failed(nullptr)}, false},
      {"responses", {created, failed(busy, json::array({search}))}, false},
      {"responses", {created, failed({{"code", "request_timeout"}})}, false},
      {"responses",
       {created, failed({{"code", "server_error"}, {"message", "Timed out."}})},
       false},
      {"openai", {choice("Can", nullptr, nullptr), choice("", "error", busy)}, false},
  };
  for (const auto& row : rows) {
    options_.format = row.format;
    std::string stream;
    for (const json& one : row.events) Append(stream, "data: ", one.dump(), "\n\n");
    const int64_t before = Spent().tokens;
    Ask(10'000'000);
    attempts_->Read({200, {}, stream});
    EXPECT_EQ(Spent().tokens == before, row.is_free) << stream;
  }
}

TEST_F(CoversTest, AFailedReplyCountsItsUsageOnlyIfThatIsFinal) {
  const std::string chat = R"("usage":{"prompt_tokens":10,"completion_tokens":5})";
  const std::string other = R"("usage":{"input_tokens":10,"output_tokens":5})";
  const std::string word = R"({"choices":[{"delta":{"content":"Can"}}],)" + chat + "}";
  const std::string fails = R"({"choices":[{"delta":{},"finish_reason":"error"}])";
  const std::string error = R"({"type":"error","error":{"message":"Failed."}})";
  const std::string writes = R"({"type":"response.output_text.delta","delta":"Can"})";
  const std::string failed = R"({"type":"response.failed","response":{"status":"failed",)";
  const std::string begins =
      R"({"type":"message_start","message":{"content":[{"type":"text","text":"Can"}],)" + other +
      "}}";
  const std::string pauses = R"({"type":"message_delta","delta":{"stop_reason":"pause_turn"})";
  const struct {
    const char* format;
    std::vector<std::string> events;
    bool is_final;
  } rows[] = {
      {"openai", {word, fails + "," + chat + "}"}, true},
      {"openai", {word, fails + "}", "{" + chat + "}"}, true},
      {"openai", {word, error, "{" + chat + "}"}, true},
      {"openai", {word, fails + "," + chat + "}", error}, true},
      {"responses", {writes, failed + other + "}}"}, true},
      {"responses", {writes, error, failed + other + "}}"}, true},
      {"anthropic", {begins, pauses + "," + other + "}"}, true},
      {"openai", {word}, false},
      {"openai", {word, error}, false},
      {"openai", {word, fails + "}"}, false},
      {"responses", {writes, failed + R"("usage":{"input_tokens":10,"output_tokens":0}}})"}, false},
      {"anthropic", {begins}, false},
      {"anthropic", {begins, error}, false},
      {"anthropic", {begins, pauses + "}"}, false},
  };
  for (const auto& row : rows) {
    options_.format = row.format;
    const std::string stream = Concat("data: ", Join(row.events, "\n\ndata: "), "\n\n");
    SCOPED_TRACE(stream);
    const int64_t before = Spent().tokens;
    Ask(10'000'000);
    attempts_->Read({200, {}, stream});
    EXPECT_EQ(Spent().tokens - before == 15, row.is_final);
    EXPECT_EQ(Spent().tokens - before > 8'192, !row.is_final);
    EXPECT_EQ(attempts_->spent()->completion_tokens == 5U, row.is_final);
  }
}

TEST_F(CoversTest, AGatewaysSpentBudgetEndsTheCall) {
  for (const HttpReply& reply : {Rejection(429, "Ask the AI team.", "budget_exceeded"),
                                 Rejection(429, "No deployments available - crossed budget"),
                                 Rejection(429, "ExceededBudget: End User=dana over budget")}) {
    Ask(100'000);
    EXPECT_TRUE(std::holds_alternative<CallResult>(attempts_->Read(reply))) << reply.body;
  }
}

std::string Repeated(const std::string& passage) {
  std::string text;
  while (text.size() < 20'000) text += passage;
  return text;
}

TEST_F(CoversTest, AnAnswerInEqualLinesGetsOneHigherLimit) {
  const std::string lines = Repeated("I will not throw paper planes.\n");
  Ask(10'000'000);
  ASSERT_TRUE(AsksAgainAfter(ChatReply(lines, "length", Counts(8'192))));
  const int higher = Next()["max_tokens"];
  EXPECT_GT(higher, 12'000);
  const auto outcome = attempts_->Read(ChatReply(lines, "length", Counts(higher)));
  EXPECT_EQ(std::get<Completion>(std::get<CallResult>(outcome)).finish_reason, "length");

  Ask(5'000);
  call_.judge.emplace();
  call_.max_replies = 1;
  attempts_.emplace(call_, options_, FindFormat, memory_);
  spending_.SetLimits({.total = {.tokens = Spent().tokens + 5'000}});
  const int of_judge = Next()["max_tokens"];
  EXPECT_FALSE(AsksAgainAfter(ChatReply(lines, "length", Counts(of_judge))));
}

TEST_F(CoversTest, ALoopThatFillsOllamasContextIsNotRepeated) {
  options_.format = "ollama";
  const std::string loop = Repeated("The answer is right, because it is right. ");
  for (const json& message : {json{{"content", loop}}, json{{"content", ""}, {"thinking", loop}}}) {
    for (const int prompt : {10, 6'000}) {
      ASSERT_EQ(Ask(10'000'000)["options"]["num_ctx"], 8'192);
      const json reply = {{"message", message},
                          {"done", true},
                          {"done_reason", "length"},
                          {"prompt_eval_count", prompt},
                          {"eval_count", 8'192 - prompt}};
      EXPECT_FALSE(AsksAgainAfter({200, {}, reply.dump()})) << prompt;
    }
  }
  EXPECT_EQ(Ask(10'000'000)["options"]["num_ctx"], 8'192);
}

TEST_F(CoversTest, AProbeIsTinyInEachFormat) {
  for (const char* format : {"openai", "responses", "ollama", "anthropic"}) {
    options_.format = format;
    if (options_.format == "anthropic") {
      options_.extra_body = R"({"thinking": {"type": "enabled", "budget_tokens": 16000}})";
    }
    Ask(60'000);
    attempts_->Read(Rejection(504, "Gateway timeout"));
    const int64_t before = Spent().tokens;
    json probe = Next();
    EXPECT_FALSE(ContainsAny(probe.dump(), {"Why?"})) << probe;
    nlohmann::ordered_json fields = probe;
    EXPECT_EQ(HighestTokenLimit(fields), spending::kProbeReplyTokens) << probe;
    EXPECT_LT(Spent().tokens - before, 200);
    ASSERT_TRUE(AsksAgainAfter(Rejection(400, "max_tokens must be greater than budget_tokens")));
    EXPECT_TRUE(ContainsAny(Next().dump(), {"Why?"})) << "the server has replied";
  }
}

TEST_F(CoversTest, AGatewaysErrorIsNoReplyToAProbe) {
  Ask(50'000);
  attempts_->Read(Rejection(504, "Gateway timeout"));
  EXPECT_EQ(Next()["max_tokens"], spending::kProbeReplyTokens);
  EXPECT_TRUE(std::holds_alternative<Setback>(attempts_->Read(Rejection(503, "No upstream"))));
  EXPECT_TRUE(std::holds_alternative<AwaitsMoney>(attempts_->Next()));
}

TEST_F(CoversTest, ACallWithABrokenRequestKnowsOnlyAPartOfItsCost) {
  options_.prompt_price = options_.completion_price = 1;
  const std::string words = R"(data: {"choices": [{"delta": {"content": "Half"}}]})"
                            "\n\n";
  const std::string error = R"(data: {"error": {"message": "Overloaded"}})"
                            "\n\n";
  const struct {
    HttpReply reply;
    bool by_connection, knows_tokens, knows_cost;
  } rows[] = {{{200, {}, words}, true, false, false},
              {{200, {}, words}, false, false, false},
              {{200, {}, words + error}, false, false, false},
              {{0, {}, ""}, true, true, false},
              {Rejection(504, "Gateway timeout"), false, true, false},
              {Rejection(503, "Overloaded"), false, true, true},
              {{200, {}, error}, false, true, true}};
  for (const auto& row : rows) {
    Ask(10'000'000);
    if (row.by_connection) {
      attempts_->ReadBroken(row.reply, true);
    } else {
      attempts_->Read(row.reply);
    }
    Next();
    attempts_->Read(ChatReply("Whole", "stop", Counts(5)));
    const Usage spent = *attempts_->spent();
    EXPECT_EQ(spent.completion_tokens, 5u) << row.reply.body;
    EXPECT_GT(spent.cost_micro_usd.value_or(0), 0u) << row.reply.body;
    EXPECT_EQ((GapsOf(spent) & kTokensHaveGap) == 0, row.knows_tokens) << row.reply.body;
    EXPECT_EQ((GapsOf(spent) & kCostHasGap) == 0, row.knows_cost) << row.reply.body;
  }
}

TEST_F(CoversTest, CutThoughtsThatLoopGetNoHigherLimit) {
  const std::string loop = Repeated("The answer is right, because it is right. ");
  for (const json& message :
       {json{{"content", "<think>" + loop}}, json{{"content", ""}, {"reasoning_content", loop}}}) {
    Ask(100'000);
    const json choice = {{"message", message}, {"finish_reason", "length"}};
    EXPECT_FALSE(
        AsksAgainAfter({200, {}, json{{"choices", {choice}}, {"usage", Counts(8'192)}}.dump()}));
  }
  std::string table;
  for (int i = 0; i < 1'000; ++i) Append(table, "| row ", i, " | the same words again |\n");
  for (const std::string& data : {table, Repeated("0, ")}) {
    Ask(100'000);
    EXPECT_TRUE(AsksAgainAfter(ChatReply(data, "length", Counts(8'192))));
  }
}

TEST(LoopingJudge, OnlyACutReplyIsUnusable) {
  ModelCall call;
  call.judge.emplace();
  for (const char* passage : {"It is right. ", "!", "这个答案是正确的。"}) {
    const std::string text = "{\"A\": [\"" + Repeated(passage);
    const auto cut = CleanReply(call, {.text = text, .ending = Ending::kCut});
    EXPECT_EQ(std::get<ReplyProblem>(cut).kind, ProblemKind::kNoText) << "as for blanks";
    EXPECT_TRUE(std::holds_alternative<Completion>(CleanReply(call, {.text = text})));
  }
}

TEST_F(CoversTest, AJudgeLowersALimitThatTheServerRejects) {
  for (const char* words :
       {"the maximum tokens you requested exceeds 4096",
        "The maximum tokens you requested exceeds the model limit of 4096. Try again.",
        "Requested output tokens cannot be more than 4,096", "max_gen_len: must be <= 4096"}) {
    Ask(100'000, 4'888);
    call_.meter = nullptr;
    call_.judge.emplace().schema = R"({"type": "object"})";
    attempts_.emplace(call_, options_, FindFormat, memory_);
    Next();
    ASSERT_TRUE(AsksAgainAfter(Rejection(400, words))) << words;
    EXPECT_EQ(Next()["max_tokens"], 4'096) << words;
  }
}

TEST_F(CoversTest, APromptOfZeroTokensCostsItsEstimate) {
  options_.prompt_price = 1'000;
  options_.completion_price = 1;
  Ask(100'000);
  attempts_->Read(ChatReply("Yes", "stop", {{"prompt_tokens", 0}, {"completion_tokens", 3}}));
  EXPECT_EQ(attempts_->spent()->cost_micro_usd,
            static_cast<uint64_t>(1'000 * spending::PromptTokens(*call_.asked) + 3));
}

TEST_F(CoversTest, ModelsThatUnloadEachOtherHaveARemedy) {
  for (const char* words : {"Model unloaded.", "Model has unloaded or crashed.",
                            "Failed to load model \"qwen\". Error: Operation canceled."}) {
    Ask(100'000);
    const auto setback = std::get<Setback>(attempts_->Read(Rejection(400, words)));
    EXPECT_TRUE(ContainsAny(setback.failure.abstain.detail, {"lms load"})) << words;
  }
}

class LedgerWithoutSync final : public spending::Ledger {
 public:
  absl::Status Update(const spending::Page&,
                      const std::function<void(spending::Rows&)>& change) override {
    change(rows_);
    return absl::OkStatus();
  }
  absl::Status Sync(const spending::Page&) override { return absl::DataLossError("no sync"); }
  absl::StatusOr<spending::Rows> Read(const spending::Page&) override { return rows_; }
  absl::StatusOr<std::vector<int64_t>> Days(spending::Book) override {
    return std::vector<int64_t>{0};
  }

 private:
  spending::Rows rows_;
};

TEST(FailedSync, TheUnsentRequestKeepsNoCover) {
  LedgerWithoutSync ledger;
  spending::Spending node(ledger, {.node = "a", .now_unix_ms = [] { return 0; }});
  node.SetLimits({.total = {.tokens = 100'000}});
  const auto round = *node.Reserve({{"a", "a"}, true}, {Query(), true});
  EXPECT_TRUE(absl::IsUnavailable(round->Begin({Phase::kAnswer, 10}).status()));
  node.Flush();
  EXPECT_EQ(node.ReadToday()->front().spent(), spending::Amount());
}

}  // namespace
}  // namespace decentd::llm
