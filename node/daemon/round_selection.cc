#include "node/daemon/round_selection.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "node/base/text/text.h"
#include "node/codec/peer_codec.h"
#include "node/core/nonce_marks.h"
#include "node/core/second_pass.h"
#include "node/daemon/conversation_links.h"
#include "node/daemon/round_cache.h"
#include "node/proof/checked_before_storing.h"
#include "node/questions/asking/conversation_digests.h"
#include "node/questions/asking/sought_text.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/records.h"
#include "node/runtime/database/seat_table.h"
#include "node/runtime/database/stored_query.h"
#include "node/runtime/database/texts.h"
#include "storage/keyspace.h"

namespace decentd::selection {
namespace {

// The council's rounds or the local rounds of one roster.
struct Shelf {
  Roster roster;
  std::string keyspace;
  bool local = false;
};

// A round that a shelf lists. Its opening is unknown while the index lacks it.
struct Listed {
  const Shelf* shelf;
  RoundId round;
  int64_t finished_unix_ms = 0;  // 0 if it is open
  std::optional<Digest> opening{};
};

struct Opened {
  StoredQuery stored;
  std::optional<CheckedBundle> proof{};  // empty if the round is open
};

absl::Status ErrorOfRound(const RoundId& round, const absl::Status& status) {
  if (absl::IsNotFound(status)) return status;
  return absl::DataLossError(Concat("cannot read ", ShortName(round), ": ", MessageOf(status),
                                    "; see 'decentctl db check'"));
}

class Selector {
 public:
  explicit Selector(const SelectionSources& sources) : sources_(sources) {}

  absl::Status ListAll() {
    const auto seats = seat_table::Read(sources_.store);
    if (!seats.ok()) return seats.status();
    for (const SeatRecord& seat : *seats) {
      shelves_.push_back({seat.roster, seat.keyspace});
      shelves_.push_back({seat.roster, seat_table::TwinKeyspaceOf(seat.keyspace), /*local=*/true});
    }
    absl::Status status;
    for (const Shelf& shelf : shelves_) status.Update(List(shelf));
    return status;
  }

  absl::Status AddContaining(const SoughtText& text) {
    for (const Listed& one : listed_) {
      const absl::StatusOr<bool> has_it = Contains(one, text);
      absl::Status status = has_it.status();
      if (has_it.value_or(false)) status = Select(one);
      if (!status.ok() && !absl::IsNotFound(status)) return status;
    }
    return absl::OkStatus();
  }

  using Group = std::set<RoundId> (ConversationLinks::*)(const RoundId&) const;

  absl::Status AddNamed(const std::string& id, Group group) {
    absl::Status status;
    for (const Shelf& shelf : shelves_) status.Update(AddTombstones(shelf, id));
    for (const Listed& one : listed_) {
      if (!status.ok() || !one.round.Hex().starts_with(id)) continue;
      named_.insert(one.round);
      if (!selected_.contains({one.round, one.shelf})) status = AddGroup(one, group);
    }
    return status;
  }

  Selection Result() && {
    Selection result{.named = {named_.begin(), named_.end()},
                     .without_text = std::move(tombstones_)};
    for (auto& [key, round] : selected_) {
      similar_.erase(round.round);
      result.rounds.push_back(std::move(round));
    }
    result.similar = similar_.size();
    return result;
  }

 private:
  Keyspace StoreOf(const Shelf& shelf) const { return {sources_.store, shelf.keyspace}; }

