#include "tools/selection/naming.h"

#include <cstdint>
#include <cstring>
#include <stdexcept>
#include <vector>

#include "node/base/text/text.h"
#include "node/proof/comparison.h"
#include "node/questions/report/recent_rounds.h"

namespace decentd::evaluation {
namespace {

constexpr char kAgreesMark = '+', kOutvotedMark = 'x', kNoMark = '.';

AggregateInput InputOfParts(const std::vector<std::string_view>& parts) {
  const std::string_view texts = parts.front();
  AggregateInput input;
  for (NodeIndex member{0}; member.value < texts.size(); ++member.value) {
    if (texts[member.value] == '-') continue;
    const Digest text = Sha256(texts.substr(member.value, 1));
    input.answers.push_back({member, text, text});
  }
  for (NodeIndex judge{0}; judge.value < texts.size(); ++judge.value) {
    const std::string_view claims = parts[judge.value + 1];
    if (claims.empty()) continue;
    if (claims.size() != texts.size())
      throw std::invalid_argument("expected a claim for each member");
    AggregateSheet& sheet = input.sheets.emplace_back();
    sheet.author = judge;
    sheet.entries.resize(input.answers.size());
    for (size_t i = 0; i < input.answers.size(); ++i) {
      const NodeIndex author = sheet.entries[i].author = input.answers[i].author;
      if (claims[author.value] != '.') sheet.entries[i].claim = claims[author.value];
    }
  }
  return input;
}

}  // namespace

Roster RosterOfPeers(size_t members) {
  std::vector<RosterNode> nodes(members);
  for (size_t i = 0; i < members; ++i) {
    nodes[i].name = std::to_string(i);
    nodes[i].key.bytes = Sha256(nodes[i].name).bytes;
  }
  RosterParameters parameters = NewRosterParameters(Rule::kMembersFirst);
  parameters.majority = true;
  if (const std::string problem = Roster::Problem(nodes, parameters); !problem.empty()) {
    throw std::invalid_argument(problem);
  }
  return {1, nodes, parameters};
}

std::string MarksOfRound(const Roster& roster, std::string_view round) {
  const size_t size = roster.nodes().size();
  const std::vector<std::string_view> parts = Split(round, '/');
  if (parts.size() != size + 1 || parts.front().size() != size) {
    throw std::invalid_argument("expected an answer and a sheet for each member");
  }
  const AggregateInput input = InputOfParts(parts);
  std::string marks(size, kNoMark);
  const bool fails = std::ssize(input.answers) < roster.minimum(Phase::kAnswer) ||
                     std::ssize(input.sheets) < roster.minimum(Phase::kSheet);
  if (fails) return marks;
  const members::Comparison comparison = members::CompareResults(roster, input);
  for (NodeIndex member{0}; member.value < size; ++member.value) {
    if (comparison.agreeing.Has(member)) marks[member.value] = kAgreesMark;
    if (comparison.outvoted.Has(member)) marks[member.value] = kOutvotedMark;
  }
  return marks;
}

std::string NamedAfterEachRound(std::string_view marks) {
  const Roster roster = RosterOfPeers(3);
  const NodeIndex member{0};
  members::Tally tally{members::Tally::Ending::kDecided, {{roster.node(member).name, {"model"}}}};
  tally.members[0].family = members::OwnFamilyOf(roster, member);
  members::Counts& counts = tally.members[0].answer.counts;
  counts[members::kCompared] = 1;
  members::RecentRounds recent;
  RoundId round{};
  std::string named;
  bool is_named = false;
  for (const char mark : marks) {
    // An uncompared round of the same model changes no window, so the replay saves these calls.
    if (mark != kNoMark) {
      const auto now = static_cast<int64_t>(named.size());
      counts[members::kOutvoted] = mark == kOutvotedMark;
      std::memcpy(round.digest.bytes.data(), &now, sizeof now);
      recent.Add(now, round, tally);
      is_named = recent.Of(roster, member, now).named;
    }
    named += is_named ? '1' : '0';
  }
  return named;
}

}  // namespace decentd::evaluation
