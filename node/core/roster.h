// The nodes of a cluster and the parameters that all nodes share (SPEC.md, section 1).
// cluster_id is the SHA-256 of CanonicalBytes. Each signature covers it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "crypto/digest.h"
#include "crypto/signer.h"
#include "node/core/features.h"
#include "node/core/ids.h"

namespace decentd {

enum class Rule : uint8_t {
  kGeometricMedian = 1,
  kCentredGeometricMedian = 2,
  kDuels = 3,
  kCoordinateMedian = 4,
  kTrimmedMean = 5,
  kMedianOfTotals = 6,
  kKrum = 7,
  kUnsafeMean = 8,
  kGuardedDuels = 9,
  kMembersFirst = 10,
};

struct RosterNode {
  std::string name;                    // unique; 1 to 64 characters of a-z 0-9 - _ .
  PublicKey key;                       // unique
  std::vector<std::string> addresses;  // host:port; not part of cluster_id, so nodes can move
  // A node with neither role is a witness: it only votes.
  bool worker = true;
  bool evaluator = true;
  std::string owner;         // may be empty
  std::string model_family;  // may be empty
};

// In milliseconds. A query can replace soft and hard, but not go below min_soft and min_hard.
struct PhaseDeadlines {
  uint32_t soft_ms = 0;
  uint32_t hard_ms = 0;
  uint32_t min_soft_ms = 0;
  uint32_t min_hard_ms = 0;
};

// The five criteria of the paper (section III).
std::vector<std::string> PaperCriteria();

// The defaults are those of a roster of version 1. New councils start with NewRosterParameters.
struct RosterParameters {
  Rule rule = Rule::kDuels;
  std::vector<std::string> criteria = PaperCriteria();  // 1 to 32, distinct
  PhaseDeadlines answer{240'000, 600'000, 1'000, 2'000};
  PhaseDeadlines sheet{240'000, 600'000, 1'000, 2'000};
  uint32_t absent_after_ms = 2'000;
  // How long nodes wait for missing members when the gate of a phase holds: at most the larger one of
  // patience_min_ms and patience_factor times the phase's duration until then.
  uint32_t patience_min_ms = 30'000;
  uint32_t patience_factor = 3;
  uint32_t hint_base_ms = 100;                     // T_0 of the binary agreement
  uint64_t longest_lifetime_ms = 60 * 60 * 1'000;  // a query's maximum time to expiry
  uint32_t rounds_per_sponsor = 64;                // maximum number of open rounds for one sponsor
  int faulty_workers = -1;                         // f_W; -1: the SPEC's default
  int faulty_evaluators = -1;                      // f_E
  bool drop_same_owner = false;   // drop scores of judges with the author's owner
  bool drop_same_family = false;  // drop scores of judges with the author's model family
  // 1, 3 or 4. The canonical bytes name a roster of version 1 with another patience "version 2".
  int version = 1;
  // In points. A judge approves a tool call with at least this mean score.
  uint32_t min_call_score = 10;
  // An honest majority of each panel suffices.
  bool majority = false;

  bool Allows(Feature feature) const { return version >= RowOf(feature).since; }
};

// The features that these values need, and the oldest version that has them.
std::vector<Feature> FeaturesOf(const std::vector<RosterNode>& nodes, const RosterParameters& p);
void RaiseVersion(const std::vector<RosterNode>& nodes, RosterParameters& p);

// The parameters of a new council, with the newest version.
RosterParameters NewRosterParameters(Rule rule = Rule::kMembersFirst);

// The rule of a council of this version whose founders chose none.
Rule DefaultRuleOf(int version);

// Moves the parameters to `version`. Only a default rule changes with it.
void Upgrade(RosterParameters& p, int version = kNewestRosterVersion);

// Whether the text is a valid owner or model family in a roster of version 3: UTF-8 without
// characters that control a terminal or the direction of text.
bool IsLabel(std::string_view text);

// The rule's name in roster.yaml, for example "geometric_median". RuleName is empty for an invalid
// rule. RuleFromName returns no value for an unknown name.
std::string RuleName(Rule rule);
std::optional<Rule> RuleFromName(std::string_view name);
std::vector<std::string_view> RuleNames();  // in the order of their numbers

// Immutable and thread-safe. REQUIRES of the constructor: Problem(...) is empty. Otherwise the
// process ends.
class Roster {
 public:
  Roster(uint32_t epoch, std::vector<RosterNode> nodes, RosterParameters parameters);

