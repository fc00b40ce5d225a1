#include "node/core/roster.h"

#include <algorithm>
#include <array>
#include <bit>
#include <map>
#include <set>
#include <utility>

#include "node/core/bytes.h"
#include "node/core/check.h"
#include "node/core/limits.h"

namespace decentd {
namespace {

constexpr std::array<std::pair<Rule, std::string_view>, 10> kRuleNames{{
    {Rule::kGeometricMedian, "geometric_median"},
    {Rule::kCentredGeometricMedian, "centred_geometric_median"},
    {Rule::kDuels, "duels"},
    {Rule::kCoordinateMedian, "coordinate_median"},
    {Rule::kTrimmedMean, "trimmed_mean"},
    {Rule::kMedianOfTotals, "median_of_totals"},
    {Rule::kKrum, "krum"},
    {Rule::kUnsafeMean, "unsafe_mean"},
    {Rule::kGuardedDuels, "guarded_duels"},
    {Rule::kMembersFirst, "members_first"},
}};

bool IsNodeName(std::string_view name) {
  return !name.empty() && name.size() <= limits::kMaxNodeNameBytes &&
         std::all_of(name.begin(), name.end(), [](char c) {
           return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '-' || c == '_' ||
                  c == '.';
         });
}

bool IsPrintable(std::string_view text) {
  return std::all_of(text.begin(), text.end(), [](char c) { return c >= ' ' && c <= '~'; });
}

std::string Number(uint64_t value) { return std::to_string(value); }

std::string NodeProblem(size_t index, const RosterNode& node) {
  const std::string where = "node " + Number(index);
  if (!IsNodeName(node.name)) {
    return where + ": the name must be 1 to " + Number(limits::kMaxNodeNameBytes) +
           " characters of a-z, 0-9, '-', '_' and '.'";
  }
  if (!IsLabel(node.owner) || !IsLabel(node.model_family)) {
    return where + " (" + node.name + "): owner and model family must be printable text of at most " +
           Number(limits::kMaxLabelBytes) + " bytes";
  }
  return "";
}

std::string NodesProblem(const std::vector<RosterNode>& nodes) {
  if (nodes.empty()) return "the roster has no nodes; list at least one";
  if (nodes.size() > limits::kMaxNodes) {
    return "the roster has " + Number(nodes.size()) + " nodes; the maximum is " +
           Number(limits::kMaxNodes);
  }
  std::set<std::string> names;
  std::map<PublicKey, std::string> keys;
  for (size_t i = 0; i < nodes.size(); ++i) {
    std::string problem = NodeProblem(i, nodes[i]);
    if (!problem.empty()) return problem;
    if (!names.insert(nodes[i].name).second) {
      return "two nodes have the name " + nodes[i].name + "; names must be distinct";
    }
    auto [other, fresh] = keys.emplace(nodes[i].key, nodes[i].name);
    if (!fresh) {
      return "the nodes " + other->second + " and " + nodes[i].name + " have the same key " +
             nodes[i].key.Hex() + "; every node needs its own";
    }
  }
  return "";
}

std::string CriteriaProblem(const std::vector<std::string>& criteria) {
  if (criteria.empty() || criteria.size() > limits::kMaxCriteria) {
    return "there are " + Number(criteria.size()) + " criteria; expected 1 to " +
           Number(limits::kMaxCriteria);
  }
  std::set<std::string> seen;
  for (const std::string& criterion : criteria) {
    if (criterion.empty() || criterion.size() > limits::kMaxLabelBytes || !IsPrintable(criterion)) {
      return "a criterion's name must be 1 to " + Number(limits::kMaxLabelBytes) +
             " printable ASCII characters";
    }
    if (!seen.insert(criterion).second) return "the criterion " + criterion + " is listed twice";
  }
  return "";
}

std::string DeadlinesProblem(std::string_view phase, const PhaseDeadlines& d) {
  const std::string where = "deadlines of the " + std::string(phase) + " phase: ";
  if (d.min_soft_ms == 0 || d.min_hard_ms == 0) return where + "the lower bounds must be above 0";
  if (d.soft_ms < d.min_soft_ms || d.hard_ms < d.min_hard_ms) {
    return where + "soft " + Number(d.soft_ms) + " ms and hard " + Number(d.hard_ms) +
           " ms must not be below their lower bounds " + Number(d.min_soft_ms) + " ms and " +
           Number(d.min_hard_ms) + " ms";
  }
  if (d.hard_ms <= d.soft_ms) {
    return where + "hard (" + Number(d.hard_ms) + " ms) must be longer than soft (" +
           Number(d.soft_ms) + " ms)";
  }
  return "";
}

std::string ParametersProblem(const RosterParameters& p) {
  if (RuleName(p.rule).empty()) return "the aggregation rule is unknown";
  for (std::string problem : {CriteriaProblem(p.criteria), DeadlinesProblem("answer", p.answer),
                              DeadlinesProblem("sheet", p.sheet)}) {
    if (!problem.empty()) return problem;
  }
  if (p.min_call_score < 1 || p.min_call_score > limits::kMaxScore / 1000) {
    return "min_call_score must be 1 to 20 points";
  }
  if (p.version < 1 || p.version == 2 || p.version > kNewestRosterVersion) {
    return "the version is unknown";
  }
  if (p.absent_after_ms == 0) return "absent_after must be above 0 ms";
  if (p.patience_min_ms == 0) return "patience_min must be above 0 ms";
  if (p.hint_base_ms == 0) return "hint_base must be above 0 ms";
  if (p.longest_lifetime_ms == 0 || p.longest_lifetime_ms > limits::kMaxLifetimeMs) {
    return "the longest lifetime of a round must be 1 to " + Number(limits::kMaxLifetimeMs) + " ms";
  }
  if (p.rounds_per_sponsor == 0) return "rounds_per_sponsor must be at least 1";
  return "";
}

int LargestFaulty(int n, int panel, bool majority) {
  return majority ? (panel - 1) / 2 : std::min((n - 1) / 3, (panel - 1) / 2);
}

// Without `majority`, at most a third of the evaluators may be faulty, so that a round also
// succeeds if as many others are missing.
int DefaultFaultyJudges(int panel, bool majority) {
  return (panel - 1) / (majority ? 2 : 3);
}

std::string PanelProblem(std::string_view role, int n, int panel, int faulty, bool majority) {
  if (panel == 0) return "the roster has no " + std::string(role) + "; give a node this role";
  const int most = LargestFaulty(n, panel, majority);
  if (faulty != -1 && (faulty < 0 || faulty > most)) {
    return "faulty_" + std::string(role) + "s is " + std::to_string(faulty) + "; with " +
           std::to_string(n) + " nodes and " + std::to_string(panel) + " " + std::string(role) +
           "s, it must be 0 to " + std::to_string(most) + "; omit it to use the default";
  }
  return "";
}

}  // namespace

std::vector<std::string> PaperCriteria() {
  return {"factual_contradiction", "factual_fabrication", "instruction_inconsistency",
          "context_inconsistency", "logical_inconsistency"};
}

std::string RuleName(Rule rule) {
  for (const auto& [value, name] : kRuleNames) {
    if (value == rule) return std::string(name);
  }
  return "";
}

std::vector<Feature> FeaturesOf(const std::vector<RosterNode>& nodes, const RosterParameters& p) {
  std::vector<Feature> used;
  if (p.rule == Rule::kGuardedDuels) used.push_back(Feature::kGuardedDuels);
  if (p.rule == Rule::kMembersFirst) used.push_back(Feature::kMembersFirst);
  if (p.min_call_score != RosterParameters{}.min_call_score) used.push_back(Feature::kMinCallScore);
  if (p.majority) used.push_back(Feature::kMajority);
  for (const RosterNode& node : nodes) {
    if (!IsPrintable(node.owner + node.model_family)) used.push_back(Feature::kUnicodeLabels);
    if (!node.worker && !node.evaluator) used.push_back(Feature::kWitnesses);
  }
  return used;
}

void RaiseVersion(const std::vector<RosterNode>& nodes, RosterParameters& p) {
  for (Feature used : FeaturesOf(nodes, p)) p.version = std::max(p.version, RowOf(used).since);
}

RosterParameters NewRosterParameters(Rule rule) {
  RosterParameters p;
  p.rule = rule;
  p.version = kNewestRosterVersion;
  // A model can think for five minutes, and has time for a second attempt.
  p.answer.soft_ms = p.sheet.soft_ms = 10 * 60'000;
  p.answer.hard_ms = p.sheet.hard_ms = 15 * 60'000;
  return p;
}

Rule DefaultRuleOf(int version) {
  const RosterParameters p{.version = version};
  if (p.Allows(Feature::kMembersFirst)) return Rule::kMembersFirst;
  return p.Allows(Feature::kGuardedDuels) ? Rule::kGuardedDuels : Rule::kDuels;
}

void Upgrade(RosterParameters& p, int version) {
  if (p.rule == DefaultRuleOf(p.version)) p.rule = DefaultRuleOf(version);
  p.version = version;
}

bool IsLabel(std::string_view text) {
  constexpr std::array<uint32_t, 5> kSmallest{0, 0, 0x80, 0x800, 0x10000};  // by length
  constexpr std::array<std::pair<uint32_t, uint32_t>, 7> kForbidden{
      {{0, 0x1F}, {0x7F, 0x9F}, {0x61C, 0x61C}, {0x200E, 0x200F}, {0x2028, 0x202E},
       {0x2066, 0x2069}, {0xD800, 0xDFFF}}};
  for (size_t at = 0; at < text.size();) {
    const auto first = static_cast<uint8_t>(text[at++]);
    const int length = std::countl_one(first);
    if (length == 1 || length > 4) return false;
    uint32_t code = first & (0x7F >> length);
    for (int i = 1; i < length; ++i, ++at) {
      if (at == text.size() || (text[at] & 0xC0) != 0x80) return false;
      code = code << 6 | (text[at] & 0x3F);
    }
    if (code < kSmallest[length] || code > 0x10FFFF) return false;
    for (const auto& [low, high] : kForbidden) {
      if (code >= low && code <= high) return false;
    }
  }
  return text.size() <= limits::kMaxLabelBytes;
}

std::vector<std::string_view> RuleNames() {
  std::vector<std::string_view> names;
  for (const auto& [rule, name] : kRuleNames) names.push_back(name);
  return names;
}

std::optional<Rule> RuleFromName(std::string_view name) {
  for (const auto& [value, known] : kRuleNames) {
    if (known == name) return value;
  }
  return std::nullopt;
}

std::string Roster::Problem(const std::vector<RosterNode>& nodes, const RosterParameters& p) {
  for (std::string problem : {NodesProblem(nodes), ParametersProblem(p)}) {
    if (!problem.empty()) return problem;
  }
  for (Feature used : FeaturesOf(nodes, p)) {
    if (!p.Allows(used)) return NeedsNewerRoster(used);
  }
  const int n = static_cast<int>(nodes.size());
  const auto workers = std::count_if(nodes.begin(), nodes.end(), [](auto& x) { return x.worker; });
  const auto evaluators =
      std::count_if(nodes.begin(), nodes.end(), [](auto& x) { return x.evaluator; });
  std::string problem =
      PanelProblem("worker", n, static_cast<int>(workers), p.faulty_workers, p.majority);
  if (!problem.empty()) return problem;
  return PanelProblem("evaluator", n, static_cast<int>(evaluators), p.faulty_evaluators,
                      p.majority);
}

Roster::Roster(uint32_t epoch, std::vector<RosterNode> nodes, RosterParameters parameters)
    : epoch_(epoch), nodes_(std::move(nodes)), parameters_(std::move(parameters)) {
  const std::string problem = Problem(nodes_, parameters_);
  // Configuration and FromCanonicalBytes call Problem() first.
  Require(problem.empty(), "a Roster is made of valid parts: " + problem);
  for (uint16_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].worker) workers_.Add(NodeIndex{i});
    if (nodes_[i].evaluator) evaluators_.Add(NodeIndex{i});
  }
  const bool majority = parameters_.majority;
  // One honest answer is enough to choose from.
  faulty_workers_ = parameters_.faulty_workers >= 0 ? parameters_.faulty_workers
                                                    : LargestFaulty(n(), workers_.Size(), majority);
  faulty_evaluators_ = parameters_.faulty_evaluators >= 0
                           ? parameters_.faulty_evaluators
                           : DefaultFaultyJudges(evaluators_.Size(), majority);
  faulty_members_ = std::max({f(), faulty_workers_, faulty_evaluators_});
  const bool by_role = majority && Allows(Feature::kBoundsOfRoles);
  worker_bound_ = by_role ? faulty_workers_ : faulty_members_;
  evaluator_bound_ = by_role ? faulty_evaluators_ : faulty_members_;
  cluster_id_ = statement_id_ = Sha256(CanonicalBytes());
}

