// decentctl ask: asks the council, watches the round, and verifies the proof.

#include <memory>
#include <utility>

#include "node/base/help/definitions.h"
#include "node/base/text/text.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/member_limit.h"
#include "node/questions/asking/policies/guarded.h"
#include "node/questions/asking/policies/solo.h"
#include "tools/decentctl/ask/request_parts.h"
#include "tools/decentctl/ask/round_command.h"
#include "tools/decentctl/asking/answer_form.h"
#include "tools/decentctl/asking/follow_up.h"
#include "tools/decentctl/asking/open_conversation.h"
#include "tools/decentctl/asking/revising.h"
#include "tools/decentctl/asking/sampling_options.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace {

struct AskFlags : RoundOptions {
  std::string system, tools, schema, min_confidence;
  ToolPolicy tool_policy;
  Sampling sampling;
  bool judges_optional = false, detach = false, no_history = false;
  bool continues = false;                    // the question follows the user's last conversation
  bool replaces = false;                     // with `continues`: in place of a stopped question
  std::optional<std::string> continue_from;  // the question follows this stored round instead
  std::optional<std::string> merge_from;     // revises this stored round, without a question
};

History HistoryOf(const AskFlags& flags) {
  if (!flags.no_history) return History::kStored;
  return flags.continues ? History::kUnchanged : History::kWithoutText;
}

// Free text without --schema.
absl::StatusOr<AnswerForm> FormOf(const AskFlags& flags) {
  if (flags.schema.empty()) return AnswerForm();
  const absl::StatusOr<std::string> text = ReadDefinitions(flags.schema, flags.sources.encoding);
  if (!text.ok()) return InvalidArgument("--schema: ", MessageOf(text.status()));
  absl::StatusOr<AnswerForm> form = AnswerForm::OfSchema(*text);
  if (!form.ok()) return InvalidArgument("--schema: ", MessageOf(form.status()));
  return form;
}

absl::StatusOr<InquiryRequest> RequestOfAsk(const Context& context, const AskFlags& flags,
                                            const AnswerForm& form, ChatMessage question) {
  absl::StatusOr<std::string> tools = "[]";
  if (!flags.tools.empty()) tools = ReadDefinitions(flags.tools, flags.sources.encoding);
  if (!tools.ok()) return tools.status();
  InquiryRequest request;
  const absl::Status offered = SetTools(context, flags.tools, *tools, flags.tool_policy, request);
  if (!offered.ok()) return offered;
  request.sampling = flags.sampling;
  request.judges_optional = flags.judges_optional;
  request.min_confidence = ParseMinConfidence(flags.min_confidence);
  form.ApplyTo(request);
  if (form.fixed()) Append(question.content, "\n\n", form.instruction());
  request.SetText(TextOfQuestion(flags.system, std::move(question)));
  if (!flags.no_history && !flags.continues) MarkLongQuestion(request.EditText());
  return request;
}

ExitCode FollowRound(Asking& asking, const std::string& id, const MemberOptions& chosen,
                     PlannedTurn& turn) {
  const auto fetched = FetchRoundOfFlag(asking, "--continue-from", id);
  if (const auto* code = std::get_if<ExitCode>(&fetched)) return *code;
  const SharedProof& proof = std::get<SharedProof>(fetched);
  // The members of a check may receive the checked conversation, but not its follow-ups.
  if (IsCheck(proof->query) && turn.request.choice().is_absent()) {
    return asking.context.Fail(
        ExitCode::kError,
        "that round is a check, which does not name its conversation's members\n  No question was "
        "asked. Add -m MODEL, or -m decent for all members.");
  }
  const EarlierConversation earlier = ConversationOf(proof);
  if (earlier.messages().back().role != "assistant") {
    asking.context.Warn("that round has no answer, so this question follows its question");
  }
  const ExitCode followed = Follow(asking, earlier, Naming::kById, chosen, turn);
  if (const auto stored = StoredCopyOf(asking.last, proof->round)) {
    turn.consented = stored->check.consented;
  }
  return followed;
}

ExitCode FollowLast(Asking& asking, const AskFlags& flags, const MemberOptions& chosen,
                    PlannedTurn& turn) {
  ConversationOrExit found = OpenLastConversation(asking);
  if (const auto* code = std::get_if<ExitCode>(&found)) return *code;
  auto& earlier = std::get<EarlierConversation>(found);
  if (!flags.replaces) return Follow(asking, earlier, Naming::kLast, chosen, turn);
  if (!earlier.stopped) {
    return asking.context.Fail(
        ExitCode::kNotFound,
        "--replace: your last question was not stopped; no question was asked");
  }
  const ExitCode followed =
      Follow(asking, WithoutStoppedQuestion(earlier), Naming::kLast, chosen, turn);
  if (followed != ExitCode::kOk || asking.only_estimates) return followed;
  // The question brings its conversation back to its own places, until it has an end itself.
  const absl::Status removed = asking.last.ForgetStopped(earlier.turns);
  if (!removed.ok()) asking.context.Warn(MessageOf(removed));
  return ExitCode::kOk;
}

