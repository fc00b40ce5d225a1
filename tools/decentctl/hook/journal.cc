#include "tools/decentctl/hook/journal.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <memory>
#include <random>
#include <ranges>
#include <sstream>
#include <system_error>
#include <utility>

#include "absl/time/clock.h"
#include "crypto/digest.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/process/child_process.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd::hook {
namespace {

using JournalLine = nlohmann::json;

constexpr char kLogFile[] = "log", kPreviousLogFile[] = "log.1", kPauseFile[] = "pauses";
constexpr size_t kMaskKeyDigits = 64;
constexpr size_t kMaxJournalFileBytes = 8 * kMaxLogBytes;
constexpr size_t kKeptEditBytes = 256 << 10;  // of a project, including the edits that were read

absl::Status PrepareFolderOf(const std::filesystem::path& file) {
  if (!file.is_absolute()) return absl::NotFoundError("neither HOME nor XDG_STATE_HOME is set");
  return MakeFolders(file.parent_path());
}

std::string TextOfLine(const JournalLine& line) {
  return "\n" + line.dump(-1, ' ', false, JournalLine::error_handler_t::replace);
}

// One write, so that lines of concurrent hooks do not mix. The line break comes first, and thus
// ends a line that a full disk has cut.
absl::Status AppendLine(const std::filesystem::path& file, const JournalLine& line) {
  if (absl::Status made = PrepareFolderOf(file); !made.ok()) return made;
  const std::string text = TextOfLine(line);
  const Descriptor out(open(file.c_str(), O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0600));
  const ssize_t written = out.open() ? write(out.get(), text.data(), text.size()) : -1;
  if (written == std::ssize(text)) return absl::OkStatus();
  const std::error_code error(written < 0 ? errno : ENOSPC, std::generic_category());
  return absl::UnavailableError(Concat("cannot write ", file.native(), ": ", error.message()));
}

// The intact lines that contain the word. A missing file has none.
absl::StatusOr<std::vector<JournalLine>> ReadJournalLines(const std::filesystem::path& file,
                                                          std::string_view word) {
  std::vector<JournalLine> lines;
  if (!file.is_absolute()) return lines;
  const absl::StatusOr<std::string> text = ReadFileBytes(file, kMaxJournalFileBytes);
  if (absl::IsNotFound(text.status())) return lines;
  if (!text.ok()) return text.status();
  for (const std::string_view line : Split(*text, '\n')) {
    if (line.find(word) == line.npos) continue;
    if (auto json = ParseJson<JournalLine>(line); json.is_object())
      lines.push_back(std::move(json));
  }
  return lines;
}

bool IsYoungerThan(const std::filesystem::path& file, absl::Duration age) {
  std::error_code missing;
  return std::filesystem::last_write_time(file, missing) >
         std::filesystem::file_time_type::clock::now() - absl::ToChronoSeconds(age);
}

// For a change that depends on the present content of a file.
absl::StatusOr<std::unique_ptr<LockedFolder>> LockFolderOf(const std::filesystem::path& file) {
  if (absl::Status made = PrepareFolderOf(file); !made.ok()) return made;
  std::ostringstream unused;
  return LockedFolder::Open(file.parent_path(), unused);
}

JudgedCall CallOfLine(const JournalLine& line) {
  const auto count = [&](const char* name) { return CountAt(line, {name}).value_or(0); };
  return {.id = TextAt(line, {"id"}),
          .unix_ms = static_cast<int64_t>(count("unix_ms")),
          .decision = TextAt(line, {"decision"}),
          .reason = TextAt(line, {"reason"}),
          .call = TextAt(line, {"call"}),
          .fingerprint = TextAt(line, {"fingerprint"}),
          .folder = TextAt(line, {"folder"}),
          .session = TextAt(line, {"session"}),
          .round = TextAt(line, {"round"}),
          .project = TextAt(line, {"project"}),
          .command = TextAt(line, {"command"}),
          .bill = {.prompt_tokens = count("prompt_tokens"),
                   .completion_tokens = count("completion_tokens"),
                   .cost_micro_usd = count("cost_micro_usd"),
                   .tokens_known = ValueAt(line, {"tokens_known"}) == true,
                   .cost_known = ValueAt(line, {"cost_known"}) == true,
                   .any_cost = ValueAt(line, {"any_cost"}) == true,
                   .in_plan = ValueAt(line, {"in_plan"}) == true},
          .left_out = TextAt(line, {"left_out"})};
}

}  // namespace

