#include "node/council/signed_query.h"

#include <unistd.h>

#include <algorithm>

#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "absl/time/time.h"
#include "node/codec/peer_codec.h"
#include "node/core/limits.h"

namespace decentd {

absl::StatusOr<Envelope> SignNewQuery(Query query, const Signer& client, const Digest& cluster_id,
                                      std::chrono::milliseconds timeout, const Roster* roster) {
  if (const auto needed = roster != nullptr ? FitToRoster(query, *roster) : std::nullopt) {
    return absl::InvalidArgumentError(NeedsNewerRoster(*needed));
  }
  for (const Tool& tool : query.offer.tools) {
    if (tool.prose_arguments.size() <= limits::kMaxProseArguments) continue;
    return absl::InvalidArgumentError(absl::StrCat(
        "the tool ", tool.name, " has more than ", limits::kMaxProseArguments, " prose_arguments"));
  }
  query.client_key = client.public_key();
  const size_t kept = query.nonce.size() <= limits::kNonceBytes / 2 ? query.nonce.size() : 0;
  query.nonce.resize(limits::kNonceBytes);
  if (getentropy(query.nonce.data() + kept, query.nonce.size() - kept) != 0) {
    return absl::InternalError("the system provides no random numbers");
  }
  absl::Duration lifetime = absl::FromChrono(timeout);
  if (roster != nullptr) {
    // A tenth is left for clocks that differ.
    const uint64_t longest = roster->parameters().longest_lifetime_ms / 10 * 9;
    lifetime = std::min(lifetime, absl::Milliseconds(longest));
  }
  query.expiry_unix_ms = absl::ToUnixMillis(absl::Now() + lifetime);
  Envelope envelope = SignQuery(client, cluster_id, query);
  query = {};
  const size_t max_bytes = roster != nullptr ? roster->max_query_bytes() : limits::kMaxQueryBytes;
  if (envelope.body.size() > max_bytes) {
    return absl::OutOfRangeError(absl::StrCat("the conversation is too long: ",
                                              envelope.body.size(), " bytes, the limit is ",
                                              max_bytes));
  }
  if (!DecodeQuery(envelope.body)) {
    return absl::InvalidArgumentError(
        "nodes would reject this question: expected UTF-8 text, temperature from 0 to 2, top_p "
        "from 0 to 1 and max_tokens of at least 1");
  }
  return envelope;
}

}  // namespace decentd
