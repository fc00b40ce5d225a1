#include "tools/decentctl/ask/round_command.h"

#include <utility>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/questions/asking/proof_file.h"
#include "tools/decentctl/base/output_file.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

absl::Status CheckOutputFiles(const RoundOptions& options) {
  if (options.cost.estimate) return absl::OkStatus();
  const QuestionSources& sources = options.sources;
  std::vector<std::string> inputs = {options.config};
  for (const auto* files : {&sources.files, &sources.images, &sources.other_files}) {
    inputs.insert(inputs.end(), files->begin(), files->end());
  }
  for (const auto& [flag, file] :
       {std::pair("--save", options.save), std::pair("--id-file", options.id_file)}) {
    if (file.empty()) continue;
    if (const absl::Status usable = CheckOutputFile(file, inputs); !usable.ok()) {
      return {usable.code(), Concat(flag, ": ", usable.message(), "; no question was asked")};
    }
  }
  return absl::OkStatus();
}

}  // namespace

void AddRoundOptions(CLI::App* command, RoundOptions& options) {
  command
      ->add_option("question", options.sources.words, "The question. The text of a pipe follows it")
      ->each([&options](const std::string&) { options.sources.has_words = true; });
  command
      ->add_option("--file", options.sources.files,
                   "Text, PDF, Office file or picture that is or follows the question; repeatable")
      ->allow_extra_args(false);
  AddEncodingOption(command, options.sources.encoding.emplace());
  command->add_flag(
      "--stdin", options.sources.demands_input,
      "Also read standard input if it is a terminal or a socket, and fail if it is empty");
  AddOnlineOptions(command, options);
  command
      ->add_option("--timeout", options.timeout, "Maximum time to wait, for example 90s, 5m or 1h")
      ->capture_default_str();
  auto* model = command->add_option("--model,-m", options.chosen.model, kModelFlagHelp);
  command
      ->add_option("--committee", options.chosen.committee,
                   "Number of randomly chosen members that answer and score (default: all)")
      ->check(CLI::Range(size_t{1}, limits::kMaxNodes))
      ->excludes(model);
  AddMembersOption(command, options.chosen.members);
  command->add_flag("--wait-for-all", options.wait_for_all,
                    "Wait for each connected member until the deadline");
  AddCostOptions(command, options.cost);
  command->add_option("--save", options.save, "File for the proof; an existing file is replaced");
  command->add_option("--id-file", options.id_file,
                      "File for the round's id, written before the decision");
  AddJsonFlag(command, options.display.json);
  command->add_flag("--quiet,-q", options.display.quiet,
                    "Print the exact answer, without the summary");
  auto* details = command->add_flag("--details", options.display.details,
                                    "Print the full report, and each event of the round");
  command
      ->add_flag("--short", options.display.short_report,
                 "Print the summary on standard output too")
      ->excludes(details);
}

ExitCode RoundCommand::Start() {
  const absl::StatusOr<absl::Time> deadline = DeadlineAfter(options_.timeout);
  if (!deadline.ok()) return context_.Fail(ExitCode::kUsage, deadline.status());
  deadline_ = *deadline;
  const absl::Status usable = CheckOutputFiles(options_);
  return usable.ok() ? ExitCode::kOk : context_.Fail(ExitCode::kError, usable);
}

std::variant<ReadQuestion, ExitCode> RoundCommand::Read() const {
  const Display& display = options_.display;
  absl::StatusOr<ReadQuestion> read =
      ReadQuestionInput(context_, options_.sources, display.quiet || display.json, deadline_);
  if (read.ok()) return *std::move(read);
  const bool is_late = absl::IsDeadlineExceeded(read.status());
  return context_.Fail(is_late ? ExitCode::kTimedOut : ExitCode::kUsage, read.status());
}

