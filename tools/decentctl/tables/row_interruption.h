// The effect of Ctrl-C on one open row. The first one cancels the row only if it has no call yet,
// so that no money is lost. The second one cancels it in any case.
#pragma once

#include <functional>
#include <string>
#include <utility>

#include "node/base/text/text.h"
#include "node/questions/client/ask.h"
#include "node/questions/client/cancel.h"
#include "tools/decentctl/asking/interruption.h"

namespace decentd::evaluation {

class RowInterruption {
 public:
  RowInterruption(const Asker& asker, const RoundId& round,
                  std::function<void(const std::string&)> note)
      : asker_(asker), round_(round), note_(std::move(note)) {}

  // Poll it after the submission. True: the run no longer waits for the row.
  bool Leaves() {
    const int count = Interruption::Count();
    if (left_ || std::exchange(handled_, count) == count) return left_;
    const CouncilClients nodes = asker_.NodesFor(round_);
    if (count > 1 || HoldAllCalls(nodes, round_)) {
      const auto round = CancelRound(nodes, &asker_.key, round_);
      if (!round.ok()) note_("Open rounds continue: " + MessageOf(round.status()));
      left_ = round.ok() || count > 1;
    }
    if (!left_) note_("Waiting for the rows that have begun. Ctrl-C again stops them too.");
    return left_;
  }

 private:
  const Asker& asker_;
  const RoundId round_;
  const std::function<void(const std::string&)> note_;
  int handled_ = 0;
  bool left_ = false;
};

}  // namespace decentd::evaluation
