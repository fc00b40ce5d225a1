// What reviews remember between their runs: ids, digests and paths, but no code and no finding. It
// is the user's own state, outside each working tree, so a change cannot edit it.
#pragma once

#include <chrono>
#include <filesystem>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/questions/report/json.h"

namespace decentd::review {

// A folder of small records. Several processes can use it. A damaged record counts as missing, and
// without a home folder all are missing.
class Records {
 public:
  // `owner`: any text that identifies a council or a repository.
  explicit Records(const std::string& kind, const std::string& owner = "");
  static std::vector<Records> OfAllOwners(const std::string& kind);

  std::vector<std::string> Names() const;
  std::filesystem::file_time_type TimeOf(const std::string& name) const;  // of the last Write
  bool Has(const std::string& name) const;                                // also a damaged one
  Json Read(const std::string& name) const;                               // null if it is missing
  absl::Status Write(const std::string& name, const Json& record) const;  // atomic
  bool Remove(const std::string& name) const;
  // Removes the records that have not been written for this time.
  void RemoveOld(std::chrono::days age = std::chrono::days(30)) const;
  // Excludes other callers while the result lives. A suspended one delays them only for a time.
  std::shared_ptr<void> Lock() const;

 private:
  std::filesystem::path folder_;
};

// The owner of a clone's records: the path that its .git had at the first call, also after a move
// within the file system.
std::string OwnerOfClone(const std::string& git_folder);

// The texts in a list of a record. Empty if the list is missing.
std::vector<std::string> TextsIn(const Json& record, const char* list);

// A saved report is no part of the next change.
void RememberOutput(const std::string& bytes);
bool IsEarlierOutput(const std::string& bytes);

}  // namespace decentd::review
