#include "node/membership/notice.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/proof/notice_form.h"

namespace decentd {
namespace {

constexpr std::array<std::string_view, 4> kNoticeKinds = {"addresses", "proposal", "approval",
                                                          "switched"};

std::optional<SignedNotice> OfKnownKind(const NoticeForm& form, std::string_view bytes) {
  const auto kind = std::ranges::find(kNoticeKinds, form.kind);
  if (kind == kNoticeKinds.end()) return std::nullopt;
  return SignedNotice{
      {static_cast<NoticeKind>(kind - kNoticeKinds.begin()), form.author, form.cluster_id},
      form.sequence,
      std::string(bytes)};
}

}  // namespace

bool NoticeSlot::BelongsTo(const Roster& roster) const {
  return roster.FindKey(author) &&
         cluster_id == (kind == NoticeKind::kAddresses ? Digest{} : roster.cluster_id());
}

bool SignedNotice::Replaces(const SignedNotice& other) const {
  return std::tie(sequence, bytes) > std::tie(other.sequence, other.bytes);
}

std::string SignNotice(const Signer& signer, NoticeKind kind, const Digest& cluster_id,
                       uint64_t sequence, std::string_view payload) {
  return NoticeForm::Sign(signer, kNoticeKinds[static_cast<size_t>(kind)], cluster_id, sequence,
                          payload);
}

std::optional<SignedNotice> PeekNotice(std::string_view bytes) {
  const std::optional<NoticeForm> form = NoticeForm::Parse(bytes);
  return form ? OfKnownKind(*form, bytes) : std::nullopt;
}

absl::StatusOr<SignedNotice> ReadNotice(std::string_view bytes) {
  const std::optional<NoticeForm> form = NoticeForm::Parse(bytes);
  if (!form || !form->Verify()) return InvalidArgument("the notice has a wrong form or signature");
  std::optional<SignedNotice> known = OfKnownKind(*form, bytes);
  if (!known) return absl::UnimplementedError("unknown kind of notice");
  SignedNotice notice = *std::move(known);
  const std::string_view payload = form->payload;
  if (notice.slot.kind == NoticeKind::kAddresses && !payload.empty()) {
    RosterNode node;
    node.name = "author";
    for (std::string_view address : Split(payload, ',')) node.addresses.emplace_back(address);
    if (absl::Status status = CheckNodeFields(node); !status.ok()) return status;
    notice.addresses = std::move(node.addresses);
  } else if (absl::StatusOr<Roster> roster = StorableRoster(payload); roster.ok()) {
    notice.roster = *std::move(roster);
  }
  return notice;
}

absl::StatusOr<Roster> StorableRoster(std::string_view line) {
  absl::StatusOr<Roster> roster = ParseRosterLine(line);
  if (!roster.ok()) return roster;
  for (const RosterNode& node : roster->nodes()) {
    if (absl::Status status = CheckNodeFields(node); !status.ok()) return status;
  }
  const absl::StatusOr<Roster> stored = ParseRoster(RenderRoster(*roster), "the roster");
  if (!stored.ok()) return stored.status();
  if (stored->cluster_id() == roster->cluster_id()) return roster;
  return InvalidArgument("a roster file cannot hold this roster");
}

}  // namespace decentd
