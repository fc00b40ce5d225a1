// The files in which decentctl stores a user's conversations. Only these functions read, list,
// write and remove them:
//
//   conversations/COUNCIL/PLACE.bundle   a ConversationFile
//   conversations/PLACE.council          the council of the last question at this place
//
// A place is "latest", or that of a Unix session. Only the user can read the files.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "crypto/digest.h"
#include "crypto/signer.h"
#include "node/base/process/file_lock.h"
#include "tools/decentctl/asking/earlier_conversation.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

inline constexpr char kLatestPlace[] = "latest";
inline constexpr char kPlaceOfSession[] = "terminal-";  // and its id
inline constexpr char kConversationEnding[] = ".bundle";

// One conversation, and the last question that has begun or continued it. Invariant: `turns` lack
// the answer of `round`.
struct ConversationFile {
  StoredTurns turns{};
  std::string mark{};              // random; only the question with this mark may store its answer
  std::optional<RoundId> round{};  // of this question, until it has ended
};

// `way` leads from the client to the council.
inline std::string NameOfCouncil(const PublicKey& client, const std::string& way) {
  return Sha256(client.Hex() + way).Hex().substr(0, 32);
}

// The client's key and the way from it to the roster identify a council. They outlive its upgrades,
// and a move of the home folder. Empty without a home folder or a client.yaml.
std::filesystem::path FolderOfConversations(const OnlineSetup& setup);

// Hold it around each change. It covers all councils, unless the file system has no locks.
Descriptor LockConversations();

// `council`: a result of FolderOfConversations.
std::vector<std::filesystem::path> ListConversationFiles(const std::filesystem::path& council);
std::vector<std::filesystem::path> ListAllConversationFiles();
// NOT_FOUND if this place has had no conversation. DecodeConversation notices damage.
absl::StatusOr<ConversationFile> ReadConversationFile(const std::filesystem::path& file);
// Atomic.
absl::Status WriteConversationFile(const std::filesystem::path& file,
                                   const ConversationFile& content);
// Removes the text, also on a full disk. An empty file stays, so that a follow-up opens no older
// conversation, and a running question stores no answer.
absl::Status ClearConversationFile(const std::filesystem::path& file);

// The council of the last question at a place.
struct LastCouncil {
  std::string name;   // of its folder
  std::string flags;  // that select it in a command; empty if it is deleted or unknown
};
std::optional<LastCouncil> ReadLastCouncil(const std::string& place);
void WriteLastCouncil(const std::string& place, const LastCouncil& council);

// Removes this council's files of sessions that have ended.
void RemoveClosedSessions(const std::filesystem::path& council);
// Removes all files of a council that is deleted.
absl::Status RemoveConversations(const std::filesystem::path& council);

}  // namespace decentd
