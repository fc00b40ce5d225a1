#include "tools/decentctl/asking/question_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <set>
#include <string>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/process/file_lock.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "tools/decentctl/asking/terminal_id.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

uint64_t own_question_id = 0;

fs::path QuestionLogFile() { return FolderOfConversations() / "questions"; }

bool HasFolderOfCouncil() {
  std::error_code ignored;
  const fs::directory_iterator files(FolderOfConversations(), ignored);
  return std::any_of(begin(files), end(files),
                     [&](const fs::directory_entry& one) { return one.is_directory(ignored); });
}

void ShortenQuestionLog(QuestionLog& log) {
  const std::set<std::string> open = OpenSessions();
  const std::string space(SpaceOfSession(OriginOfCommand().session));
  const absl::Time oldest =
      absl::Now() - absl::FromChrono(std::chrono::hours(kLifeOfForeignTerminal));
  const auto has_open_session = [&](const NotedQuestion& one) {
    const std::string& session = one.origin.session;
    if (SpaceOfSession(session) == space) return session == space || open.contains(session);
    return absl::FromUnixNanos(static_cast<int64_t>(one.id)) > oldest;
  };
  DropRedundantQuestions(has_open_session, log);
}

}  // namespace

fs::path FolderOfConversations() { return UserStateFolder() / "conversations"; }

QuestionLog ReadQuestionLog() {
  // In a read-only folder, the log lacks the later questions.
  if (access(FolderOfConversations().c_str(), W_OK) != 0) return {};
  if (access(QuestionLogFile().c_str(), F_OK) != 0) {
    // These conversations precede the log, as after an upgrade.
    return HasFolderOfCouncil() ? QuestionLog{LostQuestions({})} : QuestionLog();
  }
  std::optional<QuestionLog> log =
      DecodeQuestionLog(ReadFileBytes(QuestionLogFile(), limits::kMaxBundleBytes).value_or(""));
  return log ? *std::move(log) : QuestionLog{LostQuestions(OriginOfCommand())};
}

void WriteQuestionLog(const QuestionLog& log) {
  if (ReplaceFile(QuestionLogFile(), EncodeQuestionLog(log), 0600).ok()) return;
  // An outdated log must not stay. An empty file shows the loss, and fits on a full disk.
  const Descriptor emptied(
      open(QuestionLogFile().c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!emptied.open()) unlink(QuestionLogFile().c_str());
}

uint64_t AppendQuestion(NotedQuestion question) {
  const Descriptor lock = LockFolder(FolderOfConversations());
  const uint64_t id = question.id = static_cast<uint64_t>(absl::GetCurrentTimeNanos());
  QuestionLog log = ReadQuestionLog();
  if (log.size() >= 2 * kRecentQuestions) ShortenQuestionLog(log);
  AddQuestion(std::move(question), log);
  WriteQuestionLog(log);
  return id;
}

void NoteQuestion() {
  if (UserStateFolder().empty() || !MakeFolders(FolderOfConversations()).ok()) return;
  own_question_id = AppendQuestion({.origin = OriginOfCommand()});
}

uint64_t OwnQuestionId() { return own_question_id; }

void NoteUnrestrictedQuestion() {
  if (own_question_id == 0) return;
  const Descriptor lock = LockFolder(FolderOfConversations());
  QuestionLog log = ReadQuestionLog();
  const auto own = std::ranges::find(log, own_question_id, &NotedQuestion::id);
  if (own == log.end() || !own->receivers.empty()) return;
  own->is_unrestricted = true;
  WriteQuestionLog(log);
}

void ForgetQuestions() {
  if (UserStateFolder().empty()) return;
  const Descriptor lock = LockFolder(FolderOfConversations());
  if (!HasFolderOfCouncil()) {
    unlink(QuestionLogFile().c_str());
    return;
  }
  QuestionLog log = ReadQuestionLog();
  for (NotedQuestion& one : log) {
    one.receivers.clear();
    one.round.reset();
    one.answer.reset();
  }
  WriteQuestionLog(log);
}

}  // namespace decentd
