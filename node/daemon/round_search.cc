#include "node/daemon/round_search.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "absl/time/time.h"
#include "node/base/text/text.h"
#include "node/daemon/round_cache.h"
#include "node/daemon/search_words.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd::round_cache {
namespace {

constexpr size_t kMinSearchedIdDigits = 8;  // shorter numbers would match ids by chance
constexpr size_t kMaxStep = 1024;           // rounds; from this step on, each one is a whole day

// Goes back in growing steps, each within one local day. A run ends with its day, so a full page
// needs no older round.
struct Search {
  Council& council;
  Store& store;
  const RoundFilter& filter;
  std::vector<std::string> keyspaces;
  std::chrono::nanoseconds patience;
  std::string wanted = SearchWords(filter.search);
  absl::TimeZone zone = absl::LocalTimeZone();
  std::string after{kEnd};
  FoundRounds found{};

  using Runs = std::map<std::string, std::string, std::greater<>>;  // by position; empty: none

  absl::CivilDay DayAt(std::string_view position) const {
    return absl::ToCivilDay(absl::FromUnixMillis(TimeAt(position)), zone);
  }
  std::string StartOf(absl::CivilDay day) const {
    const int64_t midnight = absl::ToUnixMillis(absl::FromCivil(day, zone));
    return keys::BigEndian(static_cast<uint64_t>(std::max(midnight, filter.since_unix_ms)));
  }

  bool Matches(const RoundId& round, const std::string& run, bool has_words) const {
    return (!filter.only || filter.only->contains(round)) &&
           (filter.run.empty() || filter.run == run) &&
           (filter.id_prefix.empty() || round.Hex().starts_with(filter.id_prefix)) &&
           (filter.search.empty() || has_words ||
            (wanted.size() >= kMinSearchedIdDigits && round.Hex().starts_with(wanted)));
  }

  absl::Status AddMatches(const Store& roster, std::string from, const std::string& to,
                          Runs& runs) {
    const std::string day = absl::FormatCivilTime(DayAt(from));
    for (;;) {
      absl::StatusOr<Page> page = ReadPage(roster, from, to, /*with_tallies=*/false);
      if (!page.ok()) return page.status();
      std::set<std::string> hits;
      if (!wanted.empty()) {
        absl::Status status =
            roster.Scan(Concat(keys::kWords, from), Concat(keys::kWords, page->next), false,
                        [&](std::string_view key, std::string_view words) {
                          if (HasSearchWords(words, wanted))
                            hits.emplace(key.substr(keys::kWords.size()));
                          return true;
                        });
        if (!status.ok()) return status;
      }
      for (Entry& entry : page->rounds) {
        if (filter.NeedsIndex() && !entry.indexed() && patience.count() > 0) {
          const absl::StatusOr<bool> exists = Derive(roster, entry, &patience);
          if (!exists.ok()) return exists.status();
          if (!*exists) continue;
          if (HasSearchWords(std::exchange(entry.words, {}), wanted)) hits.insert(entry.position);
        }
        found.complete &= entry.indexed() || !filter.NeedsIndex();
        std::string run = entry.indexed() ? entry.origin.substr(kVersion.size()) : "";
        if (!run.empty()) Append(run, "-", day);
        if (Matches(RoundAt(entry.position), run, hits.contains(entry.position))) {
          runs[entry.position] = filter.fold ? run : "";
        }
      }
      if (page->last) return absl::OkStatus();
      from = page->next;
    }
  }

  absl::Status AddMatches(const std::string& from, const std::string& to, Runs& runs) {
    absl::Status status;
    for (const std::string& prefix : keyspaces) {
      status.Update(AddMatches(Keyspace(store, prefix), from, to, runs));
    }
    return status;
  }

  // Lists the rounds in [from, to). If one belongs to a run, moves `from` to the start of its day.
  absl::Status AddStep(std::string& from, const std::string& to) {
    Runs runs;
    absl::Status status = AddMatches(from, to, runs);
    if (std::ranges::any_of(runs, [](const auto& one) { return !one.second.empty(); })) {
      // A run counts the rounds of its whole day, and an earlier page can have listed it.
      const std::string start = std::min(from, StartOf(DayAt(from)));
      status.Update(AddMatches(start, from, runs));
      status.Update(AddMatches(to, std::max(to, StartOf(DayAt(from) + 1)), runs));
      from = start;
    }
    if (!status.ok()) return status;
    std::map<std::string, uint64_t> unlisted;
    for (const auto& [position, run] : runs) ++unlisted[run];
    for (const auto& [position, run] : runs) {
      const uint64_t rounds = run.empty() ? 1 : std::exchange(unlisted[run], 0);
      if (rounds == 0 || position >= to || found.rounds.size() >= filter.limit) continue;
      const absl::StatusOr<RoundSummary> round = council.GetRound(RoundAt(position));
      if (absl::IsNotFound(round.status())) continue;  // discarded meanwhile
      if (!round.ok()) return round.status();
      std::erase_if(found.rounds, [&](const RoundSummary& open) { return open.id == round->id; });
      found.rounds.push_back(*round);
      if (!run.empty()) found.runs[round->id] = {run, run.substr(0, run.find('-')), rounds};
    }
    return absl::OkStatus();
  }

