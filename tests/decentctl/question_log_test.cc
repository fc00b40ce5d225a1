// The rules by which `ask --continue` and `check` use a conversation without a confirmation.
#include "tools/decentctl/asking/question_log.h"

#include <gtest/gtest.h>

#include <random>

namespace decentd {
namespace {

const MemberList kAlice = {{"alice", "llama"}};
const MemberList kAliceAndBob = {{"alice", "llama"}, {"bob", "gpt"}};
constexpr ProcessKey kShell{1, 10}, kScript{2, 20};

class NotedQuestions : public testing::Test {
 protected:
  CommandOrigin NewCommand(const std::string& session, ProcessKey parent = kShell) {
    ++last_id_;
    return {session, parent, {100, last_id_}};
  }
  // The stored answer of the session "own" is that of its last question with `is_answered`.
  void Ask(const CommandOrigin& origin, const MemberList& receivers, bool is_answered = true,
           const std::string& council = "home") {
    NotedQuestion question{origin.self.pid, origin, council, receivers};
    if (is_answered) question.answer = Sha256(std::to_string(question.id));
    if (is_answered && origin.session == "own") found_ = {council, *question.answer, receivers};
    AddQuestion(question, log_);
    log_ = DecodeQuestionLog(EncodeQuestionLog(log_)).value();
  }
  Doubt DoubtOf(const CommandOrigin& origin, NewWords words = NewWords::kOfScript) const {
    const auto earlier = QuestionsBefore(log_, origin.self.pid, origin);
    return DoubtThatRemains(DoubtAbout(found_, earlier, origin), words);
  }

  // As `ask --continue` after a confirmation.
  void Continue(const CommandOrigin& origin) {
    Ask(origin, found_.receivers);
    log_.back().is_confirmed = true;
  }

  uint64_t last_id_ = 1000;
  QuestionLog log_;
  FoundAnswer found_;
};

TEST_F(NotedQuestions, OnlyTheParentOfTheSessionsLastQuestionHasNoDoubt) {
  Ask(NewCommand("own"), kAlice);
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNone);
  EXPECT_EQ(DoubtOf(NewCommand("own", kScript)), Doubt::kOtherParent);
  EXPECT_EQ(DoubtOf(NewCommand("own", {kShell.start + 1, kShell.pid})), Doubt::kOtherParent);
  EXPECT_EQ(DoubtOf(NewCommand("new")), Doubt::kNoQuestion);
  Ask(NewCommand("own", kScript), kAlice);
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kOtherParent);
}

TEST_F(NotedQuestions, AnUnknownSessionHasNoQuestion) {
  Ask(NewCommand(""), kAlice);
  found_ = {"home", *log_.back().answer, kAlice};
  EXPECT_EQ(DoubtOf(NewCommand("")), Doubt::kNoQuestion);
}

TEST_F(NotedQuestions, CommandsWithoutAParentShareNoConversation) {
  constexpr ProcessKey kFirst{3, 30}, kSecond{4, 40};
  Ask({"own", kFirst, kFirst}, kAlice);
  EXPECT_EQ(DoubtOf({"own", kSecond, kSecond}), Doubt::kNoParent);
}

TEST_F(NotedQuestions, TheStoredConversationMustBeTheLastQuestions) {
  Ask(NewCommand("own"), kAlice);
  Ask(NewCommand("own"), kAlice, /*is_answered=*/false);
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNoAnswer);
  Ask(NewCommand("own"), kAlice);
  found_.digest = Sha256("another conversation");
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNoAnswer);
}

TEST_F(NotedQuestions, EachLaterQuestionNeedsAllReceivers) {
  for (const MemberList& narrower : {kAlice, {}, {{"alice", "llama"}, {"bob", "qwen"}}}) {
    Ask(NewCommand("own"), kAliceAndBob);
    Ask(NewCommand("other"), kAliceAndBob, /*is_answered=*/false);
    EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNone);
    Ask(NewCommand("other"), narrower);
    Ask(NewCommand("other"), kAliceAndBob);
    EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNarrowerQuestion);
  }
  Ask(NewCommand("own"), kAlice);
  Ask(NewCommand("other"), kAliceAndBob, /*is_answered=*/true, "work");
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNarrowerQuestion);
}

