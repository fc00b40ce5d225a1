#include "tools/decentctl/asking/last_conversation.h"

#include <unistd.h>

#include <chrono>
#include <fstream>
#include <utility>

#include "crypto/keyfile.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/text/text.h"
#include "tools/cluster/locked_folder.h"
#include "tools/decentctl/asking/terminal_id.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/state_folder.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr char kLatestPlace[] = "latest";
constexpr std::string_view kTerminalPlace = "terminal-";
constexpr char kConversationEnding[] = ".bundle";
constexpr char kUnansweredEnding[] = ".bundle.unanswered";
constexpr char kChoiceEnding[] = ".bundle.choice";
constexpr char kStoppedEnding[] = ".bundle.stopped";
constexpr const char* kEndingsOfPlace[] = {kUnansweredEnding, kChoiceEnding, kStoppedEnding,
                                           kConversationEnding};
// Not among these endings, because it must not change the place that --continue reads.
constexpr char kUnsentEnding[] = ".bundle.unsent";
// Only the latest place has it.
constexpr char kTerminalEnding[] = ".bundle.terminal";
constexpr std::chrono::days kLifeOfForeignTerminal{30};

std::vector<std::string> PlacesOfCommand() {
  const std::string terminal = TerminalId();
  if (terminal.empty()) return {kLatestPlace};
  return {Concat(kTerminalPlace, terminal), kLatestPlace};
}

// Unlike TerminalId, it stays the same if a program such as make starts a shell for each command.
std::string SessionOfCommand() { return Concat(getsid(0)); }

// An empty file also fits on a full disk. Returns whether the file is new.
bool CreateEmptyMark(const std::string& file) {
  if (up::Exists(file) || !std::ofstream(file)) return false;
  std::error_code ignored;
  fs::permissions(file, fs::perms::owner_read | fs::perms::owner_write, ignored);
  return true;
}

std::vector<std::string>& UnsentMarksOfProcess() {
  static std::vector<std::string> files;
  return files;
}

std::string NameOfCouncil(const PublicKey& client, const std::string& way) {
  return Sha256(client.Hex() + way).Hex().substr(0, 32);
}

// Up to release 0.5, a council had one conversation, whose name depended on the roster's absolute
// path. After a move, only its proof identifies it. Returns its path without an ending.
fs::path OldConversation(const fs::path& all, const PublicKey& client, const OnlineSetup& setup) {
  std::error_code ignored;
  fs::path expected = all / NameOfCouncil(client, fs::canonical(setup.roster_file, ignored));
  if (up::Exists(expected.string() + kConversationEnding)) return expected;
  for (const fs::directory_entry& file : fs::directory_iterator(all, ignored)) {
    if (file.path().extension() != kConversationEnding) continue;
    const auto proof =
        VerifyBundle(ReadFileBytes(file.path(), limits::kMaxBundleBytes).value_or(""), nullptr);
    if (!proof.ok() || proof->query.client_key != client) continue;
    const Digest& council = proof->roster.cluster_id();
    if (setup.TrustedFor(council)->cluster_id() == council) return all / file.path().stem();
  }
  return expected;
}

}  // namespace

LastConversation::LastConversation(const OnlineSetup& setup) : places_(PlacesOfCommand()) {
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
  if (Exists()) return;
  const std::string old =
      setup.roster ? OldConversation(folder_.parent_path(), client, setup) : folder_;
  // The conversation moves last, so that an interrupted move is repeated.
  for (const char* ending :
       {kUnsentEnding, kUnansweredEnding, kChoiceEnding, kConversationEnding}) {
    if (!up::Exists(old + ending) || !MakeFolders(folder_).ok()) continue;
    fs::rename(old + ending, FileOf(kLatestPlace, ending), ignored);
  }
}

std::string LastConversation::FileOf(const std::string& place, const char* ending) const {
  return folder_.empty() ? "" : Concat(folder_.string(), "/", place, ending);
}

std::string LastConversation::ConversationFile() const {
  for (const std::string& place : places_) {
    for (const char* ending : {kStoppedEnding, kConversationEnding}) {
      if (up::Exists(FileOf(place, ending))) return FileOf(place, ending);
    }
  }
  return FileOf(kLatestPlace, kConversationEnding);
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

std::string LastConversation::MarkFile(const char* ending) const {
  for (const char* any : kEndingsOfPlace) {
    if (up::Exists(FileOf(places_.front(), any))) return FileOf(places_.front(), ending);
  }
  return FileOf(kLatestPlace, ending);
}

bool LastConversation::Exists() const { return up::Exists(ConversationFile()); }

absl::StatusOr<EarlierConversation> LastConversation::Load() const {
  if (folder_.empty()) {
    return absl::NotFoundError("conversations need a client.yaml, and HOME or XDG_STATE_HOME");
  }
  if (!Exists()) {
    const bool writable = MakeFolders(folder_).ok() && access(folder_.c_str(), W_OK) == 0;
    return absl::NotFoundError(
        writable ? "no earlier conversation with this council; ask a new question first"
                 : Concat("cannot store conversations in ", folder_.string(),
                          "; make the folder writable, or set XDG_STATE_HOME"));
  }
  const std::string file = ConversationFile();
  const absl::StatusOr<std::string> bytes = ReadFileBytes(file, 2 * limits::kMaxBundleBytes);
  if (!bytes.ok()) return bytes.status();
  if (auto conversation = DecodeConversation(*bytes)) return *std::move(conversation);
  return absl::DataLossError(Concat("the last conversation in ", file,
                                    " is damaged; ask without --continue to begin a new one"));
}

absl::Status LastConversation::Save(const std::string& bytes) const {
  absl::Status status = Write(kConversationEnding, bytes);
  if (status.ok()) SetMark(kStoppedEnding, std::nullopt);
  return status;
}

absl::Status LastConversation::SaveStopped(const std::string& bytes) const {
  return Write(kStoppedEnding, bytes);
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
    // The conversation before it can be another one. A mark's round would bring the turns back.
    const std::string mark = file.substr(0, file.rfind(kStoppedEnding)) + kUnansweredEnding;
    fs::remove(mark, error);
    CreateEmptyMark(mark);
  }
  return absl::OkStatus();
}

