#include "tools/decentctl/table/estimate.h"

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <numeric>
#include <optional>
#include <variant>

#include "node/codec/peer_codec.h"
#include "node/config/list_prices.h"
#include "node/council/council_models.h"
#include "node/proof/bill.h"

namespace decentd::evaluation {
namespace {

// The instructions of a judge, and the frame of each answer in them.
constexpr double kJudgePromptBytes = 2200, kAnswerFrameBytes = 100;

struct Scenario {
  double tokens_per_byte;
  double label, value, text;  // tokens of an answer in each form
  double score;               // tokens of a judge for one answer
  double judged;              // the share of the questions, if equal answers need no judges
  double habits;              // the weight of a model's recent overhead
};
constexpr Scenario kLowCase{0.17, 1, 4, 1, 10, 0, 0};
constexpr Scenario kUsualCase{0.25, 8, 40, 150, 40, 0.25, 1};
constexpr Scenario kHighCase{0.4, 30, 200, 700, 100, 1, 1.5};

struct PricedCall {
  double prompt, completion, micro_usd;
};

// Members report only costs. The ratio of the two prices is the one that explains them best.
Prices FittedPrices(const std::vector<PricedCall>& calls) {
  Prices best;
  double least_error = HUGE_VAL;
  for (const double ratio : {5.0, 4.0, 3.0, 8.0, 6.0, 2.0, 1.0}) {
    double paid = 0, weight = 0, error = 0;
    for (const PricedCall& call : calls) {
      paid += call.micro_usd;
      weight += call.prompt + ratio * call.completion;
    }
    const double price = paid / std::max(weight, 1.0);
    for (const PricedCall& call : calls) {
      error += std::abs(call.micro_usd - price * (call.prompt + ratio * call.completion));
    }
    if (error + 1 > least_error) continue;
    least_error = error;
    best = {price, ratio * price};
  }
  return best;
}

struct Habits {
  std::optional<Prices> prices{};
  double own_prompt = 0, thoughts = 0;  // tokens beyond the question and the answer
  std::optional<double> text{};         // tokens of an answer in free text
};

std::optional<double> MiddleOf(std::vector<double> values) {
  std::ranges::sort(values);
  return values.empty() ? std::nullopt : std::optional(values[values.size() / 2]);
}

Habits HabitsOf(const Roster& roster, NodeIndex member, const std::vector<CheckedBundle>& recent) {
  std::vector<PricedCall> calls;
  std::vector<double> prompts, thoughts, texts;
  for (const CheckedBundle& proof : recent) {
    for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
      const Propose* part = ProposalOf(proof, phase, member);
      if (part == nullptr || std::holds_alternative<Abstain>(part->payload)) continue;
      const Usage usage = ReportedUsage(*part);
      const auto prompt = static_cast<double>(usage.prompt_tokens.value_or(0)),
                 completion = static_cast<double>(usage.completion_tokens.value_or(0));
      if (usage.cost_micro_usd && (prompt > 0 || usage.cost_micro_usd == 0u)) {
        calls.push_back({prompt, completion, static_cast<double>(*usage.cost_micro_usd)});
      }
      const auto* answer = std::get_if<Answer>(&part->payload);
      if (answer == nullptr || proof.query.parent || prompt == 0) continue;
      const double text = kTokensPerByte * static_cast<double>(answer->text.size());
      prompts.push_back(std::max(0.0, prompt - static_cast<double>(EstimatedTokens(proof.query))));
      thoughts.push_back(std::max(0.0, completion - text));
      if (proof.query.sampling.response_format.empty()) texts.push_back(text);
    }
  }
  Habits habits{{}, MiddleOf(prompts).value_or(0), MiddleOf(thoughts).value_or(0), MiddleOf(texts)};
  const std::string& model = roster.node(member).model_family;
  if (!calls.empty()) {
    habits.prices = FittedPrices(calls);
  } else if (const size_t slash = model.find('/'); slash != model.npos) {
    const std::vector<Prices> list = ListPricesOf(model.substr(0, slash), model.substr(slash + 1));
    if (!list.empty()) habits.prices = list.front();
  }
  return habits;
}

struct Estimator {
  const Roster& roster;
  const QuestionOptions& options;
  double question_bytes;
  std::vector<Habits> habits{};  // by member
  Prices dearest{};              // also applies to the members without prices