Journal::Journal() {
  const std::string state = UserStateFolder();
  if (state.starts_with('/')) folder_ = state + "/hook";
}

std::filesystem::path Journal::FileFor(const char* kind, const std::string& key) const {
  return folder_.empty() ? folder_ : folder_ / kind / Sha256(key).Hex();
}

std::string Journal::MaskKey() const {
  const std::filesystem::path file = folder_ / "key";
  std::string key = RandomHex(kMaskKeyDigits);
  if (!PrepareFolderOf(file).ok()) return key;
  const absl::StatusOr<std::string> stored = ReadFileBytes(file, kMaskKeyDigits);
  if (stored.ok() && stored->size() == kMaskKeyDigits) return *stored;
  unlink(file.c_str());
  CreateFile(file, key, 0600).IgnoreError();
  return key;
}

absl::Status Journal::Add(const JudgedCall& call) const {
  const std::filesystem::path file = folder_ / kLogFile;
  const auto lock = LockFolderOf(file);  // a second rotation would replace the full log
  if (!lock.ok()) return lock.status();
  std::error_code error;
  if (std::filesystem::file_size(file, error) > kMaxLogBytes && !error) {
    std::filesystem::rename(file, folder_ / kPreviousLogFile, error);
  }
  return AppendLine(file, {{"id", call.id},
                           {"unix_ms", call.unix_ms},
                           {"decision", call.decision},
                           {"reason", call.reason},
                           {"call", call.call},
                           {"fingerprint", call.fingerprint},
                           {"folder", call.folder},
                           {"session", call.session},
                           {"round", call.round},
                           {"project", call.project},
                           {"command", call.command},
                           {"left_out", call.left_out},
                           {"prompt_tokens", call.bill.prompt_tokens},
                           {"completion_tokens", call.bill.completion_tokens},
                           {"cost_micro_usd", call.bill.cost_micro_usd},
                           {"tokens_known", call.bill.tokens_known},
                           {"cost_known", call.bill.cost_known},
                           {"any_cost", call.bill.any_cost},
                           {"in_plan", call.bill.in_plan}});
}

absl::StatusOr<std::vector<JudgedCall>> Journal::Calls(const std::string& id) const {
  std::vector<JudgedCall> calls;
  for (const char* name : {kPreviousLogFile, kLogFile}) {
    const auto lines = ReadJournalLines(folder_ / name, R"("id":")" + id);
    if (!lines.ok()) return lines.status();
    for (const JournalLine& line : *lines) calls.push_back(CallOfLine(line));
  }
  std::erase_if(calls, [&](const JudgedCall& call) { return !call.id.starts_with(id); });
  return calls;
}

absl::Status Journal::Allow(const JudgedCall& call, size_t last_edit) const {
  return AppendLine(FileFor("allowed", call.fingerprint), {{"last_edit", last_edit}});
}

bool Journal::TakeAllowance(const std::string& fingerprint, size_t last_edit) const {
  const std::filesystem::path file = FileFor("allowed", fingerprint);
  const auto lines = ReadJournalLines(file, "last_edit");
  const bool is_valid = IsYoungerThan(file, kAllowanceLife) && lines.ok() &&
                        (lines->empty() || CountAt(lines->back(), {"last_edit"}) >= last_edit);
  return unlink(file.c_str()) == 0 && is_valid;  // succeeds for one of several concurrent hooks
}

absl::Status Journal::SetAlwaysAllowed(const std::string& command, bool allowed) const {
  return AppendLine(FileFor("always", command), {{"allowed", allowed}});
}

bool Journal::IsAlwaysAllowed(const std::string& command) const {
  const auto lines = ReadJournalLines(FileFor("always", command), "");
  return lines.ok() && !lines->empty() && ValueAt(lines->back(), {"allowed"}) == true;
}

absl::Status Journal::PauseUntil(absl::Time end) const {
  return AppendLine(folder_ / kPauseFile, {{"end_unix_ms", absl::ToUnixMillis(end)}});
}

