// decentctl rounds: the rounds of a node, and their proofs.
#include <memory>
#include <optional>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/candidates.h"
#include "node/core/second_pass.h"
#include "node/questions/asking/proof_file.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/asking/connection.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/output_file.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/call_report.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/rounds/cancel_command.h"
#include "tools/decentctl/rounds/delete_command.h"
#include "tools/decentctl/rounds/explain_command.h"
#include "tools/decentctl/rounds/fetch_round.h"
#include "tools/decentctl/rounds/known_checks.h"
#include "tools/decentctl/rounds/recover_command.h"
#include "tools/decentctl/rounds/since_option.h"
#include "tools/decentctl/view/answer_text.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/explanation.h"
#include "tools/decentctl/view/proof_view.h"
#include "tools/decentctl/view/round_progress.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace {

using RoundState = RoundSummary::State;

struct RoundsOptions : OnlineOptions {
  RoundFilter filter;
  std::vector<std::string> search;
  std::string unfold;
  std::string id = kLastRound, out;
  bool details = false;
};

std::string WinnerOf(const RoundSummary& round, const Roster* roster) {
  if (round.ending == "check") return "(check)";
  if (round.winner && IsCandidate(*round.winner)) {
    return absl::StrCat("answer ", CandidatePosition(*round.winner) + 1);
  }
  if (!round.winner) return "-";
  // In another roster, the same index can have another model.
  const bool known = roster != nullptr && roster->cluster_id() == round.cluster_id;
  return RoundProgress(roster, MemberNames(known ? roster : nullptr)).NodeName(*round.winner);
}

// In the words of `ask`.
std::string ListedResultOf(const RoundSummary& round, const Roster* roster) {
  using enum Delivery::Ending;
  if (round.outcome == OutcomeName(Outcome::kCancelled)) return "(cancelled)";
  if (round.ending == "review") return "(review)";
  if (round.ending == EndingName(kWithheld)) return "(call withheld)";
  if (round.ending == EndingName(kLowConfidence)) return "(withheld)";
  if (round.ending == EndingName(kFirstAnswerStays)) return "(first stays)";
  if (round.winner || round.ending == "check") return WinnerOf(round, roster);
  if (round.ending == EndingName(kRefusal)) return "(declined)";
  if (!round.ending.empty() && round.ending != EndingName(kFailed)) return "(no answer)";
  return absl::StrCat("(", StateName(round.state), ")");
}

// The API's object with the winner's name from the trusted roster.
Json ToJson(const RoundSummary& round, const Roster* roster) {
  Json json = ToJson(round);
  const bool has_winner = round.winner && round.ending != "check";
  json["winner"] = has_winner ? Json(RoundProgress(roster).NodeName(*round.winner)) : Json();
  return json;
}

std::string QuestionOf(const RoundSummary& round) {
  return round.state == RoundState::kRunning && !round.waiting_for.empty()
             ? absl::StrCat("(", round.waiting_for, ") ", round.question)
             : round.question;
}

// In a council of `up`, one person asks through all nodes.
bool IsSharedCouncil(const OnlineSetup& setup) {
  const up::fs::path home = up::CouncilFolder(setup.roster_file).value_or("").parent_path();
  const bool of_up =
      !up::Exists(home / "node.yaml") && up::Exists(home.parent_path() / "nodes/client/client.yaml");
  return !of_up;
}

// A narrow terminal keeps its room for the question. Only a shared council has an asker.
template <class Cell>
std::vector<Cell> ListedColumns(std::vector<Cell> cells, const Screen& screen,
                                const std::optional<Cell>& asker) {
  if (screen.MaxLineWidth() + 1 < 80) cells.erase(cells.begin() + 2, cells.begin() + 4);
  if (asker) cells.insert(cells.end() - 1, *asker);
  return cells;
}

// Null if the line is a single round.
const FoldedRun* FoldedAt(const FoundRounds& found, const RoundSummary& round) {
  const auto run = found.runs.find(round.id);
  return run != found.runs.end() && run->second.rounds > 1 ? &run->second : nullptr;
}

