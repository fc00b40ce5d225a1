#include "node/questions/report/choice_report.h"

#include "node/base/text/text.h"
#include "node/questions/asking/choice.h"

namespace decentd {

Json ChoiceJson(const Roster& panels, const Query& query) {
  Json json;
  for (const WantedMember& member : KeptChoice(panels, query)) {
    json.push_back({{"name", member.name}, {"model", OrNull(*member.model)}});
  }
  return json;
}

Json ToleratedJson(const Roster& panels) {
  return {{"nodes", panels.f()},
          {"workers", panels.panel_faulty(Phase::kAnswer)},
          {"judges", panels.panel_faulty(Phase::kSheet)}};
}

std::string ChoiceInWords(const Roster& panels, const Query& query) {
  const auto faulty = [&](Phase phase, const char* role) {
    return Concat(panels.panel_faulty(phase), " of ", panels.panel_size(phase), role,
                  panels.panel_size(phase) == 1 ? "" : "s");
  };
  return Concat("only ", Join(query.members, ", "), "; ",
                query.candidates.empty() ? faulty(Phase::kAnswer, " worker") + " and " : "",
                faulty(Phase::kSheet, " judge"), " may be faulty. ",
                query.local ? "Only its node has signed and stored the round"
                            : "All nodes vote and store the question");
}

}  // namespace decentd
