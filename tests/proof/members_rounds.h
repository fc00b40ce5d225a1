// Creates the signed proof of a round from a small table of answers and scores.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/core/candidates.h"
#include "node/core/conclusion.h"
#include "node/proof/bundle.h"
#include "tests/codec/test_cluster.h"

namespace decentd::testing {

struct RoundPlan {
  Query query;
  // By node. Members without an entry are silent. Entries outside a panel are ignored.
  std::map<int, Answer> answers{};
  // By judge: its points for each node's answer, or for each candidate. In a second pass, the last
  // number is for the first winner.
  std::map<int, std::vector<uint32_t>> points{};
  std::set<int> failing{};  // these members abstain in both phases
  // By judge; the default is "model-N".
  std::map<int, std::string> judge_models{};
  Usage sheet_usage{};
  bool has_claims = false;  // each judge notes each answer's text as its result
};

inline RoundId RoundOf(const RoundPlan& plan) { return {Sha256(EncodeBody(plan.query))}; }

class PlannedRound {
 public:
  PlannedRound(const TestCluster& cluster, const RoundPlan& plan)
      : cluster_(cluster),
        plan_(plan),
        sets_{RoundOf(plan)},
        roster_(RosterOf(cluster.roster(), sets_.round, plan.query)) {
    bundle_.roster = cluster.roster().CanonicalBytes();
    bundle_.query = Shared(SignQuery(cluster.client(), roster_.cluster_id(), plan.query));
    for (const auto& [author, digest] : CandidateSet(plan.query)) {
      sets_.answers.push_back({author, digest, &plan.query.candidates[CandidatePosition(author)]});
    }
    roster_.panel(Phase::kAnswer).ForEach([&](NodeIndex node) {
      const auto answer = plan.answers.find(node.value);
      Put(Phase::kAnswer, node, answer == plan.answers.end() ? nullptr : &answer->second,
          sets_.answers);
    });
    Verdict verdict = Conclude(roster_, plan.query, sets_).verdict;
    if (verdict.outcome == Outcome::kTooFewSheets) {
      roster_.panel(Phase::kSheet).ForEach([&](NodeIndex node) {
        Put(Phase::kSheet, node, SheetOf(node.value, verdict.answers), sets_.sheets);
      });
      verdict = Conclude(roster_, plan.query, sets_).verdict;
    }
    for (int node = 0; node < roster_.quorum(); ++node) {
      if (!bundle_.slots.empty()) {
        const auto votes = Shared(cluster.Sign(node, Votes{sets_.round, 0, echoes_}));
        for (BundleSlot& slot : bundle_.slots) slot.certificate.push_back(votes);
      }
      bundle_.decisions.push_back(
          Shared(cluster.Sign(node, Decision{sets_.round, verdict.Encode()})));
    }
  }

  std::string Bytes() const { return EncodeBundle(bundle_); }

 private:
  static std::shared_ptr<const Envelope> Shared(Envelope envelope) {
    return std::make_shared<const Envelope>(std::move(envelope));
  }

  const Sheet* SheetOf(int judge, const Digest& answers) {
    const auto points = plan_.points.find(judge);
    if (points == plan_.points.end()) return nullptr;
    const auto entry = [&](NodeIndex author, uint32_t score) {
      return SheetEntry{author,
                        std::vector<uint32_t>(roster_.parameters().criteria.size(), 1000 * score)};
    };
    const auto named = plan_.judge_models.find(judge);
    const std::string model =
        named == plan_.judge_models.end() ? "model-" + std::to_string(judge) : named->second;
    Sheet& sheet = sheets_[judge] = {answers, {}, model + " 1.all_at_once", plan_.sheet_usage};
    for (const auto& slot : sets_.answers) {
      if (slot.payload == nullptr) continue;
      const size_t at =
          IsCandidate(slot.author) ? CandidatePosition(slot.author) : slot.author.value;
      sheet.entries.push_back(entry(slot.author, points->second.at(at)));
      if (plan_.has_claims) sheet.entries.back().claim = slot.payload->text;
    }
    if (plan_.query.parent) sheet.parent_winner = entry({}, points->second.back());
    return &sheet;
  }

  template <class T>
  void Put(Phase phase, NodeIndex node, const T* payload, std::vector<AgreedSlot<T>>& set) {
    const bool fails = plan_.failing.contains(node.value);
    if (!fails && payload == nullptr) return;
    const Propose propose{sets_.round, phase, fails ? Payload(Abstain{}) : Payload(*payload)};
    const auto envelope = Shared(cluster_.Sign(node.value, propose));
    set.push_back({node, Sha256(envelope->body), fails ? nullptr : payload});
    echoes_.emplace_back(vote::Echo{{phase, node}, set.back().digest});
    bundle_.slots.push_back({{phase, node}, envelope, {}});
  }

  const TestCluster& cluster_;
  const RoundPlan& plan_;
  AgreedSets sets_;
  const Roster roster_;
  std::map<int, Sheet> sheets_;
  std::vector<Vote> echoes_;
  Bundle bundle_;
};

}  // namespace decentd::testing
