#include "tools/decentctl/asking/last_conversation.h"

#include <unistd.h>

#include <memory>

#include "crypto/keyfile.h"
#include "node/api/held_calls.h"
#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/core/second_pass.h"
#include "node/proof/delivery.h"
#include "node/text/text.h"
#include "tools/cluster/locked_folder.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/view/bundle_report.h"

namespace decentd {
namespace {

constexpr char kUnansweredEnding[] = ".unanswered";
constexpr char kChoiceEnding[] = ".choice";

// Providers reject a call that no result follows, so calls continue as text.
std::string ReplyAsText(const InquiryResult& result) {
  const CheckedBundle& proof = *result.proof;
  if (proof.query.parent && (!proof.aggregate || KeepsFirstWinner(proof.reply))) {
    return proof.query.parent->winner;
  }
  const Delivery delivery = DeliveryToUser(result);
  if (AwaitsUser(delivery)) return NoteForModels(DeliveredAnswer(proof).tool_calls);
  return delivery.cause.empty() ? TextWithCalls(delivery.reply) : "";
}

}  // namespace

EarlierConversation ConversationOf(const SharedProof& proof) {
  const auto asked = AskedMessages(proof->query);
  EarlierConversation earlier{{asked.begin(), asked.end()},
                              KeptChoice(proof->roster, proof->query)};
  const std::string reply = ReplyAsText(ResultOfOneRound(proof));
  if (!IsBlank(reply)) earlier.messages.push_back({"assistant", reply});
  return earlier;
}

LastConversation::LastConversation(const OnlineSetup& setup) {
  const std::string folder = UserDirectory(ProcessEnvironment(), "XDG_STATE_HOME", ".local/state");
  if (folder.empty() || !setup.config) return;
  const absl::StatusOr<KeyFileInfo> key = ReadKeyFileInfo(setup.config->key);
  std::string council = key.ok() ? key->public_key.Hex() : "";
  if (setup.roster) {
    std::error_code ignored;
    council += std::filesystem::canonical(setup.roster_file, ignored).string();
  } else {
    for (const auto& client : setup.clients) Append(council, " ", client->url());
  }
  path_ = Concat(folder, "/conversations/", Sha256(council).Hex().substr(0, 32), ".bundle");
}

bool LastConversation::Exists() const { return up::Exists(path_); }

absl::StatusOr<EarlierConversation> LastConversation::Load() const {
  if (path_.empty()) {
    return absl::NotFoundError("conversations need a client.yaml, and HOME or XDG_STATE_HOME");
  }
  if (!Exists()) {
    const std::string folder = path_.parent_path();
    const bool writable = MakeFolders(folder).ok() && access(folder.c_str(), W_OK) == 0;
    return absl::NotFoundError(
        writable ? "no earlier conversation with this council; ask without --continue first"
                 : Concat("cannot store conversations in ", folder,
                          "; make the folder writable, or set XDG_STATE_HOME"));
  }
  const absl::StatusOr<std::string> bytes = ReadFileBytes(path_, limits::kMaxBundleBytes);
  if (!bytes.ok()) return bytes.status();
  const absl::StatusOr<CheckedBundle> proof = VerifyBundle(*bytes, nullptr);
  if (!proof.ok() || !proof->aggregate) {
    return absl::DataLossError(Concat("the last conversation in ", path_.string(),
                                      " is damaged; ask without --continue to begin a new one"));
  }
  return ConversationOf(std::make_shared<CheckedBundle>(*proof));
}

absl::Status LastConversation::Save(const InquiryResult& result) const {
  if (path_.empty()) return absl::NotFoundError("found no home folder");
  if (absl::Status made = MakeFolders(path_.parent_path()); !made.ok()) return made;
  if (absl::Status saved = ReplaceFile(path_, result.proof->bytes, 0600); !saved.ok()) return saved;
  unlink(PathWith(kUnansweredEnding).c_str());
  MarkChoice("");
  return absl::OkStatus();
}

// A crash can leave a missing or empty mark, so that --continue follows the answer before it.
void LastConversation::MarkUnanswered(const std::optional<RoundId>& round) const {
  if (path_.empty()) return;
  const std::string mark = PathWith(kUnansweredEnding);
  unlink(mark.c_str());
  if (round ? MakeFolders(path_.parent_path()).ok() : Exists()) {
    CreateFile(mark, round ? round->Hex() : "", 0600).IgnoreError();
  }
}

std::optional<RoundId> LastConversation::UnansweredRound() const {
  if (path_.empty()) return std::nullopt;
  const auto id = Digest::FromHex(ReadTextFile(PathWith(kUnansweredEnding)).value_or(""));
  return id ? std::optional(RoundId{*id}) : std::nullopt;
}

bool LastConversation::HasUnanswered() const { return up::Exists(PathWith(kUnansweredEnding)); }

void LastConversation::MarkChoice(const std::string& members) const {
  if (path_.empty()) return;
  const std::string mark = PathWith(kChoiceEnding);
  unlink(mark.c_str());
  if (!members.empty() && Exists()) CreateFile(mark, members, 0600).IgnoreError();
}

std::string LastConversation::UnansweredChoice() const {
  return ReadTextFile(PathWith(kChoiceEnding)).value_or("");
}

}  // namespace decentd
