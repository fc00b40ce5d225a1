#include "tools/decentctl/commands/review/review.h"

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <utility>

#include "node/text/encoding.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/review/clone_receivers.h"
#include "tools/decentctl/commands/review/open_findings.h"
#include "tools/decentctl/commands/review/session.h"
#include "tools/decentctl/view/member_names.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd::review {
namespace {

absl::StatusOr<Change> ReadPipedDiff(const Context& context) {
  std::ostringstream input;
  input << context.in.rdbuf();
  const absl::StatusOr<std::string> text = ToUtf8(input.str());
  if (!text.ok()) return text.status();
  // The command before the pipe may have failed, so this must not pass a gate.
  if (IsBlank(*text)) return InvalidArgument("the diff is empty, so there is nothing to review");
  auto files =
      ReadChangedFiles(std::string_view(*text).substr(text->starts_with("\uFEFF") ? 3 : 0));
  if (!files.ok()) return files.status();
  return Change{"the diff", *std::move(files)};
}

absl::StatusOr<Change> ReadChange(const Context& context, const Options& options,
                                  absl::StatusOr<Git>& git) {
  const Selection& selection = options.selection;
  if (options.files.empty() && selection.range != "-") {
    if (!git.ok()) return git.status();
    return ReadFromGit(context, *git, selection);
  }
  if (!selection.paths.empty() || !selection.excluded.empty()) {
    return InvalidArgument("paths and exclusions apply only to a change from git");
  }
  if (options.files.empty()) return ReadPipedDiff(context);
  return ReadDocuments(context, options.files, options.encoding);
}

void AddReviewer(const Reviewer& one, std::vector<Reviewer>& members) {
  const auto known = std::ranges::find(members, one.name, &Reviewer::name);
  if (known == members.end()) return members.push_back(one);
  if (known->model.empty()) known->model = one.model;
  known->answered &= one.answered;
  known->judged &= one.judged;
  known->missing |= one.missing;
  known->findings += one.findings;
  known->cut_findings += one.cut_findings;
}

void AddCauses(const CheckedBundle& proof, const Screen& screen, Result& result) {
  const auto note = [&](const std::string& cause) {
    if (std::ranges::count(result.causes, cause) == 0) result.causes.push_back(cause);
  };
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (const Cause& cause : CausesOf(proof, phase))
      note(NamesOn(screen, RoundReport(proof)).Describe(cause, proof.roster, phase));
  }
  if (ExceedsContext(proof)) {
    note("A model could not read everything. If its context is small, lower --part-bytes.");
  }
}

// The findings of a failed round are paid for, so they count too.
void AddFindings(const Task& task, Result& result) {
  const CheckedBundle &first = *task.proofs.front(), &last = *task.proofs.back();
  const FindingList list = FindingsOf(last);
  for (const Reviewer& one : list.members) AddReviewer(one, result.members);
  for (const ListedFinding& one : list.findings) {
    result.findings.push_back(Identify(one, task.part, last.round));
  }
  if (&first == &last) return;
  // Otherwise, a member could remove a shared finding by claiming a small context.
  for (const ListedFinding& one : FindingsOf(first).findings) {
    const auto repeats = [&](const ListedFinding& later) {
      return later.unfolded && later.severity >= one.severity &&
             later.place.file == one.place.file && later.place.line == one.place.line;
    };
    if (one.level < ConfidenceLevel::kMedium || std::ranges::any_of(list.findings, repeats))
      continue;
    result.findings.push_back(Identify(one, task.part, first.round));
  }
}

void AddTasks(const std::vector<Task>& tasks, const Screen& screen, Result& result) {
  std::set<std::string> unread;
  for (const Task& task : tasks) {
    const bool was_read = !task.proofs.empty() && task.proofs.back()->verdict.answer_count > 0 &&
                          task.proofs.back()->verdict.outcome != Outcome::kCancelled;
    (was_read ? result.read : unread).merge(PathsOf(task.part));
    if (task.proofs.empty()) continue;
    result.rounds.insert(result.rounds.end(), task.proofs.begin(), task.proofs.end());
    AddFindings(task, result);
    AddCauses(*task.proofs.back(), screen, result);
  }
  for (const std::string& path : unread) result.change.skipped.push_back({path, "not_read"});
  for (const SkippedFile& file : result.change.skipped) {
    if (file.is_gap()) result.read.erase(file.path);
  }
}

