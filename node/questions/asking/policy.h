// A rule for asking the council again. Clients select it by its name, like a model. To add one,
// define it in a file of policies/, and list it in council_models.cc.
#pragma once

#include <span>
#include <string_view>

#include "node/questions/asking/inquiry.h"

namespace decentd {

// Both functions are pure.
struct Policy {
  std::string_view name;
  // Turns the client's request into the first query.
  void (*begin)(const Roster& roster, InquiryRequest& request);
  // Returns whether another round follows these. `step` repeats the first one without its messages,
  // and changes only if the result is true. `request` lacks its messages too.
  bool (*next)(std::span<const SharedProof> rounds, const InquiryRequest& request, Step& step);
};

inline bool AskOnlyOnce(std::span<const SharedProof>, const InquiryRequest&, Step&) {
  return false;
}

}  // namespace decentd
