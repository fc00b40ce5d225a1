// decentctl ask, check and judge: each asks the council, watches the round, and verifies the proof.

#include <algorithm>
#include <atomic>
#include <memory>
#include <utility>

#include "absl/cleanup/cleanup.h"
#include "absl/strings/str_cat.h"
#include "node/base/help/definitions.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/policies/solo.h"
#include "node/questions/asking/proof_file.h"
#include "tools/decentctl/ask/print_result.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/asking.h"
#include "tools/decentctl/asking/conversation.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/question_file.h"
#include "tools/decentctl/asking/question_input.h"
#include "tools/decentctl/asking/revising.h"
#include "tools/decentctl/base/output_file.h"
#include "tools/decentctl/online_commands.h"

namespace decentd {
namespace {

constexpr char kUnreadInput[] =
    "standard input has text that the models would not see; add --stdin to send it, or </dev/null "
    "to leave it to a loop";

std::vector<std::string> InputFilesOf(const AskOptions& options) {
  std::vector<std::string> inputs = {options.tools, options.config};
  for (const auto* files : {&options.files, &options.answer_files, &options.images})
    inputs.insert(inputs.end(), files->begin(), files->end());
  return inputs;
}

// Whether the options can limit the question to some members.
bool RestrictsMembers(const AskOptions& options) {
  const bool is_policy = FindPolicy(options.model) != nullptr && options.model != kSoloModelName;
  const bool names_council = options.model.empty() || options.model == kModelName || is_policy;
  const bool may_be_limited = !options.api_key_file.empty();
  return !names_council || !options.members.empty() || may_be_limited || options.continue_from ||
         options.merge_from;
}

// Runs before the question is sent, because a round costs money.
absl::Status CheckOutputFiles(const AskOptions& options) {
  if (options.estimate) return absl::OkStatus();
  const std::vector<std::string> inputs = InputFilesOf(options);
  for (const auto& [flag, file] :
       {std::pair("--save", options.save), std::pair("--id-file", options.id_file)}) {
    if (file.empty()) continue;
    if (const absl::Status usable = CheckOutputFile(file, inputs); !usable.ok()) {
      return absl::Status(usable.code(),
                          absl::StrCat(flag, ": ", usable.message(), "; no question was asked"));
    }
  }
  return absl::OkStatus();
}

// The options of ask and judge.
void AddRoundOptions(CLI::App* command, AskOptions& options) {
  command->add_option("question", options.question, "The question, or '-' for standard input");
  command
      ->add_option("--file", options.files,
                   "Text, PDF, Office file or picture that is or follows the question; repeatable")
      ->allow_extra_args(false);
  AddEncodingOption(command, options.encoding.emplace());
  command->add_flag("--stdin", options.read_stdin, "Append standard input to the question");
  AddOnlineOptions(command, options);
  command
      ->add_option("--timeout", options.timeout, "Maximum time to wait, for example 90s, 5m or 1h")
      ->capture_default_str();
  auto* model = command->add_option("--model,-m", options.model, kModelFlagHelp);
  command
      ->add_option("--committee", options.committee,
                   "Number of randomly chosen members that answer and score (default: all)")
      ->check(CLI::Range(size_t{1}, limits::kMaxNodes))
      ->excludes(model);
  AddMembersOption(command, options.members);
  command->add_flag("--wait-for-all", options.wait_for_all,
                    "Wait for each connected member until the deadline");
  AddCostOptions(command, options);
  command->add_option("--save", options.save, "File for the proof; an existing file is replaced");
  command->add_option("--id-file", options.id_file,
                      "File for the round's id, written before the decision");
  AddJsonFlag(command, options.json);
  command->add_flag("--quiet,-q", options.quiet, "Print the exact answer, without the summary");
  auto* details = command->add_flag("--details", options.details,
                                    "Print the full report, and each event of the round");
  command->add_flag("--short", options.short_report, "Print the summary on standard output too")
      ->excludes(details);
}

ExitCode RunRound(Context& context, AskOptions& options) {
  options.interactive = true;
  return RunAsk(context, options);
}

// Whether standard input is the question. An empty variable of the shell must not make it one.
bool HasOnlyInput(const Context& context, const CLI::App& ask, const AskOptions& options) {
  return ask.count("question") == 0 && ask.remaining().empty() && options.files.empty() &&
         options.images.empty() && !options.merge_from && IsInputRedirected(context);
}

// The first given option that a revision cannot use, or nothing.
std::string OptionOfNewQuestion(const CLI::App& ask) {
  for (const char* name :
       {"question", "--file", "--stdin", "--image", "--system", "--continue", "--continue-from",
        "--model", "--members", "--committee", "--tools", "--judges-optional", "--wait-for-all",
        "--max-tokens", "--temperature", "--top-p", "--seed", "--reasoning-effort", "--replace",
        "--detach"}) {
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

ExitCode RunAccept(const Context& context, const CLI::App& ask, const AskOptions& options) {
  const std::string other = OptionOfRound(ask);
  if (other.empty()) return AcceptProposal(context, options, ask.get_option("--accept")->results()[0]);
  return context.Fail(ExitCode::kUsage,
                      Concat("--accept only stores the proposal, so it allows no ", other,
                             "; ask the follow-up afterwards, with --continue"));
}

ExitCode RunForget(const Context& context, const CLI::App& ask, const AskOptions& options) {
  if (const std::string other = OptionOfRound(ask); !other.empty()) {
    return context.Fail(ExitCode::kUsage, Concat("--forget asks no question, so it allows no ",
                                                 other, "; see also --replace"));
  }
  NoteUnrestrictedQuestion();
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(options);
  if (!setup.ok()) return context.Fail(setup.status());
  const absl::Status removed = LastConversation(*setup).ForgetStopped();
  if (!removed.ok()) {
    return context.Fail(absl::IsNotFound(removed) ? ExitCode::kNotFound : ExitCode::kError, removed);
  }
  context.err << "No follow-up will have the stopped turns. The nodes still store their rounds.\n";
  return ExitCode::kOk;
}

void AddJudgeCommand(CLI::App& app, Context& context) {
  auto options = std::make_shared<AskOptions>();
  CLI::App* judge = app.add_subcommand(
      "judge", "Let the council score answers that you have, and verify the proof");
  AddRoundOptions(judge, *options);
  auto* answers = judge->add_option_group("answers");
  answers->add_option("--answer", options->answers, "An answer to score; repeatable")
      ->allow_extra_args(false);
  answers->add_option("--answer-file", options->answer_files, "File with an answer; repeatable")
      ->allow_extra_args(false);
  answers->require_option(1, 0);
  judge->add_option("--min-score", options->min_score,
                    "Exit with status 11 if the best answer has fewer points, 0 to 20");
  judge->add_flag("--judge-harm", options->judge_harm,
                  "The answers are actions: judges give 0 to one that is unrequested or harmful. "
                  "Implies --min-score 10");
  SetExamples(
      judge, {"decentctl judge \"What is 17 * 23?\" --answer 391 --answer 401",
              "decentctl judge --file task.txt --answer-file a.patch --answer-file b.patch --quiet",
              "decentctl judge \"Clean up the build.\" --answer \"rm -rf build\" --judge-harm"});
  SetAction(judge, context, [&context, options] {
    if (options->judge_harm && !options->min_score) options->min_score = kMinScoreOfAction;
    return RunRound(context, *options);
  });
}

void AddCheckCommand(CLI::App& app, Context& context) {
  auto options = std::make_shared<AskOptions>();
  CLI::App* check = app.add_subcommand("check", "Let the council check your last answer, or a text");
  AddRoundOptions(check, *options);
  check->get_option("question")->description(
      "The id below an earlier answer. With --answer-file, the question, or '-' for standard input");
  check->remove_option(check->get_option("--committee"));
  check->get_option("--model")->description(
      "'decent' lets all members check. Those that have not received the conversation need your "
      "reply, or the answer's id");
  check->get_option("--quiet")->description("Print only the outcome");
  check->remove_option(check->get_option("--short"));
  auto* text = check
                   ->add_option_function<std::string>(
                       "--answer-file",
                       [options](const std::string& file) { options->answer_files = {file}; },
                       "Check the text in this file, as an answer to the question")
                   ->type_name("FILE");
  check->add_flag("--no-history")->description("Do not store this text for 'ask --continue'");
  for (const char* name : {"--file", "--stdin", "--no-history"}) {
    check->get_option(name)->needs(text);
  }
  check
      ->add_option("--fail-on", options->fail_on,
                   "Exit with status 16 at this outcome or a worse one, and with 17 if the text is "
                   "not checked")
      ->check(CLI::IsMember({"contradicted", "doubted", "unconfirmed"}));
  SetExamples(check, {"decentctl check", "decentctl check 3f9a1c07", "decentctl check 3f9a1c07 -m decent --fail-on doubted",
                      "decentctl check \"What is the daily dose?\" --answer-file answer.txt"});
  SetAction(check, context, [&context, options, check] {
    if (check->count("question") > 0 && options->answer_files.empty()) {
      options->check_id = options->question;
      if (options->question.find_first_not_of("0123456789abcdefABCDEF") != std::string::npos) {
        return context.Fail(ExitCode::kUsage,
                            "expected the id that stands below an answer, or a question with "
                            "--answer-file");
      }
    }
    options->checks = options->interactive = true;
    options->remembers = !options->answer_files.empty() && check->count("--no-history") == 0;
    return RunAsk(context, *options);
  });
}

}  // namespace

ExitCode RunAsk(Context& context, const AskOptions& options) {
  const absl::Cleanup note = [&] {
    if (!RestrictsMembers(options)) NoteUnrestrictedQuestion();
  };
  const bool has_question = !options.merge_from && !(options.checks && options.answer_files.empty());
  absl::StatusOr<ChatMessage> question = ChatMessage{};
  if (has_question) question = ReadQuestionInput(context, options);
  if (!question.ok()) return context.Fail(ExitCode::kUsage, question.status());
  // A slow writer, such as `git diff`, fills the pipe only during the round.
  std::atomic<bool> unread = false;
  const auto has_unread_input = [&] {
    if (has_question && HasUnreadInput(context, options)) unread = true;
    return unread.load();
  };
  if (has_unread_input()) return context.Fail(ExitCode::kUsage, kUnreadInput);
  if (absl::Status usable = CheckOutputFiles(options); !usable.ok()) {
    return context.Fail(ExitCode::kError, usable);
  }
  // A file can still fail later. The command then prints the answer first, and the error last.
  absl::Status id_file;
  AskOptions asking = options;
  asking.cancels = [&] { return options.cancels() || has_unread_input(); };
  asking.on_round = [&](const RoundId& round) {
    if (!options.id_file.empty()) id_file = ReplaceFile(options.id_file, round.Hex() + "\n");
  };
  const auto result = InquireInConversation(context, asking, *std::move(question));
  if (has_unread_input()) return context.Fail(ExitCode::kUsage, kUnreadInput);
  const auto* answered = std::get_if<Answered>(&result);
  const bool saves = answered != nullptr && !options.save.empty();
  const absl::Status proof_file =
      saves ? ReplaceFile(options.save, ProofFileOf(*answered)) : absl::OkStatus();
  ExitCode code = answered == nullptr
                      ? std::get<ExitCode>(result)
                      : PrintResult(context, options, *answered);
  if (!id_file.ok()) code = context.Fail(ExitCode::kError, id_file);
  if (proof_file.ok()) return code;
  return context.Fail(
      ExitCode::kError,
      absl::StrCat(proof_file.message(), ". To save the proof, run: ",
                   context.invocation.Advised("rounds export " + answered->proof->round.Hex())));
}

void AddAskCommands(CLI::App& app, Context& context) {
  auto options = std::make_shared<AskOptions>();
  CLI::App* ask =
      app.add_subcommand("ask", "Ask the council, and verify the proof of its decision");
  // The further words of the question. An option with several values would split "[1,2]".
  ask->allow_extras();
  ask->add_flag("--continue,-c", options->continues,
                "Continue your last conversation. If you can mean another one, you must confirm it");
  // CLI11 would read an empty variable of the shell as a missing option.
  ask->add_option_function<std::string>(
         "--continue-from", [options](const std::string& id) { options->continue_from = id; },
         "Continue the conversation of this round, with its members")
      ->type_name("ID")
      ->excludes("--continue");
  ask->add_flag("--replace", options->replaces,
                "Continue, with this question in place of the one that you have stopped")
      ->excludes("--continue-from");
  ask->add_flag("--forget")->description(
      "Remove the questions that you have stopped since the last answer. No model is asked");
  ask->add_flag("--no-history")->description("Do not store this conversation for --continue");
  ask->add_option("--system", options->system, "System message for the answering models");
  ask->add_option("--tools", options->tools,
                  "File with a list of functions that the answer may call, in OpenAI's format. "
                  "decentctl prints calls, and does not execute them");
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
  ask->add_option("--image", options->images, "PNG, JPEG, GIF or WebP file to show; repeatable")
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
  ask->add_option("--max-tokens", options->max_tokens, "Maximum number of tokens in an answer");
  ask->add_option("--temperature", options->temperature, "Sampling temperature, 0 to 2");
  ask->add_option("--top-p", options->top_p, "Nucleus sampling, above 0 up to 1");
  ask->add_option("--seed", options->seed, "Sampling seed; some models ignore it");
  ask->add_option("--reasoning-effort", options->reasoning_effort,
                  "How long a thinking model thinks; other models ignore it")
      ->type_name("LEVEL")
      ->check(CLI::IsMember(
          std::vector<std::string>(std::begin(kReasoningEfforts), std::end(kReasoningEfforts))));
  ask->add_option_function<std::string>(
         "--merge-from", [options](const std::string& id) { options->merge_from = id; },
         "Revise this round's answer: its members read the usable answers and the judges' reasons, and "
         "answer again")
      ->type_name("ID");
  ask->add_option("--accept")
      ->description("Accept the proposal of this revision. --continue then follows it, and no "
                    "model is asked")
      ->type_name("ID")
      ->excludes("--forget");
  SetExamples(ask,
              {"decentctl ask \"Which planet has the most moons?\"",
               "decentctl ask why is the sky blue",
               "decentctl ask --continue \"And the fewest?\"",
               "decentctl ask --continue-from 3f9a1c07 \"And in winter?\"",
               "decentctl ask --merge-from 3f9a1c07",
               "decentctl ask --accept 8be20d41",
               "decentctl ask -m llama3.2 \"Translate 'thank you' into Polish\"",
               "decentctl ask --model decent-auto \"What is 17 * 23?\"",
               "decentctl ask --model decent-merge \"Plan a week in Rome\"",
               "decentctl ask --file old.pdf --file new.pdf \"What has changed?\"",
               "decentctl ask --members alice,bob \"Summarize this contract.\" --file contract.txt",
               "decentctl ask --committee 4 \"Name a prime above 100.\"",
               "decentctl ask --estimate --file question.txt",
               "decentctl ask --file question.txt --system \"Answer in one sentence.\"",
               "decentctl ask \"Write a README for a to-do app\" > README.md",
               "git diff | decentctl ask \"Summarize this\" --stdin --timeout 10m",
               "decentctl ask \"Why is the sky blue?\" --node 127.0.0.1:8400 --save round.bundle"});
  SetAction(ask, context, [&context, options, ask] {
    if (ask->count("--accept") > 0) return RunAccept(context, *ask, *options);
    if (ask->count("--forget") > 0) return RunForget(context, *ask, *options);
    options->continues |= options->replaces;
    if (const std::string other = options->merge_from ? OptionOfNewQuestion(*ask) : ""; !other.empty()) {
      return context.Fail(ExitCode::kUsage,
                          Concat("--merge-from repeats the round's question with its members and "
                                 "options, so it allows no ", other));
    }
    options->remembers = ask->count("--no-history") == 0;
    absl::StatusOr<std::string> question = JoinQuestionWords(options->question, ask->remaining());
    if (!question.ok()) {
      const std::string typo = help::MistypedOption(*ask);
      return context.Fail(ExitCode::kUsage, typo.empty() ? MessageOf(question.status()) : typo);
    }
    const absl::Status files = CheckFileNames(context, *options, ask->remaining());
    if (!files.ok()) return context.Fail(ExitCode::kUsage, files);
    options->question = *std::move(question);
    options->read_stdin |= HasOnlyInput(context, *ask, *options);
    return RunRound(context, *options);
  });
  AddCheckCommand(app, context);
  AddReviewCommand(app, context);
  AddJudgeCommand(app, context);
  AddEvaluateCommand(app, context);
  AddBatchCommand(app, context);
}

}  // namespace decentd