  // The latest position from which one keyspace has `count` rounds in [from, to). Empty if each has
  // fewer.
  absl::StatusOr<std::string> PositionBefore(const std::string& from, const std::string& to,
                                             size_t count) const {
    std::string newest;
    for (const std::string& prefix : keyspaces) {
      const std::string list = Concat(prefix, keys::kByTime);
      size_t seen = 0;
      const absl::Status status =
          store.Scan(list + from, list + to, true, [&](std::string_view key, auto) {
            if (++seen == count) newest = std::max(newest, std::string(key.substr(list.size())));
            return seen < count;
          });
      if (!status.ok()) return status;
    }
    return newest;
  }

  absl::Status AddFinished() {
    const std::string since = keys::BigEndian(static_cast<uint64_t>(filter.since_unix_ms));
    std::string to = after;
    for (size_t step = filter.limit; found.rounds.size() < filter.limit;
         step = std::min(4 * step, kMaxStep)) {
      const absl::StatusOr<std::string> newest = PositionBefore(since, to, 1);
      if (!newest.ok() || newest->empty()) return newest.status();
      const std::string midnight = std::min(*newest, StartOf(DayAt(*newest)));
      const absl::StatusOr<std::string> last =
          step < kMaxStep ? PositionBefore(midnight, to, step) : midnight;
      if (!last.ok()) return last.status();
      std::string from = std::max(midnight, *last);
      if (absl::Status status = AddStep(from, to); !status.ok()) return status;
      to = std::move(from);
    }
    return absl::OkStatus();
  }

  absl::Status AddAll() {
    const auto latest =
        council.ListRounds(filter.limit + council.Status().rounds_open, filter.after);
    if (!latest.ok()) return latest.status();
    for (const RoundSummary& round : *latest) {
      if (round.finished_unix_ms != 0 || found.rounds.size() >= filter.limit) break;
      if (round.local && filter.without_local) continue;
      if (round.started_unix_ms >= filter.since_unix_ms &&
          Matches(round.id, "", HasSearchWords(SearchWords(round.question), wanted))) {
        found.rounds.push_back(round);
      }
    }
    if (filter.after) {
      const absl::StatusOr<RoundSummary> last = council.GetRound(*filter.after);
      if (!last.ok()) return last.status();
      if (last->finished_unix_ms != 0) {
        after = keys::ByTime(last->finished_unix_ms, last->id, "");
      }
    }
    return AddFinished();
  }
};

}  // namespace
}  // namespace decentd::round_cache

namespace decentd {
namespace {

// Times cannot identify the last round, because the clock can have been ahead. They only decide
// between a seat and its twin.
std::optional<std::string> LastRoundOf(Council& council, Store& store, bool without_local) {
  const auto start_of = [&council](const std::string& hex) {
    const RoundId round{Digest::FromHex(hex).value_or(Digest{})};
    return council.GetRound(round).value_or(RoundSummary{}).started_unix_ms;
  };
  std::optional<std::string> last;
  for (const std::string& seat :
       seat_table::Keyspaces(store).value_or(std::vector<std::string>())) {
    const auto of_seat = Keyspace(store, seat).Get(keys::kLastRound);
    const auto of_twin = Keyspace(store, seat_table::TwinKeyspaceOf(seat)).Get(keys::kLastRound);
    if (of_seat.ok()) last = *of_seat;
    if (without_local) continue;
    if (of_twin.ok() && (!of_seat.ok() || start_of(*of_twin) > start_of(*of_seat))) last = *of_twin;
  }
  return last;
}

}  // namespace

absl::StatusOr<FoundRounds> SearchRounds(Council& council, Store& store, const RoundFilter& filter,
                                         std::chrono::nanoseconds patience) {
  const auto keyspaces =
      filter.without_local ? seat_table::Keyspaces(store) : seat_table::KeyspacesWithTwins(store);
  if (!keyspaces.ok()) return keyspaces.status();
  RoundFilter resolved = filter;
  if (filter.id_prefix == "last") {
    resolved.id_prefix =
        LastRoundOf(council, store, filter.without_local).value_or(resolved.id_prefix);
  }
  round_cache::Search search{council, store, resolved, *keyspaces, patience};
  if (absl::Status status = search.AddAll(); !status.ok()) return status;
  return std::move(search.found);
}

std::vector<RoundId> RoundsWithPrefix(Store& store, std::string_view prefix) {
  std::vector<RoundId> rounds;
  const auto add = [&](std::string_view key, std::string_view) {
    if (const std::optional<RoundId> round = keys::RoundOf(key)) rounds.push_back(*round);
    return true;
  };
  const std::string first = Concat(keys::kSummary, prefix);
  for (const std::string& keyspace :
       seat_table::KeyspacesWithTwins(store).value_or(std::vector<std::string>())) {
    Keyspace(store, keyspace).Scan(first, PrefixEnd(first), false, add).IgnoreError();
  }
  return rounds;
}

}  // namespace decentd
