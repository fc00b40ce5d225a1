#include "tools/decentctl/asking/last_conversation.h"

#include <unistd.h>

#include <random>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/check.h"
#include "tools/decentctl/asking/unix_session.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

constexpr char kLateAnswer[] = "a later question has replaced its conversation";

// They work in any folder. REQUIRES: the setup has a client.yaml.
std::string FlagsOfCouncil(const OnlineOptions& options, const OnlineSetup& setup) {
  const auto whole = [](const std::string& path) { return up::CouncilFolder(path).value_or(path); };
  const up::fs::path client = whole(SelectedClientFile(options.config));
  const up::fs::path folder = up::FolderNamedBy(client);
  std::string flags =
      folder.empty() ? "--config " + up::ShellWord(client) : "--dir " + up::ShellWord(folder);
  if (!options.roster.empty()) Append(flags, " --roster ", up::ShellWord(whole(options.roster)));
  if (setup.roster) return flags;
  for (const std::string& node : options.nodes) Append(flags, " --node ", up::ShellWord(node));
  return flags;
}

std::string NewQuestionMark() {
  std::random_device random;
  return Concat(random(), "-", random(), "-", random());
}

}  // namespace

LastConversation::LastConversation(const OnlineOptions& options, const OnlineSetup& setup)
    : folder_(FolderOfConversations(setup)),
      names_council_(!options.config.empty() || !options.roster.empty() || !options.nodes.empty()) {
  if (folder_.empty()) return;
  if (const std::string id = IdOfSession(); !id.empty()) places_ = {kPlaceOfSession + id};
  places_.emplace_back(kLatestPlace);
  flags_ = FlagsOfCouncil(options, setup);
}

std::filesystem::path LastConversation::FileAt(const std::string& place) const {
  return folder_ / (place + kConversationEnding);
}

std::string LastConversation::OpenPlace() const {
  const std::string& own = places_.front();
  const bool has_asked = up::Exists(FileAt(own)) || (!names_council_ && ReadLastCouncil(own)) ||
                         ReadConversationFile(FileAt(own)).ok();
  return has_asked ? own : kLatestPlace;
}

std::optional<LastCouncil> LastConversation::OtherCouncil() const {
  if (folder_.empty() || names_council_) return std::nullopt;
  std::optional<LastCouncil> last = ReadLastCouncil(OpenPlace());
  if (last && last->name == folder_.filename()) return std::nullopt;
  return last;
}

absl::StatusOr<ConversationFile> LastConversation::Read(Consent consent) const {
  if (folder_.empty()) {
    return absl::NotFoundError(
        "conversations need a client, which 'decentctl client init' creates, and HOME or "
        "XDG_STATE_HOME");
  }
  // In such a folder, the files would lack the later questions.
  if (!MakeFolders(folder_).ok() || access(folder_.c_str(), W_OK) != 0) {
    return absl::NotFoundError(Concat("cannot store conversations in ", folder_.string(),
                                      "; make the folder writable, or set XDG_STATE_HOME"));
  }
  const Descriptor lock = LockConversations();
  const std::string place = OpenPlace();
  absl::StatusOr<ConversationFile> file = ReadConversationFile(FileAt(place));
  if (absl::IsNotFound(file.status())) {
    return absl::NotFoundError(
        "no earlier conversation with this council; ask a new question first");
  }
  if (file.ok() && place == kLatestPlace && consent == Consent::kOfSession)
    file->turns.DropConsent();
  return file;
}

absl::StatusOr<EarlierConversation> LastConversation::Decode(StoredTurns turns) const {
  if (turns.empty()) {
    return absl::NotFoundError(
        "your last question has no stored answer; ask it again, or name an earlier answer by its "
        "id, which 'decentctl rounds' lists");
  }
  std::optional<EarlierConversation> conversation = DecodeConversation(std::move(turns));
  if (conversation) return *std::move(conversation);
  return absl::DataLossError(Concat("the last conversation in ", FileAt(OpenPlace()).string(),
                                    " is damaged; ask without --continue to begin a new one"));
}

absl::StatusOr<EarlierConversation> LastConversation::Load(Consent consent) const {
  absl::StatusOr<ConversationFile> file = Read(consent);
  if (!file.ok()) return file.status();
  return Decode(std::move(file->turns));
}