ExitCode PrepareQuestion(const AskFlags& flags, RoundCommand& command, PlannedTurn& turn) {
  Asking& asking = command.asking();
  InquiryRequest& request = turn.request;
  if (asking.setup.roster) AskLoneMemberAsSolo(*asking.setup.roster, request);
  const bool asks_once =
      request.policy.empty() || request.policy == kGuardedModelName || IsSolo(request);
  if (flags.detach && !asks_once) {
    return asking.context.Fail(
        ExitCode::kUsage,
        Concat("--detach: ", request.policy, " needs a command that waits for the decision"));
  }
  if (flags.continue_from) return FollowRound(asking, *flags.continue_from, command.chosen(), turn);
  return flags.continues ? FollowLast(asking, flags, command.chosen(), turn) : ExitCode::kOk;
}

ExitCode AskAndPrint(const AskFlags& flags, const AnswerForm& form, RoundCommand& command,
                     PlannedTurn turn) {
  if (flags.cost.estimate) return command.Estimate(std::move(turn.request));
  const Asking& asking = command.asking();
  Presentation how{.is_revision = flags.merge_from.has_value(),
                   .is_stored = !flags.no_history && asking.setup.config};
  const AskedTurn asked = command.Ask(std::move(turn));
  const auto* answered = std::get_if<Answered>(&asked.end);
  if (form.fixed() && answered != nullptr && answered->proof->aggregate &&
      answered->delivery.cause.empty()) {
    const absl::StatusOr<Json> value = form.ValueOf(answered->delivery.reply.text);
    // A faulty member can violate the form, and a token limit can cut it.
    if (!value.ok()) {
      return asking.context.Fail(
          ExitCode::kFailedAsAgreed,
          Concat(PrintableLine(MessageOf(value.status())), ". To see it, run: ",
                 ExplainCommand(ReportOf(*answered), asking.context.invocation)));
    }
    how.value = *value;
  }
  return command.Print(asked, how);
}

ExitCode RunQuestion(const Context& context, const AskFlags& flags) {
  const absl::StatusOr<AnswerForm> form = FormOf(flags);
  if (!form.ok()) return context.Fail(ExitCode::kUsage, form.status());
  RoundCommand command(context, flags);
  if (const ExitCode started = command.Start(); started != ExitCode::kOk) return started;
  auto question = command.Read();
  if (const auto* code = std::get_if<ExitCode>(&question)) {
    return flags.continues || flags.continue_from ? *code : command.EndConversation(*code);
  }
  absl::StatusOr<InquiryRequest> request =
      RequestOfAsk(context, flags, *form, std::move(std::get<ReadQuestion>(question).message));
  if (!request.ok()) return context.Fail(ExitCode::kUsage, request.status());
  PlannedTurn turn{.request = *std::move(request),
                   .history = HistoryOf(flags),
                   .detaches = flags.detach,
                   .prints_signed_text = !form->fixed()};
  if (const ExitCode found = command.Connect(turn.request); found != ExitCode::kOk) return found;
  const ExitCode prepared = PrepareQuestion(flags, command, turn);
  return prepared == ExitCode::kOk ? AskAndPrint(flags, *form, command, std::move(turn)) : prepared;
}

// The first given option that a revision cannot use, or nothing.
std::string OptionOfNewQuestion(const CLI::App& ask) {
  for (const char* name : {"question",        "--file",       "--stdin",
                           "--image",         "--system",     "--continue",
                           "--continue-from", "--model",      "--members",
                           "--committee",     "--tools",      "--judges-optional",
                           "--wait-for-all",  "--max-tokens", "--temperature",
                           "--top-p",         "--seed",       "--reasoning-effort",
                           "--replace",       "--detach",     "--schema"}) {
    if (ask.count(name) > 0) return name;
  }
  return "";
}

// The first given option that a command without a round cannot use, or nothing.
std::string OptionOfRound(const CLI::App& ask) {
  std::string other = OptionOfNewQuestion(ask);
  for (const char* name :
       {"--merge-from", "--no-history", "--estimate", "--save", "--id-file", "--min-confidence"}) {
    if (ask.count(name) > 0) other = name;
  }
  return ask.remaining().empty() ? other : "further argument";
}

