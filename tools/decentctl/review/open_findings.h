// Models overlook in one round what they have found in another. So a finding stays open while its
// file is unchanged, and only the user can end this. The records have ids and places. The words
// come from the round's proof.
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/questions/asking/inquiry.h"
#include "tools/decentctl/review/dismissals.h"

namespace decentd::review {

// Returns null if no node has the proof.
using ProofSource = std::function<SharedProof(const RoundId&)>;

class OpenFindings {
 public:
  // `gate`: the severity from which a finding blocks this review. `change` must outlive the object.
  OpenFindings(const std::string& repository, const Change& change, std::optional<Severity> gate);

  // Ends the open findings of these files. Returns the ids of their rounds.
  std::set<std::string> Close(const std::set<std::string>& paths) const;

  // Stores the unfolded ones, so call it before dismissals fold them. A review with a focus of its
  // own stores only those that block it.
  absl::Status Keep(const std::vector<Finding>& findings, bool has_focus) const;

  // Appends the open findings that the list lacks, if they block this review or, without a gate,
  // have blocked one.
  void AddEarlier(const ProofSource& fetch, const Dismissals& dismissals,
                  std::vector<Finding>& findings) const;

  // "a.py:1" for each added line whose finding has blocked another version of its file. Leaves out
  // the places with an id in `settled`.
  std::set<std::string> RemainingLines(const std::set<std::string>& settled) const;

 private:
  // The record of one finding in one of the change's files.
  struct Entry {
    std::string name;
    Json record;
    const ChangedFile* file;
  };

  std::vector<Entry> Entries() const;
  bool Blocks(Severity severity) const { return gate_ && severity >= *gate_; }
  // REQUIRES: all entries belong to one finding. `proof` can be null.
  static Finding Restore(const std::vector<Entry>& entries, const SharedProof& proof);

  const Records records_;  // named VERSION-KEY: of the file, and of the finding
  const Change& change_;
  const std::optional<Severity> gate_;
};

}  // namespace decentd::review
