#include "tools/decentctl/review/earlier_rounds.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/questions/client/round_fetch.h"
#include "tools/decentctl/review/review.h"

namespace decentd::review {
namespace {

constexpr char kContextRecord[] = "context";

// A member with another model or server has another name. Each release can have other prompts.
std::string ReviewersOf(const OnlineSetup& setup, const Query& query) {
  const Roster roster = setup.roster->Chosen(query.members);
  std::set<std::string> members;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    roster.panel(phase).ForEach([&](NodeIndex index) {
      const RosterNode& node = roster.node(index);
      members.insert(Concat(static_cast<int>(phase), " ", node.name, " ", node.model_family));
    });
  }
  std::error_code error;
  const std::string council = std::filesystem::canonical(setup.roster_file, error);
  return Concat(DECENTD_VERSION, "\n", council, "\n", Join(members, "\n"));
}

}  // namespace

SharedProof FetchReview(const OnlineSetup& setup, const RoundId& round) {
  std::set<size_t> distrusted;
  auto fetched = FetchChecked(setup.clients, 0, round, setup.TrustedFor(round), distrusted,
                              [](const std::string&) {});
  auto* found = std::get_if<FetchedBundle>(&fetched);
  if (found == nullptr || !found->bundle.authenticated || !found->bundle.query.review)
    return nullptr;
  return std::make_shared<CheckedBundle>(std::move(found->bundle));
}

void ForgetRounds(const std::set<std::string>& rounds) {
  if (rounds.empty()) return;
  const auto is_forgotten = [&](const std::string& round) { return rounds.contains(round); };
  for (const Records& records : Records::OfAllOwners(kRoundRecords)) {
    for (const std::string& name : records.Names()) {
      if (std::ranges::any_of(TextsIn(records.Read(name), "rounds"), is_forgotten))
        records.Remove(name);
    }
  }
}

bool IsComplete(const CheckedBundle& proof) {
  return proof.aggregate && std::ranges::none_of(FindingsOf(proof).members, &Reviewer::missing);
}

EarlierRounds::EarlierRounds(const OnlineSetup& setup, const Query& query, const Division& division)
    : setup_(setup), division_(division), records_(kRoundRecords, ReviewersOf(setup, query)) {
  records_.RemoveOld();
}

// Begins with a piece, so that Candidates opens few records.
std::string EarlierRounds::NameOf(const Task& task) const {
  return Concat(task.part.front()->id, "-", division_.QuestionId(task.part, task.extent));
}

std::vector<Task> EarlierRounds::Candidates(Extent extent) const {
  std::map<std::string, const Piece*> pieces;
  for (const Piece& piece : division_.pieces()) pieces[piece.id] = &piece;
  std::vector<std::string> names = records_.Names();
  std::ranges::sort(names);
  std::vector<Task> tasks;
  for (const std::string& name : names) {
    if (!pieces.contains(name.substr(0, name.find('-')))) continue;
    Task task{{}, extent};
    for (const std::string& id : TextsIn(records_.Read(name), "pieces")) {
      if (pieces.contains(id)) task.part.push_back(pieces.at(id));
    }
    if (!task.part.empty() && NameOf(task) == name) tasks.push_back(std::move(task));
  }
  std::ranges::stable_sort(tasks, std::greater(), [](const Task& one) { return one.part.size(); });
  return tasks;
}

bool EarlierRounds::Recall(Task& task, uint32_t committee) const {
  Task found{task.part, task.extent};
  for (const std::string& hex : TextsIn(records_.Read(NameOf(task)), "rounds")) {
    const std::optional<Digest> id = Digest::FromHex(hex);
    if (!id || found.is_running()) return false;
    found.rounds.push_back(RoundId{*id});
    if (IsRunning(found.rounds.back())) continue;
    found.proofs.push_back(Fetch(found.rounds.back(), task, committee));
    if (!found.proofs.back()) return false;
  }
  if (found.rounds.empty()) return false;
  if (!found.is_running() && !IsComplete(*found.proofs.back())) return false;
  task = std::move(found);
  return true;
}

bool EarlierRounds::IsRunning(const RoundId& round) const {
  const auto state = AskInTurn<RoundSummary>(
      setup_.clients, [&](const CouncilClient& client) { return client.GetRound(round); });
  return state.ok() && state->state == RoundSummary::State::kRunning && !state->cancelled &&
         !state->expired && state->obstacle.code.empty();
}

SharedProof EarlierRounds::Fetch(const RoundId& round, const Task& task, uint32_t committee) const {
  const SharedProof proof = FetchReview(setup_, round);
  if (!proof) return nullptr;
  const Query& query = proof->query;
  const auto has_read = [&](Extent extent) {
    return query.messages.back().content == division_.Material(task.part, extent);
  };
  if (query.committee != committee) return nullptr;
  if (!has_read(task.extent) && !has_read(Extent::kFunctions)) return nullptr;
  return proof;
}

absl::Status EarlierRounds::Record(const Task& task) const {
  Json record = {{kReceiversAreStored, true}};
  for (const Piece* piece : task.part) record["pieces"].push_back(piece->id);
  for (const RoundId& round : task.rounds) record["rounds"].push_back(round.Hex());
  return records_.Write(NameOf(task), record);
}

std::optional<uint64_t> EarlierRounds::TooManyBytes() const {
  return CountAt(records_.Read(kContextRecord), {"too_many_bytes"});
}

void EarlierRounds::SetTooManyBytes(std::optional<uint64_t> bytes) const {
  records_.Remove(kContextRecord);
  if (bytes) records_.Write(kContextRecord, {{"too_many_bytes", *bytes}}).IgnoreError();
}

void RememberParts(const std::vector<Task>& tasks) {
  if (tasks.size() < 2) return;
  std::string pieces;
  Json record = {{"unix_ms", absl::ToUnixMillis(absl::Now())}};
  for (const Task& task : tasks) {
    for (const Piece* piece : task.part) pieces += piece->id;
    for (const RoundId& round : task.rounds) record["rounds"].push_back(round.Hex());
    const Json round = task.rounds.empty() ? Json() : Json(task.rounds.back().Hex());
    record["parts"].push_back({{"round_id", round}, {"files", PathsOf(task.part)}});
  }
  const Records reviews("parts");
  reviews.RemoveOld();
  if (!tasks.front().rounds.empty()) pieces += tasks.front().rounds.front().Hex();
  reviews.Write(Sha256(pieces).Hex(), record).IgnoreError();
}

Json OtherParts(const RoundId& round) {
  const Records reviews("parts");
  Json latest, others = Json::array();
  for (const std::string& name : reviews.Names()) {
    Json record = reviews.Read(name);
    if (std::ranges::count(TextsIn(record, "rounds"), round.Hex()) == 0) continue;
    if (CountAt(record, {"unix_ms"}) > CountAt(latest, {"unix_ms"})) latest = std::move(record);
  }
  for (const Json& part : ItemsAt(latest, {"parts"})) {
    if (TextAt(part, {"round_id"}) != round.Hex()) others.push_back(part);
  }
  return others;
}

}  // namespace decentd::review
