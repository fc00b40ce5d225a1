// Every name that a council has given to a model. Clients store the names of members and models, so
// a name belongs to one model at one server permanently, and returns with it. A node that receives
// another model keeps its key and its rounds, but gets another name.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/config/node_config.h"
#include "node/core/roster.h"
#include "tools/decentctl/base/site.h"

namespace decentd::up {

// Identifies the answering and the judging model with their servers. Empty for a witness. A model
// has the same digest in each role, because the same provider reads the questions.
std::string DigestOfModels(const Site& site, const NodeConfig& config);

struct NamedModel {
  std::string digest{};
  std::string member{}, family{};  // as in the roster
  bool operator==(const NamedModel&) const = default;
};

// A node of the next roster: its present names with the digest of its next models.
struct NodeToName : NamedModel {
  std::string label{};  // ModelLabel of these models
};

class NameRecord {
 public:
  explicit NameRecord(std::string_view text = "");
  std::string Text() const;

  // Records names that the operator or an earlier release has put into the roster.
  void Adopt(NamedModel present);
  // Records a former model's name. A `member` is never given to a further model.
  void Retire(const NamedModel& former);
  // Up to roster version 7, a node with only one of its models had a digest of its own.
  void RenewDigest(const Site& site, const NodeConfig& config);
  bool Gives(const std::string& member, const std::string& digest) const;

  // Corrects and records the names. Afterwards, the members' names are distinct.
  void Assign(std::vector<NodeToName>& nodes);

 private:
  void Add(const NamedModel& entry);
  // The names that have selected other models than this one.
  std::set<std::string> NamesOfOthers(const std::string& digest) const;
  std::string MemberFor(const NodeToName& node, const std::set<std::string>& given,
                        const std::vector<NodeToName>& nodes) const;
  std::string FamilyFor(const NodeToName& node) const;

  std::vector<NamedModel> entries_;  // oldest first
};

inline fs::path NamesFile(const Site& site) { return site.common / "names"; }
// `stored`: with the stored ports. `members`: of the stored roster.
absl::StatusOr<NameRecord> LoadNameRecord(const Site& stored,
                                          const std::vector<RosterNode>& members);

}  // namespace decentd::up
