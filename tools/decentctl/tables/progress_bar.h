// Shows how many questions have ended: one changing line on a terminal, otherwise at most 20 lines.
#pragma once

#include <ostream>
#include <string>

#include "absl/time/clock.h"
#include "node/proof/bill.h"

namespace decentd::evaluation {

class ProgressBar {
 public:
  ProgressBar(std::ostream& err, size_t done, size_t total);  // REQUIRES: done < total
  ~ProgressBar();

  void Advance(const Bill& spent);
  void Note(const std::string& text);  // prints at most one note in a minute

 private:
  void Draw();

  std::ostream& err_;
  const bool terminal_;
  const size_t first_, total_;
  size_t done_;
  std::string detail_;
  const absl::Time start_ = absl::Now();
  absl::Time noted_ = absl::InfinitePast();
};

}  // namespace decentd::evaluation
