#include "node/questions/report/members_table.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace decentd::members {
namespace {

constexpr int64_t kMsPerDay = 24 * 60 * 60 * 1000;

// The page and the terminal print these texts, so that each column has one definition.
constexpr std::pair<const char*, const char*> kDefinitions[] = {
    {"rounds", "The round asked the member for an answer or for scores."},
    {"score", "The mean of the points, from 0 to 20, that the other judges gave its answers."},
    {"won", "It had rivals, and its result won and was not withheld; equal results all win."},
    {"outvoted", "Most members shared one result, and the judges noted another one for it."},
    {"alone", "It stated a result, and none of the other answers was found to have this result."},
    {"overruled", "The winner was not found to have its result, or was withheld."},
    {"objected", "Its judge found a fault in the winning answer."},
    {"missing", "Its answer or its scores were needed, but were late or failed."},
    {"changed", "The result or its delivery would differ without this member."},
    {"check_won", "In a check, its own answer had the result that the judges ranked first."},
    {"check_alone", "In a check, no other member was found to have its result."},
    {"time",
     "The mean time of its model for one answer, without its node's queue, as the member reports "
     "it."},
    {"cost", "The estimate that the member reports for its answers and scores."},
};
constexpr char kCaution[] =
    "Wins are not truth: they show what the members and their judges preferred. To measure "
    "correct answers, run 'decentctl evaluate'.";

void PutUsage(const Counts& counts, Json& json) {
  json["prompt_tokens"] = counts[kPromptTokens];
  json["completion_tokens"] = counts[kCompletionTokens];
  json["cost_usd"] = nullptr;
  if (counts[kPricedCalls] > 0) json["cost_usd"] = static_cast<double>(counts[kCostMicroUsd]) / 1e6;
  json["unpriced_calls"] = counts[kUnpricedCalls];
}

void PutCounts(const Counts& counts, Json& json) {
  const std::pair<const char*, uint64_t> fields[] = {{"rounds", counts[kRounds]},
                                                     {"missing", counts[kMissing]},
                                                     {"decided", counts[kDecided]},
                                                     {"changed", counts[kChanged]},
                                                     {"answers", counts[kAnswers]},
                                                     {"won", counts[kWon]},
                                                     {"alone", counts[kAlone]},
                                                     {"won_alone", counts[kWonAlone]},
                                                     {"overruled", counts[kAnswers] - counts[kWon]},
                                                     {"sheets", counts[kSheets]},
                                                     {"objected", counts[kObjected]},
                                                     {"not_needed", counts[kNotNeeded]},
                                                     {"check_answers", counts[kCheckAnswers]},
                                                     {"check_won", counts[kCheckWon]},
                                                     {"check_alone", counts[kCheckAlone]},
                                                     {"compared", counts[kCompared]},
                                                     {"outvoted", counts[kOutvoted]}};
  for (const auto& [name, count] : fields) json[name] = count;
  const auto mean = [&](Count sum, Count calls) {
    return counts[calls] == 0 ? Json() : Json(counts[sum] / counts[calls]);
  };
  const Json centi_points = mean(kCentiPoints, kScored);
  json["score"] = centi_points.is_null() ? Json() : Json(centi_points.get<double>() / 100);
  json["mean_answer_ms"] = mean(kAnswerMs, kTimedAnswers);
  json["mean_sheet_ms"] = mean(kSheetMs, kTimedSheets);
  PutUsage(counts, json);
}

// The member that now has the models of this family, preferably the earlier one.
std::optional<NodeIndex> PresentMemberOf(const Roster& present, const std::string& earlier,
                                         const std::string& family) {
  if (family.empty()) return present.FindName(earlier);
  std::optional<NodeIndex> found;
  for (const RosterNode& node : present.nodes()) {
    if (node.model_family != family || !(node.worker || node.evaluator)) continue;
    if (!found || node.name == earlier) found = present.FindName(node.name);
  }
  return found;
}

}  // namespace

// A member that uses one model for both tasks changes both together, also if a round shows only
// one.
void Table::Member::NoteModels(const MemberTally& tally) {
  if (family != tally.family) {
    if (!family.empty() && !tally.family.empty()) answer_model = sheet_model = "";
    family = tally.family;
  }
  const std::string_view answers = tally.answer.model, judges = tally.sheet.model;
  const bool one_model = answer_model == sheet_model;
  const std::string_view named = answers.empty() ? judges : answers;
  if (named.empty()) return;
  if (!answers.empty() || one_model) answer_model = named;
  if (!judges.empty() || one_model) sheet_model = judges.empty() ? answers : judges;
  // The rounds before the first name belong to the first model.
  if (rows.empty() || !rows.back().model.empty() || rows.back().family != family) return;
  const Row unnamed = rows.back();
  rows.pop_back();
  AddTo(std::string(named), unnamed.counts, unnamed.last_unix_ms);
}

void Table::Member::AddTo(const std::string& model, const Counts& counts, int64_t unix_ms) {
  if (counts[kRounds] == 0) return;
  if (const auto row = std::ranges::find(rows, model, &Row::model); row != rows.end()) {
    std::rotate(row, row + 1, rows.end());
  } else {
    rows.push_back({model});
  }
  rows.back().family = family;
  Add(rows.back().counts, counts);
  rows.back().last_unix_ms = std::max(rows.back().last_unix_ms, unix_ms);
  if (rows.size() <= kMaxModels) return;
  Add(others.counts, rows.front().counts);
  others.last_unix_ms = std::max(others.last_unix_ms, rows.front().last_unix_ms);
  rows.erase(rows.begin());
}

