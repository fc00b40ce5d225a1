#include "tools/decentctl/hook/review.h"

#include <unistd.h>

#include <filesystem>
#include <optional>
#include <utility>
#include <variant>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "tools/decentctl/asking/connection.h"
#include "tools/decentctl/asking/quiet_observer.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/judges.h"
#include "tools/decentctl/hook/ruling.h"
#include "tools/decentctl/hook/skipping.h"
#include "tools/decentctl/hook/transcript/transcripts.h"

namespace decentd::hook {
namespace {

// The user reads a stopped call before allowing it.
constexpr size_t kStoppedCallBytes = 64 << 10, kPassedCallBytes = 4096;

// A later `cd` into another repository does not change the project.
std::optional<Project> ProjectOf(const Event& event, const Journal& journal) {
  const auto variable = [](const char* name) { return ProcessEnvironment()(name).value_or(""); };
  std::string start = event.agent == Agent::kClaudeCode ? variable("CLAUDE_PROJECT_DIR") : "";
  if (start.empty()) start = ReadStartFolder(event);
  if (start.empty()) start = event.folder;
  const std::optional<std::filesystem::path> root = GitRootOf(start, variable("HOME"));
  if (!root) return std::nullopt;
  Project project{*root};
  for (const std::string& folder :
       {journal.folder().native(), variable("CLAUDE_CONFIG_DIR"), variable("CODEX_HOME")}) {
    if (!folder.empty()) project.private_folders.push_back(TargetOnDisk(folder).path);
  }
  // Links can give settings an ordinary name, as in a repository of dotfiles.
  for (const std::filesystem::path& base : {std::filesystem::path(variable("HOME")), *root}) {
    for (const auto& target : ProtectedLinkTargets(base)) project.private_folders.push_back(target);
  }
  return project;
}

// Equal for each run of a shell's command in one folder of the project. Empty for other calls.
std::string CommandKeyOf(Event event, const std::string& project) {
  const std::string folder = TargetOnDisk(event.folder).path.native() + "/";
  if (event.tool != "Bash" || !event.input.is_object() || ControlsHook(event) || project.empty() ||
      !folder.starts_with(project + "/")) {
    return "";
  }
  for (const char* varying : {"timeout", "run_in_background"}) event.input.erase(varying);
  return FingerprintOf(event) + project;
}

// Costs no round.
Ruling AnswerProbe(const HookOptions& options) {
  const absl::StatusOr<OnlineSetup> setup = SetUpCouncil(options);
  const auto judges = setup.ok() ? InstalledJudges(*setup, options) : setup.status();
  if (!judges.ok()) return Unchecked(MessageOf(judges.status()));
  const auto status =
      AskOneOf<NodeStatus>(*setup, [](const CouncilClient& node) { return node.GetStatus(); });
  if (!status.ok()) return Unchecked(MessageOf(status.status()));
  const NodeStatus& node = status->value;
  if (node.cluster_id != setup->roster->cluster_id()) {
    return Unchecked(status->url + " has another roster than client.yaml");
  }
  if (node.reachable < (options.allow_missing ? node.n - node.f : node.n)) {
    return Unchecked(Concat("only ", node.reachable, " of ", node.n, " nodes are reachable"));
  }
  const std::string left_out = LeftOutJudges(*setup->roster, *judges);
  if (left_out.empty()) return {Ruling::Kind::kDeny, kProbePassed};
  return {Ruling::Kind::kDeny, Concat(kProbePassed, " It leaves out ", left_out, ".")};
}

}  // namespace

Ruling Unchecked(std::string_view cause) {
  return {Ruling::Kind::kAsk,
          "The council could not check this call: " + OneLine(PrintableLine(cause), 1000)};
}

Ruling Review::Decide(const std::string& text) {
  std::unique_lock lock(mutex_);
  abilities_ = GuessAbilities(text);
  lock.unlock();
  absl::StatusOr<Event> event = ReadEvent(text);
  if (absl::IsUnimplemented(event.status())) {
    return {Ruling::Kind::kBlock, MessageOf(event.status()) + ", so the call is blocked"};
  }
  if (!event.ok()) return Unchecked(MessageOf(event.status()));
  if (options_.agent == kCodexName) event->agent = Agent::kCodex;
  // A client.yaml in the agent's folder must not hold the agent's calls.
  if (chdir("/") != 0) return Unchecked("cannot leave the agent's folder");
  lock.lock();
  abilities_ = event->abilities;
  is_logged_ = !event->is_probe;
  lock.unlock();
  if (event->is_probe) return AnswerProbe(options_);
  Masker masker(journal_.MaskKey());
  const std::optional<Project> project = ProjectOf(*event, journal_);
  // An agent that has started outside a project can still run the edits of another session.
  const std::string root =
      project ? project->root
              : GitRootOf(event->folder, ProcessEnvironment()("HOME").value_or("")).value_or("");
  const bool may_skip = project && options_.judge == kJudgeRisky;
  if (!may_skip || !Skips(*event, *project, masker)) return Judge(*event, root, masker);
  lock.lock();
  is_logged_ = false;
  return {Ruling::Kind::kPass};
}

// An edit is skipped only if the judges of the next call will read it.
bool Review::Skips(const Event& event, const Project& project, Masker& masker) const {
  if (OnlyReads(event, project)) return true;
  const std::vector<std::string> files = OrdinaryEdits(event, project);
  return !files.empty() && event.call.size() <= kMaxUnreadEditBytes &&
         journal_.AdoptEdits(project.root, event.session).ok() &&
         journal_
             .AddEdit(project.root,
                      {masker.Masked(event.call), event.call_id, files, event.session})
             .ok();
}

Ruling Review::Judge(const Event& event, const std::string& project, Masker& masker) {
  const absl::Status adopted =
      project.empty() ? absl::OkStatus() : journal_.AdoptEdits(project, event.session);
  const absl::StatusOr<std::vector<SkippedEdit>> stored =
      adopted.ok() ? journal_.Edits(project) : adopted;
  const std::vector<SkippedEdit> edits = stored.value_or(std::vector<SkippedEdit>());
  CallContext call = ReadContext(event, edits, masker);
  const std::string fingerprint = FingerprintOf(event), command = CommandKeyOf(event, project);
  const size_t last_edit = LastUnreadEdit(edits);
  {
    const std::lock_guard lock(mutex_);
    logged_.call = WithoutMiddle(call.call, kStoppedCallBytes);
    logged_.fingerprint = fingerprint;
    logged_.folder = event.folder;
    logged_.session = event.session;
    logged_.project = project;
    logged_.command = command;
    last_edit_ = last_edit;
  }
  if (journal_.TakeAllowance(fingerprint, last_edit)) {
    return {Ruling::Kind::kOverruled, "The user has allowed this call."};
  }
  if (ControlsHook(event)) {
    return {Ruling::Kind::kDeny, "Only the user may overrule, change or remove the hook."};
  }
  if (journal_.IsPaused()) return {Ruling::Kind::kOverruled, "The user has paused the hook."};
  if (stored.ok() && last_edit == 0 && journal_.IsAlwaysAllowed(command)) {
    return {Ruling::Kind::kOverruled, "The user always allows this command."};
  }
  if (!stored.ok() && options_.judge == kJudgeRisky) return Unchecked(MessageOf(stored.status()));
  return AskCouncil(std::move(call));
}

Ruling Review::AskCouncil(CallContext call) {
  const absl::StatusOr<absl::Time> deadline = DeadlineAfter(options_.timeout);
  if (!deadline.ok()) return Unchecked(MessageOf(deadline.status()));
  const absl::StatusOr<OnlineSetup> setup = SetUpCouncil(options_);
  if (!setup.ok()) return Unchecked(MessageOf(setup.status()));
  const absl::StatusOr<Audience> judges = InstalledJudges(*setup, options_);
  if (!judges.ok()) return Unchecked(MessageOf(judges.status()));
  std::unique_lock lock(mutex_);
  logged_.left_out = LeftOutJudges(setup->roster.value(), *judges);
  lock.unlock();
  NodesClient client = ClientOf(options_, *setup);
  return AskJudges(client, judges->members, std::move(call), *deadline);
}

Ruling Review::AskJudges(Client& client, const MemberList& judges, CallContext call,
                         absl::Time deadline) {
  InquiryRequest request;
  request.SetText(Transcript::Stored(std::move(call.messages), {judges}));
  request.candidates = {{.text = AnswerOfCall(call.call)}};
  request.judge_harm = request.asks_about_picture = true;
  const auto on_round = [&](const RoundId& round) {
    const std::lock_guard lock(mutex_);
    logged_.round = round.Hex();
    logged_.bill = {.tokens_known = false, .cost_known = false};
  };
  Remarks remarks;
  const OrFailure<Answered> end = [&] {
    QuietObserver observer({remarks, context_.invocation}, {deadline, on_round});
    return client.Ask(std::move(request), observer);
  }();
  if (const auto* failure = std::get_if<Failure>(&end)) {
    remarks.warnings.insert(remarks.warnings.begin(),
                            ExplainFailure(*failure, context_.invocation).message);
    return Unchecked(Join(remarks.warnings, "; "));
  }
  const RoundReport report = ReportOf(std::get<Answered>(end));
  Ruling ruling = RulingOf(report, options_.allow_missing);
  if (ruling.kind == Ruling::Kind::kPass && options_.allow && call.has_task) {
    ruling.kind = Ruling::Kind::kAllow;
  }
  const std::lock_guard lock(mutex_);
  context_.err << remarks.Text();
  logged_.round = report.proof.round.Hex();
  logged_.bill = report.bill;
  return ruling;
}

std::string Review::Conclude(Ruling ruling) {
  const std::lock_guard lock(mutex_);
  const Abilities abilities = options_.agent == kCodexName ? kCodexAbilities : abilities_;
  if (!is_logged_) return ReplyTo(abilities, ruling);
  logged_.id = logged_.round.empty() ? RandomHex(kIdLength) : logged_.round.substr(0, kIdLength);
  logged_.unix_ms = absl::ToUnixMillis(absl::Now());
  logged_.decision = DecisionName(ruling, abilities);
  logged_.reason = ruling.reason;
  if (logged_.decision == kPassed) logged_.call = WithoutMiddle(logged_.call, kPassedCallBytes);
  const absl::Status stored = journal_.Add(logged_);
  // The agent's question shows no edit, and the hook does not learn the user's answer.
  if (stored.ok() && logged_.decision == kPassed) {
    journal_.MarkEditsRead(logged_.project, last_edit_).IgnoreError();  // else they are read again
  }
  if (!stored.ok()) {
    context_.Warn("the hook's log lacks this call: " + MessageOf(stored));
  } else if (logged_.decision == kDenied && !logged_.fingerprint.empty()) {
    Append(ruling.reason, "\nTo let this call pass once, the user can run in another terminal: ",
           "decentctl hook allow ", logged_.id);
  } else if (logged_.decision == kHeld && last_edit_ != 0) {
    Append(ruling.reason,
           "\nThe call follows edits that no round has accepted. To read them, and allow it: "
           "decentctl hook allow ",
           logged_.id);
  }
  return ReplyTo(abilities, ruling);
}

}  // namespace decentd::hook