ExitCode RunRevision(const Context& context, const CLI::App& ask, const AskFlags& flags) {
  if (const std::string other = OptionOfNewQuestion(ask); !other.empty()) {
    return context.Fail(ExitCode::kUsage,
                        Concat("--merge-from repeats the round's question with its members and "
                               "options, so it allows no ",
                               other));
  }
  RoundCommand command(context, flags);
  if (const ExitCode started = command.Start(); started != ExitCode::kOk) return started;
  PlannedTurn turn{.history = HistoryOf(flags)};
  turn.request.min_confidence = ParseMinConfidence(flags.min_confidence);
  if (const ExitCode found = command.Connect(turn.request); found != ExitCode::kOk) return found;
  const ExitCode prepared = PrepareRevision(command.asking(), *flags.merge_from, turn);
  return prepared == ExitCode::kOk ? AskAndPrint(flags, {}, command, std::move(turn)) : prepared;
}

ExitCode RunAccept(const Context& context, const CLI::App& ask, const AskFlags& flags) {
  if (const std::string other = OptionOfRound(ask); !other.empty()) {
    return context.Fail(ExitCode::kUsage,
                        Concat("--accept only stores the proposal, so it allows no ", other,
                               "; ask the follow-up afterwards, with --continue"));
  }
  RoundCommand command(context, flags);
  InquiryRequest unused;
  if (const ExitCode found = command.Connect(unused); found != ExitCode::kOk) return found;
  const auto accepted =
      AcceptProposal(command.asking(), ask.get_option("--accept")->results()[0], History::kStored);
  return std::holds_alternative<ExitCode>(accepted) ? std::get<ExitCode>(accepted) : ExitCode::kOk;
}

ExitCode RunForget(const Context& context, const CLI::App& ask, const AskFlags& flags) {
  if (const std::string other = OptionOfRound(ask); !other.empty()) {
    return context.Fail(ExitCode::kUsage, Concat("--forget asks no question, so it allows no ",
                                                 other, "; see also --replace"));
  }
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(flags);
  if (!setup.ok()) return context.Fail(setup.status());
  const LastConversation last(flags, *setup);
  if (const auto refused = RefuseOtherCouncil(context, last)) return *refused;
  const absl::StatusOr<ConversationFile> file = last.Read();
  if (!file.ok() || file->turns.stopped.empty()) {
    return context.Fail(ExitCode::kNotFound, "the conversation ends with no stopped question");
  }
  const absl::Status removed = last.ForgetStopped(file->turns);
  if (!removed.ok()) return context.Fail(ExitCode::kError, removed);
  context.err << "No follow-up will have the stopped turns. The nodes still store their rounds.\n";
  return ExitCode::kOk;
}

ExitCode RunAsk(const Context& context, const CLI::App& ask, AskFlags flags) {
  if (ask.count("--accept") > 0) return RunAccept(context, ask, flags);
  if (ask.count("--forget") > 0) return RunForget(context, ask, flags);
  QuestionSources& sources = flags.sources;
  absl::StatusOr<std::string> words = JoinQuestionWords(sources.words, ask.remaining());
  if (!words.ok()) {
    const std::string typo = help::MistypedOption(ask);
    return context.Fail(ExitCode::kUsage, typo.empty() ? MessageOf(words.status()) : typo);
  }
  if (flags.merge_from) return RunRevision(context, ask, flags);
  const absl::Status files = CheckFileNames(context, sources, ask.remaining());
  if (!files.ok()) return context.Fail(ExitCode::kUsage, files);
  sources.words = *std::move(words);
  sources.for_review = flags.chosen.model.starts_with(kReviewModelName);
  for (const std::string& file : {flags.tools, flags.schema}) {
    if (!file.empty()) sources.other_files.push_back(file);
  }
  flags.continues |= flags.replaces;
  return RunQuestion(context, flags);
}

}  // namespace

