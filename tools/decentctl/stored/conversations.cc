#include "tools/decentctl/stored/conversations.h"

#include <unistd.h>

#include <algorithm>

#include "node/config/files.h"
#include "node/core/limits.h"
#include "node/proof/verify.h"
#include "tools/decentctl/asking/conversation_files.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr char kUnansweredMark[] = ".bundle.unanswered", kChoiceMark[] = ".bundle.choice",
               kUnsentMark[] = ".bundle.unsent", kTerminalMark[] = ".bundle.terminal";
constexpr const char* kOldMarks[] = {kUnansweredMark, kChoiceMark, kUnsentMark, kTerminalMark};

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

std::optional<LastQuestion> QuestionOfMarks(const std::string& stem, const std::string& asker) {
  const auto is_marked = [&](const char* mark) { return up::Exists(stem + mark); };
  if (up::Exists(stem + kQuestionEnding) && std::ranges::none_of(kOldMarks, is_marked)) {
    return std::nullopt;
  }
  LastQuestion last;
  last.is_unanswered = up::Exists(stem + kUnansweredMark);
  const auto round = Digest::FromHex(ReadTextFile(stem + kUnansweredMark).value_or(""));
  if (round) last.round = {*round};
  last.choice = ReadTextFile(stem + kChoiceMark).value_or("");
  if (last.choice.empty() && up::Exists(stem + kChoiceMark)) last.choice = kUnknownChoice;
  const bool is_unsent = up::Exists(stem + kUnsentMark);
  // Only the latest place has named its terminal.
  const bool is_own =
      !stem.ends_with(kLatestPlace) || ReadTextFile(stem + kTerminalMark).value_or("") == asker;
  last.of_round = {.is_known = is_own && !is_unsent, .is_last = !is_unsent};
  last.stored = last.of_round;
  if (last.is_unanswered || !last.choice.empty()) last.stored = {false, false};
  return last;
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
  for (const char* ending :
       {kUnsentMark, kUnansweredMark, kChoiceMark, kQuestionEnding, kConversationEnding}) {
    if (!up::Exists(old + ending) || !MakeFolders(folder).ok()) continue;
    fs::rename(old + ending, (folder / kLatestPlace).string() + ending, ignored);
  }
}

std::string StemOfSingleConversation(const fs::path& entry) {
  if (entry.extension() != kConversationEnding) return "";
  return entry.parent_path() / entry.stem();
}

}  // namespace decentd
