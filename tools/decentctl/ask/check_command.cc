// decentctl check: lets the council check an earlier answer, or a text.
#include <memory>
#include <utility>

#include "node/base/text/text.h"
#include "tools/decentctl/ask/round_command.h"
#include "tools/decentctl/asking/checking.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/base/folder.h"

namespace decentd {
namespace {

// The one other file of its sources is the text to check. Without it, the words are an id.
struct CheckOptions : RoundOptions {
  std::string fail_on{};
  bool no_history = false;
};

absl::StatusOr<std::string> ReadCheckedFile(const Context& context, const std::string& path,
                                            const FileReading& reading) {
  absl::StatusOr<Document> file = ReadUserFile(context, path, reading);
  if (!file.ok()) return file.status();
  if (!file->is_picture()) return std::move(file->content);
  return InvalidArgument(
      path, " is a picture, but a check needs a text; to show it to the models, use --file");
}

// The members of a check receive no follow-up without a new choice.
std::string RepairOfText(const Roster& roster, const CheckedBundle& check) {
  if (check.query.members.empty()) return "ask -c";
  const MemberList first = {AudienceOf(roster, check.query).members.front()};
  return Concat("ask --continue-from ", check.round.Hex().substr(0, 8), " -m ",
                up::ShellWord(ModelFlagFor(roster, first)));
}

ExitCode CheckText(const Context& context, const CheckOptions& options, RoundCommand& command) {
  auto read = command.Read();
  if (const auto* code = std::get_if<ExitCode>(&read)) return command.EndConversation(*code);
  auto& question = std::get<ReadQuestion>(read);
  absl::StatusOr<std::string> text =
      ReadCheckedFile(context, options.sources.other_files.front(), question.reading);
  if (!text.ok()) return command.EndConversation(context.Fail(ExitCode::kUsage, text.status()));
  PlannedTurn turn{.history = options.no_history ? History::kWithoutText : History::kStored};
  turn.request.SetText(TextOfQuestion("", std::move(question.message)));
  if (const ExitCode found = command.Connect(turn.request); found != ExitCode::kOk) return found;
  const Asking& asking = command.asking();
  const ExitCode prepared = PrepareCheckOfText(asking, *std::move(text), turn.request);
  if (prepared != ExitCode::kOk) return prepared;
  if (options.cost.estimate) return command.Estimate(std::move(turn.request));
  const AskedTurn asked = command.Ask(std::move(turn));
  Presentation how{.gates = {.fail_on = options.fail_on}};
  if (asked.turns && !options.no_history && asking.setup.config) {
    how.repair = RepairOfText(asking.setup.roster.value(), *std::get<Answered>(asked.end).proof);
  }
  return command.Print(asked, how);
}

ConversationOrExit ConversationToCheck(Asking& asking, const QuestionSources& sources) {
  if (!sources.has_words) return OpenLastConversation(asking);
  const auto fetched = FetchRoundOfFlag(asking, "check", sources.words);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  return ConversationOf(std::get<SharedProof>(fetched));
}

ExitCode CheckAnswer(const Context& context, const CheckOptions& options, RoundCommand& command) {
  if (options.sources.words.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos) {
    return context.Fail(
        ExitCode::kUsage,
        "expected the id that stands below an answer, or a question with --answer-file");
  }
  InquiryRequest request;
  if (const ExitCode found = command.Connect(request); found != ExitCode::kOk) return found;
  Asking& asking = command.asking();
  if (!asking.setup.roster) {
    return context.Fail(ExitCode::kUsage, "a check needs a trusted roster; use --roster");
  }
  ConversationOrExit found = ConversationToCheck(asking, options.sources);
  if (const auto* code = std::get_if<ExitCode>(&found)) return *code;
  auto& checked = std::get<EarlierConversation>(found);
  const Naming naming = options.sources.has_words ? Naming::kById : Naming::kLast;
  const ExitCode prepared = PrepareCheck(asking, checked, naming, command.chosen(), request);
  if (prepared != ExitCode::kOk) return prepared;
  if (options.cost.estimate) return command.Estimate(std::move(request));
  const AskedTurn asked = command.Ask({std::move(request)});
  Presentation how{.gates = {.fail_on = options.fail_on}};
  if (const auto* answered = std::get_if<Answered>(&asked.end)) {
    const auto amended = AddFindings(asking, std::move(checked), naming, *answered);
    if (amended) how.repair = "ask -c" + FollowUpFlag(asking.setup.trusted(), amended->receivers());
  }
  return command.Print(asked, how);
}

ExitCode RunCheck(const Context& context, const CheckOptions& options) {
  RoundCommand command(context, options);
  if (const ExitCode started = command.Start(); started != ExitCode::kOk) return started;
  if (options.sources.other_files.empty()) return CheckAnswer(context, options, command);
  return CheckText(context, options, command);
}

}  // namespace

void AddCheckCommand(CLI::App& app, Context& context) {
  auto options = std::make_shared<CheckOptions>();
  CLI::App* check =
      app.add_subcommand("check", "Let the council check your last answer, or a text");
  AddRoundOptions(check, *options);
  check->get_option("question")
      ->description("The id below an earlier answer. With --answer-file, the question");
  check->remove_option(check->get_option("--committee"));
  check->get_option("--model")->description(
      "'decent' lets all members check. Those that have not received the conversation need your "
      "reply, or the answer's id");
  check->get_option("--quiet")->description("Print only the outcome");
  check->remove_option(check->get_option("--short"));
  auto* text =
      check
          ->add_option_function<std::string>(
              "--answer-file",
              [options](const std::string& file) { options->sources.other_files = {file}; },
              "Check the text in this file, as an answer to the question")
          ->type_name("FILE");
  check->add_flag("--no-history", options->no_history,
                  "Do not store this text for 'ask --continue'");
  for (const char* name : {"--file", "--stdin", "--no-history"}) {
    check->get_option(name)->needs(text);
  }
  check
      ->add_option("--fail-on", options->fail_on,
                   "Exit with status 16 at this outcome or a worse one, and with 17 if the text is "
                   "not checked")
      ->check(CLI::IsMember({"contradicted", "doubted", "unconfirmed"}));
  SetExamples(check, {"decentctl check", "decentctl check 3f9a1c07",
                      "decentctl check 3f9a1c07 -m decent --fail-on doubted",
                      "decentctl check \"What is the daily dose?\" --answer-file answer.txt"});
  SetAction(check, context, [&context, options] { return RunCheck(context, *options); });
}

}  // namespace decentd