void AddAskCommands(CLI::App& app, Context& context) {
  auto options = std::make_shared<AskFlags>();
  CLI::App* ask =
      app.add_subcommand("ask", "Ask the council, and verify the proof of its decision");
  // The further words of the question. An option with several values would split "[1,2]".
  ask->allow_extras();
  ask->add_flag(
      "--continue,-c", options->continues,
      "Continue your last conversation. Repeat its -m, or the question goes to all members");
  // CLI11 would read an empty variable of the shell as a missing option.
  ask->add_option_function<std::string>(
         "--continue-from", [options](const std::string& id) { options->continue_from = id; },
         "Continue the conversation of this round, with its members")
      ->type_name("ID")
      ->excludes("--continue");
  ask->add_flag("--replace", options->replaces,
                "Continue, with this question in place of the one that you have stopped")
      ->excludes("--continue-from");
  ask->add_flag("--forget")
      ->description(
          "Remove the questions that you have stopped since the last answer. No model is asked");
  ask->add_flag("--no-history", options->no_history,
                "Do not store this conversation for --continue");
  ask->add_option("--system", options->system, "System message for the answering models");
  ask->add_option(
      "--schema", options->schema,
      "File with a JSON schema for the answer. Standard output then has only its value");
  ask->add_option("--tools", options->tools,
                  "File with a list of functions that the answer may call, in OpenAI's format. "
                  "decentctl prints calls, and does not execute them")
      ->excludes("--schema");
  ask->add_option("--require-agreed", options->tool_policy.require_agreed,
                  "Tool whose calls more members must propose than can be faulty; repeatable")
      ->delimiter(',')
      ->allow_extra_args(false);
  ask->add_option("--guard", options->tool_policy.guard,
                  "Tool whose calls the objection of one judge holds; repeatable")
      ->delimiter(',')
      ->allow_extra_args(false);
  ask->add_option("--prose-arguments", options->tool_policy.prose_arguments,
                  "TOOL.ARGUMENT in which equal calls may differ; repeatable")
      ->delimiter(',')
      ->allow_extra_args(false);
  ask->add_option("--image", options->sources.images,
                  "PNG, JPEG, GIF or WebP file to show; repeatable")
      ->allow_extra_args(false);
  ask->add_flag("--judges-optional", options->judges_optional,
                "Let enough equal answers decide without judges");
  ask->add_option("--always-judged", options->tool_policy.always_judged,
                  "Tool whose calls need judges despite --judges-optional; repeatable")
      ->delimiter(',')
      ->allow_extra_args(false);
  ask->add_option("--min-confidence", options->min_confidence,
                  "Below this level, print no answer, and exit with status 13. 'rejected' also "
                  "accepts an answer that the judges refuse")
      ->check(CLI::IsMember({"rejected", "low", "medium", "high"}));
  AddRoundOptions(ask, *options);
  ask->add_flag("--detach", options->detach, "Print the round's id, and do not wait for the answer")
      ->excludes("--save", "--min-confidence", "--estimate");
  AddSamplingOptions(ask, options->sampling);
  ask->add_option_function<std::string>(
         "--merge-from", [options](const std::string& id) { options->merge_from = id; },
         "Revise this round's answer: its members read the usable answers and the judges' reasons, "
         "and answer again. It reads no pipe")
      ->type_name("ID");
  ask->add_option("--accept")
      ->description(
          "Accept the proposal of this revision. --continue then follows it, and no "
          "model is asked")
      ->type_name("ID")
      ->excludes("--forget");
  SetExamples(ask,
              {"decentctl ask \"Which planet has the most moons?\"",
               "decentctl ask why is the sky blue", "decentctl ask --continue \"And the fewest?\"",
               "decentctl ask -c -m llama3.2 \"And more formally?\"",
               "decentctl ask --continue-from 3f9a1c07 \"And in winter?\"",
               "decentctl ask --merge-from 3f9a1c07", "decentctl ask --accept 8be20d41",
               "decentctl ask -m llama3.2 \"Translate 'thank you' into Polish\"",
               "decentctl ask --model decent-auto \"What is 17 * 23?\"",
               "decentctl ask --model decent-merge \"Plan a week in Rome\"",
               "decentctl ask --file old.pdf --file new.pdf \"What has changed?\"",
               "decentctl ask --members alice,bob \"Summarize this contract.\" --file contract.txt",
               "decentctl ask --committee 4 \"Name a prime above 100.\"",
               "decentctl ask --estimate --file question.txt",
               "decentctl ask --file question.txt --system \"Answer in one sentence.\"",
               "decentctl ask \"Write a README for a to-do app\" > README.md",
               "git diff | decentctl ask \"Write a commit message\"",
               "decentctl ask --schema order.json \"Extract the order\" <mail.txt",
               "decentctl ask \"Why is the sky blue?\" --node 127.0.0.1:8400 --save round.bundle"});
  SetAction(ask, context, [&context, options, ask] { return RunAsk(context, *ask, *options); });
  AddCheckCommand(app, context);
  AddReviewCommand(app, context);
  AddJudgeCommand(app, context);
  AddEvaluateCommand(app, context);
  AddBatchCommand(app, context);
}

}  // namespace decentd
