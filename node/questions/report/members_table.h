// Adds up the tallies of many rounds for each member and model: the reply of GET /v1/members.
// Pure, not thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/core/roster.h"
#include "node/proof/members_tally.h"
#include "node/questions/report/json.h"
#include "node/questions/report/recent_rounds.h"

namespace decentd::members {

// The costs by day cover this number of days in UTC, including the present one.
inline constexpr int64_t kDays = 30;

class Table {
 public:
  // `known` can lack the newest rounds. With it, a short period still names the same members.
  explicit Table(int64_t now_unix_ms, int64_t since_unix_ms = 0, RecentRounds known = {})
      : now_unix_ms_(now_unix_ms),
        since_unix_ms_(since_unix_ms),
        known_unix_ms_(known.newest_unix_ms()),
        recent_(std::move(known)) {}
  int64_t since_unix_ms() const { return since_unix_ms_; }

  // Call it for the oldest round first: a missing answer names no model, so it belongs to the model
  // that the member named last.
  void AddRound(int64_t finished_unix_ms, const RoundId& round, const Tally& tally);
  // For a stored round that has no tally yet.
  void AddUncounted() { ++uncounted_; }
  uint64_t uncounted() const { return uncounted_; }
  // The node may have had more rounds in the period.
  void NoteDeleted() { deleted_ = true; }

  // `present`: the roster for new questions.
  Json ToJson(const Roster& present) const;

 private:
  struct Row {
    std::string model{};  // empty: unknown
    Counts counts{};
    int64_t last_unix_ms = 0;
    std::string family{};  // see MemberTally
  };
  struct Member {
    std::string answer_model, sheet_model, family;  // the latest ones
    std::vector<Row> rows;                          // the latest use is last
    Row others;                                     // the models beyond kMaxModels
    std::map<int64_t, Counts> days;

    void NoteModels(const MemberTally& tally);
    void AddTo(const std::string& model, const Counts& counts, int64_t unix_ms);
  };

  struct ShownRow : Row {
    std::string member{};
    bool others = false, current = false;
  };

  std::vector<ShownRow> RowsOfMembers(const Roster& present) const;
  Json RowsJson(const Roster& present) const;
  Json DaysJson() const;
  Json NamedJson(const Roster& present) const;

  int64_t now_unix_ms_, since_unix_ms_, known_unix_ms_;
  RecentRounds recent_;
  std::map<Disposition, uint64_t> dispositions_;
  Counts total_{};
  bool deleted_ = false;
  std::map<std::string, Member, std::less<>> members_;
  uint64_t decided_ = 0, failed_ = 0, unreadable_ = 0, uncounted_ = 0;
};

}  // namespace decentd::members