  // Returns why these values are not a valid roster, or an empty string. Ignores addresses, because
  // nodes can have different ones. Rosters of one to three nodes tolerate no faulty node (f = 0).
  static std::string Problem(const std::vector<RosterNode>& nodes, const RosterParameters& p);

  uint32_t epoch() const { return epoch_; }
  const std::vector<RosterNode>& nodes() const { return nodes_; }
  const RosterNode& node(NodeIndex i) const { return nodes_[i.value]; }
  const RosterParameters& parameters() const { return parameters_; }
  bool Allows(Feature feature) const { return parameters_.Allows(feature); }

  int n() const { return static_cast<int>(nodes_.size()); }
  int voters() const { return only_voter_ ? 1 : n(); }
  int f() const { return limits::Faulty(voters()); }
  int quorum() const { return limits::Quorum(voters()); }
  int needed_voters() const { return voters() - f(); }  // for a round to end

  // The number of faulty models that the selection withstands: f, or more with `majority`. A
  // committee or a choice does not lower it, because all of them can be among its members.
  int faulty_members() const { return faulty_members_; }
  // The same for the members with the role of this phase. With `majority` and
  // Feature::kBoundsOfRoles, it is f_W or f_E of the whole roster.
  int faulty_in_role(Phase phase) const {
    return phase == Phase::kAnswer ? worker_bound_ : evaluator_bound_;
  }
  // The number of equal answers that need no judges, if the query allows this.
  int min_equal_answers() const { return faulty_members_ == 0 ? 2 : 2 * faulty_members_ + 1; }

  size_t max_query_bytes() const {
    return Allows(Feature::kLargeQueries) ? limits::kMaxQueryBytes
                                          : limits::kMaxQueryBytesBeforeVersion3;
  }
  size_t max_query_messages() const {
    return Allows(Feature::kLargeQueries) ? limits::kMaxQueryMessages
                                          : limits::kMaxQueryMessagesBeforeVersion3;
  }

  // The panel of a phase (workers or evaluators), its size, its maximum number of faulty members
  // (f_W, f_E), its gate, and the minimum number of usable payloads (min_answers, min_sheets).
  // Abstains are not usable.
  const NodeSet& panel(Phase phase) const;
  int panel_size(Phase phase) const;
  int panel_faulty(Phase phase) const;
  int gate(Phase phase) const;
  int minimum(Phase phase) const;

  // Returns the roster whose panels have only the members with these names. A panel can become
  // empty. Without names: no change.
  Roster Chosen(const std::vector<std::string>& names) const;

  // Returns the roster for a round whose query asks for a committee. Each panel with more than
  // `size` members is reduced to a random sample of that size. 0: no change.
  Roster Committee(const RoundId& round, uint32_t size) const;

  // For rounds in which the members only score.
  Roster WithoutWorkers() const;

  // The roster of this node's local rounds. It has the same id, indexes and panels, but one voter.
  Roster Twin(NodeIndex voter) const;
  const std::optional<NodeIndex>& only_voter() const { return only_voter_; }  // of a twin

  const Digest& cluster_id() const { return cluster_id_; }
  // The nodes' signatures cover this id. A twin has its own, so its statements never count in a
  // council's proof or in a receipt.
  const Digest& statement_id() const { return statement_id_; }
  std::string CanonicalBytes() const;  // input of cluster_id; without addresses
  // Returns a roster without addresses, or no value if the bytes are not canonical.
  static std::optional<Roster> FromCanonicalBytes(std::string_view bytes);

  std::optional<NodeIndex> FindKey(const PublicKey& key) const;
  std::optional<NodeIndex> FindName(std::string_view name) const;

 private:
  void Narrow(Phase phase, const NodeSet& members);  // REQUIRES: they are part of the panel

  uint32_t epoch_;
  std::vector<RosterNode> nodes_;
  RosterParameters parameters_;
  NodeSet workers_, evaluators_;
  int faulty_workers_ = 0, faulty_evaluators_ = 0, faulty_members_ = 0;
  int worker_bound_ = 0, evaluator_bound_ = 0;
  Digest cluster_id_, statement_id_;
  std::optional<NodeIndex> only_voter_;
};

}  // namespace decentd
