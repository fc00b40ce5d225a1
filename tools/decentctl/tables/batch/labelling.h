// The job of `batch`: one question for each distinct prompt of a table. The added cells wait in a
// temporary file, so the memory does not grow with the answers.
#pragma once

#include <cstdio>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "tools/decentctl/tables/batch/table_writer.h"
#include "tools/decentctl/tables/job.h"
#include "tools/decentctl/tables/session.h"

namespace decentd::evaluation {

// Counts rows.
struct LabelTotals {
  std::map<std::optional<ConfidenceLevel>, size_t> levels{};  // includes the withheld answers
  size_t withheld = 0, not_asked = 0;
  size_t incomplete = 0;           // a member's answer is missing
  std::string absence{};           // the cause in one such row
  Texts failures{};                // "line N: ..."
  std::vector<size_t> objected{};  // the lines in which a judge objects to the answer
  std::string objection{};         // in the first of them
};

class Labelling final : public Job {
 public:
  Labelling(const RowPrompt& prompt, const TableWriter& writer, const SessionOptions& options,
            std::optional<ConfidenceLevel> minimum);

  // The rows that have no cells: "line N: ...".
  const Texts& unreadable() const { return unreadable_; }

  Rules rules() const override { return {10, "repeat the command", /*timed=*/false}; }
  size_t size() const override { return order_.size(); }
  Item At(size_t item) const override;
  absl::StatusOr<Symptom> Accept(size_t item, const InquiryResult& result,
                                 std::optional<double> seconds) override;
  bool NeedsAttempt(size_t item) const override;
  bool Excuse(size_t item, const std::string& reason) override;

  // These REQUIRE: no run is asking.
  LabelTotals Totals() const;
  bool WasTried(size_t row) const;
  bool HasAnswer(size_t row) const;
  bool IsHigh(size_t row) const;
  absl::StatusOr<Json> EndOf(size_t row) const;  // as TableWriter::End

 private:
  struct Outcome {
    off_t offset = 0;
    size_t bytes = 0;  // of its added cells in the temporary file; 0 without a proof
    std::optional<ConfidenceLevel> level{};
    bool withheld = false, incomplete = false;
    std::string error{}, objections{};

    bool answered() const { return bytes > 0 && error.empty(); }
  };

  Query QueryOf(const Row& row) const;
  AddedCells CellsOf(const InquiryResult& result) const;

  const Rows& rows_;
  const RowPrompt& prompt_;
  const TableWriter& writer_;
  const SessionOptions& options_;
  const std::optional<ConfidenceLevel> minimum_;
  Texts unreadable_;
  std::vector<size_t> first_equal_;  // by row: the first row with the same prompt
  std::vector<size_t> order_;        // by item: its first row
  mutable std::mutex mutex_;         // guards the members below
  std::vector<Outcome> outcomes_;    // by first row
  std::string absence_;
  std::unique_ptr<FILE, int (*)(FILE*)> spool_{std::tmpfile(), std::fclose};
  off_t spooled_ = 0;
};

}  // namespace decentd::evaluation