TEST_F(NotedQuestions, EachEarlierQuestionNeedsAllReceiversUntilAConfirmation) {
  for (const ProcessKey& asker : {kShell, kScript}) {
    Ask(NewCommand("own", asker), kAlice);
    for (int helpers = 0; helpers < 3; ++helpers) {
      Ask(NewCommand("own"), kAliceAndBob);
      EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNarrowerBefore);
      EXPECT_EQ(DoubtOf(NewCommand("own"), NewWords::kNoneOrAddressed), Doubt::kNone);
    }
    Continue(NewCommand("own"));
    Ask(NewCommand("own"), kAliceAndBob);
    EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNone);
  }
}

TEST_F(NotedQuestions, AScriptsConfirmationDoesNotCountForItsShell) {
  Ask(NewCommand("own"), kAlice);
  const ProcessKey script = NewCommand("own").self;
  Ask(NewCommand("own", script), kAliceAndBob);
  EXPECT_EQ(DoubtOf(NewCommand("own", script)), Doubt::kNone);
  Continue(NewCommand("own", script));
  Ask(NewCommand("own"), kAliceAndBob);
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNarrowerBefore);
}

TEST_F(NotedQuestions, AScriptMeansOnlyItsSessionsQuestionsToThisCouncil) {
  Ask(NewCommand("other"), kAlice);
  Ask(NewCommand("own"), kAlice, /*is_answered=*/true, "work");
  Ask(NewCommand("own"), kAliceAndBob);
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNone);
}

TEST_F(NotedQuestions, AnEarlierQuestionWithoutReceiversCountsUnlessItIsUnrestricted) {
  for (const char* council : {"", "home"}) {
    Ask(NewCommand("own"), {}, /*is_answered=*/false, council);
    log_.back().is_unrestricted = true;
    Ask(NewCommand("own"), kAliceAndBob);
    EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNone);
    Ask(NewCommand("own"), {}, /*is_answered=*/false, council);
    Ask(NewCommand("own"), kAliceAndBob);
    EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNarrowerBefore);
    Continue(NewCommand("own"));
  }
}

TEST_F(NotedQuestions, ALostLogCountsForEachScriptThatCanHaveAskedBefore) {
  log_ = {LostQuestions(NewCommand("here-1"))};
  const ProcessKey later_script = NewCommand("here-2").self;
  const auto doubt_after_answer = [&](const char* session, ProcessKey parent, NewWords words) {
    Ask(NewCommand(session, parent), kAliceAndBob);
    found_ = {"home", *log_.back().answer, kAliceAndBob};
    return DoubtOf(NewCommand(session, parent), words);
  };
  EXPECT_EQ(doubt_after_answer("here-2", kScript, NewWords::kOfScript), Doubt::kNarrowerBefore);
  EXPECT_EQ(doubt_after_answer("here-2", later_script, NewWords::kOfScript), Doubt::kNone);
  EXPECT_EQ(doubt_after_answer("rebooted-2", kScript, NewWords::kOfScript), Doubt::kNone);
  log_ = {LostQuestions({})};
  EXPECT_EQ(doubt_after_answer("here-2", kScript, NewWords::kOfScript), Doubt::kNone);
  EXPECT_EQ(doubt_after_answer("here-2", kScript, NewWords::kOfPerson), Doubt::kNarrowerAnywhere);
}

TEST_F(NotedQuestions, APersonCanMeanAQuestionOfAnotherSessionUntilAnyConfirmation) {
  Ask(NewCommand("other"), kAlice);
  Ask(NewCommand("third"), kAliceAndBob);
  Ask(NewCommand("own"), kAliceAndBob);
  EXPECT_EQ(DoubtOf(NewCommand("own"), NewWords::kOfPerson), Doubt::kNarrowerAnywhere);
  EXPECT_EQ(DoubtOf(NewCommand("own"), NewWords::kNoneOrAddressed), Doubt::kNone);
  Continue(NewCommand("third"));
  EXPECT_EQ(DoubtOf(NewCommand("own"), NewWords::kOfPerson), Doubt::kNone);
}

