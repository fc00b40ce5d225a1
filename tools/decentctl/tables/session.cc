#include "tools/decentctl/tables/session.h"

#include <unistd.h>

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <utility>

#include "absl/strings/str_format.h"
#include "node/council/rounds_with_costs.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/old_roster.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/connection.h"
#include "tools/decentctl/asking/member_limit.h"
#include "tools/decentctl/asking/member_options.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/base/git_hook.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/base/user_text.h"
#include "tools/decentctl/tables/estimate.h"
#include "tools/decentctl/tables/label_list.h"
#include "tools/decentctl/tables/progress_bar.h"

namespace decentd::evaluation {
namespace {

constexpr size_t kMaxListedRows = 20;

// An estimate needs none of them, so errors only shorten the list.
std::vector<CheckedBundle> RecentProofs(const OnlineSetup& setup) {
  constexpr size_t kWanted = 5, kAssumedOpen = 45;
  using Proofs = std::vector<CheckedBundle>;
  return AskInTurn<Proofs>(
             setup.clients,
             [&](const CouncilClient& node) -> absl::StatusOr<Proofs> {
               const auto rounds = RoundsWithCosts(
                   kWanted, kAssumedOpen, [&](size_t limit) { return node.ListRounds(limit); });
               if (!rounds.ok()) return rounds.status();
               Proofs proofs;
               for (const RoundSummary& round : *rounds) {
                 auto proof =
                     VerifyBundleOrLocal(node.GetBundle(round.id).value_or(""), &*setup.roster);
                 if (proof.ok()) proofs.push_back(*std::move(proof));
               }
               return proofs;
             })
      .value_or(Proofs());
}

Json TotalAsJson(const Cost& each, size_t questions) {
  const auto count = static_cast<double>(questions);
  return {{"total_tokens", std::round(count * *each.total_tokens)},
          {"cost_usd", each.usd ? Json(count * *each.usd) : Json()}};
}

std::string TotalInWords(const Cost& each, size_t questions, bool has_plan) {
  const auto count = static_cast<double>(questions);
  const std::string tokens = absl::StrFormat("%.0f tokens, ", count * *each.total_tokens);
  if (has_plan && each.usd == 0) return tokens + "in your plan";
  return tokens + (each.usd ? FormatUsd(count * *each.usd) : "price unknown");
}

// A new council has no rounds from which a node could estimate, but the questions' size is known.
std::string CostOfReading(const Cost& each, size_t questions) {
  const auto count = static_cast<double>(questions);
  const double usd = count * each.usd.value_or(0);
  return Concat(
      absl::StrFormat("Reading the questions alone needs about %.0f tokens",
                      count * *each.total_tokens),
      usd > 0 ? Concat(", and ", FormatUsd(usd), " for the models with a list price.") : ".");
}

// Returns the expected cost of one round.
absl::StatusOr<Cost> ShowEstimate(const Context& context, const SessionOptions& options,
                                  const OnlineSetup& setup, Run& run) {
  const size_t count = run.remaining(), bytes = run.remaining_bytes() / std::max<size_t>(count, 1);
  const Roster roster = setup.roster->Chosen(options.base.asked());
  const auto estimates =
      AskInTurn<std::vector<CostEstimate>>(setup.clients, [&](const CouncilClient& node) {
        return node.GetEstimates(bytes,
                                 /*only_judge=*/false, options.base.asked());
      });
  if (!estimates.ok()) return estimates.status();
  // The node reads more rounds, also those of other clients. It knows whether members report costs.
  Cost each = estimates->front().cost;
  const std::vector<CheckedBundle> recent = RecentProofs(setup);
  CostRange range = EstimateQuestion(roster, options, bytes, recent);
  for (Cost* cost : {&range.low, &range.usual, &range.high}) {
    if (cost->usd || !each.usd) continue;
    cost->usd = *each.usd * (each.total_tokens > 0 ? *cost->total_tokens / *each.total_tokens : 1);
  }
  each = {std::min(each.total_tokens, range.high.total_tokens), std::min(each.usd, range.high.usd)};
  if (recent.empty()) each = {};  // list prices do not show whether the members report costs
  run.budget().Expect(each, estimates->front().members);
  const size_t rounds = count * (options.base.policy == kMergeModelName ? 2 : 1);
  const int judges = range.has_judges ? roster.panel_size(Phase::kSheet) : 0;
  const size_t calls = rounds * (roster.panel_size(Phase::kAnswer) + judges);
  if (options.estimate && options.json) {
    Json json = {{"stored", run.stored()}, {"remaining", count}, {"model_calls", calls}};
    json.update(TotalAsJson(range.usual, count));
    json["low"] = TotalAsJson(range.low, count);
    json["high"] = TotalAsJson(range.high, count);
    json["includes_thinking"] = range.includes_thinking;
    context.out << DumpJson(json);
    return each;
  }
  if (options.quiet && !options.estimate) return each;
  const bool has_plan = HasPlan(roster);
  std::ostream& out = options.estimate ? context.out : context.err;
  const char* bound = range.may_skip_judges ? "up to " : "";
  out << FormatCount(count, "question") << " to ask, " << run.stored() << " stored in "
      << options.state << ".\nExpected: " << bound << calls << " model calls, "
      << TotalInWords(range.usual, count, has_plan) << ".\n";
  if (options.form.fixed() && range.has_judges) {
    out << (range.may_skip_judges
                ? "Equal answers need no judges, and then cost less.\n"
                : "Equal answers need judges too, with these members and options.\n");
  }
  if (!options.prompt.empty() && !each.total_tokens && !each.usd) {
    out << CostOfReading(range.reading, count) << "\n";
  }
  out << "  " << (range.may_skip_judges ? "If all agree:      " : "With short answers: ")
      << TotalInWords(range.low, count, has_plan) << ".\n  "
      << (range.may_skip_judges ? "If all are judged: " : "With long answers:  ")
      << TotalInWords(range.high, count, has_plan) << "." << std::endl;
  if (has_plan) out << kOmitsPlan;
  if (!range.includes_thinking && count > 0) context.err << kOmitsThinking;
  if (range.usual.usd > 0) context.err << NoteOnGuessedPrices(roster, recent);
  return each;
}

std::optional<Stop> AskWithProgress(const Context& context, bool quiet, const Asker& asker,
                                    Run& run) {
  if (quiet) return run.AskAll(asker, [](const std::string&) {});
  ProgressBar bar(context.err, run.total() - run.remaining(), run.total());
  return run.AskAll(asker, [&](const std::string& note) {
    note.empty() ? bar.Advance(run.budget().spent()) : bar.Note(note);
  });
}

void AddRequestOptions(CLI::App* command, SessionOptions& options) {
  command->add_option("--prompt", options.prompt,
                      "Question about each row; {COLUMN} inserts a cell");
  command->add_option("--labels", options.labels, "The possible answers, such as yes,no")
      ->allow_extra_args(false);
  command
      ->add_option("--labels-file", options.labels_file,
                   "Table with the column label, and optionally description and examples")
      ->excludes("--labels");
  command->add_flag("--multiple", options.multiple, "Allow any number of labels in a row");
  command->add_option("--sheet", options.sheet,
                      "Name or number of the sheet of XLSX (default: the first visible one)");
  AddEncodingOption(command, options.encoding);
  command->add_flag("--no-quotes", options.no_quotes,
                    "Read quotation marks in CSV as text, and each line as one row");
  command->add_option("--header", options.header, "Names of the columns of CSV without a header")
      ->delimiter(',')
      ->allow_extra_args(false);
  command->add_flag("--skip-bad-rows", options.skip_bad_rows,
                    "Name the rows that cannot be read, and ask the others");
  command->add_option("--system", options.system, "System message for the answering models");
  Sampling& sampling = options.base.sampling;
  command->add_option("--max-tokens", sampling.max_tokens, "Maximum number of tokens in an answer")
      ->check(IsLimit);
  command->add_option("--temperature", sampling.temperature, "Sampling temperature")
      ->check(CLI::Range(0.0, 2.0));
  command->add_option("--model,-m", options.model, kModelFlagHelp);
  AddMembersOption(command, options.members);
  command->add_flag("--no-wait", options.no_wait,
                    "Continue without slow members, as for other questions");
}

// A run that asks nothing can write the output too, and the next export continues from its state.
// The receivers come first, because the inherited proofs can show fewer of them.
absl::Status InheritLedger(const SessionOptions& options, const TableCouncil& council,
                           const Run& run) {
  if (options.predecessors.empty() || !council.known) return absl::OkStatus();
  absl::Status stored = CreateLedger(options.state);
  if (stored.ok() && !StoredReceivers(options.state)) {
    stored = StoreReceivers(options.state, *council.known);
  }
  return stored.ok() ? CopyAttempts(options.predecessors, options.state, run.Keys()) : stored;
}

}  // namespace

void AddSessionOptions(CLI::App* command, SessionOptions& options) {
  AddRequestOptions(command, options);
  command->add_option("--concurrency", options.concurrency, "Maximum number of open questions")
      ->check(CLI::Range(1, 256))
      ->capture_default_str();
  command->add_option("--timeout", options.timeout, "Maximum time for one question")
      ->capture_default_str();
  command
      ->add_option("--max-cost-usd", options.limits.max_cost_usd,
                   "Budget, including the stored rounds of these questions")
      ->check(IsLimit);
  command->add_option("--max-total-tokens", options.limits.max_total_tokens, "The same in tokens")
      ->check(IsLimit);
  command->add_option(
      "--state", options.state,
      "Folder for the proofs, from which a later run continues (default: FILE.evaluation)");
  command->add_flag("--retry-failed", options.retry_failed,
                    "Ask again if the stored round failed, or a member failed in it");
  auto* estimate =
      command->add_flag("--estimate", options.estimate, "Print the expected cost, and do not ask");
  command->add_flag("--offline", options.offline, "Report on the stored proofs, and do not ask")
      ->excludes(estimate);
  AddJsonFlag(command, options.json);
  command->add_flag("--quiet,-q", options.quiet, "Show no progress");
  AddOnlineOptions(command, options);
}

absl::Status ReadRequestFlags(SessionOptions& options) {
  if (const auto timeout = ParseTimeout(options.timeout); !timeout.ok()) {
    return InvalidArgument("--timeout: ", MessageOf(timeout.status()));
  }
  if (!IsValidUtf8(Concat(options.prompt, options.system, Join(options.labels, ",")))) {
    return InvalidArgument("--prompt, --system and --labels must be UTF-8");
  }
  if (!options.prompt.empty() && !RowPrompt(options.prompt, {}).may_fit()) {
    return InvalidArgument(kPromptWithoutCell);
  }
  if (!options.labels.empty()) {
    absl::StatusOr<AnswerForm> form = FormOfLabelLists(options.labels, options.multiple);
    if (!form.ok()) return InvalidArgument("--labels: ", MessageOf(form.status()));
    options.form = *std::move(form);
  } else if (!options.labels_file.empty()) {
    options.has_definitions = true;
    absl::StatusOr<AnswerForm> form =
        FormOfLabelFile(options.labels_file, options.encoding, options.multiple);
    if (!form.ok())
      return InvalidArgument("--labels-file: ", PrintableLine(MessageOf(form.status())));
    options.form = *std::move(form);
  } else if (options.multiple) {
    return InvalidArgument("--multiple requires --labels or --labels-file");
  }
  options.form.ApplyTo(options.base);
  return absl::OkStatus();
}

std::variant<TableCouncil, ExitCode> ChooseCouncil(const Context& context, SessionOptions& options,
                                                   const CouncilRules& rules) {
  std::vector<Roster> rosters;
  const auto trusted = LoadTrustedRoster(options, [&](const Roster& earlier) {
    rosters.push_back(earlier);
    return false;
  });
  if (!trusted.ok()) return context.Fail(trusted.status());
  if (!*trusted) {
    return context.Fail(ExitCode::kConfiguration,
                        "no trusted roster; use --roster, or run 'decentctl client init'");
  }
  const Roster& roster = **trusted;
  options.base.wait_for_all = !options.no_wait;
  absl::Status known = ApplyModelFlag(options, options.model, &roster, options.base);
  if (known.ok()) known = ApplyMembersFlag(options, options.members, &roster, options.base);
  if (!known.ok()) return context.Fail(ExitCode::kUsage, known);
  options.base.SetText(Transcript::OfRequest({}));  // each row brings its own
  if (!options.offline) {
    // CompleteRun reports a failure, and offers to start the council.
    const absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, Invocation());
    if (setup.ok()) ApplyLimits(options, *setup, options.base);
  }
  options.max_query_bytes = roster.max_query_bytes();
  const bool names_state = !options.state.empty();
  if (!names_state) options.state = options.file + ".evaluation";
  // The last export can be a filtered one, so earlier ones count too.
  Texts predecessors = rules.states_of_output;
  std::erase_if(predecessors, [&](const std::string& other) {
    std::error_code error;
    return std::filesystem::equivalent(options.state, other, error);
  });
  // A user names a new state to ask again.
  if (!names_state) options.predecessors = predecessors;
  const CouncilPlace place = PlaceOfCouncil(options, rosters, IsStartedByGit());
  rosters.push_back(roster);
  predecessors.insert(predecessors.begin(), options.state);
  LedgerHistory history = ReadHistory(predecessors, rosters);
  if (!history.receivers) history.receivers = rules.receivers_of_output;
  const bool named = !options.base.asked().empty();
  const RepeatedJob job{
      .text = "this table",
      .known = history.receivers,
      .place = place,
      .may_ask = !options.quiet && !options.json && !options.estimate && !options.offline,
      .is_public = rules.is_public,
      .is_trial = rules.is_trial,
      .effect = "All rows would be asked and paid again."};
  const absl::StatusOr<AdmittedAudience> admission =
      AdmitReceivers(context, roster, job, options.base);
  Reuse reuse = named ? Reuse::kSameModels : rules.reuse;
  if (!admission.ok()) {
    if (reuse != Reuse::kAlsoWider) return context.Fail(ExitCode::kUsage, admission.status());
    if (!options.offline) {
      return context.Fail(ExitCode::kUsage,
                          MessageOf(admission.status()) + "; --offline writes the stored answers");
    }
    reuse = Reuse::kAll;
  }
  const AdmittedAudience admitted = admission.value_or(AdmittedAudience());
  const TableCouncil council{{roster, options.base.asked()}, admitted, named, job.known};
  options.earlier = ReusableCouncils(history, council, rosters, reuse);
  return council;
}

