#include "tools/decentctl/tables/evaluate/label_results.h"

#include <algorithm>
#include <map>

namespace decentd::evaluation {

std::vector<LabelResult> ResultsByLabel(const AnswerForm& form,
                                        const std::vector<const GradedRound*>& rounds) {
  if (form.labels().empty()) return {};
  const auto labels_in = [&](const std::string& text) {
    return CellTexts(form.LabelsIn(text).value_or(Json()));
  };
  std::map<std::string, Sample> precision, recall;
  for (const GradedRound* round : rounds) {
    if (round->question->reference.accepted.empty()) continue;  // it expects tool calls
    const Grade grade = round->merge ? round->merge->grade : round->delivered();
    const Texts given = labels_in(grade.result);
    // Of several accepted answers, the given one counts, or else the first one.
    const Texts wanted = grade.right ? given : labels_in(round->question->reference.accepted.at(0));
    for (const std::string& label : given)
      precision[label].push_back(std::ranges::count(wanted, label) > 0);
    for (const std::string& label : wanted)
      recall[label].push_back(std::ranges::count(given, label) > 0);
  }
  std::vector<LabelResult> results;
  for (const std::string& label : form.labels())
    results.push_back({label, Share(precision[label]), Share(recall[label])});
  return results;
}

}  // namespace decentd::evaluation
