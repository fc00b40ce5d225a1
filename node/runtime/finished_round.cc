#include "node/runtime/finished_round.h"

#include <algorithm>
#include <utility>

#include "node/core/check.h"
#include "node/core/nonce_marks.h"
#include "node/proof/causes.h"
#include "node/proof/history/leaf.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/split_record.h"
#include "node/runtime/database/texts.h"
#include "node/runtime/round_event.h"

namespace decentd {
namespace {

constexpr int64_t kSignersClockAheadMs = 5 * 60'000;  // at most, as between honest nodes

}  // namespace

CertifiedRound CertifiedRound::Of(const CheckedBundle& proof) {
  SlotSet answers;
  if (proof.input) {
    for (const auto& one : proof.input->answers) answers.emplace_back(one.author, one.digest);
  }
  return {.id = proof.round,
          .cluster_id = proof.roster.cluster_id(),
          .query = proof.query,
          .verdict = proof.verdict,
          .answers = std::move(answers),
          .bundle = *DecodeBundle(proof.bytes)};
}

void StoreFinishedRound(CertifiedRound round, const LocalFacts& local, Archive& archive,
                        WriteBatch& writes) {
  const Verdict& verdict = round.verdict;
  store::v1::RoundSummary summary;
  summary.set_round_id(std::string(round.id.digest.View()));
  summary.set_started_unix_ms(local.started_unix_ms);
  summary.set_finished_unix_ms(local.finished_unix_ms);
  summary.set_expiry_unix_ms(round.query.expiry_unix_ms);
  summary.set_question(QuestionForLists(round.query));
  summary.set_sponsor(local.sponsor);
  summary.set_outcome(static_cast<uint32_t>(verdict.outcome));
  summary.set_answers(verdict.answer_count);
  summary.set_sheets(verdict.sheet_count);
  if (verdict.outcome == Outcome::kDecided) {
    for (const auto& [author, digest] : round.answers) {
      if (digest == verdict.winner) summary.set_winner(author.value);
    }
  }
  for (const RoundEvent& event : local.events) *summary.add_events() = ToStored(event);

  std::string record;
  if (local.root) {
    summary.set_bytes_in_parts(round.bundle.query->body.size());
    record = split_record::Encode(std::move(round.bundle), *local.root);
    summary.set_bundle_bytes(split_record::BundleBytes(record) + summary.bytes_in_parts());
  } else {
    record = EncodeBundle(round.bundle);
    summary.set_bundle_bytes(record.size());
  }
  archive.AddRecord(round.id, summary, round.query.expiry_unix_ms, std::move(record), &writes);
  if (round.query.local) return;  // peers read the log

  // An audit explains a discarded proof by the time of its leaf, so both have the same time.
  const history::Leaf leaf{.cluster_id = round.cluster_id,
                           .round = round.id,
                           .unix_ms = local.finished_unix_ms,
                           .expiry_unix_ms = round.query.expiry_unix_ms,
                           .verdict = verdict.Encode()};
  writes.Put(keys::OfPart(keys::kQueued, leaf.Id()), leaf.Encode());
}

int64_t TimeOfMissedRound(const Query& query, const Roster& roster, int64_t arrival_unix_ms) {
  const auto lifetime_ms = static_cast<int64_t>(roster.parameters().longest_lifetime_ms);
  const std::optional<int64_t> stated = SigningMs(query, lifetime_ms);
  const bool possible = stated && *stated <= arrival_unix_ms + kSignersClockAheadMs;
  const int64_t asked = possible ? *stated : query.expiry_unix_ms - lifetime_ms;
  return std::max<int64_t>(std::min(asked, arrival_unix_ms), 1);  // 0 means "not finished"
}

Notice OutcomeNotice(const CheckedBundle& proof) {
  if (proof.verdict.outcome == Outcome::kDecided) return {.type = Notice::Type::kDecided};
  return {.type = Notice::Type::kFailed, .detail = std::string(OutcomeName(proof.verdict.outcome))};
}

Notice CertifiedNotice(const CheckedBundle& proof) {
  Notice certified{.type = Notice::Type::kCertified};
  if (proof.verdict.outcome != Outcome::kDecided) {
    const Phase failed = FailedPhase(proof.verdict.outcome);
    certified.detail = DescribeCauses(CausesOf(proof, failed), proof.roster, failed);
  }
  return certified;
}

LocalFacts StoreMissedRound(const CheckedBundle& proof, int64_t arrival_unix_ms, Archive& archive,
                            WriteBatch& writes) {
  Require(archive.Lacks(proof.round), "a stored or discarded round must not be stored again");
  const int64_t asked = TimeOfMissedRound(proof.query, proof.roster, arrival_unix_ms);
  // A round that was given up can have a leaf. For an audit, its record must not be older.
  const int64_t unix_ms = archive.DecidedAt(proof.round).value_or(asked);
  LocalFacts local{.started_unix_ms = unix_ms,
                   .finished_unix_ms = unix_ms,
                   .events = {ToRoundEvent(OutcomeNotice(proof), 1, arrival_unix_ms),
                              ToRoundEvent(CertifiedNotice(proof), 2, arrival_unix_ms)}};
  CertifiedRound round = CertifiedRound::Of(proof);
  const std::string& body = round.bundle.query->body;
  if (proof.roster.Allows(Feature::kLargeQueries) && body.size() >= parts::kMinBodyBytes) {
    local.root = archive.parts().Add(proof.round, body, &writes).root;
  }
  StoreFinishedRound(std::move(round), local, archive, writes);
  return local;
}

}  // namespace decentd