std::string TitleOfConversation(const FoldedRun& run) {
  std::string cost;
  if (run.micro_usd > 0) {
    cost = Concat(", ", FormatUsd(static_cast<double>(run.micro_usd) / 1e6), run.cost_unknown ? "+" : "");
  }
  return Concat("[", FormatCount(run.turns, "turn"), cost, "] ", run.question);
}

// Both hints name the newest line that they concern.
void AdviseOnFoldedLines(const FoundRounds& found, const Context& context) {
  std::string conversation, folded;
  for (const RoundSummary& round : found.rounds) {
    const FoldedRun* run = FoldedAt(found, round);
    if (run == nullptr) continue;
    const std::string id = round.id.Hex().substr(0, 8);
    if (folded.empty()) folded = id;
    if (conversation.empty() && run->kind == kConversationKind) conversation = id;
  }
  if (!conversation.empty()) {
    context.err << "To continue: " << context.invocation.Advised("chat " + conversation) << "\n";
  }
  if (!folded.empty()) context.err << "To list a folded line, add: --unfold " << folded << "\n";
}

std::string ShortList(const FoundRounds& found, const OnlineSetup& setup, const Screen& screen) {
  const bool shared = IsSharedCouncil(setup);
  std::optional<TextTable::Column> asker_column;
  if (shared) asker_column = {"asked by", TextTable::Align::kLeft, screen.MaxLineWidth() / 8};
  TextTable table(ListedColumns<TextTable::Column>(
      {{"round"}, {"started"}, {"winner", TextTable::Align::kLeft, screen.MaxLineWidth() / 4}, {"confidence"},
       {"question", TextTable::Align::kLeft, 200}},
      screen, asker_column));
  for (const RoundSummary& round : found.rounds) {
    const std::string level =
        round.ending == "check" ? OutcomeOfStoredCheck(round.id, setup) : round.confidence;
    std::vector<std::string> cells = {
        round.id.Hex().substr(0, 8),
        absl::FormatTime("%b %d %H:%M", absl::FromUnixMillis(round.started_unix_ms),
                         absl::LocalTimeZone()),
        ListedResultOf(round, setup.TrustedFor(round.cluster_id)),
        level.empty() ? "-" : level, QuestionOf(round)};
    const FoldedRun* run = FoldedAt(found, round);
    if (run != nullptr && run->kind == kConversationKind) {
      cells.back() = TitleOfConversation(*run);
    } else if (run != nullptr) {
      cells = {cells[0], cells[1], "", "",
               Concat("[", run->kind, ": ", run->rounds, " rounds] ", round.question)};
    }
    std::optional<std::string> asker;
    if (shared) asker = round.sponsor.empty() ? "-" : PrintableLine(round.sponsor);
    table.Add(ListedColumns(cells, screen, asker));
  }
  return table.ToString(0, screen.width);
}

absl::StatusOr<FoundRounds> RoundsToList(const CouncilClient& node, const RoundsOptions& options) {
  RoundFilter filter = options.filter;
  filter.search = Join(options.search, " ");
  if (!options.unfold.empty() && options.unfold != "all") {
    auto line = node.FindRounds({.id_prefix = options.unfold, .fold = true});
    if (!line.ok()) return line;
    if (line->runs.size() != 1) {
      return absl::NotFoundError("--unfold needs the id of a folded line of 'rounds ls', or 'all'");
    }
    filter.run = line->runs.begin()->second.id;
  }
  filter.fold = !options.json && options.unfold.empty();
  return node.FindRounds(filter);
}

// The words of a search can come from a local round, and a later node can be another operator's.
absl::Status MaySearch(const OnlineSetup& setup, const CouncilClient& node) {
  if (node.url() == setup.first_url) return absl::OkStatus();
  const absl::StatusOr<NodeStatus> status = node.GetStatus();
  if (!status.ok() || !status->shared) return status.status();
  return absl::UnavailableError("not searched, because the council has other operators; use --node");
}

