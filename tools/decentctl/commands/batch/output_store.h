// The file of --out, and the state's files about it:
//
//   out-ID.written   the output as `batch` last wrote it, which shows a person's edits
//   out-ID.json      its OutputRecord
//   sample.seed      the random bytes from which the sample follows
//
// ID depends on the output's path, because two outputs can answer different questions.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include "absl/status/statusor.h"
#include "tools/decentctl/commands/batch/row_key.h"

namespace decentd::evaluation {

struct OutputRecord {
  ColumnSet columns{};            // those of the input
  std::string decision_column{};  // empty without one
  // By RowKey, also of rows that have left the input and can return.
  std::map<Digest, std::string> decisions{};
};

class OutputStore {
 public:
  OutputStore(std::string state, std::string out);

  const std::string& out() const { return out_; }
  std::string written() const { return stem_ + ".written"; }
  bool HasOutput() const;
  bool IsUntouched() const;
  // No value if it is missing or damaged. The output itself has the decisions of its rows.
  std::optional<OutputRecord> Record() const;
  // The first call creates it.
  std::string Seed() const;

  // Keeps a copy if any byte has changed since Remember, or with `keep_copy`. A spreadsheet
  // rewrites the whole file, so no comparison of parts could find each edit. Returns the copy's
  // path, which is empty if the new output is equal.
  absl::StatusOr<std::string> Replace(const std::function<absl::Status(std::ostream&)>& write,
                                      bool keep_copy) const;
  // Follows Replace. After a crash between both, the next run takes the new output for an edit.
  absl::Status Remember(const OutputRecord& record) const;

 private:
  std::string state_, out_, stem_;
};

}  // namespace decentd::evaluation
