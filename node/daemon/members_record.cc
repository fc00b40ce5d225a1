#include "node/daemon/members_record.h"

#include <optional>
#include <utility>
#include <vector>

#include "absl/time/clock.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "node/text/text.h"
#include "storage/keyspace.h"

namespace decentd::members {
namespace {

using TallyClock = std::chrono::steady_clock;

constexpr size_t kRoundsPerPage = 1024;  // limits the memory, and the work that a crash loses
constexpr std::chrono::milliseconds kReaderPatience{200};
constexpr std::chrono::seconds kStoreNewEvery{5};
// Finds the tallies of discarded rounds, and rounds that ended while the clock was set back.
constexpr std::chrono::hours kCheckAllEvery{1};

// The node verified each record before it stored it, and the store has checksums.
class CheckedBeforeStoring final : public SignatureScheme {
 public:
  bool Verify(const PublicKey&, std::string_view, const Digest&, std::string_view,
              std::string_view) const override {
    return true;
  }
};

// A position is a key of keys::kByTime or keys::kTally without its prefix.
struct TallyPage {
  struct Entry {
    std::string position;
    std::string tally{};  // empty if the store has none
  };
  std::vector<Entry> rounds;
  std::vector<std::string> orphans;  // the positions of tallies without a round
  std::string next;                  // the first position after this page
  bool last = true;
};

absl::StatusOr<TallyPage> ReadTallyPage(const Store& store, const std::string& from) {
  TallyPage page;
  absl::Status status =
      store.Scan(Concat(keys::kByTime, from), PrefixEnd(keys::kByTime), false,
                 [&](std::string_view key, std::string_view) {
                   page.rounds.push_back({std::string(key.substr(keys::kByTime.size()))});
                   return page.rounds.size() < kRoundsPerPage;
                 });
  if (!status.ok()) return status;
  page.last = page.rounds.size() < kRoundsPerPage;
  page.next = page.rounds.empty() ? from : page.rounds.back().position + '\0';
  auto round = page.rounds.begin();
  status = store.Scan(Concat(keys::kTally, from),
                      page.last ? PrefixEnd(keys::kTally) : Concat(keys::kTally, page.next), false,
                      [&](std::string_view key, std::string_view value) {
                        key.remove_prefix(keys::kTally.size());
                        while (round != page.rounds.end() && round->position < key) ++round;
                        if (round != page.rounds.end() && round->position == key) {
                          round->tally = value;
                        } else {
                          page.orphans.emplace_back(key);
                        }
                        return true;
                      });
  if (!status.ok()) return status;
  return page;
}

constexpr size_t kTimeBytes = 8;

// The encoded tally. A damaged proof has one too, so that it is read only once. No value if the
// round was discarded meanwhile.
absl::StatusOr<std::optional<std::string>> DeriveTally(const Store& store,
                                                       const std::string& position) {
  const std::optional<Digest> round =
      Digest::FromBytes(std::string_view(position).substr(std::min(position.size(), kTimeBytes)));
  if (!round) return EncodeTally({});
  const absl::StatusOr<std::string> bundle = archive::ReadBundle(store, RoundId{*round});
  if (!bundle.ok()) {
    if (absl::IsNotFound(store.Get(Concat(keys::kByTime, position)).status())) return std::nullopt;
    const bool damaged = absl::IsNotFound(bundle.status()) || absl::IsDataLoss(bundle.status()) ||
                         absl::IsInvalidArgument(bundle.status());
    if (!damaged) return bundle.status();
    return EncodeTally({});
  }
  const auto proof = VerifyBundle(*bundle, nullptr, 0, CheckedBeforeStoring());
  return EncodeTally(proof.ok() ? TallyOf(*proof) : Tally{});
}

absl::Status AddTallies(const Store& store, Table& table, TallyClock::duration& patience) {
  for (std::string from;;) {
    absl::StatusOr<TallyPage> page = ReadTallyPage(store, from);
    if (!page.ok()) return page.status();
    for (auto& [position, bytes] : page->rounds) {
      std::optional<Tally> tally = DecodeTally(bytes);
      if (!tally && patience.count() > 0) {
        const auto start = TallyClock::now();
        auto derived = DeriveTally(store, position);
        patience -= TallyClock::now() - start;
        if (!derived.ok()) return derived.status();
        if (!*derived) continue;
        bytes = **std::move(derived);
        tally = DecodeTally(bytes);
      }
      const uint64_t finished =
          keys::FromBigEndian(std::string_view(position).substr(0, kTimeBytes));
      tally ? table.AddRound(static_cast<int64_t>(finished), *tally) : table.AddUncounted();
    }
    if (page->last) return absl::OkStatus();
    from = page->next;
  }
}

absl::Status StoreTalliesOfRoster(Store& store, std::string& cursor, const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const absl::StatusOr<TallyPage> page = ReadTallyPage(store, cursor);
    if (!page.ok()) return page.status();
    WriteBatch writes;
    for (const std::string& position : page->orphans) writes.Delete(Concat(keys::kTally, position));
    for (const auto& [position, bytes] : page->rounds) {
      if (stop.stop_requested()) return absl::OkStatus();
      if (DecodeTally(bytes)) continue;
      auto derived = DeriveTally(store, position);
      if (!derived.ok()) return derived.status();
      if (*derived) writes.Put(Concat(keys::kTally, position), **std::move(derived));
    }
    if (!writes.empty()) {
      if (absl::Status status = store.WriteSynced(writes); !status.ok()) return status;
    }
    cursor = page->next;
    if (page->last) break;
  }
  return absl::OkStatus();
}

}  // namespace

