#include "tools/decentctl/commands/asking.h"

#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/config/files.h"
#include "node/core/candidates.h"
#include "node/proof/delivery.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/ask_cost.h"
#include "tools/decentctl/commands/up/folder.h"
#include "tools/decentctl/passphrase.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/live_view.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace {

ProofOrExit AskInView(const Context& context, const AskOptions& options, const Asker& asker,
                      const Query& query, const Envelope& envelope) {
  const RoundId round{Sha256(envelope.body)};
  std::optional<Roster> panels;
  if (asker.trusted != nullptr) panels = RosterOf(*asker.trusted, round, query);
  std::optional<LiveView> view;
  absl::Status saved;
  AskProgress progress;
  progress.on_submitted = [&] {
    if (!options.id_file.empty()) saved = ReplaceFile(options.id_file, round.Hex() + "\n");
    view.emplace(context.err,
                 options.quiet ? LiveView::Mode::kQuiet : LiveView::ModeFor(context.err),
                 panels ? &*panels : nullptr);
    view->Note("round " + round.Hex());
  };
  progress.on_event = [&](const RoundEvent& event) { view->OnEvent(event); };
  progress.on_note = [&](const std::string& note) { view->Note(note); };
  progress.on_restart = [&] { view->Restart(); };
  progress.cancelled = [&] { return !saved.ok(); };
  auto result = asker.Ask(envelope, progress);
  view.reset();
  if (!saved.ok()) return context.Fail(ExitCode::kError, saved);
  if (auto* fetched = std::get_if<FetchedBundle>(&result)) {
    fetched->bundle.query.offer = query.offer;  // the query of an older roster has no requirements
    return std::move(*fetched);
  }
  const FetchFailure& failure = std::get<FetchFailure>(result);
  const auto [code, reason] = ExplainFailure(failure);
  if (code != ExitCode::kTimedOut) return context.Fail(code, reason);
  return context.Fail(
      ExitCode::kTimedOut,
      Concat("no decision within --timeout ", options.timeout, "; ",
             PrintableLine(MessageOf(failure.status)),
             ". To see its result later, run: decentctl rounds show ", round.Hex()));
}

}  // namespace

absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadClientKey(const OnlineOptions& options,
                                                               const OnlineSetup& setup) {
  if (setup.config) return LoadIdentity(setup.config->key, setup.config->passphrase_file);
  return absl::NotFoundError(
      Concat("no key to sign the question: ",
             FindClientConfig(options.config, ProcessEnvironment()).status().message()));
}

std::pair<ExitCode, std::string> ExplainFailure(const FetchFailure& failure) {
  const std::string reason = PrintableLine(MessageOf(failure.status));
  switch (failure.kind) {
    case FetchFailure::Kind::kInvalidProof:
      return {ExitCode::kProofInvalid, reason};
    case FetchFailure::Kind::kRefused:
      return {ExitCode::kRefused, "all reachable nodes rejected the question: " + reason};
    case FetchFailure::Kind::kUnreachable:
      return {ExitCode::kUnreachable, up::WithAdviceToStart("no node is reachable: " + reason)};
    case FetchFailure::Kind::kGivenUp:
      return {ExitCode::kGivenUp, reason + "; ask the question again"};
    case FetchFailure::Kind::kTimedOut:
      return {ExitCode::kTimedOut, "no decision within --timeout; " + reason};
    default:
      return {ExitCode::kError, reason};
  }
}

ProofOrExit AskForProof(const Context& context, const AskOptions& options) {
  const absl::StatusOr<absl::Duration> timeout = ParseTimeout(options.timeout);
  if (!timeout.ok()) {
    return context.Fail(ExitCode::kUsage, "--timeout: " + std::string(timeout.status().message()));
  }
  absl::StatusOr<Query> query = MakeQuery(context, options);
  if (!query.ok()) return context.Fail(ExitCode::kUsage, query.status());
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options);
  if (!setup.ok()) return context.Fail(setup.status());
  const std::optional<ExitCode> ended = ApplyCostOptions(context, options, *setup, *query);
  if (ended) return *ended;
  const auto key = LoadClientKey(options, *setup);
  if (!key.ok()) return context.Fail(key.status());
  const Asker asker{setup->clients, **key, setup->trusted(), *timeout, !options.nodes.empty()};
  const absl::StatusOr<Envelope> envelope = asker.Sign(*query);
  if (absl::IsInvalidArgument(envelope.status()) || absl::IsOutOfRange(envelope.status())) {
    return context.Fail(ExitCode::kUsage, envelope.status());
  }
  if (!envelope.ok()) return FailOfCouncil(envelope.status(), context);
  return AskInView(context, options, asker, *query, *envelope);
}

ExitCode ExitCodeFor(const Context& context, const AskOptions& options,
                     const CheckedBundle& bundle) {
  const ExitCode code = ExitCodeOf(bundle);
  if (const std::string why = WhyWithheld(bundle); !why.empty()) {
    return context.Fail(ExitCode::kCallWithheld, "the tool call is withheld: " + why);
  }
  if (code != ExitCode::kOk || !options.min_score) return code;
  const AggregateResult& result = *bundle.aggregate;
  const double score = static_cast<double>(result.shown_scores[result.ranking.front()]) / 1e6;
  if (PassesGate(bundle, result.ranking.front(), *options.min_score)) return code;
  if (score >= *options.min_score) {
    return context.Fail(ExitCode::kBelowMinimum,
                        "too few judges read everything and gave --min-score; shorten the question "
                        "or the answer, or use judges with a larger context");
  }
  return context.Fail(ExitCode::kBelowMinimum,
                      absl::StrFormat("the best answer has %.2f points, below --min-score %g",
                                      score, *options.min_score));
}

}  // namespace decentd