ExitCode List(const Context& context, const RoundsOptions& options, const OnlineSetup& setup) {
  const auto reply = AskOneOf<FoundRounds>(setup, [&](const CouncilClient& client) {
    const absl::Status allowed = options.search.empty() ? absl::OkStatus() : MaySearch(setup, client);
    return allowed.ok() ? RoundsToList(client, options) : allowed;
  });
  if (!reply.ok()) return FailOfCouncil(reply.status(), context);
  const FoundRounds& found = reply->value;
  if (!found.complete) {
    context.Warn("the node is still indexing, so rounds can be missing; try again in a minute");
  }
  if (options.json) {
    Json json = {{"node", reply->url}, {"rounds", Json::array()}, {"complete", found.complete}};
    for (const RoundSummary& round : found.rounds) {
      json["rounds"].push_back(ToJson(round, setup.TrustedFor(round.cluster_id)));
    }
    context.out << DumpJson(json);
    return ExitCode::kOk;
  }
  // Standard output has only the table.
  if (!found.rounds.empty()) {
    context.out << ShortList(found, setup, context.screen);
  } else if (options.search.empty() && options.filter.IsPlain()) {
    context.err << "No rounds yet. To ask a question, run: "
                << context.invocation.Advised("ask \"...\"") << "\n";
  } else {
    context.err << "No stored round matches.\n";
  }
  AdviseOnFoldedLines(found, context);
  if (found.rounds.size() == options.filter.limit) {
    context.err << "For older rounds, use --search or --limit.\n";
  }
  return ExitCode::kOk;
}

// The proof does not show the asking member, so this is the word of the first reachable node.
std::string AskerLine(const RoundId& round, const OnlineSetup& setup, const Screen& screen) {
  if (!IsSharedCouncil(setup)) return "";
  const auto summary = AskOneOf<RoundSummary>(
      setup, [&](const CouncilClient& client) { return client.GetRound(round); });
  if (!summary.ok() || summary->value.sponsor.empty()) return "";
  return screen.Entry("Asked by   ", PrintableLine(summary->value.sponsor));
}

// Shows a round without a proof, as a node reports it.
void ShowUnfinished(const Context& context, bool as_json, const RoundSummary& round) {
  if (as_json) {
    context.out << DumpJson(UnfinishedAsJson(round));
  } else if (round.state == RoundState::kUndecided) {
    context.out
        << "State      abandoned without a decision (reported by one node, without a proof)\n"
        << "Round      " << round.id.Hex().substr(0, 8) << "\n";
  } else {
    context.out << "Question   " << PrintableLine(round.question) << "\n"
                << "State      " << StateName(round.state) << " since "
                << FormatLocalTime(round.started_unix_ms) << ", " << round.answers << " answers, "
                << round.sheets << " score sheets\n";
    if (!round.waiting_for.empty()) {
      context.out << "Waits for  " << PrintableLine(round.waiting_for) << "\n";
    }
    context.out << "Proof      none yet (reported by one node)\n"
                << "Round      " << round.id.Hex().substr(0, 8) << "\n";
  }
}

ExitCode Show(const Context& context, const RoundsOptions& options, const OnlineSetup& setup) {
  const auto fetched = FetchRound(context, options, setup, options.id);
  if (const auto* failure = std::get_if<ExitCode>(&fetched)) return *failure;
  // A script collects the answer of a detached question here, so it gets what `ask` would print.
  const RoundReport report = ReportOf(std::get<Answered>(fetched));
  const ExitCode code = ExitCodeOfDelivery(report);
  if (options.json) {
    Json json = RoundAsJson(report);
    json["proof_from"] = std::get<Answered>(fetched).from;
    context.out << DumpJson(json);
    return code;
  }
  const Screen& screen = context.screen;
  const CheckedBundle& proof = report.proof;
  const std::optional<std::string> call = hook::DescribeJudgedCall(report, screen);
  const bool has_text = !call && HasShownAnswer(report);
  context.out << DescribeSignedQuestion(report, screen)
              << (call && !options.details
                      ? *call
                      : DescribeSignedResult(report, screen, options.details, has_text))
              << AskerLine(proof.round, setup, screen);
  // The answer has no margin, so that its code can be copied. It could imitate a line that follows.
  if (has_text) context.out << "\nAnswer:\n" << AnswerAndCalls(report.delivery.shown(), screen);
  if (!report.winner && !options.details) context.out << UnjudgedAnswers(report, screen);
  if (!proof.authenticated) context.Warn(DescribeTrust(proof));
  return code;
}