Roster Roster::Twin(NodeIndex voter) const {
  Roster twin = *this;
  twin.only_voter_ = voter;
  twin.statement_id_ = Sha256("decentd/local" + std::string(cluster_id_.View()));
  return twin;
}

void Roster::Narrow(Phase phase, const NodeSet& members) {
  if (members == panel(phase)) return;
  if (phase == Phase::kAnswer) {
    workers_ = members;
    faulty_workers_ = std::min(faulty_workers_, (members.Size() - 1) / 2);
  } else {
    evaluators_ = members;
    faulty_evaluators_ =
        std::min(faulty_evaluators_, DefaultFaultyJudges(members.Size(), parameters_.majority));
  }
}

Roster Roster::Chosen(const std::vector<std::string>& names) const {
  Roster narrowed = *this;
  if (names.empty()) return narrowed;
  NodeSet others;
  for (uint16_t i = 0; i < nodes_.size(); ++i) {
    if (std::ranges::count(names, nodes_[i].name) == 0) others.Add(NodeIndex{i});
  }
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    narrowed.Narrow(phase, panel(phase) - others);
  }
  return narrowed;
}

Roster Roster::Committee(const RoundId& round, uint32_t size) const {
  Roster narrowed = *this;
  const int members = static_cast<int>(std::min<size_t>(size, limits::kMaxNodes));
  if (members == 0 || members >= std::max(workers_.Size(), evaluators_.Size())) return narrowed;
  // A random sample that is equal at all nodes and gives all nodes the same share of the work.
  std::vector<std::pair<Digest, NodeIndex>> lots;
  for (uint16_t i = 0; i < nodes_.size(); ++i) {
    ByteWriter out;
    out.Raw("decentd/committee");
    out.Raw(round.digest.View());
    out.U16(i);
    lots.emplace_back(Sha256(out.bytes()), NodeIndex{i});
  }
  std::sort(lots.begin(), lots.end());
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    NodeSet drawn;
    for (const auto& [lot, node] : lots) {
      if (panel(phase).Has(node) && drawn.Size() < members) drawn.Add(node);
    }
    narrowed.Narrow(phase, drawn);
  }
  return narrowed;
}