absl::StatusOr<Table> ReadTable(Store& store, int64_t now_unix_ms,
                                std::chrono::milliseconds patience) {
  const auto keyspaces = seat_table::Keyspaces(store);
  if (!keyspaces.ok()) return keyspaces.status();
  Table table(now_unix_ms);
  TallyClock::duration left = patience;
  for (const std::string& prefix : *keyspaces) {
    const absl::Status status = AddTallies(Keyspace(store, prefix), table, left);
    if (!status.ok()) return status;
  }
  return table;
}

absl::Status StoreTallies(Store& store, Cursors& cursors, const std::stop_token& stop) {
  const auto keyspaces = seat_table::Keyspaces(store);
  if (!keyspaces.ok()) return keyspaces.status();
  for (const std::string& prefix : *keyspaces) {
    Keyspace keyspace(store, prefix);
    absl::Status status = StoreTalliesOfRoster(keyspace, cursors[prefix], stop);
    if (!status.ok()) return status;
  }
  return absl::OkStatus();
}

Record::Record(Store& store, std::function<void(const std::string&)> warn)
    : store_(store),
      warn_(std::move(warn)),
      thread_([this](const std::stop_token& stop) { Run(stop); }) {}

absl::StatusOr<Table> Record::Read() {
  absl::StatusOr<Table> table = ReadTable(store_, absl::ToUnixMillis(absl::Now()), kReaderPatience);
  if (table.ok() && table->uncounted() > 0) {
    const std::lock_guard lock(mutex_);
    behind_ = true;
    changed_.notify_one();
  }
  return table;
}

void Record::Run(const std::stop_token& stop) {
  Cursors cursors;
  auto checked_all = TallyClock::now();
  for (bool failing = false; !stop.stop_requested();) {
    const absl::Status status = StoreTallies(store_, cursors, stop);
    if (!status.ok() && !failing) {
      warn_(Concat("cannot store the members' counts, will retry: ", status.message()));
    }
    failing = !status.ok();
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, stop, kStoreNewEvery, [&] { return behind_ && !failing; });
    if (std::exchange(behind_, false) || TallyClock::now() - checked_all >= kCheckAllEvery) {
      cursors.clear();
      checked_all = TallyClock::now();
    }
  }
}

}  // namespace decentd::members
