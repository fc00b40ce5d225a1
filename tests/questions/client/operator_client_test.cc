// The operator's socket: the same API, and the routes that only the operator has.
#include "node/questions/client/operator_client.h"

#include <gtest/gtest.h>
#include <sys/stat.h>
#include <unistd.h>

#include <filesystem>

#include "node/council/operator_actions.h"
#include "tests/api/fake_council.h"
#include "tests/api/served_api.h"

namespace decentd {
namespace {

class OperatorClientTest : public ::testing::Test {
 protected:
  void SetUp() override {
    char name[] = "/tmp/decentd_operator_XXXXXX";
    ASSERT_NE(mkdtemp(name), nullptr);
    directory_ = name;
  }
  void TearDown() override {
    api_.reset();
    std::filesystem::remove_all(directory_);
  }
  // With API keys, which the operator does not need.
  OperatorClient Serve(OperatorActions actions) {
    ApiNode node = NodeOf(council_, [](const Envelope&) { return absl::InternalError("unused"); },
                          [this] { return cluster_.roster(); });
    node.actions = std::move(actions);
    auto api = HttpApi::Start(AnyPort(), {{Sha256("secret"), {}}}, std::move(node));
    EXPECT_TRUE(api.ok()) << api.status();
    api_ = *std::move(api);
    EXPECT_TRUE(api_->AddOperatorSocket(*OperatorSocket(directory_)).ok());
    return *OperatorClient::For(directory_);
  }

  const testing::TestCluster cluster_{4};
  FakeCouncil council_;
  std::string directory_;
  std::unique_ptr<HttpApi> api_;
};

TEST_F(OperatorClientTest, EachActionReachesTheNodeAndItsResultReturns) {
  OperatorActions actions;
  actions.set_log_level = [](const std::string& level) -> absl::StatusOr<std::string> {
    if (level == "debug") return "info";
    return absl::InvalidArgumentError("no such level: " + level);
  };
  actions.backup = [](const std::string& directory) -> absl::StatusOr<uint64_t> {
    if (directory == "/full") return absl::UnavailableError("no space left");
    return directory.size();
  };
  actions.compact = [] { return Compaction{5'000'000'000, 7}; };
  actions.adopt_roster = [](const std::string& text) -> absl::StatusOr<RosterStatus> {
    RosterStatus status;
    status.state = text;
    status.epoch = 2;
    return status;
  };
  actions.retire_roster = [](bool now, bool anyway) -> absl::StatusOr<RosterStatus> {
    if (!anyway) return absl::FailedPreconditionError("too few nodes");
    RosterStatus status;
    status.state = now ? "retired" : "closing";
    return status;
  };
  const OperatorClient node = Serve(actions);
  EXPECT_EQ(node.GetStatus()->name, "ada");
  EXPECT_EQ(*node.SetLogLevel("debug"), "info");
  EXPECT_EQ(node.SetLogLevel("loud").status().code(), absl::StatusCode::kInvalidArgument);
  EXPECT_EQ(*node.Backup("/backup"), 7u);
  EXPECT_EQ(node.Backup("/full").status().message(), "no space left");
  EXPECT_EQ(node.Compact()->bytes_before, 5'000'000'000u);
  EXPECT_EQ(node.AdoptRoster("line one\n\"two\"")->state, "line one\n\"two\"");
  EXPECT_EQ(node.RetireRoster(false, false).status().code(), absl::StatusCode::kFailedPrecondition);
  EXPECT_EQ(node.RetireRoster(true, true)->state, "retired");
}

TEST_F(OperatorClientTest, OnlyTheNodesUserCanOpenTheSocketAndItEndsWithTheNode) {
  const OperatorClient node = Serve({});
  struct stat info {};
  const std::string socket = *OperatorSocket(directory_);
  ASSERT_EQ(stat(socket.c_str(), &info), 0);
  EXPECT_EQ(info.st_mode & 0777, 0600u);
  api_.reset();
  EXPECT_NE(stat(socket.c_str(), &info), 0);
  EXPECT_EQ(node.GetStatus().status().code(), absl::StatusCode::kUnavailable);
}

TEST_F(OperatorClientTest, OtherClientsDoNotHaveTheOperatorsRoutes) {
  Serve({});
  const auto reply = Perform({api_->url(), ""}, {.tls_authority = "", .api_key = "secret"},
                             {.method = "POST", .path = "/admin/compact", .body = "{}"});
  ASSERT_TRUE(reply.ok()) << reply.status();
  EXPECT_EQ(reply->status, 404);
}

TEST_F(OperatorClientTest, ASocketThatAKilledNodeLeftIsReplaced) {
  Serve({});
  const std::string socket = *OperatorSocket(directory_);
  std::filesystem::rename(socket, socket + ".old");
  api_.reset();
  std::filesystem::rename(socket + ".old", socket);
  EXPECT_TRUE(Serve({}).GetStatus().ok());
}

TEST(OperatorSocket, APathThatIsTooLongIsAnError) {
  EXPECT_EQ(OperatorSocket("/" + std::string(100, 'a')).status().code(),
            absl::StatusCode::kInvalidArgument);
}

}  // namespace
}  // namespace decentd
