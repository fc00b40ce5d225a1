#include "tools/decentctl/asking/last_conversation.h"

#include <unistd.h>

#include <algorithm>
#include <ranges>
#include <utility>

#include "crypto/keyfile.h"
#include "node/base/process/file_lock.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "tools/decentctl/asking/conversation_files.h"
#include "tools/decentctl/asking/question_file.h"
#include "tools/decentctl/asking/terminal_id.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"
#include "tools/decentctl/stored/conversations.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kTerminalPlace = "terminal-";
constexpr char kLateAnswer[] = "a later question has replaced its conversation";

bool HasConversationAt(const std::string& stem) {
  return up::Exists(stem + kStoppedEnding) || up::Exists(stem + kConversationEnding);
}

}  // namespace

LastConversation::LastConversation(const OnlineSetup& setup)
    : origin_(OriginOfCommand()), question_(OwnQuestionId()) {
  if (UserStateFolder().empty() || !setup.config) return;
  const PublicKey client = ReadKeyFileInfo(setup.config->key).value_or(KeyFileInfo{}).public_key;
  std::error_code ignored;
  std::string way;
  if (setup.roster) {
    way = fs::relative(setup.roster_file, setup.config->key, ignored);
  } else {
    for (const auto& node : setup.clients) Append(way, " ", node->url());
  }
  folder_ = FolderOfConversations() / NameOfCouncil(client, way);
  if (const std::string id = IdOfTerminal(); !id.empty()) places_ = {Concat(kTerminalPlace, id)};
  places_.emplace_back(kLatestPlace);
  if (!Exists()) AdoptSingleConversation(folder_, client, setup);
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

bool LastConversation::HasPlace(const NotedQuestion& question, const std::string& place) const {
  return question.council == folder_.filename() &&
         (place == kLatestPlace || question.origin.session == origin_.session);
}

std::optional<OpenQuestion> LastConversation::FindOpenQuestion() const {
  if (folder_.empty()) return std::nullopt;
  const QuestionLog log = ReadQuestionLog();
  for (const std::string& place : places_) {
    for (const NotedQuestion& one : std::views::reverse(QuestionsBefore(log, question_, origin_))) {
      if (!HasPlace(one, place)) continue;
      if (one.round) return OpenQuestion{one.id, *one.round};
      if (one.answer) return std::nullopt;
    }
    if (const auto round = OpenRoundOfMarks(StemOf(place))) return OpenQuestion{0, *round};
    if (HasConversationAt(StemOf(place))) break;
  }
  return std::nullopt;
}

LastConversation LastConversation::InPlaceOf(const OpenQuestion& open) const {
  LastConversation other = *this;
  other.question_ = open.id;
  other.awaited_ = open.round;
  return other;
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
  const Descriptor lock = LockFolder(FolderOfConversations());
  const std::string file = ConversationFile();
  const absl::StatusOr<std::string> bytes = ReadFileBytes(file, 2 * limits::kMaxBundleBytes);
  if (!bytes.ok()) return bytes.status();
  std::optional<EarlierConversation> conversation = DecodeConversation(*bytes);
  if (!conversation) {
    return absl::DataLossError(Concat("the last conversation in ", file,
                                      " is damaged; ask without --continue to begin a new one"));
  }
  const QuestionLog log = ReadQuestionLog();
  const FoundAnswer found{folder_.filename(), Sha256(conversation->answer_bytes),
                          conversation->receivers().members};
  conversation->doubt = DoubtAbout(found, QuestionsBefore(log, question_, origin_), origin_);
  return *std::move(conversation);
}

void LastConversation::NoteConfirmation(const EarlierConversation& conversation) const {
  if (question_ != 0) return ChangeQuestion([](NotedQuestion& own) { own.is_confirmed = true; });
  if (folder_.empty()) return;
  AppendQuestion({.origin = origin_,
                  .council = folder_.filename(),
                  .receivers = conversation.receivers().members,
                  .answer = Sha256(conversation.answer_bytes),
                  .is_confirmed = true});
}

void LastConversation::ChangeQuestion(const std::function<void(NotedQuestion&)>& change) const {
  if (folder_.empty() || question_ == 0) return;
  const Descriptor lock = LockFolder(FolderOfConversations());
  QuestionLog log = ReadQuestionLog();
  const auto own = std::ranges::find(log, question_, &NotedQuestion::id);
  if (own == log.end() || (awaited_ && own->round != awaited_)) return;
  change(*own);
  WriteQuestionLog(log);
}

void LastConversation::NoteReceivers(const MemberList& receivers) const {
  ChangeQuestion([&](NotedQuestion& own) {
    own.council = folder_.filename();
    own.receivers = receivers;
  });
}

void LastConversation::NoteRound(const std::optional<RoundId>& round) const {
  ChangeQuestion([&](NotedQuestion& own) {
    own.round = round;
    own.answer.reset();
  });
}

absl::Status LastConversation::Store(const std::string& answer_bytes,
                                     const CheckOfConversation& check, bool is_stopped) const {
  if (folder_.empty()) return absl::NotFoundError("found no home folder");
  if (absl::Status made = MakeFolders(folder_); !made.ok()) return made;
  const Descriptor lock = LockFolder(FolderOfConversations());
  QuestionLog log = ReadQuestionLog();
  const auto own = std::ranges::find(log, question_, &NotedQuestion::id);
  if (own != log.end() && awaited_ && own->round != awaited_)
    return absl::AbortedError(kLateAnswer);
  const std::string bytes = EncodeWithCheck(answer_bytes, check);
  for (const std::string& place : places_) {
    const bool is_late = std::any_of(own, log.end(), [&](const NotedQuestion& later) {
      return later.id != question_ && later.answer && HasPlace(later, place);
    });
    if (is_late && place == places_.front()) return absl::AbortedError(kLateAnswer);
    if (is_late) continue;
    const std::string stem = StemOf(place);
    const std::string file = stem + (is_stopped ? kStoppedEnding : kConversationEnding);
    if (absl::Status saved = ReplaceFile(file, bytes, 0600); !saved.ok()) return saved;
    if (!is_stopped) unlink((stem + kStoppedEnding).c_str());
    RemoveMarks(stem);
  }
  ForgetClosedTerminals();
  if (own == log.end()) return absl::OkStatus();
  own->round.reset();
  own->answer = Sha256(answer_bytes);
  if (own->receivers.empty()) {  // without a trusted roster, only the answer names them
    if (const auto stored = DecodeConversation(bytes)) own->receivers = stored->receivers().members;
  }
  WriteQuestionLog(log);
  return absl::OkStatus();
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
    RemoveMarks(file.substr(0, file.rfind(kStoppedEnding)));
  }
  // The round of an open follow-up would bring the turns back.
  if (const auto open = FindOpenQuestion()) InPlaceOf(*open).NoteRound(std::nullopt);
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