Roster Roster::WithoutWorkers() const {
  Roster judges = *this;
  judges.workers_ = NodeSet();
  judges.faulty_workers_ = 0;
  return judges;
}

const NodeSet& Roster::panel(Phase phase) const {
  return phase == Phase::kAnswer ? workers_ : evaluators_;
}

int Roster::panel_size(Phase phase) const { return panel(phase).Size(); }

int Roster::panel_faulty(Phase phase) const {
  return phase == Phase::kAnswer ? faulty_workers_ : faulty_evaluators_;
}

int Roster::minimum(Phase phase) const {
  const int faulty = panel_faulty(phase);
  if (phase == Phase::kAnswer) return faulty + 1;
  const int most = panel_size(phase) / 2 + 1;
  return parameters_.majority ? most : std::max(2 * faulty + 1, most);
}

int Roster::gate(Phase phase) const {
  return std::max(panel_size(phase) - panel_faulty(phase), minimum(phase));
}

std::optional<NodeIndex> Roster::FindKey(const PublicKey& key) const {
  for (uint16_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].key == key) return NodeIndex{i};
  }
  return std::nullopt;
}

std::optional<NodeIndex> Roster::FindName(std::string_view name) const {
  for (uint16_t i = 0; i < nodes_.size(); ++i) {
    if (nodes_[i].name == name) return NodeIndex{i};
  }
  return std::nullopt;
}

}  // namespace decentd
