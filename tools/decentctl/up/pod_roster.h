// The roster of a council on Kubernetes, in the folder that pods.h describes.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/up/members.h"
#include "tools/decentctl/up/next_roster.h"
#include "tools/decentctl/up/pod_report.h"
#include "tools/decentctl/up/pods.h"
#include "tools/decentctl/view/member_containers.h"

namespace decentd::up {

// The part of a roster's entry that follows from the pod's model.
struct PodMember {
  std::string name{}, family{};
  bool has_model = false;
  ModelRole role = ModelRole::kBoth;
  bool is_listed = false;  // otherwise, a pod with both models keeps the roles of a proposal
};

// Continues from the roster that the pods use, which can be newer than the stored one.
class PodRoster {
 public:
  // `names`: the stored member's name of each pod.
  static absl::StatusOr<PodRoster> Load(const fs::path& folder, std::vector<std::string> names);

  // Its `removed` also has the pods that are new.
  const Seating& seating() const { return wanted_.seating; }
  // Whether a proposal has removed the pod's member, and AcceptKeys has not replaced it.
  bool IsRemoved(size_t pod) const;

  // Gives these pods their present keys. Fails if any other pod has lost its key.
  absl::Status AcceptKeys(const std::vector<std::string>& pods, const Context& context);
  // Writes the lists of pods. If each new pod has a card, also writes the rosters.
  absl::Status Store(const std::vector<PodMember>& members, const PodChanges& changes,
                     const Context& context);

 private:
  PodRoster() = default;

  Seating Seat(const std::vector<RosterNode>& members) const;
  absl::Status AcceptKey(size_t pod, const Context& context);
  // Returns false if a card is missing.
  absl::StatusOr<bool> AddNewPods();
  void Adapt(const std::vector<PodMember>& members);
  absl::Status WriteRosters(const Roster& present) const;
  absl::Status WriteOwnKeys() const;
  absl::Status WriteLists(const Context& context) const;

  fs::path folder_;
  std::vector<std::string> names_;
  std::vector<PodReport> reports_;
  std::vector<Roster> known_;  // each roster that can have rounds
  std::set<size_t> new_;       // the pods that no such roster has
  bool follows_pods_ = false;  // their roster differs from the stored one
  RosterTarget wanted_;
};

}  // namespace decentd::up
