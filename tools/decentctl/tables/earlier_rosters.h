// A new roster, or another choice of members, gives each question of a ledger a new name. If the
// models are the same, the stored answers still hold, and need no second payment.
#pragma once

#include <optional>
#include <string>
#include <vector>
#include "node/core/message.h"
#include "node/core/roster.h"
#include "tools/decentctl/asking/receivers.h"

namespace decentd::evaluation {

// The council that a run has asked.
struct AskedCouncil {
  Roster roster;
  std::vector<std::string> members{};  // as in Query
  bool wider = false;                  // it had further models than the present run

  Roster panels() const { return roster.Chosen(members); }
  bool IsSame(const Roster& other, const std::vector<std::string>& chosen) const {
    return roster.cluster_id() == other.cluster_id() && members == chosen;
  }
};

// The earlier runs of a ledger, as its files show them.
struct LedgerHistory {
  std::vector<AskedCouncil> councils{};
  std::optional<JobAudience> receivers{};  // no value for a new ledger
};

// Has the councils of all ledgers. The receivers are those of the first one that is not new,
// because two tables with different receivers can share an output. `known`: the client's rosters.
// Only these can be recognised in a question without a proof.
LedgerHistory ReadHistory(const std::vector<std::string>& folders,
                          const std::vector<Roster>& known);

// The councils whose stored answers a run accepts.
enum class Reuse {
  kSameModels,
  kAlsoWider,  // also of councils that had further models
  kAll,        // the run has no model left, and asks nobody
};

// The other councils whose answers count for a run of `present`. Later ones have priority.
std::vector<AskedCouncil> ReusableCouncils(const LedgerHistory& history,
                                           const AskedCouncil& present,
                                           const std::vector<Roster>& known, Reuse reuse);

// The query that a run of this council has asked in its place.
void FitToCouncil(const AskedCouncil& council, Query& query);

// Whether a run has signed this question for the council.
bool WasBegun(const std::string& folder, const AskedCouncil& council, Query query);

}  // namespace decentd::evaluation
