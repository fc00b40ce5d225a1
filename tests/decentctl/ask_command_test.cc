#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "nlohmann/json.hpp"
#include "node/proof/verify.h"
#include "tests/decentctl/online_fixture.h"

namespace decentd {
namespace {

using ::testing::AllOf;
using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

class AskTest : public OnlineTest {
 protected:
  void CorruptProofsOf(int node) {
    councils[static_cast<size_t>(node)]->spoil = [](std::string& bytes) {
      bytes[bytes.size() / 2] ^= 1;
    };
  }
};

TEST_F(AskTest, StandardOutputHasOnlyTheAnswerUnlessAFlagNamesAReport) {
  Serve(1);
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kOk) << err;
  EXPECT_EQ(out, "Lima, says node 3\n");
  EXPECT_THAT(err, AllOf(HasSubstr("── low confidence"), Not(HasSubstr("certified"))));
  EXPECT_EQ(RunHere({"ask", "why?", "--short"}), ExitCode::kOk) << err;
  EXPECT_THAT(out, AllOf(HasSubstr("Lima, says node 3\n"), HasSubstr("── low confidence")));
  EXPECT_THAT(err, Not(HasSubstr("──")));
}

TEST_F(AskTest, DetailsHaveTheRankingTheSignersAndTheEvents) {
  Serve(2);
  EXPECT_EQ(RunHere({"ask", "What is the capital of Peru?", "--details"}), ExitCode::kOk) << err;
  EXPECT_THAT(out, HasSubstr("Lima, says node 3\n"));
  EXPECT_THAT(out, ContainsRegex("Outcome .*node-3 .* 12\\."));
  EXPECT_THAT(out, HasSubstr("rank  "));
  EXPECT_THAT(out, ContainsRegex("Signed .*3 of 4 .*node-0, node-1, node-2"));
  EXPECT_THAT(out, HasSubstr(cluster.roster().cluster_id().Hex()));
  EXPECT_THAT(err, HasSubstr("certified"));
}

TEST_F(AskTest, QuietPrintsOnlyTheAnswer) {
  Serve(1);
  EXPECT_EQ(RunHere({"ask", "why?", "--quiet"}), ExitCode::kOk);
  EXPECT_EQ(out, "Lima, says node 3\n");
  EXPECT_THAT(err, StartsWith("decentctl: warning: ")) << "the judges give it only 12 points";
}

TEST_F(AskTest, JsonIsOneDocumentWithTheWholeOutcome) {
  Serve(1);
  EXPECT_EQ(RunHere({"ask", "why?", "--json"}), ExitCode::kOk);
  const auto json = nlohmann::json::parse(out);
  EXPECT_EQ(json["answer"], "Lima, says node 3");
  EXPECT_EQ(json["winner"], "node-3");
  EXPECT_EQ(json["authenticated"], true);
  EXPECT_EQ(json["agents"][3]["answer"]["content"], "Lima, says node 3");
  EXPECT_EQ(json["signed_by"].size(), 3u);
  EXPECT_EQ(json["messages"][0]["content"], "why?");
  EXPECT_EQ(json["proof_from"], servers[0]->url());
}

TEST_F(AskTest, ReadsTheQuestionFromStandardInput) {
  Serve(1);
  in = "two\nlines\n";
  EXPECT_EQ(RunHere({"ask", "-", "--system", "Be brief.", "--json"}), ExitCode::kOk);
  const auto json = nlohmann::json::parse(out);
  EXPECT_EQ(json["messages"][0]["content"], "Be brief.");
  EXPECT_EQ(json["messages"][1]["content"], "two\nlines");
}

TEST_F(AskTest, ReportsAnInvalidProofAndTriesTheNextNode) {
  Serve(2);
  CorruptProofsOf(0);
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kOk) << err;
  EXPECT_THAT(err, AllOf(HasSubstr(servers[0]->url()), HasSubstr("encoding: ")));
}

TEST_F(AskTest, FailsIfAllProofsAreInvalid) {
  Serve(2);
  CorruptProofsOf(0);
  CorruptProofsOf(1);
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kProofInvalid);
  EXPECT_EQ(out, "");
}

TEST_F(AskTest, RejectsAValidProofOfAnotherRound) {
  Serve(2);
  const std::string other = EncodeBundle(testing::BundleMaker(cluster).Make());
  councils[0]->spoil = [&](std::string& bytes) { bytes = other; };
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kOk) << err;
  EXPECT_THAT(err, HasSubstr("round: "));
}

