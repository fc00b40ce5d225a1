#include "tools/decentctl/tables/grading/grading.h"

#include <re2/re2.h>

#include <algorithm>
#include <cmath>
#include <optional>

#include "absl/strings/str_split.h"
#include "node/base/text/text.h"
#include "node/core/equal_answers.h"
#include "tools/decentctl/tables/grading/final_result.h"
#include "tools/decentctl/tables/grading/free_text.h"

namespace decentd::evaluation {
namespace {

constexpr double kTolerance = 1e-6;  // relative, for numbers that are not whole

std::string CallsResult(const std::vector<ToolCall>& calls, const ToolOffer& offer) {
  std::vector<std::string> names;
  const AggregateAnswer answer = ToAggregate({}, {}, {"", "", "", {}, calls}, offer);
  for (size_t i = 0; i < calls.size(); ++i) {
    names.push_back(Concat(calls[i].name, " ", answer.calls[i].Hex().substr(0, 16)));
  }
  std::ranges::sort(names);
  return names.empty() ? "no call" : Join(names, ", ");
}

// " | " separates the wordings of one finding. Lists have no vote, so plurality is unknown.
Grade GradeFindings(const std::vector<std::string>& findings, const std::string& text) {
  const auto found = std::ranges::count_if(findings, [&](const std::string& finding) {
    return GivesAnswer(text, absl::StrSplit(finding, " | ", absl::SkipWhitespace()), "");
  });
  return {found == std::ssize(findings), Concat(found, " of ", findings.size(), " findings"),
          /*comparable=*/false, static_cast<double>(found) / static_cast<double>(findings.size())};
}

Grade GradeOne(const Reference& reference, const Answer& answer, const ToolOffer& offer,
               const std::string& vote) {
  const std::string& text = answer.text;
  const auto any = [&](auto matches) { return std::ranges::any_of(reference.accepted, matches); };
  const auto enough = [&](auto matches) {
    return reference.needs_all ? std::ranges::all_of(reference.accepted, matches) : any(matches);
  };
  const auto equal = [&](const std::string& result, auto plain) {
    return Grade{!result.empty() && any([&](const auto& one) { return plain(one) == result; }),
                 result};
  };
  switch (reference.grading) {
    case Grading::kChoice:
      return equal(FinalChoice(text, reference.options), Trim);
    case Grading::kExact:
      return equal(std::string(Trim(text)), Trim);
    case Grading::kFormula: {
      const Equation given = FinalEquation(text);
      const auto is_same = [&](const std::string& one) {
        const Equation wanted = PlainEquation(one);
        return wanted.value == given.value && !wanted.HasOtherSubject(given);
      };
      return {!given.value.empty() && any(is_same), vote};
    }
    case Grading::kRegex:
      return {enough([&](const std::string& one) { return re2::RE2::PartialMatch(text, one); }),
              vote};
    case Grading::kNumber: {
      const std::optional<double> number = FinalNumber(text);
      if (!number) return {};
      const auto is_near = [&](const std::string& one) {
        const double wanted = WholeNumber(one).value_or(NAN);
        return std::abs(*number - wanted) <=
               (wanted == std::floor(wanted) ? 0 : kTolerance * std::abs(wanted));
      };
      return {any(is_near), Concat(*number)};
    }
    case Grading::kToolCall: {
      const std::string result = CallsResult(answer.tool_calls, offer);
      return {result == CallsResult(reference.calls, offer), result};
    }
    case Grading::kFindings:
      return GradeFindings(reference.accepted, text);
    case Grading::kText:
      break;
  }
  if (IsClosed(reference)) return equal(FinalYesOrNo(text), FinalYesOrNo);
  if (!reference.needs_all)
    return {GivesAnswer(text, reference.accepted, reference.question), vote};
  return {enough([&](const std::string& one) { return GivesAnswer(text, {one}, ""); }), vote};
}

// "x = 1" votes with "1", unless another answer says "y = 1".
std::vector<std::string> FormulaVotes(const std::vector<Answer>& answers) {
  std::vector<Equation> equations(answers.size());
  std::ranges::transform(answers, equations.begin(), FinalEquation, &Answer::text);
  std::vector<std::string> votes;
  for (const Equation& own : equations) {
    const bool disputed = std::ranges::any_of(equations, [&](const Equation& other) {
      return other.value == own.value && other.HasOtherSubject(own);
    });
    votes.push_back(disputed ? Concat(own.subject, "=", own.value) : own.value);
  }
  return votes;
}

}  // namespace

const std::map<std::string, Grading>& GradingsByName() {
  static const std::map<std::string, Grading> names = {
      {"choice", Grading::kChoice},   {"number", Grading::kNumber},
      {"formula", Grading::kFormula}, {"text", Grading::kText},
      {"exact", Grading::kExact},     {"tool_call", Grading::kToolCall},
      {"regex", Grading::kRegex},     {"findings", Grading::kFindings}};
  return names;
}

bool IsClosed(const Reference& reference) {
  return reference.grading == Grading::kText && !reference.accepted.empty() &&
         !reference.needs_all &&
         std::ranges::all_of(reference.accepted, [](const std::string& text) {
           return Trim(PlainWords(text)).find(' ') == text.npos && !FinalYesOrNo(text).empty();
         });
}

std::vector<Grade> GradeAnswers(const Reference& reference, const std::vector<Answer>& answers,
                                const ToolOffer& offer) {
  std::vector<std::string> keys(answers.size());
  if (reference.grading == Grading::kFormula) keys = FormulaVotes(answers);
  if (reference.grading == Grading::kText || reference.grading == Grading::kRegex) {
    std::ranges::transform(answers, keys.begin(), &Answer::text);
    keys = KeyWords(reference.question, keys);
  }
  std::vector<Grade> grades;
  for (size_t i = 0; i < answers.size(); ++i)
    grades.push_back(GradeOne(reference, answers[i], offer, keys[i]));
  return grades;
}

}  // namespace decentd::evaluation
