#include "tools/decentctl/asking/conversation_files.h"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <iterator>
#include <set>
#include <utility>

#include "crypto/keyfile.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/bytes.h"
#include "node/core/limits.h"
#include "tools/decentctl/asking/unix_session.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/state_folder.h"
#include "tools/decentctl/cluster/locked_folder.h"
#include "tools/decentctl/stored/conversations.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr std::string_view kMarkedStart = "decentd marked conversation 1\n";
constexpr char kCouncilEnding[] = ".council";

fs::path FolderOfAllConversations() { return UserStateFolder() / "conversations"; }

fs::path FileOfLastCouncil(const std::string& place) {
  return FolderOfAllConversations() / (place + kCouncilEnding);
}

std::string PlaceOfFile(const fs::path& file) {
  const std::string name = file.filename();
  return name.substr(0, name.find('.'));
}

// The turns have checksums or signatures of their own.
std::string EncodeConversationFile(const ConversationFile& content) {
  ByteWriter out;
  out.Raw(kMarkedStart);
  out.String(content.mark);
  out.String(content.round ? content.round->Hex() : "");
  for (const std::string* turns : {&content.turns.answered, &content.turns.stopped}) {
    out.U64(turns->size());
    out.Raw(*turns);
  }
  return out.bytes();
}

std::optional<ConversationFile> DecodeConversationFile(std::string_view bytes) {
  ByteReader in(bytes);
  if (in.Raw(kMarkedStart.size()) != kMarkedStart) return std::nullopt;
  ConversationFile content{.mark = std::string(in.String())};
  if (const std::optional<Digest> round = Digest::FromHex(in.String())) content.round = {*round};
  content.turns.answered = in.Raw(in.U64());
  content.turns.stopped = in.Raw(in.U64());
  if (!in.AtEnd()) return std::nullopt;
  return content;
}

absl::Status MakeEmptyFile(const fs::path& file) {
  const Descriptor emptied(
      open(file.c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (emptied.open() || unlink(file.c_str()) == 0 || errno == ENOENT) return absl::OkStatus();
  return absl::ErrnoToStatus(errno, "cannot remove " + file.string());
}

bool IsOfClosedSession(const fs::directory_entry& file) {
  const std::string place = PlaceOfFile(file);
  if (!place.starts_with(kPlaceOfSession)) return false;
  const SessionState state = StateOfSession(place.substr(std::string_view(kPlaceOfSession).size()));
  if (state != SessionState::kElsewhere) return state == SessionState::kClosed;
  std::error_code ignored;
  return file.last_write_time(ignored) < fs::file_time_type::clock::now() - kLifeOfForeignSession;
}

}  // namespace

fs::path FolderOfConversations(const OnlineSetup& setup) {
  if (UserStateFolder().empty() || !setup.config) return {};
  const PublicKey client = ReadKeyFileInfo(setup.config->key).value_or(KeyFileInfo{}).public_key;
  std::error_code ignored;
  std::string way;
  if (setup.roster) {
    way = fs::relative(setup.roster_file, setup.config->key, ignored);
  } else {
    for (const auto& node : setup.clients) Append(way, " ", node->url());
  }
  const fs::path council = FolderOfAllConversations() / NameOfCouncil(client, way);
  AdoptQuestionLog(FolderOfAllConversations());
  if (ListConversationFiles(council).empty()) AdoptSingleConversation(council, client, setup);
  return council;
}

Descriptor LockConversations() { return LockFolder(FolderOfAllConversations()); }

std::vector<fs::path> ListConversationFiles(const fs::path& council) {
  std::set<fs::path> files;
  std::error_code ignored;
  for (const fs::directory_entry& file : fs::directory_iterator(council, ignored)) {
    const std::string place = PlaceOfFile(file);
    if (!place.empty()) files.insert(council / (place + kConversationEnding));
  }
  return {files.begin(), files.end()};
}

std::vector<fs::path> ListAllConversationFiles() {
  std::vector<fs::path> files;
  if (UserStateFolder().empty()) return files;
  std::error_code ignored;
  for (const fs::directory_entry& council :
       fs::directory_iterator(FolderOfAllConversations(), ignored)) {
    std::ranges::move(ListConversationFiles(council), std::back_inserter(files));
  }
  return files;
}

absl::StatusOr<ConversationFile> ReadConversationFile(const fs::path& file) {
  if (!up::Exists(file)) return ReadSplitConversation(file, std::nullopt);
  absl::StatusOr<std::string> bytes = ReadFileBytes(file, 4 * limits::kMaxBundleBytes);
  if (!bytes.ok()) return bytes.status();
  if (std::optional<ConversationFile> content = DecodeConversationFile(*bytes)) {
    return *std::move(content);
  }
  return ReadSplitConversation(file, *std::move(bytes));
}

absl::Status WriteConversationFile(const fs::path& file, const ConversationFile& content) {
  const absl::Status written = ReplaceFile(file, EncodeConversationFile(content), 0600);
  if (written.ok()) RemoveSplitFiles(file);
  return written;
}

absl::Status ClearConversationFile(const fs::path& file) {
  RemoveSplitFiles(file);
  return MakeEmptyFile(file);
}

std::optional<LastCouncil> ReadLastCouncil(const std::string& place) {
  const absl::StatusOr<std::string> text = ReadFileBytes(FileOfLastCouncil(place), 1 << 20);
  if (!text.ok()) return std::nullopt;
  std::string_view rest = *text;
  const std::string_view name = TakeLine(rest);
  return LastCouncil{std::string(name), std::string(rest)};
}

void WriteLastCouncil(const std::string& place, const LastCouncil& council) {
  const std::optional<LastCouncil> present = ReadLastCouncil(place);
  if (present && present->name == council.name && present->flags == council.flags) return;
  const fs::path file = FileOfLastCouncil(place);
  if (ReplaceFile(file, Concat(council.name, "\n", council.flags), 0600).ok()) return;
  MakeEmptyFile(file).IgnoreError();  // the earlier council must not stay
}

void RemoveClosedSessions(const fs::path& council) {
  std::error_code ignored;
  for (const fs::path& folder : {council, FolderOfAllConversations()}) {
    for (const fs::directory_entry& file : fs::directory_iterator(folder, ignored)) {
      if (IsOfClosedSession(file)) fs::remove(file, ignored);
    }
  }
}

absl::Status RemoveConversations(const fs::path& council) {
  if (council.empty()) return absl::OkStatus();
  const Descriptor lock = LockConversations();
  std::error_code error;
  for (const fs::directory_entry& file : fs::directory_iterator(council.parent_path(), error)) {
    if (file.path().extension() != kCouncilEnding) continue;
    const std::optional<LastCouncil> last = ReadLastCouncil(PlaceOfFile(file));
    if (last && last->name == council.filename()) MakeEmptyFile(file).IgnoreError();
  }
  fs::remove_all(council, error);
  return absl::ErrnoToStatus(error.value(), "cannot delete " + council.string());
}

}  // namespace decentd
