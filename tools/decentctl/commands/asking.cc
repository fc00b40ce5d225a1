#include "tools/decentctl/commands/asking.h"

#include <optional>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/time/clock.h"
#include "node/config/files.h"
#include "node/core/candidates.h"
#include "node/council/council_models.h"
#include "node/proof/facts.h"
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
                      const Query& query, Inquiry& inquiry) {
  const absl::StatusOr<Envelope> envelope = asker.Sign(query);
  if (absl::IsInvalidArgument(envelope.status()) || absl::IsOutOfRange(envelope.status())) {
    return context.Fail(ExitCode::kUsage, envelope.status());
  }
  if (!envelope.ok()) return FailOfCouncil(envelope.status(), context);
  const RoundId round{Sha256(envelope->body)};
  std::optional<Roster> panels;
  if (asker.trusted != nullptr) panels = RosterOf(*asker.trusted, round, query);
  std::optional<LiveView> view;
  absl::Status saved;
  AskProgress progress;
  progress.on_submitted = [&] {
    inquiry.Sent(round);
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
  auto result = asker.Ask(*envelope, progress);
  view.reset();
  if (!saved.ok()) return context.Fail(ExitCode::kError, saved);
  if (auto* fetched = std::get_if<FetchedBundle>(&result)) return std::move(*fetched);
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

absl::Status ApplyModelFlag(const std::string& model, const Roster* roster, Query& query) {
  if (model.empty() || model == kModelName) return absl::OkStatus();
  if (roster == nullptr) return InvalidArgument("--model needs a trusted roster; use --roster");
  if (SelectModel(*roster, model, query)) return absl::OkStatus();
  return InvalidArgument("the council has no model '", PrintableLine(model), "'; expected ",
                         absl::StrJoin(ModelNames(*roster), ", "));
}

std::variant<Answered, ExitCode> Inquire(const Context& context, const AskOptions& options,
                                         std::string question) {
  const absl::StatusOr<absl::Duration> timeout = ParseTimeout(options.timeout);
  if (!timeout.ok()) {
    return context.Fail(ExitCode::kUsage, "--timeout: " + std::string(timeout.status().message()));
  }
  absl::StatusOr<InquiryRequest> request = MakeRequest(context, options, std::move(question));
  if (!request.ok()) return context.Fail(ExitCode::kUsage, request.status());
  absl::StatusOr<OnlineSetup> setup = SetUpOnline(options);
  if (!setup.ok()) return context.Fail(setup.status());
  if (absl::Status known = ApplyModelFlag(options.model, setup->trusted(), *request); !known.ok()) {
    return context.Fail(ExitCode::kUsage, known);
  }
  Inquiry inquiry(*std::move(request), setup->trusted());
  const absl::Time deadline = absl::Now() + *timeout;
  absl::StatusOr<std::unique_ptr<Ed25519Identity>> key;  // --estimate needs none
  const auto ask = [&](Step& step) -> ProofOrExit {
    if (const auto ended = ApplyCostOptions(context, options, *setup, step)) {
      if (*ended == ExitCode::kRefused) inquiry.OverLimit();
      return *ended;
    }
    if (!key.ok()) key = LoadClientKey(options, *setup);
    if (!key.ok()) return context.Fail(key.status());
    const Asker asker{setup->clients, **key, setup->trusted(), deadline - absl::Now(),
                      !options.nodes.empty()};
    return AskInView(context, options, asker, step.query, inquiry);
  };
  std::string from;
  for (std::optional<Step> step = inquiry.First(); step;) {
    if (!options.quiet && !step->reason.empty()) context.err << step->reason << "\n";
    ProofOrExit proof = ask(*step);
    auto* fetched = std::get_if<FetchedBundle>(&proof);
    if (fetched == nullptr && !inquiry.Result()) return std::get<ExitCode>(proof);
    if (fetched == nullptr) break;
    from = std::move(fetched->from);
    step = inquiry.Next(std::make_shared<CheckedBundle>(std::move(fetched->bundle)));
  }
  return Answered{*inquiry.Result(), from};
}

ExitCode ExitCodeFor(const Context& context, const AskOptions& options, const RoundReport& report) {
  const ExitCode code = ExitCodeOf(report.proof);
  if (report.delivery.ending == Delivery::Ending::kWithheld) {
    return context.Fail(ExitCode::kCallWithheld, report.delivery.Error());
  }
  if (code != ExitCode::kOk || !options.min_score) return code;
  if (PassesGate(report.proof, WinnerIn(*report.proof.aggregate), *options.min_score)) return code;
  const double score = report.winner->points().value_or(0);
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