  // The journals come first, so a round that finishes meanwhile appears at least once.
  absl::Status List(const Shelf& shelf) {
    const Keyspace store = StoreOf(shelf);
    std::set<RoundId> open;
    if (absl::Status status = journal::AddOpenRounds(store, open); !status.ok()) return status;
    for (std::string from;;) {
      const auto page =
          round_cache::ReadPage(store, from, round_cache::kEnd, /*with_tallies=*/false);
      if (!page.ok()) return page.status();
      for (const round_cache::Entry& entry : page->rounds) {
        Listed& one = listed_.emplace_back(Listed{&shelf, round_cache::RoundAt(entry.position),
                                                  round_cache::TimeAt(entry.position)});
        if (entry.indexed()) one.opening = round_cache::Origin::Decode(entry.origin).opening;
        open.erase(one.round);
      }
      if (page->last) break;
      from = page->next;
    }
    for (const RoundId& round : open) listed_.push_back({&shelf, round});
    const auto evidence = records::Evidence(store);
    if (!evidence.ok()) return evidence.status();
    for (const StoredEvidence& one : *evidence) with_evidence_.insert(one.round);
    return absl::OkStatus();
  }

  // NOT_FOUND if the round is gone by now.
  absl::StatusOr<Opened> Open(const Listed& one) const {
    const Keyspace store = StoreOf(*one.shelf);
    absl::StatusOr<StoredQuery> stored = ReadStoredQuery(store, one.round);
    if (!stored.ok()) return ErrorOfRound(one.round, stored.status());
    const absl::StatusOr<std::string> bytes = archive::ReadBundle(store, one.round);
    if (absl::IsNotFound(bytes.status())) return Opened{*std::move(stored)};
    absl::StatusOr<CheckedBundle> proof =
        bytes.ok() ? VerifyBundleOrLocal(*bytes, nullptr, CheckedBeforeStoring()) : bytes.status();
    if (!proof.ok()) return ErrorOfRound(one.round, proof.status());
    return Opened{*std::move(stored), *std::move(proof)};
  }

  // Most proofs lack the text in all their bytes, so they need no decoding.
  absl::StatusOr<bool> Contains(const Listed& one, const SoughtText& text) const {
    const Keyspace store = StoreOf(*one.shelf);
    const absl::StatusOr<std::string> bytes = archive::ReadBundle(store, one.round);
    if (bytes.ok() && !text.IsIn(*bytes)) return false;
    const absl::StatusOr<Opened> opened = Open(one);
    if (!opened.ok()) return opened.status();
    if (opened->proof) return text.IsIn(*opened->proof);
    bool found = text.IsIn(opened->stored.query);
    const std::string journal = keys::OfRound(keys::kJournal, one.round);
    const absl::Status status =
        store.Scan(journal, PrefixEnd(journal), false, [&](auto /*key*/, std::string_view record) {
          found |= text.IsIn(record);
          return !found;
        });
    if (!status.ok()) return status;
    return found;
  }

  absl::Status Select(const Listed& one) {
    const absl::StatusOr<Opened> opened = Open(one);
    if (!opened.ok()) return opened.status();
    selected_[{one.round, one.shelf}] = Describe(one, *opened);
    return absl::OkStatus();
  }

  SelectedRound Describe(const Listed& one, const Opened& opened) const {
    const Query& query = opened.stored.query;
    const Shelf& shelf = *one.shelf;
    SelectedRound round{{shelf.roster.cluster_id(), one.round, query.expiry_unix_ms, shelf.local},
                        opened.stored.started_unix_ms,
                        QuestionForLists(query),
                        CountTurns(AskedMessages(query)),
                        IsCheck(query)};
    round.must_end_first =
        !opened.proof && !shelf.local && sources_.own_nodes.IsShared(shelf.roster);
    round.is_row = IsTableRow(query);
    round.has_evidence = with_evidence_.contains(one.round);
    round.messages = DigestsOf(AskedMessages(query)).asked;
    for (const RosterNode& node : shelf.roster.nodes()) {
      const bool is_asked =
          query.members.empty() || std::ranges::count(query.members, node.name) > 0;
      if (is_asked && !node.model_family.empty()) round.models.push_back(node.model_family);
    }
    return round;
  }

