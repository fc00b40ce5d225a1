// The ids of findings, and the user's dismissals. Like a linter's suppression, a dismissal belongs
// to lines of code, because the models' words and the lines' numbers differ in the next review.
#pragma once

#include <cstddef>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/core/review.h"
#include "tools/decentctl/review/memory.h"
#include "tools/decentctl/review/parts.h"

namespace decentd::review {

inline constexpr size_t kIdDigits = 8, kCommitDigits = 12;

struct CodePlace : FindingPlace {
  std::string code{};  // the whole line
  std::string id{};    // of the file, the code, and this code's occurrence in the file
  // Around the code, in UTF-16 units from 1. Both are 0 if the file has other text at this line.
  size_t start_column = 0, end_column = 0;
};

// A finding of any round, as the user sees it.
struct Finding : ListedFinding {
  std::string id{};
  std::vector<CodePlace> places{};  // the first is `place`
  bool dismissed = false;           // and therefore folded
  bool reworded = false;            // since its dismissal, so it can be another fault
  RoundId round{};
  bool earlier = false;   // still open, although no round of this review lists it
  std::string wording{};  // a digest of the text
  // By their paths: the files of its places, or else all files of its part.
  std::map<std::string, std::string> versions{};
};

// The id of a CodePlace at this line. REQUIRES: the line is one of the file's.
std::string PlaceId(const DiffLine& line, const ChangedFile& file);

// `part`: the material of the finding's round.
Finding Identify(ListedFinding listed, const Part& part, const RoundId& round);

class Dismissals {
 public:
  explicit Dismissals(const std::string& repository)
      : shown_("findings", repository), dismissed_("dismissed", repository) {}

  // Makes the ids distinct, and folds the dismissed findings. Dismiss then knows all of them.
  void Apply(std::vector<Finding>& findings) const;

  // Moves the keys that are dismissed by their id to `dismissed_keys`. Dismiss then knows the
  // others.
  void Apply(Change& change) const;

  // The ids of the places of all dismissed findings.
  std::set<std::string> Places() const;

  // Whether Apply would fold the finding.
  bool Fold(const Finding& finding) const;

  // NOT_FOUND for an unknown id.
  absl::Status Dismiss(const std::string& id) const;
  absl::Status Undo(const std::string& id) const;

 private:
  Records shown_, dismissed_;  // both by id
};

}  // namespace decentd::review