ExitCode RoundCommand::EndConversation(ExitCode code) const {
  const QuestionSources& sources = options_.sources;
  const bool is_question =
      !sources.words.empty() || !sources.files.empty() || sources.demands_input;
  if (is_question && !options_.cost.estimate) BeginWithoutNodes(options_);
  return code;
}

ExitCode RoundCommand::Connect(InquiryRequest& request) {
  absl::StatusOr<OnlineSetup> loaded = SetUpOnline(options_, context_.invocation);
  if (!loaded.ok()) return context_.Fail(loaded.status());
  OnlineSetup& setup = setup_.emplace(*std::move(loaded));
  const bool only_estimates = options_.cost.estimate;
  if (setup.roster && IsRunByPerson(options_.display) && !only_estimates) {
    const auto confirms = [&](const WantedMember& member) {
      return PersonAgrees(context_, Concat("Ask ", PrintableLine(ListOfModels({member})), "?"));
    };
    CompleteMemberWords(*setup.roster, confirms, options_.chosen);
  }
  const absl::Status known = ChooseMembers(options_, setup, options_.chosen, request);
  if (!known.ok()) return context_.Fail(ExitCode::kUsage, known);
  request.cost_limits = options_.cost.limits;
  request.wait_for_all = options_.wait_for_all;
  request.asks_about_picture = true;
  Client& client = client_.emplace(ClientOf(options_, setup, UtcOffsetOfUser()));
  asking_.emplace(Asking{context_, options_.display, setup, client,
                         LastConversation(options_, setup), deadline_, only_estimates});
  return ExitCode::kOk;
}

ExitCode RoundCommand::Estimate(InquiryRequest request) {
  Client& client = asking().client;
  const OrFailure<Step> step = client.FirstStep(std::move(request));
  if (const auto* failure = std::get_if<Failure>(&step)) return PrintFailure(*failure);
  const Query& query = std::get<Step>(step).query;
  const OrFailure<CostEstimates> estimates = client.Estimate(query, {});
  if (const auto* failure = std::get_if<Failure>(&estimates)) return PrintFailure(*failure);
  const EstimateReport report = ReportOfEstimates(
      std::get<CostEstimates>(estimates), asking().setup.trusted(), query, options_.display.json);
  context_.out << report.table;
  context_.err << report.notes;
  return ExitCode::kOk;
}

AskedTurn RoundCommand::Ask(PlannedTurn turn) {
  turn.needs_proof = options_.display.json || !options_.save.empty();
  turn.on_round = [this](const RoundId& round) {
    if (!options_.id_file.empty()) id_file_ = ReplaceFile(options_.id_file, round.Hex() + "\n");
  };
  return AskTurn(asking(), std::move(turn));
}

ExitCode RoundCommand::PrintFailure(const Failure& failure) const {
  if (failure.kind != Failure::Kind::kDetached) return Reporter(context_).Fail(failure);
  const std::string id = failure.round.value().Hex();
  context_.out << (options_.display.json ? DumpJson({{"round_id", id}}) : id + "\n");
  return ExitCode::kOk;
}

ExitCode RoundCommand::Print(const AskedTurn& asked, Presentation how) const {
  how.display = options_.display;
  how.shows_text = asked.shows_text;
  const auto* answered = std::get_if<Answered>(&asked.end);
  const bool saves = answered != nullptr && !options_.save.empty();
  const absl::Status proof_file =
      saves ? ReplaceFile(options_.save, ProofFileOf(*answered)) : absl::OkStatus();
  ExitCode code = answered == nullptr ? PrintFailure(std::get<Failure>(asked.end))
                                      : PrintResult(context_, how, *answered);
  if (!id_file_.ok()) code = context_.Fail(ExitCode::kError, id_file_);
  if (answered == nullptr || proof_file.ok()) return code;
  return context_.Fail(
      ExitCode::kError,
      Concat(proof_file.message(), ". To save the proof, run: ",
             context_.invocation.Advised("rounds export " + answered->proof->round.Hex())));
}

}  // namespace decentd
