#include "node/llm/output/cut_prompt.h"
#include "tools/decentctl/base/models.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <sstream>
#include <string>
#include <utility>

#include "nlohmann/json.hpp"
#include "tests/codec/test_cluster.h"
#include "tests/llm/http_server.h"
#include "tools/decentctl/base/load.h"
#include "tools/decentctl/operate/doctor/members.h"

namespace decentd::doctor {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using Json = nlohmann::json;
using llm::HttpServer;
using Response = HttpServer::Response;

constexpr uint32_t kConcurrency = 3;
constexpr size_t kLongBytes = 10'000;

Response Error(int status, const std::string& message) {
  return {status, Json{{"error", {{"message", message}}}}.dump(), "", false};
}

// The schema of the scores, or null if the request is for an answer.
const Json* Schema(const Json& request) {
  static const Json::json_pointer path("/response_format/json_schema/schema/properties");
  return request.contains(path) ? &request[path] : nullptr;
}

// A model that prefers answers with "Paris".
Response Reply(const Json& request) {
  std::string text = "The capital is Paris.";
  std::string prompt;
  for (const Json& message : request["messages"]) {
    prompt += message["content"].get<std::string>();
  }
  if (const Json* schema = Schema(request)) {
    Json scores;
    for (const auto& [label, unused] : schema->items()) {
      const size_t begin = prompt.find("BEGIN " + label + ">>>");
      const bool right = prompt.find("is Paris", begin) < prompt.find("<<<END", begin);
      scores[label] = std::vector<int>(5, right ? 18 : 3);
    }
    text = scores.dump();
  }
  return {200,
          Json{{"model", "tiny"},
               {"choices", {{{"message", {{"content", text}}}, {"finish_reason", "stop"}}}},
               {"usage", {{"prompt_tokens", prompt.size() / 4}, {"completion_tokens", 9}}}}
              .dump(),
          "", false};
}

class DoctorTest : public ::testing::Test {
 protected:
  Findings Ask(std::function<Response(const Json& request)> handler, bool with_version = true) {
    server_ = std::make_unique<HttpServer>([handler](const HttpServer::Request& request, int) {
      return request.head.starts_with("POST /v1/") ? handler(Json::parse(request.body))
                                                   : Response{404, "404 page not found", "", false};
    });
    OpenAiBackend model;
    model.url = server_->url();
    if (!with_version) model.url.resize(model.url.size() - std::string("/v1").size());
    model.model = "tiny";
    model.concurrency = kConcurrency;
    model.max_tokens = 1000;
    NodeConfig config;
    config.answer_model = model;
    model.temperature = 0;
    config.judge_model.emplace().backend = model;
    return AskModels(config, cluster_.roster(), progress_);
  }
  static const Finding& Of(const Findings& findings, const std::string& subject) {
    for (const Finding& finding : findings) {
      if (finding.subject == subject) return finding;
    }
    static const Finding kNone{State::kSkipped, "", "no such finding", ""};
    return kNone;
  }

  // Long deadlines, so that the test passes on slow machines.
  const testing::TestCluster cluster_{4, 1, [](auto&, RosterParameters& parameters) {
    parameters.answer = parameters.sheet = {600'000, 900'000, 1'000, 2'000};
  }};
  std::unique_ptr<HttpServer> server_;
  std::ostringstream progress_;
};

TEST_F(DoctorTest, SendsTheLongestPromptsConcurrently) {
  std::mutex mutex;
  std::condition_variable changed;
  uint32_t waiting = 0;
  const Findings findings = Ask([&](const Json& request) {
    // A token count near a usual context length makes the judge repeat its prompt with padding.
    const std::string body = request.dump();
    if (body.size() > kLongBytes && body.find(llm::PromptPadding().substr(1)) == body.npos) {
      // Replies to groups of concurrent calls. Without concurrency, the calls time out.
      std::unique_lock lock(mutex);
      const uint32_t group = ++waiting + kConcurrency - 1;
      changed.notify_all();
      changed.wait_for(lock, std::chrono::minutes(1),
                       [&] { return waiting >= group / kConcurrency * kConcurrency; });
    }
    return Reply(request);
  });
  for (const char* subject :
       {"answering model", "judging model", "answers under load", "scores under load"}) {
    const Finding& finding = Of(findings, subject);
    EXPECT_EQ(finding.state, State::kOk) << subject << ": " << finding.detail;
  }
  EXPECT_EQ(waiting, 2 * kConcurrency);
}

TEST_F(DoctorTest, StopsAfterAPermanentFailure) {
  const Findings findings = Ask([](const Json&) { return Error(404, "no such model: tiny"); });
  EXPECT_EQ(Of(findings, "answering model").state, State::kFailure);
  EXPECT_THAT(Of(findings, "answering model").detail, HasSubstr("no such model: tiny"));
  EXPECT_THAT(Of(findings, "judging model").advice, HasSubstr("models.judge"));
  EXPECT_EQ(findings.size(), 2u);
  EXPECT_EQ(server_->requests().size(), 4u);  // each model is asked once, and looked up in the list
}

TEST_F(DoctorTest, SuggestsTheMissingVersionInTheUrl) {
  const Findings findings = Ask(Reply, /*with_version=*/false);
  EXPECT_EQ(Of(findings, "answering model").state, State::kFailure);
  EXPECT_THAT(Of(findings, "answering model").detail, HasSubstr(server_->url()));
}

TEST_F(DoctorTest, ReportsARejectedParameter) {
  const Findings findings = Ask([](const Json& request) {
    if (!request.contains("max_tokens")) return Reply(request);
    return Response{400,
                    R"({"error":{"message":"Unsupported parameter: 'max_tokens'. Use )"
                    R"('max_completion_tokens' instead.","param":"max_tokens"}})",
                    "", false};
  });
  EXPECT_EQ(Of(findings, "answering model").state, State::kOk);
  EXPECT_THAT(Of(findings, "request parameters").detail, HasSubstr("max_tokens"));
}

