#include "node/daemon/notice.h"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "node/config/card.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/text/text.h"

namespace decentd {
namespace {

constexpr std::string_view kNoticeDomain = "notice";
constexpr size_t kNoticeSignatureBytes = 64;
constexpr std::array<std::string_view, 4> kNoticeKinds = {"addresses", "proposal", "approval",
                                                          "switched"};

std::string_view TakeLine(std::string_view& text) {
  const std::string_view line = text.substr(0, text.find('\n'));
  text.remove_prefix(std::min(text.size(), line.size() + 1));
  return line;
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
  const std::string body =
      Concat(kNoticeKinds[static_cast<size_t>(kind)], "\n", signer.public_key().Hex(), "\n",
             cluster_id.Hex(), "\n", sequence, "\n", payload);
  return body + signer.Sign(kNoticeDomain, cluster_id, body);
}

std::optional<SignedNotice> PeekNotice(std::string_view bytes) {
  std::string_view rest = bytes;
  const auto kind = std::ranges::find(kNoticeKinds, TakeLine(rest));
  const std::optional<PublicKey> author = PublicKey::FromHex(TakeLine(rest));
  const std::optional<Digest> cluster_id = Digest::FromHex(TakeLine(rest));
  SignedNotice notice;
  if (kind == kNoticeKinds.end() || !author || !cluster_id ||
      !ParseNumber(TakeLine(rest), notice.sequence)) {
    return std::nullopt;
  }
  notice.slot = {static_cast<NoticeKind>(kind - kNoticeKinds.begin()), *author, *cluster_id};
  notice.bytes = bytes;
  return notice;
}

absl::StatusOr<SignedNotice> ReadNotice(std::string bytes) {
  const size_t size = bytes.size() - std::min(bytes.size(), kNoticeSignatureBytes);
  const std::string_view body(bytes.data(), size);
  std::string_view payload = body;
  const auto kind = std::ranges::find(kNoticeKinds, TakeLine(payload));
  const std::optional<PublicKey> author = PublicKey::FromHex(TakeLine(payload));
  const std::optional<Digest> cluster_id = Digest::FromHex(TakeLine(payload));
  SignedNotice notice;
  if (!author || !cluster_id || !ParseNumber(TakeLine(payload), notice.sequence) ||
      !Ed25519Scheme().Verify(*author, kNoticeDomain, *cluster_id, body,
                              std::string_view(bytes).substr(size))) {
    return InvalidArgument("the notice has a wrong form or signature");
  }
  if (kind == kNoticeKinds.end()) return absl::UnimplementedError("unknown kind of notice");
  notice.slot = {static_cast<NoticeKind>(kind - kNoticeKinds.begin()), *author, *cluster_id};
  if (notice.slot.kind == NoticeKind::kAddresses && !payload.empty()) {
    RosterNode node;
    node.name = "author";
    for (std::string_view address : Split(payload, ',')) node.addresses.emplace_back(address);
    if (absl::Status status = CheckNodeFields(node); !status.ok()) return status;
    notice.addresses = std::move(node.addresses);
  } else if (absl::StatusOr<Roster> roster = StorableRoster(payload); roster.ok()) {
    notice.roster = *std::move(roster);
  }
  notice.bytes = std::move(bytes);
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
