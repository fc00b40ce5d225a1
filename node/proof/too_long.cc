#include "node/proof/too_long.h"

#include <variant>

#include "node/core/long_answers.h"
#include "node/core/second_pass.h"
#include "node/proof/facts.h"
#include "node/text/text.h"

namespace decentd {

std::vector<std::string> AuthorsOfTooLongAnswers(const CheckedBundle& proof) {
  if (!proof.aggregate || proof.verdict.unjudged() || proof.query.review) return {};
  std::vector<SizedAnswer> sizes;
  for (const auto& [author, propose] : proof.answers) {
    const auto* answer = std::get_if<Answer>(&propose.payload);
    if (answer != nullptr) sizes.emplace_back(author, answer->text, answer->tool_calls);
  }
  if (proof.query.parent) sizes.push_back({kFirstWinner, proof.query.parent->winner, {}});
  const std::vector<bool> too_long =
      TooLongAnswers(sizes, static_cast<size_t>(proof.roster.panel_faulty(Phase::kAnswer)));
  std::vector<std::string> names;
  for (size_t i = 0; i < sizes.size(); ++i) {
    if (too_long[i]) names.push_back(proof.roster.node(sizes[i].author).name);
  }
  return names;
}

std::string TooLongWarning(const CheckedBundle& proof) {
  const std::vector<std::string> names = AuthorsOfTooLongAnswers(proof);
  if (names.empty()) return "";
  std::vector<std::string> labels = names;
  for (std::string& one : labels)
    one = ModelAndName(proof.roster.node(*proof.roster.FindName(one)));
  return Concat("Too long for the judges: the answer of ", Join(labels, ", and that of "),
                ". To read it, run: decentctl explain ", proof.round.Hex().substr(0, 8),
                " --answer ", names.front());
}

}  // namespace decentd