TEST_F(DoctorTest, ReportsAContextThatIsTooShort) {
  const Findings findings = Ask([](const Json& request) {
    if (request.dump().size() <= kLongBytes) return Reply(request);
    return Error(400, "This model's maximum context length is 2048 tokens");
  });
  EXPECT_EQ(Of(findings, "answering model").state, State::kOk);
  EXPECT_EQ(Of(findings, "answers under load").state, State::kFailure);
  EXPECT_THAT(Of(findings, "answers under load").detail, HasSubstr("2048"));
  EXPECT_NE(Of(findings, "scores under load").state, State::kOk);
  EXPECT_THAT(Of(findings, "scores under load").advice, HasSubstr("context length"));
}

TEST_F(DoctorTest, ReportsATruncatedPrompt) {
  const Findings findings = Ask([](const Json& request) {
    Response response = Reply(request);
    if (request.dump().size() > kLongBytes) {
      Json body = Json::parse(response.body);
      body["usage"]["prompt_tokens"] = 1024;
      response.body = body.dump();
    }
    return response;
  });
  EXPECT_EQ(Of(findings, "answers under load").state, State::kFailure);
  EXPECT_THAT(Of(findings, "answers under load").detail, HasSubstr("1024"));
}

TEST(JudgeLoad, ComparesTimesWithTheDeadlines) {
  const PhaseDeadlines deadlines{30'000, 120'000, 1'000, 2'000};
  const auto judge = [&](std::vector<double> seconds) {
    return JudgeLoad({Phase::kSheet, "4 answers", std::move(seconds), {}}, deadlines);
  };
  EXPECT_EQ(judge({29, 28}).state, State::kOk);
  EXPECT_EQ(judge({31, 30}).state, State::kWarning);
  EXPECT_EQ(judge({121}).state, State::kFailure);
  EXPECT_THAT(judge({31, 30}).advice, Not(HasSubstr("--parallel")));
  // These times show that the server runs one call at a time.
  EXPECT_THAT(judge({12, 47, 24, 36}).advice, HasSubstr("--parallel"));
  EXPECT_THAT(judge({12, 47, 24, 36}).advice, HasSubstr("'sheet'"));
}

TEST(CheckMembers, FindsThoseThatDoNotCountAndThoseThatAreSlow) {
  NodeStatus status;
  status.members = {{"alice", 1'000, 2'000, 0, 0.1},
                    {"bob", 1'000, 3'000, 0, 1},  // its judge abstains
                    {"carol", 8'000, 8'000, 0, 0},
                    {"dave", 1'000, 2'500, 0, 0},
                    {"erin", 1'000, 2'500, 1, 1}};
  status.rosters.emplace_back().missing = {"erin"};  // offline: its link has a warning
  const Findings findings = CheckMembers(status, Invocation());
  ASSERT_EQ(findings.size(), 2u);
  EXPECT_THAT(findings[0].subject, HasSubstr("bob"));
  EXPECT_THAT(findings[1].subject, HasSubstr("carol"));
}

TEST(CheckMembers, ComparesWorkersWithWorkersAndJudgesWithJudges) {
  NodeStatus status;
  for (const double ms : {9'000, 10'000, 11'000}) {
    status.members.push_back({"worker", ms, std::nullopt, 0, std::nullopt});
    status.members.push_back({"judge", std::nullopt, ms / 4, std::nullopt, 0});
  }
  EXPECT_EQ(CheckMembers(status, Invocation()).size(), 0u);
  status.members.back().sheet_ms = 9'000;
  const Findings findings = CheckMembers(status, Invocation());
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_THAT(findings[0].subject, HasSubstr("judge"));
}

TEST(CheckMembers, OffersTheRemovalOnlyToTheOwnerOfAllMembers) {
  NodeStatus status;
  status.name = "alice";
  status.members = {{"bob", 1'000, 2'000, 1, 1}};
  status.members[0].answer_error = "HTTP 403";
  status.members[0].answer_cause = AbstainCause::kRegion;
  for (const bool owns_all : {false, true}) {
    const Findings findings = CheckMembers(status, Invocation(), {}, owns_all);
    ASSERT_EQ(findings.size(), 1u);
    EXPECT_EQ(findings[0].advice.find("decentctl up --remove bob") != std::string::npos, owns_all);
    EXPECT_EQ(findings[0].advice.find("operator") == std::string::npos, owns_all);
  }
}

TEST(CheckOldestRound, NamesTheMembersThatBlockIt) {
  const absl::Time now = absl::Now();
  NodeStatus status;
  EXPECT_TRUE(CheckOldestRound(status, now).empty());
  status.oldest_open_unix_ms = absl::ToUnixMillis(now - absl::Seconds(2));
  status.waiting_for = "answers of carol, dave";
  EXPECT_TRUE(CheckOldestRound(status, now).empty());
  status.oldest_open_unix_ms = absl::ToUnixMillis(now - absl::Seconds(12));
  const Findings findings = CheckOldestRound(status, now);
  ASSERT_EQ(findings.size(), 1u);
  EXPECT_THAT(findings[0].detail, HasSubstr("carol, dave"));
}

TEST(LongText, HasTheGivenLengthAndADifferentBeginning) {
  const std::string text = LongText(3000, 1);
  EXPECT_GE(std::count(text.begin(), text.end(), ' '), 2999);
  EXPECT_LT(text.size(), 30'000u);
  EXPECT_NE(text.substr(0, 20), LongText(3000, 2).substr(0, 20));
}

}  // namespace
}  // namespace decentd::doctor
