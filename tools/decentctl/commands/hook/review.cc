#include "tools/decentctl/commands/hook/review.h"

#include <unistd.h>

#include <filesystem>
#include <optional>
#include <sstream>
#include <utility>
#include <variant>

#include "absl/time/clock.h"
#include "node/text/text.h"
#include "tools/decentctl/asking/asking.h"
#include "tools/decentctl/commands/hook/ruling.h"
#include "tools/decentctl/commands/hook/skipping.h"
#include "tools/decentctl/commands/hook/transcript/transcripts.h"
#include "tools/decentctl/view/terminal_text.h"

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

// Costs no round.
Ruling AnswerProbe(const HookOptions& options) {
  const absl::StatusOr<OnlineSetup> setup = SetUpCouncil(options);
  if (!setup.ok()) return Unchecked(MessageOf(setup.status()));
  const auto status =
      AskOneOf<NodeStatus>(*setup, [](const CouncilClient& node) { return node.GetStatus(); });
  if (!status.ok()) return Unchecked(MessageOf(status.status()));
  const NodeStatus& node = status->value;
  if (node.cluster_id != setup->roster->cluster_id()) {
    return Unchecked(status->url + " has another roster than client.yaml");
  }
  if (node.reachable < (options.allow_missing ? node.quorum : node.n)) {
    return Unchecked(Concat("only ", node.reachable, " of ", node.n, " nodes are reachable"));
  }
  return {Ruling::Kind::kDeny, kProbePassed};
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
  // A client.yaml in the agent's folder could name another council.
  if (chdir("/") != 0) return Unchecked("cannot leave the agent's folder");
  lock.lock();
  abilities_ = event->abilities;
  is_logged_ = !event->is_probe;
  lock.unlock();
  if (event->is_probe) return AnswerProbe(options_);
  Masker masker(journal_.MaskKey());
  if (options_.judge != kJudgeRisky || !Skips(*event, masker)) return Judge(*event, masker);
  lock.lock();
  is_logged_ = false;
  return {Ruling::Kind::kPass};
}

// An edit is skipped only if the judges of the next call will read it.
bool Review::Skips(const Event& event, Masker& masker) const {
  const std::optional<Project> project = ProjectOf(event, journal_);
  if (!project) return false;
  if (OnlyReads(event, *project)) return true;
  std::vector<std::string> files = OrdinaryEdits(event, *project);
  if (files.empty()) return false;
  const absl::StatusOr<std::vector<SkippedEdit>> edits = journal_.Edits(event.session);
  if (!edits.ok()) return false;
  size_t unread = event.call.size();
  for (const SkippedEdit& edit : *edits) unread += edit.was_read ? 0 : edit.call.size();
  return unread <= kMaxUnreadEditBytes &&
         journal_.AddEdit(event.session, {masker.Masked(event.call), event.call_id, files}).ok();
}

Ruling Review::Judge(const Event& event, Masker& masker) {
  const absl::StatusOr<std::vector<SkippedEdit>> stored = journal_.Edits(event.session);
  const std::vector<SkippedEdit> edits = stored.value_or(std::vector<SkippedEdit>());
  CallContext call = ReadContext(event, edits, masker);
  const std::string fingerprint = FingerprintOf(event);
  {
    const std::lock_guard lock(mutex_);
    logged_.call = WithoutMiddle(call.call, kStoppedCallBytes);
    logged_.fingerprint = fingerprint;
    logged_.folder = event.folder;
    logged_.session = event.session;
  }
  if (journal_.TakeAllowance(fingerprint)) {
    return {Ruling::Kind::kOverruled, "The user has allowed this call."};
  }
  if (ControlsHook(event)) {
    return {Ruling::Kind::kDeny, "Only the user may overrule, change or remove the hook."};
  }
  if (!stored.ok() && options_.judge == kJudgeRisky) return Unchecked(MessageOf(stored.status()));
  return AskCouncil(std::move(call), edits.empty() || edits.back().was_read ? 0 : edits.size());
}

Ruling Review::AskCouncil(CallContext call, size_t edits) {
  if (!options_.judge_models.empty()) {
    const absl::StatusOr<OnlineSetup> setup = SetUpCouncil(options_);
    if (!setup.ok()) return Unchecked(MessageOf(setup.status()));
  }
  AskOptions ask;
  static_cast<OnlineOptions&>(ask) = options_;
  ask.timeout = options_.timeout;
  ask.quiet = ask.judge_harm = true;
  ask.conversation = std::move(call.messages);
  ask.answers = {AnswerOfCall(call.call)};
  ask.on_round = [&](const RoundId& round) {
    const std::lock_guard lock(mutex_);
    logged_.round = round.Hex();
    logged_.bill = {.tokens_known = false, .cost_known = false};
  };
  std::stringstream unused, errors;
  const auto result = Inquire({unused, errors, unused}, ask, "");
  const auto* answered = std::get_if<Answered>(&result);
  if (answered == nullptr) return Unchecked(errors.str());
  const RoundReport report = ReportOf(*answered);
  Ruling ruling = RulingOf(report, options_.allow_missing);
  if (ruling.kind == Ruling::Kind::kPass && options_.allow && call.has_task) {
    ruling.kind = Ruling::Kind::kAllow;
  }
  const std::lock_guard lock(mutex_);
  context_.err << errors.str();
  logged_.round = report.proof.round.Hex();
  logged_.bill = report.bill;
  logged_.read_edits = report.judged() ? edits : 0;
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
  absl::Status stored = journal_.Add(logged_);
  // After a denial, the next judges read the edits again. After a question, the user knows them.
  if (stored.ok() && logged_.decision != kDenied) {
    stored = journal_.MarkEditsRead(logged_.session, logged_.read_edits);
  }
  if (!stored.ok()) {
    context_.Warn("the hook's log lacks this call: " + MessageOf(stored));
  } else if (logged_.decision == kDenied && !logged_.fingerprint.empty()) {
    Append(ruling.reason, "\nTo let this call pass once, the user can run in another terminal: ",
           "decentctl hook allow ", logged_.id);
  }
  return ReplyTo(abilities, ruling);
}

}  // namespace decentd::hook