absl::Status LastConversation::Amend(const std::string& bytes) const {
  absl::Status status;
  for (const std::string& file : CopiesOfConversation()) {
    status.Update(ReplaceFile(file, bytes, 0600));
  }
  return status;
}

absl::Status LastConversation::Write(const char* ending, const std::string& bytes) const {
  if (folder_.empty()) return absl::NotFoundError("found no home folder");
  MarkTerminal();
  absl::Status status = MakeFolders(folder_);
  for (const std::string& place : places_) {
    if (status.ok()) status = ReplaceFile(FileOf(place, ending), bytes, 0600);
  }
  if (!status.ok()) return status;
  SetMark(kUnansweredEnding, std::nullopt);
  SetMark(kChoiceEnding, std::nullopt);
  ForgetClosedTerminals();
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

// A crash can leave a missing or empty mark, so that --continue follows the answer before it.
void LastConversation::SetMark(const char* ending, const std::optional<std::string>& text) const {
  if (folder_.empty()) return;
  for (const std::string& place : places_) {
    const std::string mark = FileOf(place, ending);
    unlink(mark.c_str());
    if (!text || !MakeFolders(folder_).ok()) continue;
    if (!CreateFile(mark, *text, 0600).ok()) CreateEmptyMark(mark);
  }
}

void LastConversation::MarkUnanswered(const std::optional<RoundId>& round) const {
  MarkTerminal();
  SetMark(kUnansweredEnding, round ? round->Hex() : "");
}

std::optional<RoundId> LastConversation::UnansweredRound() const {
  const auto id = Digest::FromHex(ReadTextFile(MarkFile(kUnansweredEnding)).value_or(""));
  return id ? std::optional(RoundId{*id}) : std::nullopt;
}

bool LastConversation::HasUnanswered() const { return up::Exists(MarkFile(kUnansweredEnding)); }

void LastConversation::MarkChoice(const std::string& members) const {
  SetMark(kChoiceEnding, members.empty() ? std::nullopt : std::optional(members));
}

std::string LastConversation::UnansweredChoice() const {
  return ReadTextFile(MarkFile(kChoiceEnding)).value_or("");
}

void LastConversation::MarkUnsent() {
  const fs::path state = UserStateFolder();
  if (state.empty()) return;
  const std::vector<std::string> places = PlacesOfCommand();
  const auto mark = [](const std::string& file) {
    if (CreateEmptyMark(file)) UnsentMarksOfProcess().push_back(file);
  };
  std::error_code ignored;
  for (const auto& entry : fs::directory_iterator(state / "conversations", ignored)) {
    const fs::path& council = entry.path();
    if (council.extension() == kConversationEnding) {  // as for OldConversation
      mark((council.parent_path() / council.stem()).string() + kUnsentEnding);
    } else if (fs::is_directory(council, ignored)) {
      for (const std::string& place : places) mark((council / place).string() + kUnsentEnding);
    }
  }
}

void LastConversation::UnmarkUnsent() const {
  if (folder_.empty()) return;
  if (places_.front() == kLatestPlace) SetMark(kTerminalEnding, std::nullopt);
  SetMark(kUnsentEnding, std::nullopt);
  for (const std::string& file : std::exchange(UnsentMarksOfProcess(), {})) unlink(file.c_str());
}

bool LastConversation::HasLastQuestion() const {
  // In a read-only folder, a later question has left no mark.
  if (access(folder_.c_str(), W_OK) != 0) return false;
  return !HasUnanswered() && UnansweredChoice().empty() && !up::Exists(MarkFile(kUnsentEnding)) &&
         !up::Exists(FileOf(places_.front(), kUnsentEnding));
}

void LastConversation::MarkTerminal() const {
  if (places_.front() == kLatestPlace || folder_.empty() || !MakeFolders(folder_).ok()) return;
  const std::string mark = FileOf(kLatestPlace, kTerminalEnding);
  if (ReadTextFile(mark).value_or("") == SessionOfCommand()) return;
  if (!ReplaceFile(mark, SessionOfCommand(), 0600).ok()) CreateEmptyMark(mark);
}

bool LastConversation::IsOfOtherTerminal() const {
  if (!ConversationFile().starts_with(FileOf(kLatestPlace, ""))) return false;
  const absl::StatusOr<std::string> session = ReadTextFile(FileOf(kLatestPlace, kTerminalEnding));
  return session.ok() && *session != SessionOfCommand();
}

}  // namespace decentd
