// The questions of this node's own clients: accepted, rejected, or deferred until the peers have
// room for them (docs/SPEC.md, section 3).
#include <algorithm>
#include <utility>
#include <variant>

#include "absl/status/status.h"
#include "node/core/query_weight.h"
#include "node/runtime/replica.h"

namespace decentd {
namespace {

// Larger questions begin in their order of arrival, so that none is overtaken for ever.
constexpr size_t kMaxOvertakingBytes = size_t{256} << 10;
// Peers join a round only before its question expires.
constexpr int64_t kTimeToJoinMs = 5'000;

}  // namespace

void Replica::On(input::Submit& in) {
  const RoundId id{in.query.body_digest()};
  if (const auto same = std::ranges::find(deferred_, id, &Deferred::id); same != deferred_.end()) {
    same->tickets.push_back(in.ticket);
    return;
  }
  absl::StatusOr<RoundId> result = id;
  if (!rounds_.contains(id) && !archive_.IsOver(id)) {
    const size_t weight = QueryWeight(in.query);
    if (absl::Status status = MaySubmit(in.query); !status.ok()) {
      result = status;
    } else if (MustDefer(weight, /*first=*/deferred_.empty())) {
      admission_.BeginSponsored(self_, weight);
      deferred_.push_back({id, in.query.envelope(), weight, in.query->expiry_unix_ms, {in.ticket}});
      return;
    } else {
      // Messages of the round may have arrived before its query.
      Join(admission_.TakeWith(in.query, self_), /*sponsor=*/true);
    }
  }
  out_.Then(action::Submitted{in.ticket, std::move(result)});
}

// A round whose question has expired does not count. If no peer has joined it, it stays for days.
bool Replica::MustDefer(size_t weight, bool first) const {
  if (!first && weight > kMaxOvertakingBytes) return true;
  if (!admission_.MayStore(self_, weight, /*own=*/true)) return true;
  if (admission_.SponsoredBytes(self_) + weight <= Admission::kRunningBytes) return false;
  size_t running = weight;
  for (const auto& [id, open] : rounds_) {
    const Verified<Query>& query = open.round.query();
    if (open.sponsor == self_ && query->expiry_unix_ms > now_.unix_ms)
      running += QueryWeight(query);
  }
  return running > Admission::kRunningBytes;
}

void Replica::StartDeferred() {
  for (Deferred& one : std::exchange(deferred_, {})) {
    const bool known = rounds_.contains(one.id) || archive_.IsOver(one.id);
    if (!known && one.expiry_unix_ms < now_.unix_ms + kTimeToJoinMs) {
      Reject(one, absl::ResourceExhaustedError(
                      "the question expired while it waited for other large questions of this "
                      "node; retry later, or ask another node"));
    } else if (!known && MustDefer(one.weight, /*first=*/deferred_.empty())) {
      deferred_.push_back(std::move(one));
    } else {
      admission_.EndSponsored(self_, one.weight);
      const auto query = std::get<Verified<Query>>(verifier_.TrustOwn(*one.query));
      for (const uint64_t ticket : one.tickets) {
        input::Submit again{query, ticket};
        On(again);
      }
    }
  }
}

void Replica::Reject(const Deferred& question, const absl::Status& why) {
  admission_.EndSponsored(self_, question.weight);
  for (const uint64_t ticket : question.tickets) out_.Then(action::Submitted{ticket, why});
}

}  // namespace decentd