  // The node has no text of these rounds, but its files can, and a peer can still send a record.
  absl::Status AddTombstones(const Shelf& shelf, const std::string& id) {
    const auto add = [&](std::string_view key, std::string_view value) {
      const RoundId round = keys::RoundOf(key).value_or(RoundId{});
      if (round.Hex().starts_with(id)) {
        named_.insert(round);
        tombstones_.push_back(
            {shelf.roster.cluster_id(), round, round_cache::TimeAt(value), shelf.local});
      }
      return true;
    };
    return StoreOf(shelf).Scan(keys::kTombstone, PrefixEnd(keys::kTombstone), false, add);
  }

  absl::Status AddGroup(const Listed& named, Group group) {
    const absl::StatusOr<Opened> first = Open(named);
    if (!first.ok()) return absl::IsNotFound(first.status()) ? absl::OkStatus() : first.status();
    const PublicKey signer = first->stored.query.client_key;
    const Digest opening = OpeningOf(AskedMessages(first->stored.query));
    std::vector<const Listed*> candidates;
    std::vector<RoundId> ids;
    for (const Listed& one : listed_) {
      if (one.opening.value_or(opening) != opening) continue;
      candidates.push_back(&one);
      ids.push_back(one.round);
    }
    absl::StatusOr<KeysOfRounds> keys = sources_.keys_of(signer, ids);
    if (!keys.ok()) return keys.status();

    ConversationLinks links;
    std::vector<std::pair<const Shelf*, SelectedRound>> linked;
    for (const Listed* one : candidates) {
      const absl::StatusOr<Opened> opened = Open(*one);
      if (absl::IsNotFound(opened.status())) continue;
      if (!opened.ok()) return opened.status();
      const Query& query = opened->stored.query;
      if (OpeningOf(AskedMessages(query)) != opening) continue;
      similar_.insert(one->round);
      if (query.client_key != signer || (*keys)[one->round] != (*keys)[named.round]) continue;
      links.Add(one->round, query, opened->proof ? &*opened->proof : nullptr,
                {opened->stored.started_unix_ms, one->finished_unix_ms});
      linked.emplace_back(one->shelf, Describe(*one, *opened));
    }
    const std::set<RoundId> members = (links.*group)(named.round);
    for (auto& [shelf, round] : linked) {
      if (members.contains(round.round)) selected_[{round.round, shelf}] = round;
    }
    return absl::OkStatus();
  }

  const SelectionSources& sources_;
  std::vector<Shelf> shelves_;
  std::vector<Listed> listed_;
  std::vector<RoundToDelete> tombstones_;
  std::set<RoundId> with_evidence_, named_, similar_;
  std::map<std::pair<RoundId, const Shelf*>, SelectedRound> selected_;
};

}  // namespace
}  // namespace decentd::selection

namespace decentd {

absl::StatusOr<Selection> SelectRounds(const SelectionSources& sources, const DeletionWish& wish) {
  if (wish.ids.empty() == IsBlank(wish.containing)) {
    return InvalidArgument("expected either ids or a text");
  }
  selection::Selector selector(sources);
  absl::Status status = selector.ListAll();
  if (status.ok() && wish.ids.empty()) status = selector.AddContaining(SoughtText(wish.containing));
  for (const std::string& id : wish.ids) {
    if (status.ok()) status = selector.AddNamed(id, &ConversationLinks::ConversationOf);
  }
  if (!status.ok()) return status;
  return std::move(selector).Result();
}

absl::StatusOr<std::vector<RoundId>> PassesOfRound(const SelectionSources& sources,
                                                   const RoundId& round) {
  selection::Selector selector(sources);
  absl::Status status = selector.ListAll();
  if (status.ok()) status = selector.AddNamed(round.Hex(), &ConversationLinks::PassesOf);
  if (!status.ok()) return status;
  std::vector<RoundId> passes;
  for (const SelectedRound& one : std::move(selector).Result().rounds) {
    if (one.round != round) passes.push_back(one.round);
  }
  passes.push_back(round);
  return passes;
}

}  // namespace decentd