void Table::AddRound(int64_t finished_unix_ms, const RoundId& round, const Tally& tally) {
  if (finished_unix_ms >= known_unix_ms_) recent_.Add(finished_unix_ms, round, tally);
  if (tally.disposition != Disposition::kNoAnswer) ++dispositions_[tally.disposition];
  ++(tally.ending == Tally::Ending::kDecided  ? decided_
     : tally.ending == Tally::Ending::kFailed ? failed_
                                              : unreadable_);
  const int64_t day = finished_unix_ms / kMsPerDay;
  for (const MemberTally& one : tally.members) {
    auto found = members_.find(one.name);
    if (found == members_.end()) found = members_.try_emplace(std::string(one.name)).first;
    Member& member = found->second;
    member.NoteModels(one);
    const Counts both = Together(one.answer.counts, one.sheet.counts);
    Add(total_, both);
    if (member.answer_model == member.sheet_model) {
      member.AddTo(member.answer_model, both, finished_unix_ms);
    } else {
      member.AddTo(member.sheet_model, one.sheet.counts, finished_unix_ms);
      member.AddTo(member.answer_model, one.answer.counts, finished_unix_ms);
    }
    if (day > now_unix_ms_ / kMsPerDay - kDays) Add(member.days[day], both);
  }
}

std::vector<Table::ShownRow> Table::RowsOfMembers(const Roster& present) const {
  std::vector<ShownRow> rows;
  for (const auto& [name, member] : members_) {
    for (auto row = member.rows.rbegin(); row != member.rows.rend(); ++row) {
      ShownRow& shown = rows.emplace_back(ShownRow{*row, name});
      const std::optional<NodeIndex> index = PresentMemberOf(present, name, row->family);
      if (!index) continue;
      const RosterNode& node = present.node(*index);
      shown.member = node.name;
      const auto latest = members_.find(node.name);
      const bool moved =
          latest == members_.end() || (!row->family.empty() && !latest->second.family.empty() &&
                                       latest->second.family != row->family);
      if (moved) {
        shown.current = true;  // the member has had no round with this model yet
        continue;
      }
      shown.current = (node.worker && row->model == latest->second.answer_model) ||
                      (node.evaluator && row->model == latest->second.sheet_model);
    }
    if (member.others.counts[kRounds] > 0) rows.push_back({member.others, name, /*others=*/true});
  }
  return rows;
}

Json Table::RowsJson(const Roster& present) const {
  std::vector<ShownRow> rows;
  for (const ShownRow& row : RowsOfMembers(present)) {
    const auto same = std::ranges::find_if(rows, [&](const ShownRow& other) {
      if (row.others || other.others || row.model != other.model) return false;
      if (row.member == other.member) return true;
      return !row.family.empty() && row.family == other.family && !row.current && !other.current;
    });
    if (same == rows.end()) {
      rows.push_back(row);
      continue;
    }
    Add(same->counts, row.counts);
    same->current |= row.current;
    same->last_unix_ms = std::max(same->last_unix_ms, row.last_unix_ms);
  }
  std::ranges::stable_partition(rows, &ShownRow::current);
  Json list = Json::array();
  for (const ShownRow& row : rows) {
    Json& json = list.emplace_back(Json::object());
    json["member"] = row.member;
    json["model"] = OrNull(row.model);
    json["other_models"] = row.others;
    json["current"] = row.current;
    json["last_round_unix_ms"] = row.last_unix_ms;
    PutCounts(row.counts, json);
  }
  return list;
}

Json Table::DaysJson() const {
  Json days = Json::array();
  for (const auto& [name, member] : members_) {
    for (const auto& [day, counts] : member.days) {
      Json& json = days.emplace_back(Json::object());
      json["member"] = name;
      json["day_unix_ms"] = day * kMsPerDay;
      json["rounds"] = counts[kRounds];
      PutUsage(counts, json);
    }
  }
  return days;
}

Json Table::NamedJson(const Roster& present) const {
  Json named = Json::array();
  for (NodeIndex member{0}; member.value < present.n(); ++member.value) {
    const RecentComparisons recent = recent_.Of(present, member, now_unix_ms_);
    if (!recent.named) continue;
    named.push_back({{"member", present.node(member).name}, {"recent", decentd::ToJson(recent)}});
  }
  return named;
}

Json Table::ToJson(const Roster& present) const {
  Json json = Json::object();
  json["object"] = "list";
  json["rounds"] = decided_ + failed_;
  json["failed"] = failed_;
  uint64_t answers = 0;
  for (const auto& [disposition, rounds] : dispositions_) answers += rounds;
  json["answers"] = answers;
  for (const Disposition disposition : kWithheldDispositions) {
    json["withheld"][CauseOfWithholding(disposition)] =
        dispositions_.contains(disposition) ? dispositions_.at(disposition) : 0;
  }
  json["named"] = NamedJson(present);
  json["complete"] = uncounted_ == 0;
  json["uncounted"] = uncounted_;
  json["unreadable"] = unreadable_;
  json["since_unix_ms"] = since_unix_ms_;
  json["rounds_deleted"] = deleted_;
  PutUsage(total_, json["total"]);
  if (total_[kPricedCalls] + total_[kUnpricedCalls] == 0) json["total"]["cost_usd"] = 0.0;
  json["data"] = RowsJson(present);
  json["days"] = DaysJson();
  for (const auto& [column, sentence] : kDefinitions) json["definitions"][column] = sentence;
  json["caution"] = kCaution;
  return json;
}

}  // namespace decentd::members