TEST_F(AskTest, DoesNotAuthenticateWithoutARoster) {
  Serve(1, /*with_roster=*/false);
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kNotAuthenticated);
  EXPECT_THAT(out, StartsWith("Lima"));
  EXPECT_THAT(err, HasSubstr("not authenticated"));
  EXPECT_THAT(out + err, Not(HasSubstr("verified")));
}

TEST_F(AskTest, SkipsANodeThatIsDown) {
  Serve(2);
  servers[0].reset();
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kOk) << err;
}

TEST_F(AskTest, SendsTheQuestionToAWatchedNodeThatDoesNotHaveIt) {
  Serve(2);
  councils[0]->others.clear();  // does not forward the question
  councils[0]->finishes = true;
  CorruptProofsOf(0);
  EXPECT_EQ(RunHere({"ask", "why?", "--details"}), ExitCode::kOk) << err;
  EXPECT_THAT(err, HasSubstr(servers[1]->url()));
}

TEST_F(AskTest, FailsIfNoNodeIsReachable) {
  Serve(1);
  servers.clear();
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kUnreachable);
}

TEST_F(AskTest, PrintsWhyANodeRejectsTheQuestion) {
  Serve(1);
  councils[0]->submit_status = absl::ResourceExhaustedError("64 rounds are in flight");
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kRefused);
  EXPECT_THAT(err, HasSubstr("64 rounds are in flight"));
}

// A node replies when it has stored the question. This node never does.
TEST_F(AskTest, WatchesANodeThatIsSlowToReply) {
  Serve(1);
  councils[0]->hold_submit = true;
  EXPECT_EQ(RunHere({"ask", "why?", "--timeout", "30s"}), ExitCode::kOk) << err;
}

TEST_F(AskTest, WatchesANodeThatAcceptedTheQuestionBeforeASlowNode) {
  Serve(2);
  councils[0]->hold_submit = true;
  councils[0]->submit_status = absl::InternalError("it has not got as far");
  councils[1]->others.clear();
  EXPECT_EQ(RunHere({"ask", "why?", "--details", "--timeout", "30s"}), ExitCode::kOk) << err;
  const size_t noted = err.find(servers[0]->url());
  EXPECT_NE(noted, std::string::npos);
  EXPECT_EQ(err.find(servers[0]->url(), noted + 1), std::string::npos) << "a second request";
}

TEST_F(AskTest, FailsIfOneNodeIsSlowAndTheOtherRejects) {
  Serve(2);
  councils[0]->hold_submit = true;
  councils[0]->submit_status = absl::InternalError("it has not got as far");
  councils[1]->submit_status = absl::ResourceExhaustedError("64 rounds are in flight");
  EXPECT_EQ(RunHere({"ask", "why?", "--timeout", "30s", "--id-file", Path("id")}),
            ExitCode::kRefused);
  EXPECT_THAT(err, HasSubstr("64 rounds are in flight"));
  EXPECT_EQ(Read("id"), "");
}

TEST_F(AskTest, FailsIfASlowNodeRejectsLater) {
  Serve(1);
  councils[0]->hold_submit = true;
  councils[0]->submit_status = absl::FailedPreconditionError("this node does not vote");
  std::thread later([&] {
    councils[0]->WaitForHeldSubmit();
    councils[0]->HoldNoMore();
  });
  EXPECT_EQ(RunHere({"ask", "why?", "--timeout", "30s"}), ExitCode::kRefused);
  later.join();
  EXPECT_THAT(err, HasSubstr("this node does not vote"));
}

TEST_F(AskTest, ATimeoutPrintsTheStateOfTheRoundAndTheNextCommand) {
  Serve(1);
  councils[0]->finishes = false;
  councils[0]->waiting_for = "no quorum: 2 of 4 nodes reachable";
  EXPECT_EQ(RunHere({"ask", "why?", "--timeout", "200ms", "--id-file", Path("id")}),
            ExitCode::kTimedOut);
  EXPECT_THAT(err, HasSubstr("no quorum: 2 of 4 nodes reachable"));
  EXPECT_THAT(err, HasSubstr("decentctl rounds show " + Read("id").substr(0, 64)));
}

