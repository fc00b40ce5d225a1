#include "tools/decentctl/review/review.h"

#include <algorithm>
#include <filesystem>
#include <span>
#include <utility>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/review/clone_receivers.h"
#include "tools/decentctl/review/open_findings.h"
#include "tools/decentctl/review/session.h"
#include "tools/decentctl/stored/reviews.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::review {
namespace {

absl::StatusOr<Change> ReadPipedDiff(const std::string& input) {
  const absl::StatusOr<std::string> text = ToUtf8(input);
  if (!text.ok()) return ErrorOfUserText("standard input", text.status(), std::nullopt);
  // The command before the pipe may have failed, so this must not pass a gate.
  if (IsBlank(*text)) return InvalidArgument("the diff is empty, so there is nothing to review");
  auto files =
      ReadChangedFiles(std::string_view(*text).substr(text->starts_with("\uFEFF") ? 3 : 0));
  if (!files.ok()) return files.status();
  return Change{"the diff", *std::move(files)};
}

absl::StatusOr<Change> ReadChange(const Reporter& reporter, const Options& options,
                                  absl::StatusOr<Git>& git) {
  const Selection& selection = options.selection;
  if (options.files.empty() && selection.range != "-") {
    if (!git.ok()) return git.status();
    return ReadFromGit(reporter, *git, selection);
  }
  if (!selection.paths.empty() || !selection.excluded.empty()) {
    return InvalidArgument("paths and exclusions apply only to a change from git");
  }
  if (options.files.empty()) return ReadPipedDiff(selection.input);
  return ReadDocuments(reporter, options.files, options.encoding);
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

// `by_model`: names the members by their models.
void AddCauses(const CheckedBundle& proof, bool by_model, Result& result) {
  const MemberNames names = by_model ? MemberNames(RoundReport(proof)) : MemberNames();
  const auto note = [&](const std::string& cause) {
    if (std::ranges::count(result.causes, cause) == 0) result.causes.push_back(cause);
  };
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    for (const Cause& cause : CausesOf(proof, phase))
      note(names.Describe(cause, proof.roster, phase));
  }
  if (ExceedsContext(proof)) {
    note("A model could not read everything. If its context is small, lower --part-bytes.");
  }
}

// The findings of a failed round are paid for, so they count too.
void AddFindings(const Task& task, Result& result) {
  const CheckedBundle &first = *task.proofs.front(), &last = *task.proofs.back();
  const FindingList list = FindingsOf(last);
  for (Reviewer one : list.members) {
    // A round with too few answers asks no judge.
    if (last.verdict.outcome == Outcome::kTooFewAnswers) {
      const NodeIndex member = last.roster.FindName(one.name).value();
      one.missing = last.roster.panel(Phase::kAnswer).Has(member) && !one.answered;
    }
    AddReviewer(one, result.members);
  }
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

void AddTasks(const std::vector<Task>& tasks, bool by_model, Result& result) {
  std::set<std::string> unread;
  for (const Task& task : tasks) {
    const bool was_read = !task.proofs.empty() && task.proofs.back()->verdict.answer_count > 0 &&
                          task.proofs.back()->verdict.outcome != Outcome::kCancelled;
    (was_read ? result.read : unread).merge(PathsOf(task.part));
    if (task.proofs.empty()) continue;
    result.rounds.insert(result.rounds.end(), task.proofs.begin(), task.proofs.end());
    AddFindings(task, result);
    AddCauses(*task.proofs.back(), by_model, result);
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

// The ids of the places at which the user has dismissed a finding, or must still deal with one.
std::set<std::string> SettledPlaces(const Options& options, const Dismissals& dismissals,
                                    const std::vector<Finding>& findings) {
  std::set<std::string> places = dismissals.Places();
  for (const Finding& one : findings) {
    const bool blocks = one.unfolded && one.severity >= options.gate().value_or(one.severity);
    if (!blocks && !one.dismissed) continue;
    for (const CodePlace& place : one.places) places.insert(place.id);
  }
  return places;
}

// At these places, a finding decides about the key.
void DropKeysAt(const std::set<std::string>& places, Change& change) {
  if (places.empty() || change.committed_keys.empty()) return;
  std::set<std::string> keys;
  for (const ChangedFile& file : change.files) {
    const auto is_named = [&](const DiffLine& line) {
      return places.contains(PlaceId(line, file));
    };
    for (const KeyPlace& place : file.key_places) {
      const auto lines = std::span(file.lines).subspan(place.first, place.last - place.first + 1);
      if (std::ranges::any_of(lines, is_named)) keys.insert(place.keys.begin(), place.keys.end());
    }
  }
  std::erase_if(change.committed_keys, [&](const CommittedKeys& one) {
    return !one.is_unread && std::ranges::includes(keys, one.keys);
  });
}

// The repair can be elsewhere in the file, so these lines do not block.
void WarnOfRemainingLines(const Reporter& reporter, const std::set<std::string>& lines) {
  if (lines.empty()) return;
  reporter.Warn(
      PrintableLine(Concat("an earlier finding no longer blocks, but its line is unchanged; check ",
                           Join(lines, ", "))));
}

// Those that contain the reviewed text. A piped diff belongs to the current one.
std::vector<Git> ClonesOf(const Options& options, const absl::StatusOr<Git>& current) {
  if (options.files.empty() && current.ok()) return {*current};
  std::vector<Git> clones;
  for (const std::string& path : options.files) {
    std::error_code error;
    const std::filesystem::path real = std::filesystem::canonical(path, error);
    if (error) continue;  // a pipe
    const absl::StatusOr<Git> git = Git::Open(real.parent_path());
    if (git.ok() && std::ranges::count(clones, git->common(), &Git::common) == 0)
      clones.push_back(*git);
  }
  return clones;
}

void UpdateOpenFindings(const Reporter& reporter, const Options& options, const OpenFindings& open,
                        const Dismissals& dismissals, const Division& division, Result& result) {
  const auto fetch = [&](const RoundId& round) {
    absl::StatusOr<OnlineSetup> setup = SetUpOnline(options, reporter.invocation());
    if (!setup.ok()) return SharedProof();
    PutSilentNodesLast(*setup);
    return FetchReview(*setup, round);
  };
  absl::Status kept = open.Keep(FindingsInProofs(division, fetch), /*has_focus=*/false);
  // An interrupted review, or one that lacks a member, is no second opinion.
  if (options.again && result.failure == ExitCode::kOk &&
      std::ranges::none_of(result.members, &Reviewer::missing)) {
    // A push compares other versions, and would otherwise reuse the round with the finding.
    ForgetRounds(open.Close(result.read));
  }
  kept.Update(open.Keep(result.findings, /*has_focus=*/!options.focus.empty()));
  if (!kept.ok()) reporter.Warn("the next review can miss these findings: " + MessageOf(kept));
  open.AddEarlier(fetch, dismissals, result.findings);
}

}  // namespace

std::optional<Severity> Options::gate() const {
  const auto name = std::ranges::find(kSeverityNames, fail_on);
  if (name == kSeverityNames.end()) return std::nullopt;
  return static_cast<Severity>(name - kSeverityNames.begin());
}

bool Result::complete() const {
  return failure == ExitCode::kOk && change.wrong_base.empty() && change.committed_keys.empty() &&
         omitted.empty() && std::ranges::none_of(members, &Reviewer::missing) &&
         std::ranges::none_of(change.skipped, &SkippedFile::is_gap);
}

Dismissals DismissalsIn(const absl::StatusOr<Git>& git) {
  return Dismissals(RepositoryOrFolder(git));
}

std::variant<Result, ExitCode> Run(const Reporter& reporter, const Options& options,
                                   Client* client) {
  absl::StatusOr<Git> git = Git::Open(options.selection.folder);
  absl::StatusOr<Change> change = ReadChange(reporter, options, git);
  if (!change.ok()) {
    return reporter.Fail(ExitCode::kUsage, PrintableLine(MessageOf(change.status())));
  }
  const Dismissals dismissals = DismissalsIn(git);
  dismissals.Apply(*change);
  MakeSendable(*change, options.encoding);
  Result result{*std::move(change)};
  if (!result.change.doubtful_keys.empty()) {
    reporter.Warn(PrintableLine(
        "a commit seems to add a password, and a push sends it even after its removal; check " +
        Join(result.change.doubtful_keys, ", ")));
  }
  DropKeysAt(dismissals.Places(), result.change);
  const Division division(result.change, options.part_bytes, options.focus);
  if (division.pieces().empty()) {
    // The user can follow the hook's advice on --members after the push.
    if (git.ok() && options.files.empty() && !options.cost.estimate)
      ChooseReceivers(*git, options, options.members, OtherMembers::kStay).IgnoreError();
    return result;
  }
  const auto asked =
      AskCouncil(reporter, options, client, ClonesOf(options, git), division, result);
  if (const auto* code = std::get_if<ExitCode>(&asked)) return *code;
  if (result.refused) return result;
  const bool is_text = options.format == "text" && !options.json;
  AddTasks(std::get<std::vector<Task>>(asked), /*by_model=*/is_text, result);
  if (result.rounds.empty()) return result.failure;
  SortByStanding(result.findings);  // decides which of two findings in a line gets the plain id
  const OpenFindings open(RepositoryOrFolder(git), result.change, options.gate());
  UpdateOpenFindings(reporter, options, open, dismissals, division, result);
  dismissals.Apply(result.findings);
  const std::set<std::string> settled = SettledPlaces(options, dismissals, result.findings);
  DropKeysAt(settled, result.change);
  WarnOfRemainingLines(reporter, open.RemainingLines(settled));
  SortByStanding(result.findings);
  return result;
}

}  // namespace decentd::review
