// decentctl judge: lets the council score answers that the user has.
#include <memory>
#include <utility>

#include "node/base/text/encoding.h"
#include "node/config/files.h"
#include "node/questions/asking/member_limit.h"
#include "tools/decentctl/ask/request_parts.h"
#include "tools/decentctl/ask/round_command.h"

namespace decentd {
namespace {

// The other files of its sources are answers too.
struct JudgeOptions : RoundOptions {
  std::vector<std::string> answers{};
  std::optional<double> min_score{};
  bool judge_harm = false;
};

// `judge` prints the winning file, which can be a patch, so UTF-8 keeps its exact bytes.
absl::StatusOr<std::string> ReadCandidateFile(const Context& context, const std::string& path,
                                              const FileReading& reading) {
  absl::StatusOr<std::string> bytes = ReadFileBytes(path, kMaxConfigBytes);
  if (!bytes.ok()) return bytes;
  const EncodingOption encoding =
      reading.is_only_text ? reading.encoding : EncodingAmongTexts(*bytes, reading.encoding);
  absl::StatusOr<std::string> text = DecodeUserText(context, path, *bytes, encoding);
  if (text.ok() && bytes->starts_with(kUtf8Mark)) text->insert(0, kUtf8Mark);
  return text;
}

absl::StatusOr<InquiryRequest> RequestOfJudge(const Context& context, const JudgeOptions& options,
                                              ReadQuestion question) {
  std::vector<std::string> texts = options.answers;
  for (const std::string& file : options.sources.other_files) {
    absl::StatusOr<std::string> text = ReadCandidateFile(context, file, question.reading);
    if (!text.ok()) return text.status();
    texts.push_back(*std::move(text));
  }
  InquiryRequest request;
  if (absl::Status valid = SetCandidates(std::move(texts), request); !valid.ok()) return valid;
  request.SetText(TextOfQuestion("", std::move(question.message)));
  request.judge_harm = options.judge_harm;
  request.min_score = options.min_score;
  if (options.judge_harm && !options.min_score) request.min_score = kMinScoreOfAction;
  return request;
}

ExitCode RunJudge(const Context& context, const JudgeOptions& options) {
  RoundCommand command(context, options);
  if (const ExitCode started = command.Start(); started != ExitCode::kOk) return started;
  auto question = command.Read();
  if (const auto* code = std::get_if<ExitCode>(&question)) return *code;
  absl::StatusOr<InquiryRequest> request =
      RequestOfJudge(context, options, std::get<ReadQuestion>(std::move(question)));
  if (!request.ok()) return context.Fail(ExitCode::kUsage, request.status());
  if (const ExitCode found = command.Connect(*request); found != ExitCode::kOk) return found;
  if (const auto& roster = command.asking().setup.roster) AskLoneMemberAsSolo(*roster, *request);
  if (options.cost.estimate) return command.Estimate(*std::move(request));
  const Presentation how{.gates = {request->min_score},
                         .keeps_exact_file = !options.sources.other_files.empty()};
  return command.Print(command.Ask({*std::move(request)}), how);
}

}  // namespace

void AddJudgeCommand(CLI::App& app, Context& context) {
  auto options = std::make_shared<JudgeOptions>();
  CLI::App* judge = app.add_subcommand(
      "judge", "Let the council score answers that you have, and verify the proof");
  AddRoundOptions(judge, *options);
  auto* answers = judge->add_option_group("answers");
  answers->add_option("--answer", options->answers, "An answer to score; repeatable")
      ->allow_extra_args(false);
  answers
      ->add_option("--answer-file", options->sources.other_files, "File with an answer; repeatable")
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
  SetAction(judge, context, [&context, options] { return RunJudge(context, *options); });
}

}  // namespace decentd
