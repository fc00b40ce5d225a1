#include "node/core/shared_fields.h"

#include <algorithm>
#include <map>
#include <optional>
#include <string_view>

#include "node/core/aggregate/support.h"
#include "node/core/canonical_arguments.h"

namespace decentd {
namespace {

// tools/dashboard/proof/shared_fields.js has the same rule.
constexpr size_t kMaxNamedFields = 5, kMaxComparedTextBytes = 64;

// Walks down the names that enough answers have, so faulty members alone cannot make it deep.
struct FieldComparison {
  size_t min_shared;
  std::vector<std::string> differing{};
  std::vector<std::string_view> path{};

  // `values`: of the answers that have this path. `of_winner`: empty if the winner lacks it.
  void Compare(const std::vector<std::string_view>& values, std::string_view of_winner) {
    if (values.size() < min_shared || differing.size() == kMaxNamedFields) return;
    std::map<std::optional<std::string>, size_t> authors;
    std::map<std::string, std::vector<std::string_view>> inner;
    for (const std::string_view value : values) {
      if (const std::optional<JsonMembers> members = MembersOfObject(value)) {
        for (const auto& [name, member] : *members) inner[name].push_back(member);
      } else if (TextBytesOf(value) <= kMaxComparedTextBytes) {
        ++authors[CanonicalValue(value)];
      }
    }
    const auto outvotes = [&](const auto& one) {
      return one.second >= min_shared && one.first != CanonicalValue(of_winner);
    };
    if (std::ranges::any_of(authors, outvotes)) differing.push_back(PathInWords());
    JsonMembers winners = MembersOfObject(of_winner).value_or(JsonMembers());
    for (const auto& [name, members] : inner) {
      path.emplace_back(name);
      Compare(members, winners[name]);
      path.pop_back();
    }
  }

  std::string PathInWords() const {
    std::string words;
    for (size_t i = 0; i < path.size(); ++i) words.append(i == 0 ? "" : ".").append(path[i]);
    return words;
  }
};

}  // namespace

std::vector<std::string> DifferingFields(const Roster& roster,
                                         std::span<const Answer* const> answers,
                                         const AggregateInput& input, size_t winner) {
  const auto is_value = [&](size_t position) {
    return input.answers[position].form == AggregateAnswer::Form::kValue;
  };
  std::vector<std::string_view> others;
  for (size_t i = 0; i < answers.size(); ++i) {
    if (!is_value(i) || input.answers[i].result == input.answers[winner].result) continue;
    others.emplace_back(answers[i]->text);
  }
  FieldComparison comparison{aggregate::MinShared(roster)};
  comparison.Compare(others, is_value(winner) ? answers[winner]->text : std::string_view());
  return comparison.differing;
}

}  // namespace decentd