TEST_F(NotedQuestions, APersonCanMeanAQuestionToAnotherCouncil) {
  Ask(NewCommand("own"), kAliceAndBob, /*is_answered=*/true, "work");
  Ask(NewCommand("own"), kAliceAndBob);
  EXPECT_EQ(DoubtOf(NewCommand("own"), NewWords::kOfPerson), Doubt::kNarrowerAnywhere);
  Continue(NewCommand("own"));
  EXPECT_EQ(DoubtOf(NewCommand("own"), NewWords::kOfPerson), Doubt::kNone);
}

TEST_F(NotedQuestions, AShellThatBecomesItsLastCommandRemainsTheParent) {
  Ask(NewCommand("own", kScript), kAlice);
  const CommandOrigin replaced{"own", kShell, kScript};
  EXPECT_EQ(DoubtOf(replaced), Doubt::kNone);
  Ask(replaced, kAlice);
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kOtherParent);
}

TEST_F(NotedQuestions, APipelineKeepsItsOrder) {
  Ask(NewCommand("own"), kAliceAndBob);
  const CommandOrigin first = NewCommand("own"), second = NewCommand("own");
  Ask(second, {}, /*is_answered=*/false);
  EXPECT_EQ(DoubtOf(first), Doubt::kNone);
  Ask(first, kAlice);
  EXPECT_EQ(DoubtOf(second), Doubt::kNone);
  EXPECT_EQ(DoubtOf(NewCommand("own")), Doubt::kNoAnswer);
}

TEST_F(NotedQuestions, AShortenedLogKeepsEachDoubtOfAnOpenSession) {
  const auto is_open = [](const NotedQuestion& one) { return one.origin.session != "closed"; };
  const std::vector<std::string> sessions = {"own", "other", "closed"};
  const std::vector<MemberList> rare = {kAlice, {}};
  int doubts = 0, certainties = 0;
  for (uint32_t seed = 0; seed < 200; ++seed) {
    std::mt19937 lot(seed);
    log_.clear();
    for (size_t i = 0; i < 2 * kRecentQuestions; ++i) {
      const CommandOrigin origin = NewCommand(sessions[lot() % sessions.size()]);
      AddQuestion({.id = origin.self.pid,
                   .origin = origin,
                   .council = lot() % 9 == 0 ? "work" : "home",
                   .receivers = lot() % 150 == 0 ? rare[lot() % rare.size()] : kAliceAndBob,
                   .is_confirmed = lot() % 300 == 0,
                   .is_unrestricted = lot() % 3 == 0},
                  log_);
    }
    Ask(NewCommand("own"), kAliceAndBob);
    const Doubt of_script = DoubtOf(NewCommand("own"));
    const Doubt of_person = DoubtOf(NewCommand("own"), NewWords::kOfPerson);
    DropRedundantQuestions(is_open, log_);
    EXPECT_EQ(DoubtOf(NewCommand("own")), of_script) << seed;
    EXPECT_EQ(DoubtOf(NewCommand("own"), NewWords::kOfPerson), of_person) << seed;
    EXPECT_LT(log_.size(), kRecentQuestions + 30) << seed;
    ++(of_script == Doubt::kNone ? certainties : doubts);
  }
  EXPECT_GT(std::min(doubts, certainties), 40);
}

TEST_F(NotedQuestions, ClosedSessionsLeaveOneOldQuestionOfEachKind) {
  Ask(NewCommand("first"), kAlice);
  for (size_t i = 0; i < 2 * kRecentQuestions; ++i) {
    AddQuestion({i + 2, NewCommand(std::to_string(i)), "home", kAliceAndBob}, log_);
  }
  DropRedundantQuestions([](const NotedQuestion&) { return false; }, log_);
  EXPECT_EQ(log_.size(), kRecentQuestions + 1);
  EXPECT_EQ(log_.front().receivers, kAlice);
}

TEST_F(NotedQuestions, ACutLogIsDamaged) {
  Ask(NewCommand("own"), kAlice);
  Ask(NewCommand("own"), kAlice);
  const std::string whole = EncodeQuestionLog(log_);
  for (size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(DecodeQuestionLog(whole.substr(0, size)).has_value()) << size;
  }
}

}  // namespace
}  // namespace decentd
