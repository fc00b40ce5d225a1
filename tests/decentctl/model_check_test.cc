#include "tools/decentctl/up/model_check.h"

#include <gtest/gtest.h>

#include <sstream>

#include "tests/llm/http_server.h"

namespace decentd::up {
namespace {

TEST(ModelCheck, OnlyATimeoutAdvisesToStartWithoutTheTest) {
  auto parameters = NewRosterParameters();
  parameters.answer = {
      .soft_ms = 1'000, .hard_ms = 2'000, .min_soft_ms = 1'000, .min_hard_ms = 2'000};
  RosterNode alone;
  alone.name = "a";
  for (const bool hangs : {true, false}) {
    const llm::HttpServer server([&](const auto&, int) {
      return llm::HttpServer::Response{.status = 401, .body = "", .headers = "", .hang = hangs};
    });
    OpenAiBackend model;
    model.url = server.url();
    NodeConfig node;
    node.answer_model = model;
    std::stringstream text;
    const absl::Status status =
        TestModels({node}, Roster(1, {alone}, parameters), Context{text, text, text, {}});
    EXPECT_TRUE(absl::IsFailedPrecondition(status)) << status;
    EXPECT_EQ(status.ToString().find("--no-test") != std::string::npos, hangs) << status;
  }
}

}  // namespace
}  // namespace decentd::up
