#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "nlohmann/json.hpp"
#include "tests/decentctl/online_fixture.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::HasSubstr;
using ::testing::Not;

class ProofCommandsTest : public OnlineTest {
 protected:
  void SetUp() override {
    OnlineTest::SetUp();
    bytes_ = EncodeBundle(testing::BundleMaker(cluster).Make());
    Write(bytes_);
  }
  void Write(const std::string& bytes) {
    std::ofstream(Path("round.bundle"), std::ios::binary) << bytes;
  }
  // Does not use the client.yaml of this machine.
  ExitCode Offline(std::vector<std::string> arguments) {
    arguments.insert(arguments.end(), {"--config", Path("bare.yaml")});
    ClientConfig bare;
    bare.nodes = {"127.0.0.1:1"};
    std::ofstream(Path("bare.yaml")) << RenderClientConfig(bare);
    return Run(std::move(arguments));
  }
  std::string bytes_;
};

TEST_F(ProofCommandsTest, VerifyPrintsAllChecks) {
  EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--roster", Path("roster.yaml"), "--details"}),
            ExitCode::kOk)
      << err;
  for (const char* check :
       {"encoding", "roster", "query_signature", "proposals", "certificates", "answer_set",
        "sheet_set", "sheets", "decisions", "verdict", "aggregate"}) {
    EXPECT_THAT(out, HasSubstr(std::string("  ok  ") + check + ": "));
  }
  EXPECT_THAT(out, HasSubstr(cluster.roster().cluster_id().Hex()));
}

TEST_F(ProofCommandsTest, VerifyNeedsAProofOrAFileForThePage) {
  EXPECT_EQ(Run({"verify"}), ExitCode::kUsage);
  EXPECT_EQ(Offline({"verify"}), ExitCode::kUnreachable) << "asks for the council's last round";
  const std::vector<std::string> with_proof{"verify", Path("round.bundle"), "--page", Path("a.html")};
  EXPECT_EQ(Offline(with_proof), ExitCode::kNotAuthenticated);
  EXPECT_EQ(Offline(with_proof), ExitCode::kError) << "exists";
  EXPECT_EQ(Offline({"verify", "--page", Path("verify.html")}), ExitCode::kOk) << err;
  EXPECT_EQ(Offline({"verify", "--page", Path("verify.html")}), ExitCode::kError) << "exists";
}

TEST_F(ProofCommandsTest, ReportsATie) {
  const auto verify = [&] {
    EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--json"}), ExitCode::kNotAuthenticated);
    return nlohmann::json::parse(out);
  };
  EXPECT_EQ(verify()["tie"], 0);
  EXPECT_EQ(verify()["contested"], false);
  testing::BundleOptions options;
  options.equal_scores = true;
  Write(EncodeBundle(testing::BundleMaker(cluster, std::move(options)).Make()));
  EXPECT_EQ(verify()["tie"], 4);
  EXPECT_EQ(verify()["contested"], false) << "the same lot wins without any one sheet";
  EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--details"}), ExitCode::kNotAuthenticated);
  EXPECT_THAT(out, HasSubstr("4 answers tied"));
}

TEST_F(ProofCommandsTest, VerifyNamesDeclinedAnswers) {
  testing::BundleOptions options;
  options.declining = {{1, 2}};
  Write(EncodeBundle(testing::BundleMaker(cluster, options).Make()));
  EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--roster", Path("roster.yaml"), "--json"}),
            ExitCode::kOk)
      << err;
  const auto agents = nlohmann::json::parse(out)["agents"];
  EXPECT_EQ(agents[1]["sheet"]["declined"],
            nlohmann::json::array({cluster.roster().node(NodeIndex{2}).name}));
  EXPECT_TRUE(agents[0]["sheet"]["declined"].empty());
}

TEST_F(ProofCommandsTest, AnyChangedByteFailsWithANamedCheck) {
  for (size_t i = 0; i < bytes_.size(); i += bytes_.size() / 23) {
    std::string changed = bytes_;
    changed[i] ^= 1;
    Write(changed);
    EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--roster", Path("roster.yaml"), "--json"}),
              ExitCode::kProofInvalid)
        << "byte " << i;
    const auto json = nlohmann::json::parse(out);
    EXPECT_EQ(json["valid"], false);
    EXPECT_NE(json["failed_check"], "");
  }
}

TEST_F(ProofCommandsTest, DoesNotAuthenticateWithoutARoster) {
  EXPECT_EQ(Offline({"verify", Path("round.bundle")}), ExitCode::kNotAuthenticated);
  EXPECT_THAT(out, AllOf(HasSubstr("NOT AUTHENTICATED"), Not(HasSubstr("Valid"))));
  EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--details"}), ExitCode::kNotAuthenticated);
  EXPECT_THAT(out, AllOf(HasSubstr(cluster.roster().cluster_id().Hex()),
                         HasSubstr("not authenticated"), Not(HasSubstr("verified"))));
}

TEST_F(ProofCommandsTest, RejectsAProofOfAnotherRoster) {
  std::ofstream(Path("other.yaml")) << RenderRoster(AddressedCluster(4, 9).roster());
  EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--roster", Path("other.yaml")}),
            ExitCode::kProofInvalid);
  EXPECT_THAT(err, HasSubstr("roster: "));
}

TEST_F(ProofCommandsTest, MissingFilesAreNamed) {
  EXPECT_EQ(Offline({"verify", Path("nowhere")}), ExitCode::kError);
  EXPECT_THAT(err, HasSubstr(Path("nowhere")));
  EXPECT_EQ(Offline({"verify", Path("round.bundle"), "--roster", Path("nowhere")}),
            ExitCode::kConfiguration);
}

TEST_F(ProofCommandsTest, ReplayShowsBothRankings) {
  EXPECT_EQ(Offline({"replay", Path("round.bundle"), "--rule", "median_of_totals", "--roster",
                     Path("roster.yaml")}),
            ExitCode::kOk)
      << err;
  EXPECT_THAT(out, AllOf(HasSubstr("members_first"), HasSubstr("median_of_totals"), HasSubstr("node-3")));
  EXPECT_EQ(Offline({"replay", Path("round.bundle"), "--rule", "krum", "--json"}),
            ExitCode::kNotAuthenticated);
  const auto json = nlohmann::json::parse(out);
  EXPECT_EQ(json["rule"], "members_first");
  EXPECT_EQ(json["replayed_rule"], "krum");
  EXPECT_EQ(json["replayed_winner"], "node-3");
  EXPECT_EQ(json["answers"].size(), 4u);
}

TEST_F(ProofCommandsTest, ReplayListsTheRules) {
  EXPECT_EQ(Offline({"replay", Path("round.bundle"), "--rule", "best"}), ExitCode::kUsage);
  EXPECT_THAT(err, HasSubstr("centred_geometric_median"));
}

}  // namespace
}  // namespace decentd