void SortByStanding(std::vector<Finding>& findings) {
  std::ranges::stable_sort(findings, std::greater(),
                           [](const Finding& one) { return std::pair(one.level, one.severity); });
}

// The owner of dismissals and open findings.
std::string RepositoryOrFolder(const absl::StatusOr<Git>& git) {
  std::error_code error;
  return git.ok() ? OwnerOfClone(git->common()) : std::filesystem::current_path(error).string();
}

void UpdateOpenFindings(const Context& context, const Options& options,
                        const std::string& repository, const Division& division, Result& result) {
  const OpenFindings open(repository, result.change, options.gate());
  const auto fetch = [&](const RoundId& round) {
    absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, context.invocation);
    if (!setup.ok()) return SharedProof();
    PutSilentNodesLast(*setup);
    return FetchReview(*setup, round);
  };
  absl::Status kept = open.Keep(FindingsOfRelease06(division, fetch), /*has_focus=*/false);
  // An interrupted review, or one that lacks a member, is no second opinion.
  if (options.again && result.failure == ExitCode::kOk &&
      std::ranges::none_of(result.members, &Reviewer::missing)) {
    // A push compares other versions, and would otherwise reuse the round with the finding.
    ForgetRounds(open.Close(result.read));
  }
  kept.Update(open.Keep(result.findings, /*has_focus=*/!options.system.empty()));
  if (!kept.ok()) context.Warn("the next review can miss these findings: " + MessageOf(kept));
  open.AddEarlier(fetch, Dismissals(repository), result.findings);
}

}  // namespace

std::optional<Severity> Options::gate() const {
  const auto name = std::ranges::find(kSeverityNames, fail_on);
  if (name == kSeverityNames.end()) return std::nullopt;
  return static_cast<Severity>(name - kSeverityNames.begin());
}

bool Result::complete() const {
  return failure == ExitCode::kOk && change.wrong_base.empty() && change.committed_keys.empty() &&
         std::ranges::none_of(members, &Reviewer::missing) &&
         std::ranges::none_of(change.skipped, &SkippedFile::is_gap);
}

Dismissals DismissalsIn(const absl::StatusOr<Git>& git) {
  return Dismissals(RepositoryOrFolder(git));
}

std::variant<Result, ExitCode> Run(const Context& context, const Options& options) {
  absl::StatusOr<Git> git = Git::Open(options.selection.folder);
  absl::StatusOr<Change> change = ReadChange(context, options, git);
  const absl::Status read = change.ok() ? MakeSendable(*change, options.encoding) : change.status();
  if (!read.ok()) return context.Fail(ExitCode::kUsage, PrintableLine(MessageOf(read)));
  Result result{*std::move(change)};
  const Division division(result.change, options.part_bytes, options.system);
  // The user names a document each time, so it is no part of the clone.
  const Git* clone = git.ok() && options.files.empty() ? &*git : nullptr;
  if (division.pieces().empty()) {
    if (clone != nullptr && !options.estimate) AddChosenReceivers(*clone, options);
    return result;
  }
  const auto asked = AskCouncil(context, options, clone, division, result);
  if (const auto* code = std::get_if<ExitCode>(&asked)) return *code;
  const bool is_text = options.format == "text" && !options.json;
  AddTasks(std::get<std::vector<Task>>(asked), is_text ? context.screen : Screen(), result);
  if (result.rounds.empty()) return result.failure;
  SortByStanding(result.findings);  // decides which of two findings in a line gets the plain id
  UpdateOpenFindings(context, options, RepositoryOrFolder(git), division, result);
  DismissalsIn(git).Apply(result.findings);
  SortByStanding(result.findings);
  return result;
}

}  // namespace decentd::review