  double AnswerTokens(const Scenario& scenario, const Habits& own) const {
    double tokens = options.form.labels().empty() ? scenario.value : scenario.label;
    if (!options.form.fixed()) {
      const double recent = scenario.habits * own.text.value_or(kUsualCase.text);
      tokens = &scenario == &kUsualCase ? recent : std::max(recent, scenario.text);
    }
    if (&scenario == &kHighCase && options.form.labels().empty()) {  // such as a translation
      tokens = std::max(tokens, scenario.tokens_per_byte * question_bytes);
    }
    return std::min<double>(tokens, options.base.sampling.max_tokens.value_or(UINT32_MAX));
  }

  // A committee can have the cheapest or the most expensive members.
  Cost OfPhase(const Scenario& scenario, Phase phase) const {
    const Query& query = options.base;
    const bool low = &scenario == &kLowCase, judges = phase == Phase::kSheet;
    const auto asked = [&](Phase of) {
      const int all = roster.panel_size(of);
      const int chosen = query.committee > 0 ? static_cast<int>(query.committee) : all;
      const bool may_end_early =
          of == Phase::kSheet || !query.wait_for_all || !query.policy.empty();
      return std::min({all, chosen, low && may_end_early ? roster.minimum(of) : all});
    };
    // The settings are no text, and some servers do not charge for the schema among them.
    const double bytes = question_bytes - (low ? static_cast<double>(EncodeBody(query).size()) : 0);
    const double answers = asked(Phase::kAnswer);
    std::vector<double> tokens, usd;
    roster.panel(phase).ForEach([&](NodeIndex member) {
      const Habits& own = habits[member.value];
      const double answer = AnswerTokens(scenario, own);
      const double added = judges ? kJudgePromptBytes + answers * kAnswerFrameBytes : 0;
      const double prompt = scenario.tokens_per_byte * (std::max(bytes, 0.0) + added) +
                            scenario.habits * own.own_prompt + (judges ? answers * answer : 0);
      const double completion =
          scenario.habits * own.thoughts + (judges ? answers * scenario.score : answer);
      const Prices prices = own.prices.value_or(low ? Prices() : dearest);
      tokens.push_back(prompt + completion);
      usd.push_back((prompt * prices.prompt + completion * prices.completion) / 1e6);
    });
    const auto sum = [&](std::vector<double>& values) {
      std::ranges::sort(values, [&](double a, double b) { return low ? a < b : a > b; });
      return std::accumulate(values.begin(), values.begin() + asked(phase), 0.0);
    };
    return {sum(tokens), sum(usd)};
  }

  bool may_skip_judges() const {
    const auto committee = static_cast<int>(options.base.committee);
    const int asked = committee > 0 ? committee : roster.panel_size(Phase::kAnswer);
    return options.base.judges_optional && asked >= roster.min_equal_answers();
  }

  Cost Of(const Scenario& scenario) const {
    const Query& query = options.base;
    const Cost answers = OfPhase(scenario, Phase::kAnswer),
               sheets = OfPhase(scenario, Phase::kSheet);
    const double judged = may_skip_judges() ? scenario.judged : 1;
    const double second_rounds = query.policy == kMergeModelName ? scenario.habits
                                 : query.policy.empty()          ? 0
                                                                 : scenario.judged;
    return {(1 + second_rounds) * (*answers.total_tokens + judged * *sheets.total_tokens),
            (1 + second_rounds) * (*answers.usd + judged * *sheets.usd)};
  }
};

}  // namespace

CostRange EstimateQuestion(const Roster& roster, const QuestionOptions& options,
                           size_t question_bytes, const std::vector<CheckedBundle>& recent) {
  Estimator estimator{roster, options, static_cast<double>(question_bytes)};
  estimator.habits.resize(static_cast<size_t>(roster.n()));
  bool all_priced = true;
  for (const Phase phase : {Phase::kAnswer, Phase::kSheet}) {
    roster.panel(phase).ForEach([&](NodeIndex member) {
      const Habits& own = estimator.habits[member.value] = HabitsOf(roster, member, recent);
      all_priced &= own.prices.has_value();
      if (own.prices && own.prices->prompt > estimator.dearest.prompt)
        estimator.dearest = *own.prices;
    });
  }
  CostRange range{estimator.Of(kLowCase), estimator.Of(kUsualCase), estimator.Of(kHighCase),
                  estimator.OfPhase(kLowCase, Phase::kAnswer), estimator.may_skip_judges()};
  if (!all_priced && estimator.dearest.prompt == 0) {
    range.low.usd = range.usual.usd = range.high.usd = std::nullopt;
  }
  return range;
}

}  // namespace decentd::evaluation
