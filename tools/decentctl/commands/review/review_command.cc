// decentctl review: lists the faults that the members find in a change or a document.
#include <algorithm>
#include <memory>

#include "node/text/text.h"
#include "tools/decentctl/asking/ask_cost.h"
#include "tools/decentctl/commands/review/review.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd {
namespace review {
namespace {

// Each unfolded finding counts, so more members never weaken the gate. --all changes only the
// display.
ExitCode Gate(const Context& context, const Options& options, const Result& result) {
  if (options.fail_on.empty()) return result.failure;
  const auto minimum = static_cast<Severity>(std::ranges::find(kSeverityNames, options.fail_on) -
                                             kSeverityNames.begin());
  const auto count = std::ranges::count_if(result.list.findings, [&](const ListedFinding& one) {
    return one.unfolded && one.severity >= minimum;
  });
  if (count > 0) {
    return context.Fail(ExitCode::kFindings, Concat(FormatCount(count, "finding"),
                                                    " at or above --fail-on ", options.fail_on));
  }
  if (result.complete()) return ExitCode::kOk;
  return context.Fail(ExitCode::kReviewIncomplete, "an incomplete review cannot pass --fail-on");
}

ExitCode RunCommand(const Context& context, Options options) {
  options.json |= options.format == "json";
  options.interactive = options.short_form = true;
  NoteChoice(options);
  const auto ran = Run(context, options);
  if (const auto* code = std::get_if<ExitCode>(&ran)) return *code;
  const Result& result = std::get<Result>(ran);
  context.out << (options.json                   ? DumpJson(AsJson(result, /*with_texts=*/true))
                  : options.format == "sarif"    ? DumpJson(AsSarif(result, options))
                  : options.format == "markdown" ? AsMarkdown(result, options)
                                                 : AsText(result, options, context.screen))
              << std::flush;
  // A person rarely reads the other formats.
  if ((options.json || options.format != "text") && (!result.complete() || result.rounds.empty())) {
    for (const std::string& note : NotesOf(result)) context.Warn(PrintableLine(note));
  }
  return Gate(context, options, result);
}

}  // namespace
}  // namespace review

void AddReviewCommand(CLI::App& app, Context& context) {
  const auto options = std::make_shared<review::Options>();
  CLI::App* command = app.add_subcommand("review", "Find the faults of a change or document");
  auto* range = command->add_option("range", options->range,
                                    "BASE..TIP, one commit, or '-' for a diff on standard input "
                                    "(default: the uncommitted work, or else the branch)");
  command
      ->add_option("--file", options->files, "Text, PDF or Office file to review whole; repeatable")
      ->allow_extra_args(false)
      ->excludes(range);
  command->add_option("--encoding", options->encoding, "Encoding of --file (default: detected)");
  command->add_option("--prompt", options->system, "What the members should look for");
  command->add_flag("--all", options->all, "Also show unconfirmed and refuted findings");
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
  AddMembersOption(command, options->members);
  AddCostOptions(command, *options);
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
               "git diff --staged | decentctl review -",
               "decentctl review --file lease.pdf --prompt \"Risks for the tenant\""});
  SetAction(command, context, [&context, options, range] {
    if (range->count() > 0 && options->range.empty()) {  // an unset variable of the shell
      return context.Fail(ExitCode::kUsage, "the range is empty; omit it for the uncommitted work");
    }
    return review::RunCommand(context, *options);
  });
}

}  // namespace decentd
