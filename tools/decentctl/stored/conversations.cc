#include "tools/decentctl/stored/conversations.h"

#include <unistd.h>

#include "node/config/files.h"
#include "node/core/bytes.h"
#include "node/core/limits.h"
#include "node/proof/verify.h"
#include "tools/decentctl/asking/conversation_files.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr char kUnansweredMark[] = ".bundle.unanswered", kQuestionRecord[] = ".bundle.question";
constexpr const char* kOldMarks[] = {kUnansweredMark, kQuestionRecord, ".bundle.choice",
                                     ".bundle.unsent", ".bundle.terminal"};

// Both versions of the record begin with the same fields.
std::string RoundOfRecord(const std::string& file) {
  constexpr std::string_view kRecordStart = "decentd last question 1\n";
  constexpr size_t kFlagsOfRecord = 5;
  const std::string bytes = ReadFileBytes(file, 1 << 20).value_or("");
  ByteReader in(bytes);
  in.Raw(kRecordStart.size());
  in.String();  // the session
  in.Raw(kFlagsOfRecord);
  return std::string(in.String());
}

// Its name depends on the roster's absolute path. After a move, only its proof identifies it.
fs::path FindSingleConversation(const fs::path& all, const PublicKey& client,
                                const OnlineSetup& setup) {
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

std::optional<RoundId> OpenRoundOfMarks(const std::string& stem) {
  const std::optional<Digest> round = Digest::FromHex(
      ReadTextFile(stem + kUnansweredMark).value_or(RoundOfRecord(stem + kQuestionRecord)));
  if (!round) return std::nullopt;
  return RoundId{*round};
}

void RemoveMarks(const std::string& stem) {
  for (const char* mark : kOldMarks) unlink((stem + mark).c_str());
}

void AdoptSingleConversation(const fs::path& folder, const PublicKey& client,
                             const OnlineSetup& setup) {
  const std::string old =
      setup.roster ? FindSingleConversation(folder.parent_path(), client, setup) : folder;
  std::error_code ignored;
  // The conversation moves last, so that an interrupted move is repeated.
  for (const char* ending : {kUnansweredMark, kQuestionRecord, kConversationEnding}) {
    if (!up::Exists(old + ending) || !MakeFolders(folder).ok()) continue;
    fs::rename(old + ending, (folder / kLatestPlace).string() + ending, ignored);
  }
  RemoveMarks(old);
}

}  // namespace decentd
