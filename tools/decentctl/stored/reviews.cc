#include "tools/decentctl/stored/reviews.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/text/diff.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/questions/report/review_report.h"
#include "tools/decentctl/review/earlier_rounds.h"

namespace decentd::review {
namespace {

// The search happens once for each clone, but a push waits for it.
constexpr size_t kMaxSearchedRounds = 200;
constexpr absl::Duration kMaxSearchTime = absl::Seconds(20);

// A round of a review, with the ids of the pieces that it has read.
struct RecordedRound {
  RoundId id{};
  std::vector<std::string> pieces{};
};

// Of any clone. The newest come first.
std::vector<RecordedRound> RoundsOfRelease06() {
  std::multimap<std::filesystem::file_time_type, RecordedRound, std::greater<>> by_time;
  for (const Records& records : Records::OfAllOwners(kRoundRecords)) {
    for (const std::string& name : records.Names()) {
      const Json record = records.Read(name);
      const std::vector<std::string> rounds = TextsIn(record, "rounds");
      if (rounds.empty() || record.contains(kReceiversAreStored)) continue;
      if (const auto id = Digest::FromHex(rounds.back()))
        by_time.emplace(records.TimeOf(name),
                        RecordedRound{RoundId{*id}, TextsIn(record, "pieces")});
    }
  }
  std::vector<RecordedRound> rounds;
  for (const auto& [time, round] : by_time) rounds.push_back(round);
  return rounds;
}

enum class Likeness : uint8_t { kNone, kPath, kCode };

// kCode: the working tree has at least half of the lines that the round has read.
Likeness LikenessTo(const Git& git, const CheckedBundle& proof) {
  size_t lines = 0, present = 0;
  bool has_path = false;
  for (const DiffFile& file : ParseDiff(proof.query.messages.back().content).files) {
    const auto bytes = ReadFileBytes(Concat(git.root(), "/", file.path), kMaxChangeBytes);
    has_path |= bytes.ok();
    std::set<std::string_view> own;
    if (bytes.ok()) {
      for (const std::string_view line : Split(*bytes, '\n')) own.insert(Trim(line));
    }
    for (const DiffLine& line : file.lines) {
      if ((line.mark != '+' && line.mark != ' ') || IsBlank(line.text)) continue;
      ++lines;
      present += own.count(Trim(line.text));
    }
  }
  if (present > 0 && 2 * present >= lines) return Likeness::kCode;
  return has_path ? Likeness::kPath : Likeness::kNone;
}

}  // namespace

absl::StatusOr<std::optional<JobAudience>> ReceiversInProofs(const Git& git,
                                                             const OnlineSetup& setup) {
  std::vector<RecordedRound> rounds = RoundsOfRelease06();
  std::optional<JobAudience> of_code, of_path;
  if (rounds.empty()) return of_code;
  // Without a node, the clone would count as new.
  const auto status = AskInTurn<NodeStatus>(setup.clients, &CouncilClient::GetStatus);
  if (!status.ok()) return status.status();
  rounds.resize(std::min(rounds.size(), kMaxSearchedRounds));
  const absl::Time end = absl::Now() + kMaxSearchTime;
  for (const RecordedRound& round : rounds) {
    if (absl::Now() > end) break;
    const SharedProof proof = FetchReview(setup, round.id);
    if (!proof) continue;
    const Audience receivers{AudienceOf(proof->roster, proof->query).members};
    const Likeness likeness = LikenessTo(git, *proof);
    if (likeness == Likeness::kCode)
      of_code = JobAudience{JoinedAudience(of_code.value_or(JobAudience()), receivers)};
    if (likeness == Likeness::kPath && !of_path) of_path = JobAudience{receivers};
  }
  return of_code ? of_code : of_path;
}

std::vector<Finding> FindingsInProofs(const Division& division, const ProofSource& fetch) {
  std::vector<Finding> findings;
  for (const RecordedRound& round : RoundsOfRelease06()) {
    Part unchanged;
    for (const Piece& piece : division.pieces()) {
      if (std::ranges::count(round.pieces, piece.id) > 0) unchanged.push_back(&piece);
    }
    const SharedProof proof = unchanged.empty() ? nullptr : fetch(round.id);
    if (!proof) continue;
    for (const ListedFinding& listed : FindingsOf(*proof).findings) {
      Finding finding = Identify(listed, unchanged, round.id);
      if (listed.place.line == 0 || !finding.places.empty()) findings.push_back(std::move(finding));
    }
  }
  return findings;
}

}  // namespace decentd::review
