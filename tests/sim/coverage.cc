#include "tests/sim/coverage.h"

#include <algorithm>

#include "node/core/verdict.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"

namespace decentd::sim {

void Coverage::OnStart(const Node& node) {
  if (node.boot() > 1 && node.replica().open_rounds() > 0) Reach("restart within a round");
}

void Coverage::OnSent(const Node& node, std::optional<NodeIndex> to, const peer::v1::Frame& frame) {
  if (frame.has_certificate()) Reach("certificate relayed");
  if (frame.has_record()) Reach("record served");
  if (frame.has_parts()) Reach(frame.parts().record() ? "parts of a record served" : "parts served");
  if (frame.want().query()) Reach("query fetched");
  if (frame.want().votes_size() > 0) Reach("votes fetched");
  for (const auto& range : frame.want().votes()) {
    const bool has_joined = joined_.contains({node.self(), frame.want().round_id()});
    if (!has_joined && to && range.author() != to->value) Reach("third party's votes fetched to join");
  }
  for (const auto& slot : frame.want().slots()) {
    if (slot.payload()) Reach("payload fetched");
  }
}

void Coverage::OnSaid(const Node&, const AnyVerified& said) {
  if (const auto* propose = std::get_if<Verified<Propose>>(&said)) {
    const auto* sheet = std::get_if<Sheet>(&(*propose)->payload);
    if (sheet && std::ranges::any_of(sheet->entries, &SheetEntry::declined)) Reach("answer declined");
  }
  if (const auto* decision = std::get_if<Verified<Decision>>(&said)) {
    if (Verdict::Decode((*decision)->verdict)->unjudged()) Reach("decided without judges");
  }
  const auto* votes = std::get_if<Verified<Votes>>(&said);
  if (votes == nullptr) return;
  for (const Vote& vote : (*votes)->votes) {
    if (const auto* aux = std::get_if<vote::Aux>(&vote)) {
      if (aux->round >= 2) Reach("second round of binary agreement");
      if (aux->round >= 3) Reach("third round of binary agreement");
      if (aux->values == 3) Reach("AUX of both values");
    }
    if (std::holds_alternative<vote::Hint>(vote)) Reach("hint sent");
    if (const auto* est = std::get_if<vote::Est>(&vote); est && est->round == 1) {
      Reach("input 0");
    }
  }
}

void Coverage::OnWritten(const Node&, const WriteBatch& batch) {
  for (const WriteBatch::Operation& operation : batch.operations()) {
    if (operation.key.starts_with(keys::kEvidence)) Reach("evidence stored");
    if (operation.key.starts_with(keys::kPart) && operation.value.empty()) Reach("part deleted");
    if (operation.key == keys::kHalted) Reach("node halted");
  }
}

void Coverage::OnPublished(const Node& node, const RoundId& round, const RoundEvent& event) {
  using Type = RoundEvent::Type;
  joined_.emplace(node.self(), round.digest.View());
  if (event.abstained) Reach("abstention");
  if (event.type == Type::kFailed) Reach(event.detail);
  if (event.type == Type::kDecided) Reach("decided");
  if (event.type == Type::kPhaseStarted)
    started_[{node.self(), round, event.phase}] = event.unix_ms;
  if (event.type != Type::kPhaseClosed) return;
  if (event.closed == Closed::kSoft) {
    int64_t& shortest_ms = closed_after_ms_.try_emplace(event.phase, event.unix_ms).first->second;
    shortest_ms =
        std::min(shortest_ms, event.unix_ms - started_[{node.self(), round, event.phase}]);
  }
  if (event.closed == Closed::kNone) Reach("phase closed by nobody");
  if (event.closed == Closed::kSoft) Reach("phase closed by the soft deadline");
  if (event.closed == Closed::kAbsent) Reach("phase closed by absence");
  if (event.closed == Closed::kHard) Reach("phase closed by the hard deadline");
}

void Coverage::OnFault(const Node&, NodeIndex, FaultKind kind) {
  Reach("fault " + std::string(FaultName(kind)));
}

void Coverage::OnReport(const Node&, const std::string& text) {
  if (text.find("taken over") != std::string::npos) Reach("record taken over");
}

void Coverage::OnEnd(const World& world) {
  const RosterParameters& parameters = world.plan().parameters;
  const NodeSet& workers = world.roster().panel(Phase::kAnswer);
  const NodeSet& judges = world.roster().panel(Phase::kSheet);
  if (parameters.version == kNewestRosterVersion && workers - judges == workers) {
    Reach("council of " + std::to_string(workers.Size()) + " + " + std::to_string(judges.Size()));
  }
  Reach("roster version " + std::to_string(parameters.version));
  if (world.has_late_round()) Reach("round begun after all others ended");
  for (const auto& [phase, ms] : closed_after_ms_) {
    const PhaseDeadlines& deadlines =
        phase == Phase::kAnswer ? parameters.answer : parameters.sheet;
    if (ms < deadlines.soft_ms) Reach("soft deadline ended early");
  }
  for (int i = 0; i < world.plan().n; ++i) {
    if (!world.honest(i) || !world.node(i).up()) continue;
    for (const auto& [author, faults] : world.node(i).replica().faults()) {
      for (const auto& [kind, count] : faults) Reach("fault " + std::string(FaultName(kind)));
    }
  }
}

const std::vector<std::string>& ExpectedBranches() {
  static const std::vector<std::string> branches = {
      "AUX of both values", "abstention", "answer declined", "certificate relayed", "decided",
      "decided without judges", "evidence stored", "part deleted", "parts of a record served",
      "parts served", "council of 3 + 3", "council of 3 + 7", "council of 5 + 1",
      "council of 5 + 3", "council of 10 + 9",
      "fault bad_signature", "fault equivocation", "fault invalid_certificate",
      "fault invalid_sheet", "fault undecodable", "input 0", "node halted", "payload fetched",
      "phase closed by absence", "phase closed by nobody", "phase closed by the hard deadline",
      "phase closed by the soft deadline", "query fetched", "record served", "record taken over",
      "restart within a round", "second round of binary agreement",
      "roster version 1", "roster version 3", "roster version 4", "roster version 5",
      "roster version 6", "roster version 7", "soft deadline ended early",
      "third round of binary agreement", "too_few_answers", "too_few_sheets", "votes fetched"};
  return branches;
}

}  // namespace decentd::sim