absl::Status LastConversation::Begin(const StoredTurns& before) {
  if (folder_.empty() || !MakeFolders(folder_).ok()) return absl::OkStatus();  // Read reports it
  const Descriptor lock = LockConversations();
  mark_ = NewQuestionMark();
  absl::Status status;
  for (const std::string& place : places_) {
    // After a crash between the two, the place must not have an older conversation of this council.
    const absl::Status written = WriteConversationFile(FileAt(place), {before, *mark_});
    if (!written.ok()) ClearConversationFile(FileAt(place)).IgnoreError();
    WriteLastCouncil(place, {folder_.filename(), flags_});
    status.Update(written);
  }
  RemoveClosedSessions(folder_);
  return status;
}

absl::Status LastConversation::Replace(const StoredTurns& turns) const {
  LastConversation copy = *this;
  const absl::Status begun = copy.Begin(turns);
  return copy.mark_ ? begun : Read().status();
}

LastConversation LastConversation::InPlaceOf(const ConversationFile& open) const {
  LastConversation other = *this;
  other.mark_ = open.mark;
  other.awaited_ = open.round;
  return other;
}

std::optional<ConversationFile> LastConversation::OwnFileAt(const std::string& place) const {
  absl::StatusOr<ConversationFile> file = ReadConversationFile(FileAt(place));
  if (!file.ok() || file->mark != mark_ || (awaited_ && file->round != awaited_))
    return std::nullopt;
  return *std::move(file);
}

void LastConversation::NoteRound(const std::optional<RoundId>& round) const {
  if (!mark_) return;
  const Descriptor lock = LockConversations();
  for (const std::string& place : places_) {
    std::optional<ConversationFile> file = OwnFileAt(place);
    if (!file || std::exchange(file->round, round) == round) continue;
    WriteConversationFile(FileAt(place), *file).IgnoreError();  // Store reports a full disk
  }
}

absl::Status LastConversation::Store(const StoredTurns& turns) const {
  if (!mark_) return absl::AbortedError("the question has no file");
  const Descriptor lock = LockConversations();
  absl::Status status;
  for (const std::string& place : places_) {
    if (OwnFileAt(place)) {
      status.Update(WriteConversationFile(FileAt(place), {turns, *mark_}));
    } else if (place == places_.front()) {
      status.Update(absl::AbortedError(kLateAnswer));
    }
  }
  return status;
}

absl::Status LastConversation::ForgetStopped(const StoredTurns& turns) const {
  Require(!turns.stopped.empty(), "the conversation ends with a stopped question");
  const Descriptor lock = LockConversations();
  const std::string stopped = SplitCheck(turns.stopped).answer_bytes;
  absl::Status status;
  for (const std::filesystem::path& path : ListConversationFiles(folder_)) {
    const absl::StatusOr<ConversationFile> file = ReadConversationFile(path);
    if (!file.ok() || SplitCheck(file->turns.stopped).answer_bytes != stopped) continue;
    // Without its mark, an open follow-up cannot bring the turns back.
    status.Update(WriteConversationFile(path, {.turns = {.answered = file->turns.answered}}));
  }
  return status;
}

absl::Status LastConversation::Amend(const EarlierConversation& checked) const {
  if (folder_.empty()) return absl::AbortedError("the conversation has no file");
  const Descriptor lock = LockConversations();
  const std::string answer = SplitCheck(checked.turns.last()).answer_bytes;
  absl::Status status;
  bool is_stored = false;
  for (const std::filesystem::path& path : ListConversationFiles(folder_)) {
    absl::StatusOr<ConversationFile> copy = ReadConversationFile(path);
    if (!copy.ok()) continue;
    CheckedBytes split = SplitCheck(copy->turns.last());
    if (split.answer_bytes != answer) continue;
    split.check = {JoinedAudience({split.check.consented}, {checked.check.consented}).members,
                   checked.check.turns};
    copy->turns.last() = EncodeWithCheck(split);
    status.Update(WriteConversationFile(path, *copy));
    is_stored = true;
  }
  if (!is_stored) return absl::AbortedError(kLateAnswer);
  // The next follow-up in this session means these findings, whatever other sessions ask.
  if (const std::string& own = places_.front(); own != OpenPlace()) {
    status.Update(WriteConversationFile(FileAt(own), {checked.turns}));
    WriteLastCouncil(own, {folder_.filename(), flags_});
  }
  return status;
}

LastConversation BeginWithoutNodes(const OnlineOptions& options) {
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(options);
  if (!setup.ok()) return {};
  LastConversation last(options, *setup);
  last.Begin({}).IgnoreError();  // Store reports a full disk
  return last;
}

}  // namespace decentd
