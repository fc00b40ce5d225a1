#include "tools/decentctl/tables/estimate.h"

#include <algorithm>
#include <cstdint>
#include <optional>

#include "node/codec/peer_codec.h"
#include "node/config/family_prices.h"
#include "node/questions/asking/council_models.h"
#include "node/spending/forecast.h"

namespace decentd::evaluation {
namespace {

// One of the three courses that a table's questions can take.
struct Scenario {
  double tokens_per_byte;           // plain English needs few, and figures or other scripts many
  double label, value, text;        // tokens of an answer in each form
  double scores, habits, thoughts;  // as in spending::Question
  double judged;                    // the share of the questions, if equal answers need no judges
};
constexpr Scenario kLowCase{.tokens_per_byte = 0.17,
                            .label = 1,
                            .value = 4,
                            .text = 1,
                            .scores = 0.25,
                            .habits = 0,
                            .thoughts = 1,
                            .judged = 0};
constexpr Scenario kUsualCase{.tokens_per_byte = 0.25,
                              .label = 8,
                              .value = 40,
                              .text = 150,
                              .scores = 1,
                              .habits = 1,
                              .thoughts = 1,
                              .judged = 0.25};
constexpr Scenario kHighCase{.tokens_per_byte = 0.4,
                             .label = 30,
                             .value = 200,
                             .text = 700,
                             .scores = 2.5,
                             .habits = 1.5,
                             .thoughts = 1.5,
                             .judged = 1};

std::vector<spending::MemberRecord> RecordsOfPanel(const Roster& roster, Phase phase,
                                                   const std::vector<CheckedBundle>& recent) {
  std::vector<spending::MemberRecord> panel;
  roster.panel(phase).ForEach([&](NodeIndex member) {
    spending::MemberRecord& record = panel.emplace_back();
    record.list_prices = ListRatesOfFamily(roster.node(member).model_family);
    for (const CheckedBundle& proof : recent) {
      const auto question = static_cast<double>(EstimatedTokens(proof.query));
      for (const Phase of : {Phase::kAnswer, Phase::kSheet}) {
        const auto call = spending::PastCallOf(proof, of, member, question);
        if (call) record.calls[static_cast<size_t>(of)].push_back(*call);
      }
    }
  });
  return panel;
}

// The median of the recent answers in free text, in tokens.
std::optional<double> RecentTextTokens(const std::vector<CheckedBundle>& recent) {
  std::vector<double> texts;
  for (const CheckedBundle& proof : recent) {
    if (proof.query.parent || !proof.query.sampling.response_format.empty()) continue;
    proof.roster.panel(Phase::kAnswer).ForEach([&](NodeIndex member) {
      const auto call = spending::PastCallOf(proof, Phase::kAnswer, member, 0);
      if (call) texts.push_back(call->texts.answer);
    });
  }
  std::ranges::sort(texts);
  return texts.empty() ? std::nullopt : std::optional(texts[texts.size() / 2]);
}

struct Estimator {
  const Roster& roster;
  const QuestionOptions& options;
  const std::vector<CheckedBundle>& recent;
  double question_bytes;
  bool counts_thoughts = true;

  double AnswerTokens(const Scenario& scenario) const {
    double tokens = options.form.labels().empty() ? scenario.value : scenario.label;
    if (!options.form.fixed()) {
      const double usual = scenario.habits * RecentTextTokens(recent).value_or(kUsualCase.text);
      tokens = &scenario == &kUsualCase ? usual : std::max(usual, scenario.text);
    }
    if (&scenario == &kHighCase && options.form.labels().empty()) {  // such as a translation
      tokens = std::max(tokens, scenario.tokens_per_byte * question_bytes);
    }
    return std::min<double>(tokens, options.base.sampling.max_tokens.value_or(UINT32_MAX));
  }

  // A committee can have the cheapest or the most expensive members.
  Cost OfPhase(const Scenario& scenario, Phase phase) const {
    using enum spending::Asked::Choice;
    const Query& query = options.base;
    const bool low = &scenario == &kLowCase;
    const auto asked = [&](Phase of) {
      const int all = roster.panel_size(of);
      const int chosen = query.committee > 0 ? static_cast<int>(query.committee) : all;
      const bool may_end_early =
          of == Phase::kSheet || !query.wait_for_all || !query.policy.empty();
      return std::min({all, chosen, low && may_end_early ? roster.minimum(of) : all});
    };
    // The settings are no text, and some servers do not charge for the schema among them.
    const double bytes = question_bytes - (low ? static_cast<double>(EncodeBody(query).size()) : 0);
    const spending::Question question{scenario.tokens_per_byte * std::max(bytes, 0.0),
                                      asked(Phase::kAnswer),
                                      AnswerTokens(scenario),
                                      scenario.habits,
                                      scenario.scores,
                                      counts_thoughts ? scenario.thoughts : 0};
    return spending::Forecast(RecordsOfPanel(roster, phase, recent), phase, question,
                              {asked(phase), low ? kCheapest : kDearest});
  }

  bool may_skip_judges() const {
    const auto committee = static_cast<int>(options.base.committee);
    const int all = roster.panel_size(Phase::kAnswer);
    const int asked = committee > 0 ? std::min(committee, all) : all;
    return options.base.judges_optional && asked >= roster.min_equal_answers();
  }

  // One member judges its own text only if a minimum asks for a verdict.
  bool is_one_call() const {
    return options.base.asked().size() == 1 &&
           (options.base.judges_optional ||
            ParseMinConfidence(options.min_confidence) < ConfidenceLevel::kLow);
  }

  double JudgedShare(const Scenario& scenario) const {
    if (is_one_call()) return 0;
    return may_skip_judges() ? scenario.judged : 1;
  }

  double SecondRounds(const Scenario& scenario) const {
    if (options.base.policy.empty()) return 0;
    return options.base.policy == kMergeModelName ? scenario.habits : scenario.judged;
  }

  Cost Of(const Scenario& scenario) const {
    const Cost answers = OfPhase(scenario, Phase::kAnswer);
    const Cost sheets = OfPhase(scenario, Phase::kSheet);
    const double judged = JudgedShare(scenario);
    const auto sum = [&](std::optional<double> Cost::*unit) -> std::optional<double> {
      if (!(answers.*unit) || !(sheets.*unit)) return std::nullopt;
      return (1 + SecondRounds(scenario)) * (*(answers.*unit) + judged * *(sheets.*unit));
    };
    return {sum(&Cost::total_tokens), sum(&Cost::usd)};
  }
};

}  // namespace

CostRange EstimateQuestion(const Roster& roster, const QuestionOptions& options,
                           size_t question_bytes, const std::vector<CheckedBundle>& recent) {
  const Estimator estimator{roster, options, recent, static_cast<double>(question_bytes)};
  Estimator only_reading = estimator;
  only_reading.counts_thoughts = false;
  const auto is_measured = [&](Phase phase) {
    return std::ranges::all_of(RecordsOfPanel(roster, phase, recent), spending::IsMeasured);
  };
  const bool has_judges = !estimator.is_one_call();
  return {.low = estimator.Of(kLowCase),
          .usual = estimator.Of(kUsualCase),
          .high = estimator.Of(kHighCase),
          .reading = only_reading.OfPhase(kLowCase, Phase::kAnswer),
          .has_judges = has_judges,
          .may_skip_judges = has_judges && estimator.may_skip_judges(),
          .includes_thinking =
              is_measured(Phase::kAnswer) && (!has_judges || is_measured(Phase::kSheet))};
}

}  // namespace decentd::evaluation
