#include "node/daemon/round_search.h"

#include <gtest/gtest.h>

#include <random>

#include "absl/time/time.h"
#include "node/base/text/text.h"
#include "node/core/nonce_marks.h"
#include "node/daemon/members_record.h"
#include "node/daemon/search_words.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"
#include "storage/mem_store.h"
#include "tests/api/fake_council.h"
#include "tests/proof/members_rounds.h"

namespace decentd {
namespace {

bool TextHas(std::string_view text, std::string_view words) {
  return HasSearchWords(SearchWords(text), SearchWords(words));
}

TEST(SearchWords, IgnoreCaseAccentsAndForms) {
  using Pairs = std::vector<std::pair<std::string, std::string>>;
  for (const auto& [text, words] : Pairs{{"Straße", "STRASSE"},
                                         {"ΟΔΌΣ", "οδος"},
                                         {"Ёлка", "елка"},
                                         {"İSTANBUL", "istanbul"},
                                         {"ılık", "ILIK"},
                                         {"cafe\u0301", "CAFÉ"},
                                         {"我在东京工作", "东京"},
                                         {"ｶﾞｲﾄﾞ", "ガイド"},
                                         {"서울에서", "서울"},
                                         {"ภาษาไทย", "ไทย"},
                                         {"كِتَاب", "كتاب"},
                                         {"שָׁלוֹם", "שלום"},
                                         {"ﬁ\u00adle", "FILE"},
                                         {"it’s **C++**", "\"c++ it's\""},
                                         {"甲乙丙", "丙\u3000甲"}}) {
    EXPECT_TRUE(TextHas(text, words)) << text;
  }
  for (const auto& [text, words] : Pairs{{"one", "one two"},
                                         {"a b", "ab"},
                                         {"C", "C++"},
                                         {"any", "*"},
                                         {"東の京", "東京"},
                                         {"ガ", "カ"},
                                         {"한", "하"},
                                         {"कुल", "कल"}}) {
    EXPECT_FALSE(TextHas(text, words)) << text;
  }
}

TEST(SearchWords, AnyBytesAroundAWordDoNotHideIt) {
  std::mt19937 random(1);
  for (int i = 0; i < 2000; ++i) {
    std::string noise(random() % 40, '\0');
    for (char& byte : noise) byte = static_cast<char>(random());
    ASSERT_TRUE(IsValidUtf8(SearchWords(noise)));
    ASSERT_TRUE(TextHas(Concat(noise, "Wort", noise), "WORT"));
  }
}

// An invisible character makes a word of ASCII take the way of other scripts.
TEST(SearchWords, AreTheSameWithAndWithoutInvisibleCharacters) {
  const std::vector<std::string> pieces = {"é", "\u0301", "ı", "。", "Ａ", "\xE2", " ", "abcdefgh"};
  std::mt19937 random(1);
  for (int i = 0; i < 2000; ++i) {
    std::string plain, marked;
    for (size_t left = random() % 12; left > 0; --left) {
      const std::string piece = random() % 2 == 0
                                    ? pieces[random() % pieces.size()]
                                    : std::string(1, static_cast<char>(random() % 128));
      plain += piece;
      Append(marked, piece, "\u200B");
    }
    const std::string words = SearchWords(plain);
    ASSERT_EQ(words, SearchWords(marked)) << plain;
    const auto each = Split(words, ' ');
    ASSERT_EQ(std::ranges::adjacent_find(each, std::greater_equal()), each.end()) << words;
  }
}

class RoundSearch : public ::testing::Test {
 protected:
  static constexpr int64_t kHourMs = 3'600'000;
  struct Stored {
    RoundId id;
    int64_t unix_ms;
    std::string run, answer;
  };

  // Two rosters and two runs overlap for several days.
  void SetUp() override {
    WriteBatch seat;
    seat_table::Put({cluster_.roster(), seat_table::KeyspaceOf(1)}, &seat);
    ASSERT_TRUE(store_.WriteSynced(seat).ok());
    for (int64_t hour = 100; hour < 180; hour += 2) {
      const std::string run = std::array{"", "one", "two"}[random_() % 3];
      testing::RoundPlan plan{cluster_.MakeQuery(Concat("Question ", hour))};
      if (!run.empty()) plan.query.nonce.replace(0, 8, NonceOfTableRow(std::nullopt) + run);
      const std::string answer = random_() % 2 == 0 ? "red" : "blue";
      for (int node = 0; node < 4; ++node) {
        plan.answers[node] = {node == 3 ? answer : "green", "model", "stop", {10, 1, 250, 1}};
        plan.points[node] = {18, 18, 18, 2};
      }
      RoundSummary round;
      round.id = testing::RoundOf(plan);
      round.finished_unix_ms = hour * kHourMs;
      council_.AddRound(round.id);
      council_.SetSummary(round);
      store::v1::RoundSummary summary;
      summary.set_finished_unix_ms(round.finished_unix_ms);
      summary.set_expiry_unix_ms(round.finished_unix_ms);
      Keyspace keyspace(store_, seat_table::KeyspaceOf(hour / 2 % 2));
      WriteBatch writes;
      Archive::Open(keyspace)->AddRecord(round.id, summary, 0,
                                         testing::PlannedRound(cluster_, plan).Bytes(), &writes);
      ASSERT_TRUE(keyspace.WriteSynced(writes).ok());
      stored_.insert(stored_.begin(), {round.id, round.finished_unix_ms, run, answer});
    }
  }

