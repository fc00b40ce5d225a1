#include "tools/decentctl/view/recent_words.h"

#include "crypto/digest.h"
#include "node/base/text/text.h"

namespace decentd {

std::string OutvotedInWords(const RecentComparisons& recent) {
  return Concat("was outvoted in ", recent.outvoted, " of its last ", recent.compared,
                " compared rounds");
}

std::string CommandForOutvoted(const RecentComparisons& recent, const Invocation& invocation) {
  // The user will run this command, so it has no other text of the node than digits.
  const auto round = Digest::FromHex(recent.latest_round);
  return invocation.Advised(round ? "explain " + round->Hex().substr(0, 8) : "members");
}

std::string WithheldInWords(const RecentAnswers& recent) {
  return Concat(recent.withheld, " of the last ", recent.answers, " answers were withheld");
}

}  // namespace decentd