ExitCode Export(const Context& context, const RoundsOptions& options, const OnlineSetup& setup) {
  NodesClient client = ClientOf(options, setup);
  const OrFailure<Answered> fetched = FetchNamedRound(context, setup, client, options.id);
  if (const auto* failure = std::get_if<Failure>(&fetched)) return Reporter(context).Fail(*failure);
  const Answered& answered = std::get<Answered>(fetched);
  const CheckedBundle& bundle = answered.later ? *answered.later : *answered.proof;
  const std::string bytes = ProofFileOf(answered);
  const std::string file =
      options.out.empty() ? bundle.round.Hex().substr(0, 12) + ".bundle" : options.out;
  const ExitCode code = bundle.authenticated ? ExitCode::kOk : ExitCode::kNotAuthenticated;
  if (file == "-" && !context.screen.terminal) {
    context.out << bytes;
    return code;
  }
  absl::Status saved = CheckOutputFile(file);
  if (saved.ok()) saved = ReplaceFile(file, bytes);
  if (!saved.ok()) return context.Fail(ExitCode::kError, saved);
  context.out << "Saved the proof of round " << bundle.round.Hex().substr(0, 8) << " to " << file
              << " (" << FormatBytes(bytes.size()) << "), " << DescribeTrust(bundle) << "\n";
  return code;
}

}  // namespace

std::variant<Answered, ExitCode> FetchRound(const Context& context, const OnlineOptions& online,
                                            const OnlineSetup& setup, const std::string& id) {
  NodesClient client = ClientOf(online, setup);
  OrFailure<Answered> fetched = FetchNamedRound(context, setup, client, id);
  const auto* failure = std::get_if<Failure>(&fetched);
  if (failure == nullptr) return std::get<Answered>(std::move(fetched));
  if (!failure->state) return Reporter(context).Fail(*failure);
  ShowUnfinished(context, online.json, *failure->state);
  if (!online.json) context.out << AskerLine(failure->round.value(), setup, context.screen);
  return ExplainFailure(*failure, context.invocation).code;
}

void AddRoundsCommands(CLI::App& app, Context& context) {
  CLI::App* rounds =
      app.add_subcommand("rounds", "Find, show, export, cancel or delete earlier rounds");
  rounds->require_subcommand(1);
  const auto add = [&](const char* name, const char* help, auto action) {
    return AddOnlineCommand<RoundsOptions>(*rounds, context, name, help, action);
  };
  constexpr const char* kIdHelp =
      "Id of the round, at least its first 4 digits, or 'last' for the newest round (default)";
  {
    const auto [ls, options] = add("ls", "List or search the rounds of a node, newest first", List);
    ls->add_option("--search", options->search, "Only rounds with all these words in the question or the answers")
        ->type_name("WORDS");
    AddSinceOption(ls, options->filter.since_unix_ms);
    ls->add_option("--unfold", options->unfold, "List the rounds of this folded line, or of 'all'")
        ->type_name("ID");
    ls->add_option("--limit", options->filter.limit, "Maximum number of rounds")
        ->capture_default_str()
        ->check(CLI::Range(1u, 100'000u));
    AddJsonFlag(ls, options->json);
    SetExamples(ls, {"decentctl rounds ls", "decentctl rounds ls --search visa japan --since 7d",
                     "decentctl rounds ls --limit 100 --json"});
  }
  {
    const auto [show, options] = add("show", "Show a round and verify its proof", Show);
    show->add_option("id", options->id, kIdHelp);
    show->add_flag("--details", options->details, "Also show the hashes, and how the round ran");
    AddJsonFlag(show, options->json);
    SetExamples(show, {"decentctl rounds show", "decentctl rounds show 1f3a9c --json"});
  }
  {
    const auto [save, options] = add("export", "Save the proof of a round to a file", Export);
    save->add_option("id", options->id, kIdHelp);
    save->add_option("--out", options->out,
                     "File for the proof, or - for a pipe; an existing file is replaced (default: ID.bundle)");
    SetExamples(save, {"decentctl rounds export 1f3a9c --out round.bundle"});
  }
  AddCancelCommand(*rounds, context);
  AddDeleteCommand(*rounds, context);
  AddRecoverCommand(*rounds, context);
  AddExplainCommand(app, context);
}

}  // namespace decentd
