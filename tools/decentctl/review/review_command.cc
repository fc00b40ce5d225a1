// decentctl review: lists the faults that the members find in a change or a document.
#include <algorithm>
#include <filesystem>
#include <iterator>
#include <memory>

#include "node/base/text/text.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/asking/last_conversation.h"
#include "tools/decentctl/asking/member_options.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/git_hook.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/review/clone_receivers.h"
#include "tools/decentctl/review/review.h"

namespace decentd {
namespace review {
namespace {

// The command line, before it becomes Options.
struct Arguments : Options {
  Words dismiss{}, undismiss{}, set_members{};
  bool pre_push = false;
  size_t before_mark = 0;  // if there is a "--": the words before it that are no option
};

// Begins with "; " unless it is empty.
std::string RemediesForGaps(const Result& result) {
  std::string remedies;
  std::vector<std::string> working;
  bool has_worker = false;
  for (const Reviewer& one : result.members) {
    if (one.missing) continue;
    working.push_back(one.name);
    has_worker |= one.answered;
  }
  if (working.size() < result.members.size() && !result.cancelled) {
    Append(remedies, "; to find out why a member is missing, run: decentctl doctor");
    if (has_worker) Append(remedies, "; to do without it, add --members ", Join(working, ","));
  }
  const std::vector<SkippedFile>& skipped = result.change.skipped;
  if (std::ranges::count(skipped, "too_large", &SkippedFile::reason) > 0) {
    Append(remedies, "; for a longer line, raise --part-bytes");
  }
  if (result.failure == ExitCode::kOk && std::ranges::any_of(skipped, &SkippedFile::is_gap)) {
    Append(remedies, "; to accept an unread file, add --exclude FILE");
  }
  return PrintableLine(remedies) + result.about_omitted;
}

// Each unfolded finding counts, so more members never weaken the gate. --all changes only the
// display.
ExitCode Gate(const Context& context, const Options& options, const Result& result) {
  const std::optional<Severity> minimum = options.gate();
  if (!minimum) return result.failure;
  const auto blocks = [&](const Finding& one) { return one.unfolded && one.severity >= *minimum; };
  if (const auto count = std::ranges::count_if(result.findings, blocks); count > 0) {
    return context.Fail(
        ExitCode::kFindings,
        Concat(FormatCount(count, "finding"), " at or above --fail-on ", options.fail_on,
               "; for a false one, run: decentctl review --dismiss ID"));
  }
  if (result.complete()) return ExitCode::kOk;
  Words ids;
  for (const CommittedKeys& one : result.change.committed_keys) ids.push_back(one.id);
  if (!ids.empty()) {
    return context.Fail(
        ExitCode::kReviewIncomplete,
        Concat("a commit with a key cannot pass --fail-on\n  To accept the keys in ",
               FormatCount(ids.size(), "place"), ", run: decentctl review --dismiss ",
               Join(ids, ",")));
  }
  return context.Fail(ExitCode::kReviewIncomplete,
                      "an incomplete review cannot pass --fail-on" + RemediesForGaps(result));
}

std::string InFormat(const Context& context, const Options& options, const Result& result) {
  if (options.json) return DumpJson(AsJson(result, /*with_texts=*/true));
  if (options.format == "sarif") return DumpJson(AsSarif(result, options));
  if (options.format == "markdown") return AsMarkdown(result, options);
  return AsText(result, options, context.screen, context.invocation);
}

void PrintReport(const Context& context, const std::string& report) {
  if (!context.screen.terminal) RememberOutput(report);
  context.out << report << std::flush;
}

// A job posts the output, so it must name an error too.
std::variant<Result, ExitCode> RunForComment(const Context& context, const Options& options) {
  std::string errors;
  Context noting = context;
  noting.errors = &errors;
  auto ran = Run(noting, options);
  const auto* code = std::get_if<ExitCode>(&ran);
  if (code != nullptr && *code != ExitCode::kOk) PrintReport(context, FailureAsMarkdown(errors));
  return ran;
}

// The members that have received each part.
Audience AudienceOfRounds(const std::vector<SharedProof>& rounds) {
  Audience audience = AudienceOf(rounds.front()->roster, rounds.front()->query);
  for (const SharedProof& round : rounds) {
    audience = CommonAudience(audience, AudienceOf(round->roster, round->query));
  }
  return audience;
}

// All parts together would exceed a model's context, so those with findings come first.
void RememberForFollowUp(const Context& context, const Options& options, const Result& result,
                         const LastConversation& last) {
  if (result.read.empty() || result.rounds.empty() || result.cancelled) return;
  std::vector<SharedProof> rounds = result.rounds;
  std::ranges::stable_partition(
      rounds, [](const SharedProof& one) { return !FindingsOf(*one).findings.empty(); });
  // The user has typed a command of git, so the next `ask -c` means the question before it.
  if (options.in_hook) {
    const std::string ask = "ask --continue-from " + rounds.front()->round.Hex().substr(0, 12);
    context.err << "To ask about this review, run: " << context.invocation.Advised(ask)
                << " QUESTION\n";
    return;
  }
  std::string material;
  for (const SharedProof& round : rounds) {
    const std::string& more = round->query.messages.back().content;
    const bool fits = material.empty() || material.size() + more.size() <= 2 * options.part_bytes;
    material += fits ? more : "(A further part is not shown.)\n";
  }
  const std::string request =
      Concat("Review ", OneLine(result.change.title, 200), ". ", options.focus, "\n\n", material);
  const std::vector<ChatMessage> turns{{"user", request},
                                       {"assistant", AsMarkdown(result, options)}};
  const absl::Status saved = last.Store({EncodeConversation(turns, AudienceOfRounds(rounds))});
  if (saved.ok() || absl::IsAborted(saved)) return;
  context.Warn("--continue will not know this review: " + MessageOf(saved));
}

ExitCode ReviewAndReport(const Context& context, const Options& options) {
  const bool begins_conversation = !options.in_hook && !options.cost.estimate;
  const LastConversation last =
      begins_conversation ? BeginWithoutNodes(options) : LastConversation();
  const auto ran =
      options.format == "markdown" ? RunForComment(context, options) : Run(context, options);
  if (const auto* code = std::get_if<ExitCode>(&ran)) return *code;
  const Result& result = std::get<Result>(ran);
  PrintReport(context, InFormat(context, options, result));
  RememberForFollowUp(context, options, result, last);
  // A person rarely reads the other formats.
  if ((options.json || options.format != "text") && (!result.complete() || result.rounds.empty())) {
    for (const std::string& note : NotesOf(result)) context.Warn(PrintableLine(note));
  }
  return Gate(context, options, result);
}

ExitCode RunCommand(const Context& context, Options options) {
  const bool is_push = options.selection.pushed_to.has_value();
  options.json |= options.format == "json";
  if (is_push || options.selection.range == "-") {
    options.selection.input.assign(std::istreambuf_iterator<char>(context.in), {});
  }
  options.in_hook = is_push || IsStartedByGit();
  const ExitCode code = ReviewAndReport(context, options);
  if (is_push && code != ExitCode::kOk && code != ExitCode::kFindings) {
    context.err << "Options for each push belong in its hook. To push without this check, run: git "
                   "push --no-verify\n";
  }
  return code;
}

ExitCode ChangeDismissals(const Context& context, const Arguments& given) {
  const Dismissals dismissals = DismissalsIn(Git::Open(""));
  const bool undoes = given.dismiss.empty();
  for (const std::string& id : undoes ? given.undismiss : given.dismiss) {
    const absl::Status done = undoes ? dismissals.Undo(id) : dismissals.Dismiss(id);
    if (!done.ok()) {
      return context.Fail(absl::IsNotFound(done) ? ExitCode::kNotFound : ExitCode::kError,
                          PrintableLine(MessageOf(done)));
    }
    context.err
        << id
        << (undoes ? " counts again.\n"
                   : " is dismissed until its code changes or moves, or its severity rises.\n");
  }
  return ExitCode::kOk;
}

ExitCode SetMembers(const Context& context, Arguments given) {
  given.members = given.set_members;
  const absl::StatusOr<Git> git = Git::Open("");
  const absl::Status set =
      git.ok() ? ChooseReceivers(*git, given, given.members, OtherMembers::kDeclined)
               : git.status();
  if (!set.ok()) return context.Fail(ExitCode::kUsage, PrintableLine(MessageOf(set)));
  context.err << "Reviews of this clone now ask " << PrintableLine(Join(given.members, ","))
              << ".\n";
  return ExitCode::kOk;
}

bool HasPathMark(const CLI::App& command) {
  return std::ranges::count(command.remaining(), "--") > 0;
}

absl::Status CompleteSelection(const CLI::App& command, Arguments& given) {
  Selection& selection = given.selection;
  // An unset variable of the shell must not choose another change.
  if (command.count("range") > 0 && selection.range.empty()) {
    return InvalidArgument("the range is empty; omit it for all work of the branch");
  }
  if (command.count("--base") > 0 && selection.base.empty())
    return InvalidArgument("--base is empty");
  if (std::ranges::count(selection.excluded, "") > 0) return InvalidArgument("--exclude is empty");
  // CLI11 gives the first word to the range, wherever "--" stands.
  Words words = std::exchange(selection.paths, {});
  if (!selection.range.empty()) words.insert(words.begin(), std::exchange(selection.range, ""));
  if (HasPathMark(command)) {
    selection.paths.assign(words.begin() + std::min(given.before_mark, words.size()), words.end());
    words.resize(words.size() - selection.paths.size());
  }
  if (words.size() > (given.pre_push ? 2u : 1u)) {  // git gives the remote's name and its URL
    return InvalidArgument("expected one range such as main..HEAD, and '--' before paths");
  }
  if (given.pre_push) {
    selection.pushed_to = words.empty() ? "" : words.front();
    if (words.size() == 2) selection.push_url = words.back();
  } else if (!words.empty()) {
    selection.range = words.front();
  }
  const std::vector<bool> chosen = {
      !selection.range.empty(), !selection.base.empty(),         selection.staged,
      selection.uncommitted,    selection.pushed_to.has_value(), !given.files.empty()};
  if (std::ranges::count(chosen, true) <= 1) return absl::OkStatus();
  return InvalidArgument(
      "expected at most one of a range, --base, --staged, --uncommitted, --pre-push and --file");
}

void AddSelectionOptions(CLI::App* command, Arguments& given) {
  Selection& selection = given.selection;
  const auto count_word = [command, &given](const std::string&) {
    if (!HasPathMark(*command)) ++given.before_mark;
    return std::string();
  };
  command->validate_positionals();  // during the parsing
  command
      ->add_option("range", selection.range,
                   "BASE..TIP, one commit, or '-' for a diff on standard input (default: the "
                   "branch's commits and the uncommitted work)")
      ->check(count_word);
  command->add_option("paths", selection.paths, "After '--': only these files or folders")
      ->check(count_word);
  command
      ->add_option("--base", selection.base,
                   "Review all work since this branch (default: the trunk)")
      ->type_name("REF");
  command->add_flag("--staged", selection.staged, "Review only the next commit");
  command->add_flag("--uncommitted", selection.uncommitted,
                    "Review only the work since the last commit");
  command->add_flag("--pre-push", given.pre_push,
                    "As git's hook, with its arguments: review the commits that the remote lacks");
  command
      ->add_option("--exclude", selection.excluded,
                   "Leave out these files, such as 'docs/*'; repeatable")
      ->type_name("PATTERN")
      ->allow_extra_args(false);
  command->add_option("--file", given.files, "Text, PDF or Office file to review whole; repeatable")
      ->allow_extra_args(false);
}

void AddMemoryOptions(CLI::App* command, Arguments& given) {
  command->add_flag("--again", given.again,
                    "Review everything anew: reuse no earlier round, and drop its open findings");
  command
      ->add_option("--dismiss", given.dismiss,
                   "Fold this finding in later reviews, and review nothing now; repeatable")
      ->type_name("ID")
      ->allow_extra_args(false)
      ->delimiter(',')
      ->excludes("--fail-on");
  command->add_option("--undismiss", given.undismiss, "Undo --dismiss")
      ->type_name("ID")
      ->allow_extra_args(false)
      ->delimiter(',')
      ->excludes("--fail-on", "--dismiss");
}

}  // namespace
}  // namespace review

void AddReviewCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<review::Arguments>();
  CLI::App* command = app.add_subcommand("review", "Find the faults of a change or document");
  review::AddSelectionOptions(command, *options);
  command
      ->add_option("--context", options->context, "What the members read around the changed lines")
      ->check(CLI::IsMember({"files", "functions"}))
      ->capture_default_str();
  AddEncodingOption(command, options->encoding.emplace());
  command->add_option("--prompt", options->focus, "What the members should look for");
  command->add_flag("--all", options->all, "Also show unconfirmed, refuted and dismissed findings");
  AddJsonFlag(command, options->json);
  command->add_option("--format", options->format, "Format of the output")
      ->check(CLI::IsMember({"text", "markdown", "sarif", "json"}))
      ->capture_default_str()
      ->excludes("--json");
  command
      ->add_option("--fail-on", options->fail_on,
                   "Exit with status 16 for an unfolded finding of at least this severity, or else "
                   "with 17 if the review is incomplete")
      ->check(CLI::IsMember({"minor", "major", "critical"}));
  review::AddMemoryOptions(command, *options);
  AddMembersOption(command, options->members);
  command
      ->add_option(
          "--set-members", options->set_members,
          "Ask exactly these members in later reviews of this clone, and review nothing now")
      ->type_name("NAME,NAME")
      ->allow_extra_args(false)
      ->excludes("--members", "--fail-on", "--dismiss", "--undismiss");
  AddCostOptions(command, options->cost);
  command
      ->add_option(
          "--part-bytes", options->part_bytes,
          "Size of the part that one round reads; lower it for models with a small context")
      ->check(CLI::Range(2'000, 500'000))
      ->capture_default_str();
  command->add_option("--timeout", options->timeout, "Maximum time to wait for each part")
      ->capture_default_str();
  command->add_flag("--quiet,-q", options->quiet, "Show no progress");
  AddOnlineOptions(command, *options);
  SetExamples(command,
              {"decentctl review", "decentctl review main..HEAD --fail-on major --format sarif",
               "decentctl review --staged -- src",
               "decentctl review --file lease.pdf --prompt \"Risks for the tenant\""});
  SetAction(command, context, [&context, options, command] {
    // The files of the repository must not stop a push.
    if (options->pre_push && options->nodes.empty()) {
      options->config = SelectedClientFile(options->config);
    }
    const absl::Status valid = review::CompleteSelection(*command, *options);
    if (!valid.ok()) return context.Fail(ExitCode::kUsage, valid);
    if (!options->set_members.empty()) return review::SetMembers(context, *options);
    if (!options->dismiss.empty() || !options->undismiss.empty()) {
      return review::ChangeDismissals(context, *options);
    }
    return review::RunCommand(context, *options);
  });
}

}  // namespace decentd
