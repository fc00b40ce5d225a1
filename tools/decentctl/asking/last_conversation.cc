#include "tools/decentctl/asking/last_conversation.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <tuple>
#include <utility>

#include "absl/time/clock.h"
#include "crypto/keyfile.h"
#include "node/base/process/file_lock.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "tools/decentctl/asking/conversation_files.h"
#include "tools/decentctl/asking/terminal_id.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"
#include "tools/decentctl/stored/conversations.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kTerminalPlace = "terminal-";
constexpr std::chrono::days kLifeOfForeignTerminal{30};
constexpr char kLateAnswer[] = "a later question has replaced its conversation";

uint64_t NowInNanoseconds() { return static_cast<uint64_t>(absl::GetCurrentTimeNanos()); }

// A process asks one question.
QuestionOrigin& OwnOrigin() {
  static QuestionOrigin origin{NowInNanoseconds()};
  return origin;
}

LastQuestion AfterOwnEvent(const LastQuestion& last, const QuestionEvent& event) {
  return AfterEvent(last, event, OwnOrigin());
}

// Unlike an invoker, it stays the same if a program such as make starts a shell for each command.
std::string AskerOfCommand() {
  static const std::string asker = InvokersOfCommand().empty() ? "" : Concat(getsid(0));
  return asker;
}

LastQuestion ReadQuestion(const std::string& stem) {
  if (auto marked = QuestionOfMarks(stem, AskerOfCommand())) return *std::move(marked);
  const std::string bytes = ReadFileBytes(stem + kQuestionEnding, 1 << 20).value_or("");
  LastQuestion last = DecodeLastQuestion(bytes, AskerOfCommand());
  // A full disk can leave a record without times.
  if (struct stat file{}; last.begun == 0 && stat((stem + kQuestionEnding).c_str(), &file) == 0) {
    last.begun = static_cast<uint64_t>(absl::ToUnixNanos(absl::TimeFromTimespec(file.st_mtim)));
  }
  if (last.begun > NowInNanoseconds()) last.begun = last.asked = 0;  // the clock was set back
  return last;
}

// On a full disk, the record is written in place. If that fails too, it is empty or cut, and so
// allows the least.
void WriteQuestion(const std::string& stem, const LastQuestion& last) {
  const std::string file = stem + kQuestionEnding;
  const std::string bytes = EncodeLastQuestion(last, AskerOfCommand());
  if (!ReplaceFile(file, bytes, 0600).ok()) {
    const int emptied = open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    if (emptied < 0) return;
    std::ignore = write(emptied, bytes.data(), bytes.size());
    close(emptied);
  }
  RemoveMarks(stem);
}

fs::path& FolderOfLastNote() {
  static fs::path folder;
  return folder;
}

bool HasConversationAt(const std::string& stem) {
  return up::Exists(stem + kStoppedEnding) || up::Exists(stem + kConversationEnding);
}

}  // namespace

LastConversation::LastConversation(fs::path folder) : folder_(std::move(folder)) { FindPlaces(); }

LastConversation::LastConversation(const OnlineSetup& setup) {
  OwnOrigin();  // a check notes no beginning
  const fs::path state = UserStateFolder();
  if (state.empty() || !setup.config) return;
  const PublicKey client = ReadKeyFileInfo(setup.config->key).value_or(KeyFileInfo{}).public_key;
  std::error_code ignored;
  std::string way;
  if (setup.roster) {
    way = fs::relative(setup.roster_file, setup.config->key, ignored);
  } else {
    for (const auto& node : setup.clients) Append(way, " ", node->url());
  }
  folder_ = state / "conversations" / NameOfCouncil(client, way);
  FindPlaces();
  if (!Exists()) AdoptSingleConversation(folder_, client, setup);
}

// A process that has asked a question through a command of its own is a script.
void LastConversation::FindPlaces() {
  places_ = {kLatestPlace};
  for (const Invoker& invoker : InvokersOfCommand()) {
    places_ = {Concat(kTerminalPlace, invoker.id), kLatestPlace};
    is_typed_ = invoker.is_interactive;
    is_in_background_ = invoker.is_in_background;
    if (up::Exists(StemOf(places_.front()) + kQuestionEnding)) return;
  }
}

