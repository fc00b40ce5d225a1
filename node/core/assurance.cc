#include "node/core/assurance.h"

#include <algorithm>
#include <array>

#include "node/core/aggregate/members_first.h"
#include "node/core/aggregate/support.h"

namespace decentd {

std::string_view LevelName(Level level) {
  return std::array{"none", "reviewed", "agreed"}[static_cast<size_t>(level)];
}

std::string_view WithheldName(Withheld withheld) {
  return std::array{"", "rejected", "outvoted", "not_agreed",
                    "not_reviewed"}[static_cast<size_t>(withheld)];
}

std::vector<bool> RequireAgreed(const ToolOffer& offer, const Answer& answer) {
  std::vector<bool> required;
  for (const ToolCall& call : answer.tool_calls) {
    const auto tool = std::ranges::find(offer.tools, call.name, &Tool::name);
    // The client can have tools that it did not offer. No honest member calls them.
    required.push_back(tool == offer.tools.end() || tool->require_agreed);
  }
  return required;
}

Assurance Assure(const Roster& roster, const AggregateInput& input, size_t answer,
                 const std::vector<bool>& require_agreed) {
  const AggregateInput read = aggregate::AsReadBy(roster.parameters().rule, input);
  const aggregate::Standing standing = aggregate::Standings(roster, read)[answer];
  const std::vector<size_t> proposers = aggregate::Proposers(read)[answer];
  Assurance out;
  out.approvals = standing.approvals;
  out.min_proposers = aggregate::MinShared(roster);
  out.min_approvals = static_cast<size_t>(roster.faulty_members()) + 1;
  out.level = Level::kAgreed;
  const Level of_lone = out.approvals >= out.min_approvals ? Level::kReviewed : Level::kNone;
  bool as_required = true;
  for (size_t i = 0; i < proposers.size(); ++i) {
    const Level level = proposers[i] >= out.min_proposers ? Level::kAgreed : of_lone;
    out.calls.push_back({level, proposers[i], require_agreed[i]});
    out.level = std::min(out.level, level);
    as_required &= level == Level::kAgreed || !require_agreed[i];
  }
  out.withheld = standing.rejected    ? Withheld::kRejected
                 : standing.outvoted  ? Withheld::kOutvoted
                 : !as_required       ? Withheld::kNotAgreed
                 : !standing.approved ? Withheld::kNotReviewed
                                      : Withheld::kNo;
  return out;
}

bool IsVouchedFor(const Roster& roster, const AggregateInput& input, size_t answer, double points) {
  const auto vouches = [&](const AggregateSheet& sheet) {
    const SheetEntry& entry = sheet.entries[answer];
    return !entry.partial && !entry.declined && aggregate::Reaches(entry, points);
  };
  const AggregateInput read = aggregate::AsReadBy(roster.parameters().rule, input);
  return std::ranges::count_if(read.sheets, vouches) >=
         std::min(roster.faulty_members() + 1, roster.panel_size(Phase::kSheet));
}

}  // namespace decentd
