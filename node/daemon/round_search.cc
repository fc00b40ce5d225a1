#include "node/daemon/round_search.h"

#include <algorithm>
#include <functional>
#include <set>
#include <utility>

#include "node/base/text/text.h"
#include "node/daemon/round_cache.h"
#include "node/daemon/round_lines.h"
#include "node/daemon/search_words.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd::round_cache {
namespace {

constexpr size_t kMinSearchedIdDigits = 8;  // shorter numbers would match ids by chance
constexpr size_t kMaxStep = 1000;           // rounds

// Goes back in growing steps, until no older round can change the page.
struct Search {
  Council& council;
  Store& store;
  const RoundFilter& filter;
  std::vector<std::string> keyspaces;
  std::chrono::nanoseconds patience;
  std::string wanted = SearchWords(filter.search);
  FoundRounds found{};

  // A round that the client may read.
  struct Seen {
    Origin origin;
    bool matches = false;
  };
  using Step = std::map<std::string, Seen, std::greater<>>;  // by position

  bool MayRead(const RoundId& round) const { return !filter.only || filter.only->contains(round); }

  bool Matches(const RoundId& round, int64_t unix_ms, bool has_words) const {
    return unix_ms >= filter.since_unix_ms &&
           (filter.id_prefix.empty() || round.Hex().starts_with(filter.id_prefix)) &&
           (filter.search.empty() || has_words ||
            (wanted.size() >= kMinSearchedIdDigits && round.Hex().starts_with(wanted)));
  }

  absl::Status ReadStep(const Store& roster, std::string from, const std::string& to, Step& step) {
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
        const RoundId round = RoundAt(entry.position);
        if (!MayRead(round)) continue;
        const bool matches = Matches(round, TimeAt(entry.position), hits.contains(entry.position));
        step.emplace(std::move(entry.position), Seen{Origin::Decode(entry.origin), matches});
      }
      if (page->last) return absl::OkStatus();
      from = page->next;
    }
  }

  absl::Status AddLine(RoundLines::Line line) {
    const absl::StatusOr<RoundSummary> round = council.GetRound(RoundAt(line.position));
    if (absl::IsNotFound(round.status())) return absl::OkStatus();  // discarded meanwhile
    if (!round.ok()) return round.status();
    std::erase_if(found.rounds, [&](const RoundSummary& open) { return open.id == round->id; });
    if (found.rounds.size() >= filter.limit) return absl::OkStatus();
    found.rounds.push_back(*round);
    if (line.run.kind == kConversationKind) {
      line.run.question = council.GetRound(line.first).value_or(*round).question;
    }
    if (!line.run.id.empty()) found.runs[round->id] = std::move(line.run);
    return absl::OkStatus();
  }

  // The latest position from which one keyspace has `count` rounds before `to`. Empty if each has
  // fewer.
  absl::StatusOr<std::string> PositionBefore(const std::string& to, size_t count) const {
    std::string newest;
    for (const std::string& prefix : keyspaces) {
      const std::string list = Concat(prefix, keys::kByTime);
      size_t seen = 0;
      const absl::Status status =
          store.Scan(list, list + to, true, [&](std::string_view key, auto) {
            if (++seen == count) newest = std::max(newest, std::string(key.substr(list.size())));
            return seen < count;
          });
      if (!status.ok()) return status;
    }
    return newest;
  }

  // A line can have rounds on both sides of `after`, so such a list begins at the newest round.
  absl::Status AddFinished(const std::string& after) {
    RoundLines lines(filter, after);
    std::string to = filter.fold || !filter.run.empty() ? std::string(kEnd) : after;
    for (size_t count = filter.limit; !lines.IsPageComplete();
         count = std::min(4 * count, kMaxStep)) {
      const absl::StatusOr<std::string> from = PositionBefore(to, count);
      absl::Status status = from.status();
      Step step;
      for (const std::string& prefix : keyspaces) {
        if (status.ok()) status = ReadStep(Keyspace(store, prefix), *from, to, step);
      }
      if (!status.ok()) return status;
      for (const auto& [position, seen] : step) lines.Add(position, seen.origin, seen.matches);
      to = *from;
      lines.Reach(to);
    }
    absl::Status status;
    for (RoundLines::Line& line : lines.Page()) status.Update(AddLine(std::move(line)));
    return status;
  }

  absl::Status AddAll() {
    const auto latest =
        council.ListRounds(filter.limit + council.Status().rounds_open, filter.after);
    if (!latest.ok()) return latest.status();
    for (const RoundSummary& round : *latest) {
      if (round.finished_unix_ms != 0 || found.rounds.size() >= filter.limit) break;
      if (round.local && filter.without_local) continue;
      const bool has_words = HasSearchWords(SearchWords(round.question), wanted);
      if (filter.run.empty() && MayRead(round.id) &&
          Matches(round.id, round.started_unix_ms, has_words)) {
        found.rounds.push_back(round);
      }
    }
    std::string after(kEnd);
    if (filter.after) {
      const absl::StatusOr<RoundSummary> last = council.GetRound(*filter.after);
      if (!last.ok()) return last.status();
      if (last->finished_unix_ms != 0) {
        after = keys::ByTime(last->finished_unix_ms, last->id, "");
      }
    }
    return AddFinished(after);
  }
};

}  // namespace
}  // namespace decentd::round_cache

namespace decentd {
namespace {

// The round that began last, or after its deletion the newest finished one.
absl::StatusOr<std::string> LastRoundIn(const Store& shelf) {
  absl::StatusOr<std::string> last = shelf.Get(keys::kLastRound);
  const RoundId round{Digest::FromHex(last.value_or("")).value_or(Digest{})};
  if (!archive::IsDeleted(shelf, round)) return last;
  const auto newest = archive::ReadSummaries(shelf, 1, std::nullopt);
  if (!newest.ok() || newest->empty()) return absl::NotFoundError("no round is left");
  return Digest::FromBytes(newest->front().round_id()).value_or(Digest{}).Hex();
}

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
    const auto of_seat = LastRoundIn(Keyspace(store, seat));
    const auto of_twin = LastRoundIn(Keyspace(store, seat_table::TwinKeyspaceOf(seat)));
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
