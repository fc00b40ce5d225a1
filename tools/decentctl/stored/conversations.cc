#include "tools/decentctl/stored/conversations.h"

#include <unistd.h>

#include <map>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/core/bytes.h"
#include "node/core/limits.h"
#include "node/proof/verify.h"
#include "tools/decentctl/asking/stored_members.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/cluster/locked_folder.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr char kUnansweredMark[] = ".bundle.unanswered", kQuestionRecord[] = ".bundle.question";
constexpr char kStoppedEnding[] = ".bundle.stopped";
constexpr const char* kSplitEndings[] = {kStoppedEnding,   kUnansweredMark,  kQuestionRecord,
                                         ".bundle.choice", ".bundle.unsent", ".bundle.terminal"};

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

// An entry of the log of release 0.13.
struct LoggedQuestion {
  std::string session, council, round, answer;
};

LoggedQuestion ReadLoggedQuestion(ByteReader& in) {
  constexpr size_t kIdBytes = 8, kBytesOfProcesses = 32, kFlagBytes = 2;
  LoggedQuestion question;
  in.Raw(kIdBytes);
  question.session = in.String();
  in.Raw(kBytesOfProcesses);
  question.council = in.String();
  ReadStoredChoice(in);
  question.round = in.String();
  question.answer = in.String();
  in.Raw(kFlagBytes);
  return question;
}

// The marks that would have the round of this question.
std::vector<fs::path> MarksOfLoggedQuestion(const fs::path& all, const LoggedQuestion& question) {
  const fs::path council = all / question.council;
  std::vector<fs::path> marks{council / Concat(kLatestPlace, kUnansweredMark)};
  for (fs::path file : ListConversationFiles(council)) {
    if (!file.filename().string().starts_with(Concat(kPlaceOfSession, question.session, "-")))
      continue;
    marks.push_back(file.replace_extension(kUnansweredMark));
  }
  return marks;
}

}  // namespace

absl::StatusOr<ConversationFile> ReadSplitConversation(const fs::path& file,
                                                       std::optional<std::string> answered) {
  const std::string stem = fs::path(file).replace_extension();
  ConversationFile content;
  content.turns.stopped =
      ReadFileBytes(stem + kStoppedEnding, 2 * limits::kMaxBundleBytes).value_or("");
  const std::optional<Digest> round = Digest::FromHex(
      ReadTextFile(stem + kUnansweredMark).value_or(RoundOfRecord(stem + kQuestionRecord)));
  if (round) content.round = {*round};
  if (!answered && !round && content.turns.empty()) return absl::NotFoundError("no conversation");
  content.turns.answered = std::move(answered).value_or("");
  return content;
}

void RemoveSplitFiles(const fs::path& file) {
  for (const char* ending : kSplitEndings) unlink(fs::path(file).replace_extension(ending).c_str());
}

void AdoptQuestionLog(const fs::path& all) {
  constexpr std::string_view kLogStart = "decentd questions 3\n";
  const fs::path log = all / "questions";
  if (!up::Exists(log)) return;
  const Descriptor lock = LockConversations();
  const std::string bytes = ReadFileBytes(log, limits::kMaxBundleBytes).value_or("");
  ByteReader in(bytes);
  std::map<fs::path, std::string> rounds;  // by their marks; empty after an answer
  for (size_t left = in.Raw(kLogStart.size()) == kLogStart ? in.U16() : 0; left > 0; --left) {
    const LoggedQuestion one = ReadLoggedQuestion(in);
    if (!in.ok() || (one.round.empty() && one.answer.empty())) continue;
    for (const fs::path& mark : MarksOfLoggedQuestion(all, one)) rounds[mark] = one.round;
  }
  for (const auto& [mark, round] : rounds) {
    if (round.empty()) continue;
    if (!MakeFolders(mark.parent_path()).ok() || !ReplaceFile(mark, round, 0600).ok()) return;
  }
  unlink(log.c_str());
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
  RemoveSplitFiles(old + kConversationEnding);
}

}  // namespace decentd