TEST_F(AskTest, ARoundThatAllNodesAbandonedHasItsOwnExitStatus) {
  Serve(2);
  for (auto& council : councils) council->gives_up = true;
  councils[0]->waiting_for = "answers of node-2";
  councils[1]->forgets = true;
  EXPECT_EQ(RunHere({"ask", "why?", "--id-file", Path("id")}), ExitCode::kGivenUp) << err;
  EXPECT_THAT(err, AllOf(HasSubstr("answers of node-2"), HasSubstr(servers[0]->url()),
                         HasSubstr(servers[1]->url())));
  EXPECT_EQ(out, "");
  EXPECT_EQ(RunHere({"rounds", "show", Read("id").substr(0, 64), "--node", servers[1]->url()}),
            ExitCode::kGivenUp);
}

TEST_F(AskTest, WatchesTheNextNodeIfOneAbandonedTheRound) {
  Serve(2);
  councils[0]->gives_up = true;
  EXPECT_EQ(RunHere({"ask", "why?", "--details"}), ExitCode::kOk) << err;
  EXPECT_THAT(err, HasSubstr(servers[0]->url()));
}

TEST_F(AskTest, AnAgreedFailureHasItsOwnExitStatusAndReasons) {
  councils[0]->bundle_options.abstaining_workers = {0, 1, 2};
  councils[0]->bundle_options.silent_workers = {3};
  Serve(1);
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kFailedAsAgreed) << err;
  EXPECT_EQ(out, "");
  EXPECT_THAT(err, HasSubstr("node-0, node-1, node-2: no model"));
  EXPECT_THAT(err, HasSubstr("no answer from node-3"));
  EXPECT_EQ(RunHere({"ask", "why?", "--quiet"}), ExitCode::kFailedAsAgreed);
  EXPECT_EQ(out, "");
  EXPECT_THAT(err, HasSubstr("node-0, node-1, node-2: no model"));
}

TEST_F(AskTest, PrintsUnscoredAnswersOfAFailedRound) {
  councils[0]->bundle_options.abstaining_evaluators = {0, 1, 2, 3};
  Serve(1);
  EXPECT_EQ(RunHere({"ask", "why?"}), ExitCode::kFailedAsAgreed) << err;
  EXPECT_EQ(out, "");
  EXPECT_THAT(err, ContainsRegex("node-2.*\n.*Lima, says node 2"));
  EXPECT_THAT(err, HasSubstr("model timed out"));
  EXPECT_EQ(RunHere({"ask", "why?", "--quiet"}), ExitCode::kFailedAsAgreed);
  EXPECT_EQ(out, "") << "a script would use the text as the council's answer";
  EXPECT_EQ(RunHere({"ask", "why?", "--json"}), ExitCode::kFailedAsAgreed);
  const auto json = nlohmann::json::parse(out);
  EXPECT_TRUE(json["answer"].is_null());
  ASSERT_EQ(json["unscored_answers"].size(), 4u);
  EXPECT_EQ(json["unscored_answers"][2]["content"], "Lima, says node 2");
  EXPECT_EQ(json["causes"][0]["text"], "4 of 4 judges: model timed out");
}

TEST_F(AskTest, SendsTheSameRoundToAllNodesOfTheCommandLine) {
  Serve(3);
  EXPECT_EQ(RunHere({"ask", "--node", servers[1]->url(), "--node", servers[2]->url(),
                     "why?", "--json"}),
            ExitCode::kOk)
      << err;
  const RoundId round{*Digest::FromHex(nlohmann::json::parse(out)["round_id"].get<std::string>())};
  EXPECT_TRUE(councils[1]->GetRound(round).ok());
  EXPECT_TRUE(councils[2]->GetRound(round).ok());
}

TEST_F(AskTest, SavesTheProof) {
  Serve(1);
  EXPECT_EQ(RunHere({"ask", "why?", "--save", Path("saved.bundle")}), ExitCode::kOk);
  EXPECT_TRUE(VerifyBundle(Read("saved.bundle"), &cluster.roster()).ok());
}

TEST_F(AskTest, RejectsInvalidArguments) {
  Serve(1);
  EXPECT_EQ(RunHere({"ask"}), ExitCode::kUsage);
  EXPECT_EQ(RunHere({"ask", "why?", "--timeout", "5"}), ExitCode::kUsage);
  EXPECT_THAT(err, HasSubstr("90s"));
  EXPECT_EQ(RunHere({"ask", "why?", "--temperature", "7"}), ExitCode::kUsage);
  EXPECT_EQ(RunHere({"ask", "not \xFF utf-8"}), ExitCode::kUsage);
  EXPECT_EQ(RunHere({"ask", "why?", "--node", "nonsense"}), ExitCode::kConfiguration);
}

}  // namespace
}  // namespace decentd