  void Index() {
    members::Cursors cursors;
    ASSERT_TRUE(members::StoreTallies(store_, cursors).ok());
  }

  using Lines = std::vector<std::pair<RoundId, uint64_t>>;
  Lines Expected(const RoundFilter& filter) const {
    Lines lines;
    std::map<std::string, size_t> line_of;
    for (const Stored& one : stored_) {
      if (one.unix_ms < filter.since_unix_ms || !one.answer.starts_with(filter.search)) continue;
      const std::string day =
          absl::FormatTime("%F", absl::FromUnixMillis(one.unix_ms), absl::LocalTimeZone());
      const auto [line, fresh] = line_of.emplace(
          filter.fold && !one.run.empty() ? one.run + day : one.id.Hex(), lines.size());
      if (fresh) lines.emplace_back(one.id, 0);
      ++lines[line->second].second;
    }
    return lines;
  }
  Lines AllPages(RoundFilter filter, std::chrono::hours patience = {}) {
    for (Lines lines;; filter.after = lines.back().first) {
      FoundRounds page = SearchRounds(council_, store_, filter, patience).value();
      EXPECT_TRUE(page.complete);
      for (const RoundSummary& round : page.rounds) {
        lines.emplace_back(round.id, std::max<uint64_t>(page.runs[round.id].rounds, 1));
      }
      if (page.rounds.size() < filter.limit || lines.size() > stored_.size()) return lines;
    }
  }

  const testing::TestCluster cluster_{
      4, 1, [](auto&, RosterParameters& rules) { rules = NewRosterParameters(); }};
  std::mt19937 random_{2};
  MemStore store_;
  FakeCouncil council_;
  std::vector<Stored> stored_;  // newest first
};

TEST_F(RoundSearch, PagesOfAnyFilterListEachLineOnce) {
  Index();
  for (int i = 0; i < 100; ++i) {
    const RoundFilter filter{.limit = 1 + random_() % 9,
                             .search = std::array{"", "red", "blu"}[random_() % 3],
                             .since_unix_ms = static_cast<int64_t>(random_() % 190) * kHourMs,
                             .fold = i % 2 == 0};
    ASSERT_EQ(AllPages(filter), Expected(filter)) << i;
  }
}

TEST_F(RoundSearch, RoundsWithoutAnEntryAreReadOrReported) {
  const RoundFilter filter{.search = "red", .fold = true};
  EXPECT_FALSE(SearchRounds(council_, store_, filter, {})->complete);
  EXPECT_EQ(AllPages(filter, std::chrono::hours(1)), Expected(filter));
  EXPECT_EQ(AllPages({.id_prefix = stored_[30].id.Hex().substr(0, 6)}),
            (Lines{{stored_[30].id, 1}}));
}

TEST_F(RoundSearch, RetentionDeletesTheWordsAndMarksTheCostOfItsPeriod) {
  Index();
  const std::string key = keys::ByTime(stored_.back().unix_ms, stored_.back().id, keys::kWords);
  ASSERT_TRUE(store_.Get(key).ok());
  WriteBatch writes;
  Archive::Open(store_)->Retain({.rounds = 19}, 200 * kHourMs, &writes);
  ASSERT_TRUE(store_.WriteSynced(writes).ok());
  EXPECT_FALSE(store_.Get(key).ok());
  for (const auto& [hour, rounds] : {std::pair{100, 39}, {101, 39}, {170, 5}, {190, 0}}) {
    Json reply = members::ReadTable(store_, 0, {}, hour * kHourMs)->ToJson(cluster_.roster());
    EXPECT_EQ(reply["rounds_deleted"], hour == 100);
    EXPECT_EQ(reply["total"]["cost_usd"], rounds / 1000.0);
    EXPECT_EQ(reply["total"]["unpriced_calls"], 4 * rounds);  // the judges
  }
}

}  // namespace
}  // namespace decentd