bool Journal::IsPaused() const {
  const auto lines = ReadJournalLines(folder_ / kPauseFile, "");
  return lines.ok() && !lines->empty() &&
         CountAt(lines->back(), {"end_unix_ms"}) >
             static_cast<uint64_t>(absl::ToUnixMillis(absl::Now()));
}

absl::StatusOr<std::vector<SkippedEdit>> Journal::ReadEdits(const std::filesystem::path& file) {
  const auto lines = ReadJournalLines(file, "");
  if (!lines.ok()) return lines.status();
  std::vector<SkippedEdit> edits;
  size_t read = 0;
  for (const JournalLine& line : *lines) {
    read = std::max<size_t>(read, CountAt(line, {"read"}).value_or(0));
    if (!line.contains("call")) continue;
    edits.push_back({.call = TextAt(line, {"call"}),
                     .call_id = TextAt(line, {"call_id"}),
                     .session = TextAt(line, {"session"}),
                     .number = CountAt(line, {"number"}).value_or(edits.size() + 1)});
    for (const auto& name : ItemsAt(line, {"files"}))
      edits.back().files.push_back(TextAt(name, {}));
  }
  for (SkippedEdit& edit : edits) edit.was_read = edit.number <= read;
  return edits;
}

void Journal::AppendEdit(std::vector<SkippedEdit>& edits, SkippedEdit edit) {
  edit.number = edits.empty() ? 1 : edits.back().number + 1;
  edits.push_back(std::move(edit));
}

absl::Status Journal::ChangeEdits(
    const std::string& project,
    const std::function<absl::Status(std::vector<SkippedEdit>&)>& change) const {
  const std::filesystem::path file = FileFor("projects", project);
  const auto lock = LockFolderOf(file);
  if (!lock.ok()) return lock.status();
  absl::StatusOr<std::vector<SkippedEdit>> edits = ReadEdits(file);
  if (!edits.ok()) return edits.status();
  if (absl::Status changed = change(*edits); !changed.ok()) return changed;
  std::string text;
  for (const SkippedEdit& edit : std::views::reverse(*edits)) {
    if (edit.was_read && text.size() > kKeptEditBytes) break;
    text.insert(0, TextOfLine({{"call", edit.call},
                               {"call_id", edit.call_id},
                               {"files", edit.files},
                               {"session", edit.session},
                               {"number", edit.number},
                               {"read", edit.was_read ? edit.number : 0}}));
  }
  return ReplaceFile(file, text, 0600);
}

absl::Status Journal::AddEdit(const std::string& project, SkippedEdit edit) const {
  return ChangeEdits(project, [&](std::vector<SkippedEdit>& edits) {
    AppendEdit(edits, std::move(edit));
    size_t unread = 0;
    for (const SkippedEdit& one : edits) unread += one.was_read ? 0 : one.call.size();
    return unread <= kMaxUnreadEditBytes ? absl::OkStatus()
                                         : absl::ResourceExhaustedError("too many unread edits");
  });
}

absl::StatusOr<std::vector<SkippedEdit>> Journal::Edits(const std::string& project) const {
  return ReadEdits(FileFor("projects", project));
}

absl::Status Journal::MarkEditsRead(const std::string& project, size_t last_edit) const {
  if (last_edit == 0) return absl::OkStatus();
  return ChangeEdits(project, [&](std::vector<SkippedEdit>& edits) {
    for (SkippedEdit& edit : edits) edit.was_read |= edit.number <= last_edit;
    return absl::OkStatus();
  });
}

absl::Status Journal::AddInstalled(const std::string& command) const {
  return WasInstalled(command) ? absl::OkStatus()
                               : AppendLine(FileFor("installed", command), command);
}

bool Journal::WasInstalled(const std::string& command) const {
  return access(FileFor("installed", command).c_str(), F_OK) == 0;
}

size_t LastUnreadEdit(const std::vector<SkippedEdit>& edits) {
  return edits.empty() || edits.back().was_read ? 0 : edits.back().number;
}

std::string RandomHex(size_t digits) {
  std::random_device random;
  std::string hex;
  while (hex.size() < digits) hex += "0123456789abcdef"[random() % 16];
  return hex;
}

}  // namespace decentd::hook
