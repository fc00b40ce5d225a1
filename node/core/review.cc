#include "node/core/review.h"

#include <algorithm>
#include <functional>
#include <numeric>
#include <tuple>
#include <utility>

namespace decentd {
namespace {

// With fewer members, a lone finding is normal, and too few others could confirm it.
constexpr int kMinMembersToFold = 3;

// The usable payloads of a review.
struct ReviewInput {
  std::vector<const Answer*> answers{};
  std::vector<FindingText> texts{};  // by author, and then in the author's order
  std::vector<size_t> answer_of{};   // for each text
  std::vector<std::string> judges{};
  std::vector<Reviewer> members{};
  int decisive = 0, asked = 0;
};

ReviewInput ReadReview(const Roster& roster, const AgreedSets& sets) {
  ReviewInput in{.decisive = DecisiveJudges(roster), .asked = roster.panel_size(Phase::kAnswer)};
  std::vector<Reviewer> nodes;
  for (const RosterNode& node : roster.nodes()) nodes.push_back({node.name});
  for (const auto& [author, digest, answer] : sets.answers) {
    if (answer == nullptr) continue;
    Reviewer& member = nodes[author.value];
    member.model = answer->model;
    member.answered = true;
    member.findings = answer->findings.size();
    member.cut_findings = answer->cut_findings;
    for (const MemberFinding& finding : answer->findings) {
      in.texts.push_back({finding, member.name});
      in.answer_of.push_back(in.answers.size());
    }
    in.answers.push_back(answer);
  }
  const auto scores_each = [](const SheetEntry& entry, const Answer* answer) {
    return entry.findings.size() == answer->findings.size();
  };
  for (const auto& [author, digest, sheet] : sets.sheets) {
    if (sheet == nullptr || !std::ranges::equal(sheet->entries, in.answers, scores_each)) continue;
    in.judges.push_back(nodes[author.value].name);
    nodes[author.value].judged = std::ranges::none_of(sheet->entries, &SheetEntry::partial);
    auto text = in.texts.begin();
    for (const SheetEntry& entry : sheet->entries) {
      for (const FindingScore& score : entry.findings) (text++)->scores.push_back(score);
    }
  }
  // The judges' nodes check the places, so that the syntax of diffs is no part of the protocol.
  for (FindingText& text : in.texts) {
    if (std::ranges::count_if(text.scores, &FindingScore::misplaced) >= in.decisive)
      text.place = {};
  }
  const NodeSet &workers = roster.panel(Phase::kAnswer), &judges = roster.panel(Phase::kSheet);
  (workers | judges).ForEach([&](NodeIndex node) {
    Reviewer& member = in.members.emplace_back(nodes[node.value]);
    member.missing =
        (workers.Has(node) && !member.answered) || (judges.Has(node) && !member.judged);
  });
  return in;
}

// Positions of texts. Each group ascends, and the groups ascend by their first text.
std::vector<std::vector<size_t>> GroupFindings(const ReviewInput& in) {
  const size_t count = in.texts.size();
  std::vector qualifies(count, std::vector<bool>(count));
  std::vector<std::tuple<int, bool, size_t, size_t>> pairs;
  for (size_t a = 0; a < count; ++a) {
    for (size_t b = a + 1; b < count; ++b) {
      int judges = 0;
      for (size_t j = 0; j < in.judges.size(); ++j) {
        const uint32_t claim = in.texts[a].scores[j].claim;
        judges += claim != 0 && claim == in.texts[b].scores[j].claim;
      }
      if (judges < in.decisive) continue;
      qualifies[a][b] = qualifies[b][a] = true;
      // Pairs of two members come first. Otherwise, a faulty judge could use one honest mistake to
      // bind a finding to another one of its author, and so keep the second finder out.
      pairs.emplace_back(-judges, in.answer_of[a] == in.answer_of[b], a, b);
    }
  }
  std::ranges::sort(pairs);
  std::vector<size_t> first_of(count);
  std::iota(first_of.begin(), first_of.end(), size_t{0});
  for (const auto& [judges, one_author, a, b] : pairs) {
    const size_t kept = std::min(first_of[a], first_of[b]);
    const size_t joined = std::max(first_of[a], first_of[b]);
    if (!qualifies[kept][joined]) continue;
    std::ranges::replace(first_of, joined, kept);
    // From here on, the row stands for the group. All pairs must qualify, so that a vague finding
    // cannot chain two different faults.
    for (size_t other = 0; other < count; ++other) {
      if (!qualifies[joined][other]) qualifies[kept][other] = qualifies[other][kept] = false;
    }
  }
  std::vector<std::vector<size_t>> groups(count);
  for (size_t i = 0; i < count; ++i) groups[first_of[i]].push_back(i);
  std::erase_if(groups, [](const auto& group) { return group.empty(); });
  return groups;
}

// The lower median, which lies between honest scores.
uint32_t MedianPointsOf(const FindingText& text) {
  std::vector<uint32_t> points;
  for (const FindingScore& score : text.scores) points.push_back(score.points);
  std::ranges::sort(points);
  return points.empty() ? 0 : points[(points.size() - 1) / 2];
}

ConfidenceLevel LevelOfFinding(const ReviewInput& in, const ListedFinding& finding) {
  using enum ConfidenceLevel;
  if (std::ssize(finding.refuted_by) >= in.decisive) return kRejected;
  std::vector<size_t> all(in.answers.size());
  std::iota(all.begin(), all.end(), size_t{0});
  if (std::ssize(finding.found_by) == in.asked && finding.refuted_by.empty() &&
      HasDifferentModels(in.answers, all)) {
    return kHigh;
  }
  const bool confirmed = std::ssize(finding.confirmed_by) >= in.decisive;
  return finding.found_by.size() >= 2 || confirmed ? kMedium : kLow;
}

ListedFinding FindingOfGroup(const ReviewInput& in, const std::vector<size_t>& group) {
  ListedFinding out;
  out.asked = in.asked;
  out.judges = in.judges;
  for (const size_t position : group) {
    const FindingText& text = out.texts.emplace_back(in.texts[position]);
    if (std::ranges::count(out.found_by, text.member) == 0) out.found_by.push_back(text.member);
    out.severity = std::max(out.severity, text.severity);  // a lenient member cannot bury it
  }
  std::ranges::stable_sort(out.texts, std::greater(), MedianPointsOf);
  out.text = out.texts.front().text;
  for (const FindingText& text : out.texts) {
    if (out.place.line == 0) out.place = text.place;
  }
  for (size_t j = 0; j < in.judges.size(); ++j) {
    // The best text counts, so a distorted copy cannot discredit its original.
    uint32_t best = 0;
    for (const FindingText& text : out.texts) best = std::max(best, text.scores[j].points);
    if (best <= kMaxRefutingPoints) out.refuted_by.push_back(in.judges[j]);
    if (best >= kMinConfirmingPoints && std::ranges::count(out.found_by, in.judges[j]) == 0) {
      out.confirmed_by.push_back(in.judges[j]);
    }
  }
  out.level = LevelOfFinding(in, out);
  const bool few = std::ssize(in.answers) < kMinMembersToFold ||
                   std::ranges::count_if(in.members, &Reviewer::judged) < kMinMembersToFold;
  out.unfolded = out.level == ConfidenceLevel::kLow ? few || out.severity == Severity::kCritical
                                                    : out.level != ConfidenceLevel::kRejected;
  return out;
}

}  // namespace

bool CanBeReview(const Query& query) {
  return !query.messages.empty() && query.messages.back().role == "user" &&
         query.messages.back().content.size() <= kMaxMaterialBytes && query.offer.tools.empty() &&
         query.sampling.response_format.empty() && query.candidates.empty() && !query.parent &&
         !query.judges_optional;
}

FindingList ListFindings(const Roster& roster, const AgreedSets& sets) {
  const ReviewInput in = ReadReview(roster, sets);
  FindingList list{{}, in.members};
  for (const auto& group : GroupFindings(in)) list.findings.push_back(FindingOfGroup(in, group));
  SortFindings(list.findings);
  return list;
}

void SortFindings(std::vector<ListedFinding>& findings) {
  std::ranges::stable_sort(findings, std::greater(), [](const ListedFinding& one) {
    return std::pair(one.level, one.severity);
  });
}

}  // namespace decentd