std::string LastConversation::StemOf(const std::string& place) const {
  return Concat(folder_.string(), "/", place);
}

std::string LastConversation::ConversationFile() const {
  if (folder_.empty()) return "";
  for (const std::string& place : places_) {
    for (const char* ending : {kStoppedEnding, kConversationEnding}) {
      if (up::Exists(StemOf(place) + ending)) return StemOf(place) + ending;
    }
  }
  return StemOf(kLatestPlace) + kConversationEnding;
}

std::vector<std::string> LastConversation::CopiesOfConversation() const {
  const fs::path own = ConversationFile();
  const auto read = [](const fs::path& file) {
    return ReadFileBytes(file, 2 * limits::kMaxBundleBytes).value_or(file.string());
  };
  const std::string bytes = read(own);
  std::vector<std::string> copies;
  std::error_code ignored;
  for (const fs::directory_entry& file : fs::directory_iterator(folder_, ignored)) {
    const fs::path& path = file.path();
    if (path.extension() == own.extension() && read(path) == bytes) copies.push_back(path);
  }
  return copies;
}

LastQuestion LastConversation::Question() const {
  if (folder_.empty()) return {};
  const std::string own_place = StemOf(places_.front());
  LastQuestion own = ReadQuestion(own_place);
  // In a read-only folder, a later question has left no record.
  if (access(folder_.c_str(), W_OK) != 0) own.stored = {false, false};
  if (places_.size() == 1 || HasConversationAt(own_place)) return own;
  // The conversation comes from the latest place, so both records must allow its use.
  LastQuestion latest = ReadQuestion(StemOf(kLatestPlace));
  latest.stored &= own.stored;
  if (is_in_background_) latest.stored.is_known = false;  // a person can have typed it meanwhile
  latest.of_round &= own.stored;
  if (!own.choice.empty()) latest.choice = own.choice;
  latest.begun = own.begun;
  latest.asked = own.asked;
  own.stored = latest.stored;
  return own.is_unanswered ? own : latest;
}

bool LastConversation::Exists() const { return up::Exists(ConversationFile()); }

absl::StatusOr<EarlierConversation> LastConversation::Load() const {
  if (folder_.empty()) {
    return absl::NotFoundError(
        "conversations need a client, which 'decentctl client init' creates, and HOME or "
        "XDG_STATE_HOME");
  }
  if (!Exists()) {
    const bool writable = MakeFolders(folder_).ok() && access(folder_.c_str(), W_OK) == 0;
    return absl::NotFoundError(
        writable ? "no earlier conversation with this council; ask a new question first"
                 : Concat("cannot store conversations in ", folder_.string(),
                          "; make the folder writable, or set XDG_STATE_HOME"));
  }
  // A conversation and its record change together, unless the file system has no locks.
  const Descriptor lock = LockFolder(folder_);
  const std::string file = ConversationFile();
  const absl::StatusOr<std::string> bytes = ReadFileBytes(file, 2 * limits::kMaxBundleBytes);
  if (!bytes.ok()) return bytes.status();
  std::optional<EarlierConversation> conversation = DecodeConversation(*bytes);
  if (!conversation) {
    return absl::DataLossError(Concat("the last conversation in ", file,
                                      " is damaged; ask without --continue to begin a new one"));
  }
  conversation->last = Question();
  conversation->is_typed = is_typed_;
  return *std::move(conversation);
}

absl::Status LastConversation::Note(const QuestionEvent& event) const {
  if (folder_.empty()) return absl::NotFoundError("found no home folder");
  FolderOfLastNote() = folder_;
  using enum QuestionEvent::Kind;
  // In a pipeline, the command that reads the other's answer asks the later question.
  if (event.kind == kAddressed) OwnOrigin() = {NowInNanoseconds(), event.choice};
  if (event.kind == kBegun) OwnOrigin().choice = event.choice;
  // Such an event only concerns earlier conversations.
  const bool is_plain_start = event.kind == kBegun && event.choice.empty();
  if (is_plain_start && !up::Exists(folder_)) return absl::OkStatus();
  if (absl::Status made = MakeFolders(folder_); !made.ok()) return made;
  const Descriptor lock = LockFolder(folder_);
  if (!event.conversation.empty()) return Store(event);
  for (const std::string& place : places_) {
    WriteQuestion(StemOf(place), AfterOwnEvent(ReadQuestion(StemOf(place)), event));
  }
  return absl::OkStatus();
}

