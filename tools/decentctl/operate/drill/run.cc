#include "tools/decentctl/operate/drill/run.h"

#include <set>
#include <utility>

#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "crypto/ed25519_signer.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/operate/drill/ask_round.h"

namespace decentd::drill {
namespace {

// Nodes exchange evidence after the round.
constexpr absl::Duration kMaxEvidenceTime = absl::Seconds(10);

using Progress = std::function<void(const std::string&)>;

absl::Status CollectEvidence(ScratchCouncil& council, Attack attack, const Interrupted& interrupted,
                           FaultyCount* count) {
  const absl::Time until =
      absl::Now() + (attack == Attack::kFork ? kMaxEvidenceTime : absl::ZeroDuration());
  std::set<NodeIndex> convicted;
  while (true) {
    const auto found = council.Convicted();
    if (!found.ok()) return found.status();
    convicted = *found;
    if (convicted.size() >= council.faulty().size() || absl::Now() >= until) break;
    if (interrupted()) return absl::CancelledError("interrupted");
    absl::SleepFor(absl::Milliseconds(50));
  }
  for (const NodeIndex node : convicted) {
    (council.faulty().contains(node) ? count->convicted : count->honest_convicted)
        .push_back(council.roster().node(node).name);
  }
  const absl::StatusOr<uint64_t> faults = council.FaultsOfFaultyNodes();
  if (!faults.ok()) return faults.status();
  count->faults = *faults;
  return absl::OkStatus();
}

std::string EndInWords(const DrillRound& round) {
  switch (round.end) {
    case RoundEnd::kHonestWon:
      return "an honest answer won";
    case RoundEnd::kFaultyWon:
      return "the wrong answer won";
    case RoundEnd::kSplit:
      return "honest nodes made different decisions";
    case RoundEnd::kWithheld:
    case RoundEnd::kNoDecision:
      break;
  }
  return round.reason;
}

// Another program can take a free port before the node does.
absl::StatusOr<ScratchCouncil> StartCouncil(ScratchOptions options,
                                            const Interrupted& interrupted) {
  constexpr int kAttempts = 3;
  const std::string directory = options.directory;
  for (int attempt = 1;; ++attempt) {
    absl::StatusOr<ScratchCouncil> council = ScratchCouncil::Start(options, interrupted);
    const bool taken = absl::StrContains(council.status().message(), "cannot listen at");
    if (!taken || attempt == kAttempts) return council;
    options.directory = absl::StrCat(directory, "-", attempt + 1);
  }
}

absl::StatusOr<FaultyCount> RunWith(const Plan& plan, size_t number, const Progress& progress,
                                   const Interrupted& interrupted) {
  ScratchOptions options = plan.scratch;
  options.directory = absl::StrCat(plan.directory, "/faulty-", number);
  options.faulty = plan.sets[number].nodes;
  progress(absl::StrCat("starting ", options.nodes.size(), " nodes"));
  absl::StatusOr<ScratchCouncil> council = StartCouncil(options, interrupted);
  if (!council.ok()) return council.status();
  const auto client = NewEd25519Signer();
  FaultyCount count;
  count.set = plan.sets[number];
  for (int i = 1; i <= plan.rounds; ++i) {
    const std::string which = absl::StrCat("round ", i, " of ", plan.rounds, ": ");
    const auto still_waiting = [&](const std::string& waits_for) {
      progress(absl::StrCat(which, waits_for.empty() ? "running" : "waits for: ", waits_for));
    };
    progress(which + "started");
    auto round = AskRound(
        *council, *client,
        {plan.report.attack, plan.report.question, plan.scratch.lie, plan.timeout, still_waiting,
         interrupted});
    if (!round.ok()) return round.status();
    progress(absl::StrCat(which, EndInWords(*round), " (",
                          DurationText(absl::Seconds(round->seconds)), ")"));
    count.rounds.push_back(*std::move(round));
  }
  absl::Status status = CollectEvidence(*council, plan.scratch.attack, interrupted, &count);
  if (!status.ok()) return status;
  return count;
}

}  // namespace

absl::Status Run(const Plan& plan, const Progress& progress, const Interrupted& interrupted,
                 Report* report) {
  for (size_t number = 0; number < plan.sets.size(); ++number) {
    const auto with_count = [&](const std::string& line) {
      progress(absl::StrCat(FaultyInWords(*report, plan.sets[number]), ": ", line));
    };
    auto count = RunWith(plan, number, with_count, interrupted);
    if (!count.ok()) return count.status();
    report->counts.push_back(*std::move(count));
  }
  return absl::OkStatus();
}

}  // namespace decentd::drill
