#include "tests/sim/changes/script.h"

#include <algorithm>
#include <array>
#include <memory>

#include "node/base/text/text.h"
#include "tests/sim/cluster.h"
#include "tests/sim/random.h"

namespace decentd::sim::changes {
namespace {

constexpr int kMaxMachines = 24;

class ScriptWriter {
 public:
  ScriptWriter(uint64_t seed, std::optional<int> founders)
      : random_(seed), script_{.first = Found(founders)} {}

  Script Write() && {
    const Roster& first = script_.first;
    Propose(first, 2, random_.Between(1'000, 8'000));
    const Roster second = script_.proposals.front().roster;
    const int kind = random_.Index(10);
    if (kind == 0) Propose(first, 2, random_.Between(1'000, 8'000));
    if (kind == 1) Propose(first, 3, random_.Between(1'000, 40'000));
    if (kind == 2) Propose(second, 3, random_.Between(10'000, 45'000));
    script_.machines = machines_;
    for (Proposal& proposal : script_.proposals) DrawOperators(proposal);
    DrawFaults();
    DrawSpeeds();
    return std::move(script_);
  }

 private:
  RosterNode NewMember(bool may_be_witness) {
    RosterNode node;
    node.name = MachineName(machines_);
    node.addresses = {node.name + ".invalid:7400"};
    node.key = KeyOf(machines_++).public_key();
    node.worker = node.evaluator = !(may_be_witness && random_.Chance(witness_permille_));
    return node;
  }

  Roster Found(std::optional<int> founders) {
    const int n =
        founders.value_or(std::array{3, 3, 4, 4, 4, 4, 4, 4, 4, 5, 6, 7}[random_.Below(12)]);
    std::vector<RosterNode> nodes;
    nodes.reserve(n);
    for (int i = 0; i < n; ++i) nodes.push_back(NewMember(/*may_be_witness=*/i >= 3));
    RosterParameters parameters = NewRosterParameters();
    parameters.majority = random_.Chance(750);
    parameters.patience_min_ms = 3'000;
    parameters.answer.soft_ms = parameters.sheet.soft_ms = 60'000;
    parameters.answer.hard_ms = parameters.sheet.hard_ms = 100'000;
    if (random_.Chance(100)) parameters.longest_lifetime_ms = 90'000;
    return {1, std::move(nodes), std::move(parameters)};
  }

  // Adds, removes or replaces members, or changes only a rule.
  Roster Changed(const Roster& base, uint32_t epoch) {
    std::vector<RosterNode> nodes = base.nodes();
    const int kind = random_.Index(10);
    const bool removes = kind >= 5 && kind <= 8;
    if (removes) nodes.erase(nodes.begin() + random_.Index(base.n()));
    int added = kind == 7 || kind == 8 ? 1 : 0;
    if (kind < 5) added = std::array{1, 1, 1, 2, 3}[kind];
    for (int i = 0; i < added; ++i) nodes.push_back(NewMember(/*may_be_witness=*/!removes));
    RosterParameters parameters = base.parameters();
    parameters.hint_base_ms += 1 + script_.proposals.size();  // so that all proposals differ
    if (!Roster::Problem(nodes, parameters).empty()) nodes = base.nodes();
    return {epoch, std::move(nodes), std::move(parameters)};
  }

  void Propose(const Roster& base, uint32_t epoch, int64_t at_ms) {
    script_.proposals.push_back({Changed(base, epoch), at_ms, random_.Index(script_.first.n())});
  }

  void DrawOperators(Proposal& proposal) {
    const int absent_permille = std::array{0, 0, 150, 300}[random_.Below(4)];
    for (int machine = 0; machine < machines_; ++machine) {
      const bool is_founder = machine < script_.first.n();
      const bool is_late = random_.Chance(is_founder ? absent_permille : 500);
      std::optional<int64_t> at_ms = proposal.at_ms + random_.Between(0, is_late ? 45'000 : 8'000);
      if (is_late && random_.Chance(500)) at_ms.reset();
      proposal.follows_at_ms.push_back(at_ms);
    }
  }

  // Most outages are single, because only few faults leave a promise to check.
  void DrawFaults() {
    int tolerated = script_.first.f();
    for (const Proposal& one : script_.proposals) tolerated = std::min(tolerated, one.roster.f());
    for (int i = 0; i < tolerated; ++i) {
      if (random_.Chance(300)) script_.faulty.insert(random_.Index(machines_));
    }
    if (random_.Chance(200)) script_.fragile.insert(random_.Index(machines_));
    if (tolerated > 0 && random_.Chance(150)) {
      const int one = random_.Index(machines_);
      script_.missing_link = {one, (one + 1 + random_.Index(machines_ - 1)) % machines_};
    }
    script_.healed_ms = random_.Between(50'000, 80'000);
    const int outages = script_.faulty.empty() ? random_.Index(4) : random_.Index(2);
    for (int i = 0; i < outages; ++i) {
      Outage outage{.is_cut = random_.Chance(400), .from_ms = random_.Between(0, 45'000)};
      const int64_t duration_ms = random_.Between(500, random_.Chance(500) ? 5'000 : 60'000);
      outage.until_ms = std::min(outage.from_ms + duration_ms, script_.healed_ms);
      do {
        outage.machines.insert(random_.Index(machines_));
      } while (random_.Chance(200));
      script_.outages.push_back(std::move(outage));
    }
  }

  // Slow models keep rounds open beyond each wait of the handover.
  void DrawSpeeds() {
    script_.plan.links.longest_ms = std::array{20, 20, 300}[random_.Below(3)];
    script_.plan.models.longest_ms = std::array{500, 500, 5'000, 45'000}[random_.Below(4)];
    script_.plan.models.shortest_ms = script_.plan.models.longest_ms / 4;
  }

  Random random_;
  int machines_ = 0;
  const int witness_permille_ = std::array{0, 0, 300, 800}[random_.Below(4)];
  Script script_;
};

std::string MembersInWords(const Roster& roster) {
  std::vector<std::string> names;
  for (const RosterNode& node : roster.nodes())
    names.push_back(node.name + (node.worker ? "" : "*"));
  return Concat("epoch ", roster.epoch(), ": ", Join(names, " "));
}

}  // namespace

std::string Script::Describe() const {
  std::string text = Concat(MembersInWords(first), first.parameters().majority ? ", majority" : "",
                            " (* is a witness); models need ", plan.models.longest_ms, " ms\n");
  for (const Proposal& one : proposals) Append(text, MembersInWords(one.roster), "\n");
  for (const int machine : faulty) Append(text, MachineName(machine), " is faulty\n");
  if (missing_link) {
    Append(text, MachineName(missing_link->first), " has no link to ",
           MachineName(missing_link->second), "\n");
  }
  return Concat(text, "healed at ", healed_ms, " ms\n");
}

Script DrawScript(uint64_t seed, std::optional<int> founders) {
  return ScriptWriter(seed, founders).Write();
}

const Ed25519Identity& KeyOf(int machine) {
  static const auto keys = [] {
    std::array<std::unique_ptr<Ed25519Identity>, kMaxMachines> all;
    for (size_t i = 0; i < all.size(); ++i) all[i] = IdentityOf(i);
    return all;
  }();
  return *keys.at(machine);
}

std::string MachineName(int machine) { return {static_cast<char>('a' + machine)}; }

int MachineOf(const RosterNode& node) { return node.name.front() - 'a'; }

std::optional<NodeIndex> IndexIn(const Roster& roster, int machine) {
  return roster.FindKey(KeyOf(machine).public_key());
}

}  // namespace decentd::sim::changes
