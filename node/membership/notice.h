// The signed statements of members about the roster (SPEC.md, "Notices"). Pure, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/signer.h"
#include "node/core/roster.h"

namespace decentd {

enum class NoticeKind : uint8_t {
  kAddresses,  // separated by commas. They belong to the key, so the cluster_id is zero.
  kProposal,   // the line of a later roster, or empty if it is withdrawn
  kApproval,   // the line too, so that a proposal outlives its withdrawal
  kSwitched,   // the author starts no more rounds under the previous roster
};

// A node keeps only the newest notice of each slot. This bounds what a member can store in others.
struct NoticeSlot {
  NoticeKind kind = NoticeKind::kAddresses;
  PublicKey author{};
  Digest cluster_id{};

  friend auto operator<=>(const NoticeSlot&, const NoticeSlot&) = default;
  // Whether the notice travels on the links of this roster.
  bool BelongsTo(const Roster& roster) const;
};

struct SignedNotice {
  NoticeSlot slot{};
  uint64_t sequence = 0;
  std::string bytes{};
  std::vector<std::string> addresses{};
  std::optional<Roster> roster{};

  // A total order, so that nodes converge even if the author signs one sequence twice.
  bool Replaces(const SignedNotice& other) const;
};

std::string SignNotice(const Signer& signer, NoticeKind kind, const Digest& cluster_id,
                       uint64_t sequence, std::string_view payload);

// The slot, sequence and bytes of a known kind, without any check of signature and payload.
std::optional<SignedNotice> PeekNotice(std::string_view bytes);

// UNIMPLEMENTED for a kind of a later release. INVALID_ARGUMENT for a wrong form or signature. A
// roster that this release cannot read or write is left out, as in a withdrawal.
absl::StatusOr<SignedNotice> ReadNotice(std::string_view bytes);

// The roster of a line, if roster.yaml can hold it.
absl::StatusOr<Roster> StorableRoster(std::string_view line);

}  // namespace decentd
