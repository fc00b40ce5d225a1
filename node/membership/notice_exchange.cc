#include "node/membership/notice_exchange.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/earlier_rosters.h"
#include "node/config/roster_file.h"
#include "node/runtime/database/keys.h"
#include "node/transport/link_options.h"

namespace decentd {
namespace {

// A full queue drops a notice without ending the link.
constexpr int64_t kRepeatNoticesMs = 10 * 60'000;

std::string StoreKeyOf(const NoticeSlot& slot) {
  return Concat(keys::kNotice, static_cast<int>(slot.kind), slot.author.View(),
                slot.cluster_id.View());
}

// Holds this node's addresses in a roster file that it could not update.
std::string OutdatedAddressesKey() { return Concat(keys::kNotice, "file"); }

std::vector<std::string> AddressesIn(const Roster& roster, const PublicKey& member) {
  const std::optional<NodeIndex> index = roster.FindKey(member);
  return index ? roster.node(*index).addresses : std::vector<std::string>();
}

}  // namespace

NoticeExchange::NoticeExchange(ChangingNode node) : node_(std::move(node)), board_(node_.notices) {
  const absl::Status status =
      node_.store.Scan(keys::kNotice, PrefixEnd(keys::kNotice), false,
                       [&](std::string_view, std::string_view value) {
                         absl::StatusOr<SignedNotice> notice = ReadNotice(std::string(value));
                         if (notice.ok()) board_.Offer(*std::move(notice), /*is_news=*/false);
                         return true;
                       });
  if (!status.ok()) node_.logger.warn("cannot read the notices: {}", MessageOf(status));
}

absl::Status NoticeExchange::Publish(NoticeKind kind, const Digest& cluster_id,
                                     std::string_view payload) {
  const NoticeSlot slot{kind, node_.identity.public_key(), cluster_id};
  const NoticePtr last = board_.Find(slot);
  // The clock continues the sequence after a lost database.
  const uint64_t sequence =
      std::max(static_cast<uint64_t>(node_.seats.Clock().unix_ms), last ? last->sequence + 1 : 0);
  absl::StatusOr<SignedNotice> notice =
      ReadNotice(SignNotice(node_.identity, kind, cluster_id, sequence, payload));
  if (!notice.ok()) return notice.status();
  if (notice->bytes.size() > kMaxNoticeBytes) {
    return InvalidArgument("the roster is too large for the links (limit ", kMaxNoticeBytes,
                           " bytes); use 'decentctl roster adopt'");
  }
  WriteBatch writes;
  writes.Put(StoreKeyOf(slot), notice->bytes);
  if (absl::Status status = node_.store.WriteSynced(writes); !status.ok()) return status;
  board_.Offer(*std::move(notice), /*is_news=*/true);
  return absl::OkStatus();
}

absl::Status NoticeExchange::MoveSelf(const std::vector<std::string>& addresses) {
  const PublicKey& self = node_.identity.public_key();
  const std::string& file = node_.roster_file;
  if (absl::Status status = MoveInSeats(self, addresses); !status.ok()) return status;
  WriteBatch writes;
  const absl::Status written = WriteAddresses(file, self, addresses);
  if (!written.ok()) {
    node_.logger.warn("cannot put this node's addresses into {}: {}; edit it yourself", file,
                      MessageOf(written));
  }
  if (const absl::StatusOr<Roster> left = LoadRoster(file); !written.ok() && left.ok()) {
    writes.Put(OutdatedAddressesKey(), Join(AddressesIn(*left, self), ","));
  } else {
    writes.Delete(OutdatedAddressesKey());
  }
  if (absl::Status status = node_.store.WriteSynced(writes); !status.ok()) return status;
  return Publish(NoticeKind::kAddresses, {}, Join(addresses, ","));
}

NoticePtr NoticeExchange::OwnAddresses() const {
  return board_.Find({NoticeKind::kAddresses, node_.identity.public_key(), {}});
}

void NoticeExchange::Announce(const Roster& roster) {
  const NoticePtr own = OwnAddresses();
  if (!own) return;
  const std::vector<std::string> addresses = AddressesIn(roster, own->slot.author);
  if (addresses == own->addresses) return;
  if (const absl::Status status = MoveSelf(addresses); !status.ok()) {
    node_.logger.warn("cannot announce this node's addresses: {}", MessageOf(status));
  }
}

void NoticeExchange::Resume() {
  const NoticePtr own = OwnAddresses();
  if (!own) return;
  const Roster present = node_.seats.present();
  const absl::StatusOr<std::string> outdated = node_.store.Get(OutdatedAddressesKey());
  if (outdated.ok() && *outdated == Join(AddressesIn(present, own->slot.author), ",")) {
    unstored_.insert(own->slot);  // the first Step applies it again
    return;
  }
  Announce(present);
}

absl::Status NoticeExchange::MoveInSeats(const PublicKey& member,
                                         const std::vector<std::string>& addresses) {
  absl::Status status;
  std::vector<Roster> moved;
  for (const ServedRoster& one : node_.seats.View()) {
    const std::optional<NodeIndex> index = one.roster.FindKey(member);
    if (!index || one.roster.node(*index).addresses == addresses) continue;
    std::vector<RosterNode> nodes = one.roster.nodes();
    nodes[index->value].addresses = addresses;
    absl::StatusOr<Roster> roster = MakeRoster(one.roster.epoch(), nodes, one.roster.parameters());
    if (!roster.ok()) return roster.status();
    moved.push_back(*std::move(roster));
  }
  for (const Roster& roster : moved) status.Update(node_.seats.Adopt(roster).status());
  return status;
}

void NoticeExchange::Step(int64_t monotonic_ms) {
  const NoticeBoard::News news = board_.TakeNews(monotonic_ms);
  // After the news, so that it has the seats of all new links.
  const std::vector<ServedRoster> served = node_.seats.View();
  const bool repeat = monotonic_ms >= next_repeat_ms_;
  if (repeat) next_repeat_ms_ = monotonic_ms + kRepeatNoticesMs;
  unstored_.insert(news.changed.begin(), news.changed.end());
  if (repeat || !news.changed.empty()) Keep(served);
  for (const ServedRoster& one : served) Send(one.roster, news, repeat);
}

// The roster file decides the addresses at a start. An address is therefore stored last: until
// then, it is news again when a peer repeats it.
void NoticeExchange::Keep(const std::vector<ServedRoster>& served) {
  WriteBatch writes;
  std::vector<NoticePtr> waiting;
  for (const NoticePtr& notice : board_.All()) {
    const auto has = [&](const ServedRoster& one) { return notice->slot.BelongsTo(one.roster); };
    if (std::ranges::none_of(served, has)) {
      board_.Erase(notice->slot);
      writes.Delete(StoreKeyOf(notice->slot));
    } else if (unstored_.contains(notice->slot)) {
      waiting.push_back(notice);
    }
  }
  const auto apply = [&](const NoticePtr& notice, bool report) {
    if (notice->slot.kind == NoticeKind::kAddresses) {
      // The links also follow if the file is read-only.
      const PublicKey& member = notice->slot.author;
      absl::Status status = MoveInSeats(member, notice->addresses);
      status.Update(WriteAddresses(node_.roster_file, member, notice->addresses));
      if (!status.ok() && report) {
        node_.logger.warn("cannot keep the new address of the member with the key {}: {}",
                          member.Hex(), MessageOf(status));
      }
      if (!status.ok()) return false;
      if (member == node_.identity.public_key()) writes.Delete(OutdatedAddressesKey());
    }
    writes.Put(StoreKeyOf(notice->slot), notice->bytes);
    return true;
  };
  // Twice, because a member can take the address that another one leaves.
  std::vector<NoticePtr> failed = waiting;
  for (const bool report : {false, true}) {
    std::erase_if(failed, [&](const NoticePtr& notice) { return apply(notice, report); });
  }
  const absl::Status status = writes.empty() ? absl::OkStatus() : node_.store.WriteSynced(writes);
  if (!status.ok()) node_.logger.warn("cannot store notices: {}", MessageOf(status));
  unstored_.clear();
  for (const NoticePtr& notice : status.ok() ? failed : waiting) unstored_.insert(notice->slot);
}

void NoticeExchange::Send(const Roster& roster, const NoticeBoard::News& news,
                          bool everything) const {
  for (const NoticePtr& notice : board_.All()) {
    if (!notice->slot.BelongsTo(roster)) continue;
    const bool to_all = everything || news.changed.contains(notice->slot);
    for (NodeIndex peer{0}; peer.value < roster.n(); ++peer.value) {
      if (to_all || news.linked.contains({roster.cluster_id(), peer})) {
        node_.seats.SendNotice(roster, peer, notice->bytes);
      }
    }
  }
}

}  // namespace decentd
