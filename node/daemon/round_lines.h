// Folds finished rounds into the lines of a list. It receives them from the newest to the oldest,
// so a conversation's line is complete when its first round has come. Pure.
#pragma once

#include <cstddef>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "absl/time/time.h"
#include "node/daemon/round_cache.h"
#include "node/questions/report/round_filter.h"

namespace decentd::round_cache {

class RoundLines {
 public:
  struct Line {
    std::string position{};  // of the round that stands for it
    FoldedRun run{};         // without its question; empty for a single round
    RoundId first{};
  };

  // `after`: lines from this position on belong to earlier pages. The filter outlives this object.
  RoundLines(const RoundFilter& filter, std::string after);

  // `matches`: by the filter's words, id and time.
  void Add(const std::string& position, const Origin& origin, bool matches);
  // All rounds from this position on have come. An empty one ends the list.
  void Reach(const std::string& position);
  // Whether no older round can change the page.
  bool IsPageComplete() const;
  std::vector<Line> Page() const;

 private:
  // A line that older rounds can still join.
  struct OpenLine : Line {
    std::string newest{};
    std::string day_start{};  // of a run
    bool has_result = false;  // the round at `position`
    std::vector<std::string> matching{};
  };

  void AddToRun(const std::string& position, const Origin& origin);
  void AddToConversation(const std::string& position, const Origin& origin, bool matches);
  void Close(const OpenLine& line);
  void List(const Line& line);

  const RoundFilter& filter_;
  const std::string after_;
  const absl::TimeZone zone_ = absl::LocalTimeZone();
  std::string reached_{kEnd};
  std::map<std::string, OpenLine> open_;                // by the run's id, or by the opening
  std::map<std::string, Line, std::greater<>> listed_;  // by position
};

}  // namespace decentd::round_cache
