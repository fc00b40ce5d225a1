#include "tools/decentctl/asking/deleted_conversations.h"

#include <algorithm>
#include <optional>
#include <set>

#include "node/questions/asking/conversation_digests.h"
#include "node/questions/asking/sought_text.h"
#include "tools/decentctl/asking/conversation_files.h"

namespace decentd {
namespace {

// The rounds of a deletion, as a stored conversation can show them.
struct DeletedTurns {
  std::set<RoundId> ids{};
  std::set<Digest> messages{};
  std::optional<SoughtText> text{};

  // A proof names its round. Stopped, undone and accepted turns have only their messages.
  bool AreIn(const std::string& part) const {
    if (text && text->IsIn(part)) return true;
    const std::optional<EarlierConversation> stored = DecodeConversation({part});
    if (!stored) return false;
    if (stored->round) return ids.contains(*stored->round);
    const ConversationDigests digests = DigestsOf(stored->messages());
    return messages.contains(digests.asked) ||
           std::ranges::any_of(digests.steps,
                               [&](const auto& step) { return messages.contains(step.asked); });
  }

  bool AreIn(const ConversationFile& file) const {
    return (file.round && ids.contains(*file.round)) || AreIn(file.turns.answered) ||
           AreIn(file.turns.stopped);
  }
};

}  // namespace

absl::Status ClearDeletedConversations(const std::vector<SelectedRound>& rounds,
                                       const std::string& containing) {
  DeletedTurns deleted;
  if (!containing.empty()) deleted.text.emplace(containing);
  for (const SelectedRound& round : rounds) {
    deleted.ids.insert(round.round);
    deleted.messages.insert(round.messages);
  }
  const Descriptor lock = LockConversations();
  absl::Status status;
  for (const std::filesystem::path& path : ListAllConversationFiles()) {
    const absl::StatusOr<ConversationFile> file = ReadConversationFile(path);
    if (file.ok() && deleted.AreIn(*file)) status.Update(ClearConversationFile(path));
  }
  return status;
}

}  // namespace decentd