// A crash between the two files must not make an older or a foreign conversation a known one.
absl::Status LastConversation::Store(const QuestionEvent& event) const {
  const LastQuestion own = Question();
  const bool is_stopped = event.kind == QuestionEvent::Kind::kStopped;
  for (const std::string& place : places_) {
    const std::string stem = StemOf(place);
    const LastQuestion before = ReadQuestion(stem);
    const LastQuestion after = AfterOwnEvent(OwnOrigin().time < before.begun ? before : own, event);
    if (IsLate(before, event, OwnOrigin())) {
      WriteQuestion(stem, after);
      continue;
    }
    if (!before.round) WriteQuestion(stem, AfterOwnEvent(before, {QuestionEvent::Kind::kBegun}));
    const std::string file = stem + (is_stopped ? kStoppedEnding : kConversationEnding);
    if (absl::Status saved = ReplaceFile(file, event.conversation, 0600); !saved.ok()) return saved;
    if (!is_stopped) unlink((stem + kStoppedEnding).c_str());
    WriteQuestion(stem, after);
  }
  ForgetClosedTerminals();
  return IsLate(own, event, OwnOrigin()) ? absl::AbortedError(kLateAnswer) : absl::OkStatus();
}

void LastConversation::NoteForAllCouncils(const QuestionEvent& event) {
  const fs::path state = UserStateFolder();
  if (state.empty()) return;
  const fs::path noted = FolderOfLastNote();
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(state / "conversations", ignored)) {
    const fs::path& council = entry.path();
    if (const std::string stem = StemOfSingleConversation(council); !stem.empty()) {
      WriteQuestion(stem, AfterOwnEvent(ReadQuestion(stem), event));
    } else if (council != noted && fs::is_directory(council, ignored)) {
      LastConversation(council).Note(event).IgnoreError();
    }
  }
}

absl::Status LastConversation::ForgetStopped(bool keeps_own) const {
  const std::string own = ConversationFile();
  if (!own.ends_with(kStoppedEnding)) {
    return absl::NotFoundError("the conversation ends with no stopped question");
  }
  for (const std::string& file : CopiesOfConversation()) {
    if (keeps_own && file == own) continue;
    std::error_code error;
    fs::remove(file, error);
    if (error) return absl::InternalError(Concat("cannot remove ", file, ": ", error.message()));
    // The conversation before it can be another one. The record's round would bring the turns back.
    const std::string stem = file.substr(0, file.rfind(kStoppedEnding));
    const LastQuestion older = AfterOwnEvent(ReadQuestion(stem), {QuestionEvent::Kind::kBegun});
    WriteQuestion(stem, AfterOwnEvent(older, {QuestionEvent::Kind::kFailed}));
  }
  return absl::OkStatus();
}

absl::Status LastConversation::Amend(const EarlierConversation& checked) const {
  const absl::StatusOr<EarlierConversation> present = Load();
  if (!present.ok()) return present.status();
  if (present->answer_bytes != checked.answer_bytes) return absl::AbortedError(kLateAnswer);
  const std::string bytes = EncodeWithCheck(checked.answer_bytes, checked.check);
  absl::Status status;
  for (const std::string& file : CopiesOfConversation()) {
    status.Update(ReplaceFile(file, bytes, 0600));
  }
  return status;
}

void LastConversation::ForgetClosedTerminals() const {
  std::error_code ignored;
  const auto oldest = fs::file_time_type::clock::now() - kLifeOfForeignTerminal;
  for (const fs::directory_entry& file : fs::directory_iterator(folder_, ignored)) {
    const std::string name = file.path().filename();
    if (!name.starts_with(kTerminalPlace)) continue;
    const TerminalState state = StateOfTerminal(Split(name, '.')[0].substr(kTerminalPlace.size()));
    if (state == TerminalState::kClosed ||
        (state == TerminalState::kElsewhere && file.last_write_time(ignored) < oldest)) {
      fs::remove(file, ignored);
    }
  }
}

}  // namespace decentd
