// All that a seed decides before a run with changes of the roster begins. Machines have numbers,
// and the founders come first.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "crypto/ed25519_signer.h"
#include "node/core/roster.h"
#include "tests/sim/plan.h"

namespace decentd::sim::changes {

// A roster that the operators are asked to approve.
struct Proposal {
  Roster roster;
  int64_t at_ms = 0;
  int proposer = 0;
  // By machine: when its operator approves or joins the roster. No value: not before the healing.
  std::vector<std::optional<int64_t>> follows_at_ms{};
};

// The machines stop, or lose their links to all others.
struct Outage {
  bool is_cut = false;
  std::set<int> machines{};
  int64_t from_ms = 0, until_ms = 0;
};

// Invariant: each roster withstands the faulty machines, and each outage ends by `healed_ms`.
struct Script {
  Roster first;
  int machines = 0;
  std::vector<Proposal> proposals{};
  std::vector<Outage> outages{};
  std::set<int> faulty{};
  std::set<int> fragile{};  // they can die after each durable step of a change
  std::optional<std::pair<int, int>> missing_link{};
  Plan plan{};  // only its links, disks and models
  int64_t healed_ms = 0;

  std::string Describe() const;
};

Script DrawScript(uint64_t seed, std::optional<int> founders);

const Ed25519Identity& KeyOf(int machine);
int MachineOf(const RosterNode& node);
std::string MachineName(int machine);
std::optional<NodeIndex> IndexIn(const Roster& roster, int machine);

}  // namespace decentd::sim::changes
