// The file of --out, and the state's files about it:
//
//   out-ID.written   the output as `batch` last wrote it, which shows a person's edits
//   out-ID.json      its OutputRecord
//   out-ID.serial    counts the runs of all states that have written the output
//   NAME.edited-N.*  each saved workbook whose cells have no other edit than decisions
//   sample.seed      the random bytes from which the sample follows
//
// ID depends on the output's path, because two outputs can answer different questions. Two states
// can also write one output. A run then reads the last one's files, and writes its own. That state
// can be moved or deleted, so the user's own state folder has the digest and the receivers of each
// last output.
#pragma once

#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <ostream>
#include <string>
#include "absl/status/statusor.h"
#include "tools/decentctl/asking/receivers.h"
#include "tools/decentctl/tables/batch/row_traits.h"

namespace decentd::evaluation {

struct StoredDecision {
  std::string text{};
  Digest first_key{};  // as in OutputRecord
  RowAnchor anchor{};  // empty if none is stored
};

struct OutputRecord {
  ColumnSet columns{};            // those of the input
  std::string decision_column{};  // empty without one
  // By the RowKey that the row had when the person decided it. It can leave the input, and return.
  std::map<Digest, StoredDecision> decisions{};
  std::map<Digest, Digest> placed{};  // by the RowKey of a present row: the key of its decision
  // By RowKey, for rows whose cells have changed. The sample follows from a row's first key.
  std::map<Digest, Digest> first_keys{};
};

// A spreadsheet rewrites the whole file, so no comparison can find each new colour or comment. A
// saved workbook is therefore always kept, at least in the state.
enum class CopyPlace { kNone, kInState, kBesideOutput };

// The earlier content of a replaced output.
struct OutputCopy {
  CopyPlace place = CopyPlace::kNone;
  std::string path{};
};

// The states that have written `out`, the last one first. Searches the user's noted states, and the
// folders beside `neighbour` and `out`, because the user can have moved them all.
Texts StatesOfOutput(const std::string& out, const std::string& neighbour);
// Those of the last run that has written it.
std::optional<JobAudience> ReceiversOfOutput(const std::string& out);

class OutputStore {
 public:
  OutputStore(std::string state, std::string out);

  const std::string& out() const { return out_; }
  std::string written() const { return last_stem_ + ".written"; }
  bool HasOutput() const;
  bool IsUntouched() const;  // it equals written()
  // Since a run with any state wrote it. No value if this user has no note of such a run.
  std::optional<bool> WasEdited() const;
  // No value if it is missing or damaged. The output itself has the decisions of its rows.
  std::optional<OutputRecord> Record() const;
  // The first call creates it, or copies that of the output's last state.
  std::string Seed() const;

  // An output that was saved after this object's creation is always copied beside itself. An output
  // that equals the new one is never copied.
  absl::StatusOr<OutputCopy> Replace(const std::function<absl::Status(std::ostream&)>& write,
                                     CopyPlace place) const;
  // Follows Replace. After a crash between both, the next run takes the new output for an edit.
  absl::Status Remember(const OutputRecord& record) const;

 private:
  absl::StatusOr<OutputCopy> CopyOutput(CopyPlace place) const;

  std::string state_, out_, stem_;
  std::string last_state_, last_stem_;  // of the run that has written the output last
  std::filesystem::file_time_type saved_at_;
};

}  // namespace decentd::evaluation
