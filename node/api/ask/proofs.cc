#include "node/api/ask/proofs.h"

#include "absl/strings/str_cat.h"
#include "node/core/second_pass.h"
#include "node/proof/checked_before_storing.h"
#include "node/proof/delivery.h"
#include "node/proof/merge.h"

namespace decentd {

bool Proofs::Verify(const RoundId& round, std::function<void(absl::StatusOr<Bundle>)> done) {
  return workers_.Run([this, round, done = std::move(done)] { done(Read(round)); },
                      Workers::Turn::kFirst);
}

bool Proofs::Describe(std::vector<RoundSummary> rounds, std::optional<ReportDetail> detail,
                      Described done) {
  return Continue(std::make_shared<Job>(Job{std::move(rounds), {}, std::move(done), detail}));
}

bool Proofs::Continue(std::shared_ptr<Job> job) {
  return workers_.Run([this, job] {
    while (job->accounts.size() < job->rounds.size()) {
      RoundSummary& round = job->rounds[job->accounts.size()];
      const bool known = !job->detail && levels_.Find(round.id) != nullptr;
      job->accounts.push_back(job->detail ? Account(round.id, *job->detail) : "");
      AddLevel(round);
      // Where too much waits it goes on here.
      if (!known && job->accounts.size() < job->rounds.size() && Continue(job)) return;
    }
    job->done(job->rounds, job->accounts);
  });
}

void Proofs::AddLevel(RoundSummary& round) {
  if (round.state != RoundSummary::State::kDecided && round.state != RoundSummary::State::kFailed)
    return;
  if (!levels_.Find(round.id) && !Read(round.id, CheckedBeforeStoring()).ok()) return;
  const auto listed = levels_.Find(round.id);
  if (!listed) return;
  round.ending = listed->ending;
  if (round.state == RoundSummary::State::kDecided) round.confidence = listed->level;
}

absl::StatusOr<Proofs::Bundle> Proofs::Read(const RoundId& round) {
  // This node has already verified most of the signatures.
  return Read(round, RememberingEd25519Scheme());
}

absl::StatusOr<Proofs::Bundle> Proofs::Read(const RoundId& round, const SignatureScheme& scheme) {
  const absl::StatusOr<RoundSummary> summary = council_.GetRound(round);
  if (!summary.ok()) return summary.status();
  const absl::StatusOr<std::string> bytes = council_.GetBundle(round);
  if (!bytes.ok()) return bytes.status();
  absl::StatusOr<CheckedBundle> bundle = VerifyBundleOrLocal(*bytes, nullptr, scheme);
  if (!bundle.ok()) {
    return absl::DataLossError(
        absl::StrCat("the round's proof does not hold: ", std::string(bundle.status().message())));
  }
  // The summary names a roster that this node has adopted.
  if (bundle->round != round || bundle->roster.cluster_id() != summary->cluster_id) {
    return absl::DataLossError("the round's proof is another round's");
  }
  bundle->authenticated = true;
  const std::optional<ConfidenceLevel> level = ConfidenceOf(*bundle).level;
  const bool reviewed = bundle->query.review && bundle->aggregate;
  const char* ending = reviewed ? "review" : EndingName(DeliveryOf(*bundle).ending);
  if (IsCheck(bundle->query) && bundle->aggregate) ending = "check";
  levels_.Add(round, {std::string(level ? ConfidenceName(*level) : ""), ending}, 0);
  auto checked = std::make_shared<const CheckedBundle>(*std::move(bundle));
  return checked;
}

std::string Proofs::Account(const RoundId& round, ReportDetail detail) {
  const RoundId key{Sha256(absl::StrCat(round.Hex(), static_cast<int>(detail)))};
  if (const auto known = accounts_.Find(key)) return *known;
  const absl::StatusOr<Bundle> bundle = Read(round);
  if (!bundle.ok()) return "";
  std::string account = Dump(DecentJson(**bundle, detail));
  accounts_.Add(key, account, account.size());
  return account;
}

absl::StatusOr<std::string> Proofs::AccountAfter(const RoundId& first, const RoundId& second) {
  const absl::StatusOr<Bundle> own = Read(first);
  if (!own.ok()) return own.status();
  const absl::StatusOr<Bundle> later = Read(second);
  if (!later.ok()) return later.status();
  if (absl::Status checked = CheckSecondPass(**own, **later); !checked.ok()) return checked;
  InquiryResult result = ResultOfOneRound(*own);
  result.bill += BillOf(**later);
  result.later_round = second;
  result.later = *later;
  result.Derive();
  return Dump(DecentJson(ReportOf(result), ReportDetail::kExplained));
}

}  // namespace decentd
