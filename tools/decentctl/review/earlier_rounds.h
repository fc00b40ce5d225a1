// Finds the rounds that have already read a part, so that it is paid for only once. The records
// have only ids. Each proof comes from the nodes, and is verified like a new one.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/questions/asking/inquiry.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/review/memory.h"
#include "tools/decentctl/review/parts.h"

namespace decentd::review {

// A part, and what is known of its review.
struct Task {
  Part part{};
  Extent extent = Extent::kFiles;
  // Two if the whole files were too large for a member. Without a proof, the last one still runs.
  std::vector<RoundId> rounds{};
  std::vector<SharedProof> proofs{};

  bool is_running() const { return proofs.size() < rounds.size(); }
};

// Null unless a node has a valid proof of a trusted roster.
SharedProof FetchReview(const OnlineSetup& setup, const RoundId& round);

// The kind of the records of rounds. Their field kReceiversAreStored shows that the clone has
// records of its receivers and of its open findings.
inline constexpr char kRoundRecords[] = "rounds", kReceiversAreStored[] = "receivers_are_stored";

// No review reuses these rounds any longer. The ids are hexadecimal.
void ForgetRounds(const std::set<std::string>& rounds);

// Whether each member has answered and judged.
bool IsComplete(const CheckedBundle& proof);

class EarlierRounds {
 public:
  // `query` has the chosen members. REQUIRES: the setup has a roster.
  EarlierRounds(const OnlineSetup& setup, const Query& query, const Division& division);

  // The recorded parts that would be asked equally now, the largest first. They can overlap.
  std::vector<Task> Candidates(Extent extent) const;
  // Sets the task's rounds, if the last one is complete or still runs.
  bool Recall(Task& task, uint32_t committee) const;
  bool IsRunning(const RoundId& round) const;
  // Null unless a node has a valid proof, in which this committee has read the task's part.
  SharedProof Fetch(const RoundId& round, const Task& task, uint32_t committee) const;

  // Hold it from Recall to Record, so that concurrent reviews share one round.
  std::shared_ptr<void> Lock() const { return records_.Lock(); }
  absl::Status Record(const Task& task) const;
  void Forget(const Task& task) const { records_.Remove(NameOf(task)); }

  // The size from which a material probably exceeds a member's context.
  std::optional<uint64_t> TooManyBytes() const;
  void SetTooManyBytes(std::optional<uint64_t> bytes) const;

 private:
  std::string NameOf(const Task& task) const;

  const OnlineSetup& setup_;
  const Division& division_;
  const Records records_;
};

// Lets OtherParts find the tasks of a review by the round of any of them.
void RememberParts(const std::vector<Task>& tasks);

}  // namespace decentd::review
