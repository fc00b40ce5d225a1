#include "tools/decentctl/view/member_names.h"

#include <algorithm>
#include <set>
#include <string_view>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/questions/asking/model_names.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kMaxModelColumns = 32;

// Without the provider or the folder. Empty if the name could imitate the text around it.
std::string PlainModel(std::string_view name) {
  std::string model(Trim(name.substr(name.rfind('/') + 1)));
  std::ranges::replace(model, ' ', '-');
  const bool plain = std::ranges::all_of(model, [](char c) {
    return absl::ascii_isalnum(c) || std::string_view("._-:@+").find(c) != std::string_view::npos;
  });
  return plain ? model : "";
}

// Equal for names that a reader could confuse.
std::string ShapeOf(std::string_view name) {
  std::string shape = LowerCase(name);
  std::erase_if(shape, [](char c) { return !absl::ascii_isalnum(c); });
  return absl::StrReplaceAll(shape, {{"0", "o"}, {"1", "l"}, {"i", "l"}, {"rn", "m"}, {"vv", "w"}});
}

}  // namespace

MemberNames::MemberNames(const Roster* roster) : by_model_(true) {
  if (roster == nullptr) return;
  for (const RosterNode& node : roster->nodes()) {
    labels_[node.name].model = node.worker || node.evaluator ? PlainModel(node.model_family) : "";
  }
  MarkLookalikes();
}

MemberNames::MemberNames(const RoundReport& report) : MemberNames(&report.proof.roster) {
  // Servers add dates and prefixes to a name, so the roster confirms each name that contains its
  // own.
  const auto claim = [&](const std::string& member, std::string_view model) {
    const auto found = labels_.find(member);
    if (found == labels_.end() || model.empty()) return;
    const Roster& roster = report.proof.roster;
    const std::string& family = roster.node(roster.FindName(member).value()).model_family;
    const std::string listed = ShapeOf(ComparableModelName(PlainModel(WithoutServerMark(family))));
    if (!listed.empty() && ShapeOf(model).find(listed) != std::string::npos) return;
    found->second = {PlainModel(model), true};
  };
  if (report.proof.query.candidates.empty()) {
    for (const ReportedAnswer& one : report.answers) claim(one.name, one.answer->model);
  }
  for (const ReportedJudge& judge : report.judges) {
    const std::string_view scorer = judge.sheet->scorer;  // "MODEL PROMPT"
    if (ModelOf(judge.name).empty() && OfMember(report.answers, judge.member) == nullptr) {
      claim(judge.name, scorer.substr(0, scorer.rfind(' ')));
    }
  }
  MarkLookalikes();
}

void MemberNames::MarkLookalikes() {
  std::map<std::string, std::set<std::string>> members;  // by shape
  for (const auto& [name, label] : labels_) {
    members[ShapeOf(name)].insert(name);
    members[ShapeOf(ModelOf(name))].insert(name);
  }
  for (auto& [name, label] : labels_) {
    if (members[ShapeOf(ModelOf(name))].size() > 1) label.needs_name = true;
  }
}

std::string MemberNames::ModelOf(const std::string& member) const {
  const auto found = labels_.find(member);
  return found == labels_.end() ? "" : Shorten(found->second.model, kMaxModelColumns);
}

std::string MemberNames::WithName(const std::string& member) const {
  const std::string model = ModelOf(member);
  return model.empty() ? PrintableLine(member) : Concat(model, " (", member, ")");
}

std::string MemberNames::operator()(const std::string& member) const {
  const std::string model = ModelOf(member);
  size_t same = 0, others = 0;
  for (const auto& [name, label] : labels_) {
    if (!label.model.empty()) ++(ModelOf(name) == model ? same : others);
  }
  if (same > 1 && others == 0) return member;  // one model for all tells nobody apart
  return model.empty() || labels_.at(member).needs_name ? WithName(member) : model;
}

std::string MemberNames::List(const std::vector<std::string>& members) const {
  std::string text;
  for (const std::string& member : members) Append(text, text.empty() ? "" : ", ", (*this)(member));
  return text;
}

std::string MemberNames::Describe(const Cause& cause, const Roster& roster, Phase phase) const {
  if (!by_model_) return DescribeCause(cause, roster, phase);
  std::vector<std::string> members;
  members.reserve(cause.members.size());
  for (const NodeIndex one : cause.members) members.push_back(roster.node(one).name);
  return Concat(List(members), ": ", cause.text);
}

std::string MemberNames::WhyFailed(const CheckedBundle& proof) const {
  if (!by_model_ || proof.verdict.outcome == Outcome::kCancelled) return decentd::WhyFailed(proof);
  const Phase phase = FailedPhase(proof.verdict.outcome);
  if (!DescribeFailedSolo(proof.roster, phase).empty()) return decentd::WhyFailed(proof);
  std::string text = DescribeShortfall(proof);
  for (const Cause& one : CausesOf(proof, phase))
    Append(text, "; ", Describe(one, proof.roster, phase));
  return text;
}

}  // namespace decentd
