// The rule of a review, with one faulty member and with honest judges that err.
#include "node/core/review.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <random>
#include <string>
#include <vector>

namespace decentd {
namespace {

// Each finding's text is unique.
struct ReviewRound {
  explicit ReviewRound(size_t members) : answers(members), sheets(members) {
    for (Sheet& sheet : sheets) sheet.entries.resize(members);
    for (size_t i = 0; i < members; ++i) answers[i].model = std::string(i + 1, 'm');
  }

  std::string Add(size_t author, const std::vector<FindingScore>& scores,
                  Severity severity = Severity::kMajor) {
    const std::string text = std::to_string(count++);
    answers[author].findings.push_back({severity, text, {"file", 1}});
    for (size_t j = 0; j < sheets.size(); ++j)
      sheets[j].entries[author].findings.push_back(scores[j]);
    return text;
  }

  FindingList List() const {
    std::vector<RosterNode> nodes(answers.size());
    AgreedSets sets;
    for (size_t i = 0; i < nodes.size(); ++i) {
      const NodeIndex node{static_cast<uint16_t>(i)};
      nodes[i].name = std::string(1, static_cast<char>('a' + i));
      nodes[i].key = *PublicKey::FromBytes(Sha256(nodes[i].name).View());
      sets.answers.push_back({node, {}, &answers[i]});
      sets.sheets.push_back({node, {}, &sheets[i]});
    }
    RosterParameters parameters = NewRosterParameters();
    parameters.majority = nodes.size() == 3;
    return ListFindings(Roster(1, nodes, parameters), sets);
  }

  std::vector<Answer> answers;
  std::vector<Sheet> sheets;
  size_t count = 0;
};

class AttackedReview {
 public:
  struct Honest {
    size_t author;
    std::string text;
    std::vector<FindingScore> scores;
  };

  explicit AttackedReview(uint32_t seed) : round(3 + seed % 2), lot_(seed) {
    faulty = Below(round.answers.size());
    for (size_t member = 0; member < round.answers.size(); ++member) {
      for (uint32_t fault = 1; member != faulty && fault <= kFaults; ++fault) {
        if (Below(3) == 0) continue;
        const auto scores = Scores(fault, /*vague=*/false);
        honest.push_back({member, round.Add(member, scores), scores});
      }
    }
    // Copies, inventions, and vague findings that each judge reads differently.
    for (size_t left = Below(3) == 0 ? limits::kMaxFindings : Below(4); left > 0; --left) {
      round.Add(faulty, Scores(1 + Below(2 * kFaults), Below(3) == 0), Severity::kMinor);
    }
    if (Below(10) == 0) round.sheets[faulty].entries[0].findings.emplace_back();
  }

  ReviewRound round;
  size_t faulty = 0;
  std::vector<Honest> honest;

 private:
  static constexpr uint32_t kFaults = 4;

  uint32_t Below(size_t bound) { return static_cast<uint32_t>(lot_() % bound); }

  std::vector<FindingScore> Scores(uint32_t fault, bool vague) {
    std::vector<FindingScore> scores(round.answers.size());
    for (FindingScore& score : scores) {
      score.points = vague || Below(10) == 0 ? Below(21) : 8 + Below(13);
      score.claim = vague || Below(10) == 0 ? Below(kFaults + 1) : fault;
    }
    scores[faulty] = {20 * Below(2), Below(3), "", /*misplaced=*/true};
    return scores;
  }

  std::mt19937 lot_;
};

TEST(Review, AFaultyMemberNeitherRemovesNorFoldsHonestFindings) {
  int shared = 0;
  for (uint32_t seed = 0; seed < 4000; ++seed) {
    SCOPED_TRACE(seed);
    const AttackedReview attack(seed);
    const FindingList list = attack.round.List();
    std::map<std::string, const ListedFinding*> listed;
    for (const ListedFinding& one : list.findings) {
      for (const FindingText& text : one.texts) ASSERT_TRUE(listed.emplace(text.text, &one).second);
    }
    ASSERT_EQ(listed.size(), attack.round.count);
    for (const auto& a : attack.honest) {
      ASSERT_EQ(listed[a.text]->severity, Severity::kMajor);
      ASSERT_EQ(listed[a.text]->place.line, 1u);
      for (const auto& b : attack.honest) {
        bool upheld = a.author < b.author;
        for (size_t j = 0; j < a.scores.size(); ++j) {
          upheld &= j == attack.faulty ||
                    (a.scores[j].claim != 0 && a.scores[j].claim == b.scores[j].claim &&
                     std::min(a.scores[j].points, b.scores[j].points) > kMaxRefutingPoints);
        }
        shared += upheld;
        ASSERT_TRUE(!upheld || listed[a.text]->unfolded || listed[b.text]->unfolded);
      }
    }
  }
  EXPECT_GT(shared, 5000);
}

TEST(Review, AVagueFindingChainsNothing) {
  ReviewRound round(3);
  round.Add(0, {{18, 1}, {18, 2}, {18, 1}});  // the faulty third judge calls all the same
  round.Add(1, {{18, 1}, {18, 1}, {18, 1}});
  round.Add(2, {{18, 2}, {18, 2}, {18, 1}});
  EXPECT_EQ(round.List().findings.size(), 2u);
}

TEST(Review, NeitherRepetitionNorOwnPointsRaiseALoneFinding) {
  ReviewRound round(3);
  for (int i = 0; i < 3; ++i) round.Add(0, {{20, 1}, {20, 1}, {14, 1}});
  round.Add(0, {{20, 2}, {5, 2}, {6, 2}}, Severity::kCritical);
  const FindingList list = round.List();
  ASSERT_EQ(list.findings.size(), 2u);
  for (const ListedFinding& one : list.findings) {
    EXPECT_EQ(one.level, ConfidenceLevel::kLow);
    EXPECT_EQ(one.unfolded, one.severity == Severity::kCritical);
  }
}

TEST(Review, HighNeedsDifferentModelsAndNoRefutation) {
  ReviewRound round(3);
  for (size_t i = 0; i < 3; ++i) round.Add(i, {{18, 1}, {18, 1}, {18, 1}});
  for (size_t i = 0; i < 3; ++i) round.Add(i, {{18, 2}, {18, 2}, {5, 2}});
  EXPECT_EQ(round.List().findings[0].level, ConfidenceLevel::kHigh);
  EXPECT_EQ(round.List().findings[1].level, ConfidenceLevel::kMedium);
  round.answers[0].model = round.answers[1].model;
  EXPECT_EQ(round.List().findings[0].level, ConfidenceLevel::kMedium);
}

TEST(Review, AFindingStaysWithoutAnInventedPlace) {
  ReviewRound round(3);
  round.Add(0, {{18, 1}, {18, 1, "", true}, {18, 1, "", true}});
  EXPECT_EQ(round.List().findings.at(0).place.line, 0u);
}

}  // namespace
}  // namespace decentd
