// The confidence of the answer that a client receives, from the proofs of its rounds. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "node/core/confidence.h"
#include "node/proof/verify.h"

namespace decentd {

struct ReportedConfidence : Confidence {
  struct Doubt {
    std::string judge{};
    double points = 0;
    std::string reason{};  // untrusted; can be empty
  };
  struct Change {
    std::vector<std::string> members{};
    std::string result{};  // in a few words; untrusted
  };

  std::string text{};  // one sentence for people, without words of a member
  // Each judge that finds a fault in the answer, at any level. With only the lowest score, a faulty
  // judge could hide an honest one. Those with a reason are first, and then the lowest scores.
  std::vector<Doubt> objections{};
  std::optional<Change> after_merge{};  // with Basis::kOverturned
  std::string result{};                 // the winner's, if several judges name it alike; untrusted
  int judged = 0, judges = 0;           // the score sheets, and the judges that were asked
  std::vector<std::string> fields{};    // with Basis::kDifferingField; untrusted

  bool warns() const { return level && *level <= ConfidenceLevel::kLow; }
};

// These functions need a decided round. `position`: in the input of the aggregation.
// The score of each judge that assesses the answer.
std::vector<ReportedConfidence::Doubt> ScoresOfAnswer(const CheckedBundle& proof, size_t position);
// The scores of the winner that find a fault, in the order of ReportedConfidence::objections.
std::vector<ReportedConfidence::Doubt> ObjectionsToWinner(const CheckedBundle& proof);
// The claims of the answer that can stand for its result, at most one of each judge. A judge that
// reads a rival's result into a vague winner does not speak for the members that agree with it.
std::vector<std::string> ClaimsOfAnswer(const CheckedBundle& proof, size_t position);
// The claim that at least so many judges write, or nothing.
std::string SharedClaim(const CheckedBundle& proof, size_t position, int min_judges);

// `earlier` and `later`: the rounds before and after it, or null. They matter only for a merge.
ReportedConfidence ConfidenceOf(const CheckedBundle& proof, const CheckedBundle* earlier = nullptr,
                                const CheckedBundle* later = nullptr);

}  // namespace decentd