std::string ListOfFile(const std::string& file, Texts lines) {
  if (const size_t count = lines.size(); count > kMaxListedRows) {
    lines.resize(kMaxListedRows);
    lines.push_back(Concat("and ", count - kMaxListedRows, " more"));
  }
  // An error of the encoding continues the name with its line, as in "a.csv:14".
  for (std::string& line : lines)
    line = PrintableLine(Concat(file, line.starts_with(':') ? "" : ": ", line));
  return Join(lines, "\n");
}

std::variant<std::optional<Stop>, ExitCode> CompleteRun(
    const Context& context, const SessionOptions& options, const TableCouncil& council, Run& run,
    const std::function<absl::Status(const Cost&)>& may_spend) {
  const Roster& roster = council.roster;
  const AdmittedAudience& admission = council.admission;
  const auto lock = options.offline || options.estimate ? Descriptor() : LockLedger(options.state);
  if (!lock.ok()) return context.Fail(lock.status());
  // Otherwise, the next run would ask for the declined consent again.
  if (lock->open() && !admission.left_out.empty()) {
    StoreReceivers(options.state, admission.lasting).IgnoreError();
  }
  if (absl::Status inherited = InheritLedger(options, council, run); !inherited.ok()) {
    if (lock->open()) return context.Fail(ExitCode::kError, inherited);
    context.Warn(MessageOf(inherited));  // a run that only reads needs no writable folder
  }
  const bool has_proofs = HasProofs(options.state);
  if (has_proofs && !options.quiet && Screen::Of(STDERR_FILENO).terminal) {
    context.err << "Verifying the stored proofs." << std::endl;
  }
  if (absl::Status loaded = run.Load(); !loaded.ok()) return context.Fail(loaded);
  if (options.offline && run.stored() == 0) {
    return context.Fail(ExitCode::kNotFound,
                        options.state + " has no proofs for these questions, options and roster");
  }
  if (run.stored() == 0 && has_proofs) {
    context.Warn(options.state + " has only proofs of other questions, options or rosters; the " +
                 "report and the budget leave them out, and each row needs a new round");
  }
  if (run.stored_of_wider() > 0) {
    context.Warn(Concat("keeping ", FormatCount(run.stored_of_wider(), "stored answer"),
                        " of models that have left; to ask these rows again, name the present ",
                        "ones with --members"));
  }
  if (!options.estimate && (options.offline || run.remaining() == 0)) return std::optional<Stop>();
  const absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, context.invocation);
  if (!setup.ok()) return context.Fail(setup.status());
  if (absl::Status recent = CheckRosterVersion(roster.parameters().version); !recent.ok()) {
    return FailOfCouncil(recent, context);  // before the user agrees to the cost
  }
  const absl::StatusOr<Cost> each = ShowEstimate(context, options, *setup, run);
  if (!each.ok()) return FailOfCouncil(each.status(), context);
  if (options.estimate) return ExitCode::kOk;
  const absl::Status same =
      council.named ? KeepChosenModels(options.state, roster, options.base) : absl::OkStatus();
  if (!same.ok()) return context.Fail(ExitCode::kError, same);
  if (absl::Status consent = may_spend(*each); !consent.ok()) {
    return context.Fail(ExitCode::kUsage, consent);
  }
  const auto key = LoadClientKey(*setup);
  if (!key.ok()) return context.Fail(key.status());
  if (absl::Status stored = StoreReceivers(options.state, admission.lasting); !stored.ok()) {
    return context.Fail(ExitCode::kError, stored);
  }
  const Asker asker{setup->clients, **key, &roster, *ParseTimeout(options.timeout)};
  std::optional<Stop> stop = AskWithProgress(context, options.quiet, asker, run);
  WarnOfNodes(context, run.warnings());
  return stop;
}

ExitCode FailOfStop(const Context& context, const SessionOptions& options, const Stop& stop) {
  return context.Fail(
      stop.code, PrintableText(stop.reason) + "\n  The next run continues from " + options.state);
}

}  // namespace decentd::evaluation
