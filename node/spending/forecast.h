// The probable cost of a question (ADR 18). Estimates, the limits of a question and the budgets
// of API keys all ask here. A forecast is no bound: that is the ReservedCost of each request. Pure.
//
// A call begins as the usual one for its question, at list prices. A member's recent reports then
// correct it. Medians apply, because a faulty member can report anything.
#pragma once

#include <array>
#include <optional>
#include <vector>

#include "node/core/message.h"
#include "node/questions/asking/cost.h"
#include "node/spending/tariff.h"

namespace decentd {
class CheckedBundle;
}

namespace decentd::spending {

struct Tokens {
  double prompt = 0, reply = 0;
};

// One request of a judge that does not think, without the question.
Tokens UsualSheet(int answers, double answer_tokens);

// The parts of a call's text, in tokens as their bytes suggest.
struct Texts {
  double question = 0;
  int answers = 0;    // that a judge reads
  double answer = 0;  // the mean of these, or the one that the model writes
};

// An answer or a score sheet of a finished round.
struct PastCall {
  Texts texts{};
  std::optional<Tokens> used{};
  std::optional<double> micro_usd{};
};

// No value if the member has abstained, or is missing. `question_tokens`: as in Texts.
std::optional<PastCall> PastCallOf(const CheckedBundle& proof, Phase phase, NodeIndex member,
                                   double question_tokens);

// The knowledge about one member of a phase.
struct MemberRecord {
  std::array<std::vector<PastCall>, 2> calls{};  // by phase
  std::optional<Rates> list_prices{};
};

struct Question {
  double tokens = 0;
  int answers = 0;  // that each judge reads
  // If the form of the answers shows it. Otherwise, they are as long as recent ones.
  std::optional<double> answer_tokens{};
  // Only with answer_tokens: the weight of a model's own prompt, of its scores and its thoughts.
  double habits = 1, scores = 1, thoughts = 1;
};

// Which members a phase asks, and how those without a known price count.
struct Asked {
  enum class Choice : uint8_t {
    kDearest,   // unknown prices are like the highest known one
    kCheapest,  // they are free
    kPaid,      // as kDearest, or else kAssumedRates for a member that has reported no count
  };
  int members = 0;
  Choice choice = Choice::kDearest;
};

// Whether a call has shown the member's tokens. Until then, a forecast omits its thoughts.
bool IsMeasured(const MemberRecord& member);

// Of the calls of one phase. The tokens are always known. The dollars are unknown without a price,
// and if only free models could be the measure of the others.
Cost Forecast(const std::vector<MemberRecord>& panel, Phase phase, const Question& question,
              const Asked& asked);

// The same if each model writes up to its usual token limit. The members' own limits, their retries
// and their fees are unknown here, so it is no strict bound. `max_tokens`: of the question.
Cost WorstCase(const std::vector<MemberRecord>& panel, Phase phase, const Question& question,
               const Asked& asked, std::optional<uint32_t> max_tokens);

}  // namespace decentd::spending
