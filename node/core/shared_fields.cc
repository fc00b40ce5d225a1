#include "node/core/shared_fields.h"

#include <algorithm>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "node/core/aggregate/support.h"
#include "node/core/canonical_arguments.h"

namespace decentd {
namespace {

constexpr size_t kMaxNamedFields = 5, kMaxComparedTextBytes = 64;
// A value in more items of a list tells none apart. The limit keeps the matching linear.
constexpr size_t kMaxHolders = 32;

using Values = std::vector<const JsonField*>;

std::string Canonical(const JsonField& field) { return CanonicalValue(field.text).value(); }

// A number, a truth value, or a text such as an account or an address, which has no other wording.
bool IsExact(const std::string& canonical) {
  return std::ranges::all_of(canonical, [](char c) { return c > ' ' && c <= '~'; }) &&
         !canonical.starts_with('[') && canonical != "null" && canonical != CanonicalValue("\"\"");
}

bool HasParts(const JsonField& field) { return field.is_object || !field.items.empty(); }

bool IsLongProse(const JsonField& field) {
  return TextBytesOf(field.text) > kMaxComparedTextBytes && !IsExact(Canonical(field));
}

// A canonical value, and the number of equal ones before it in its list.
using NumberedValue = std::pair<std::string, size_t>;
using NumberedValues = std::vector<NumberedValue>;

// The value itself, or the plain items of a list.
NumberedValues PlainValuesOf(const JsonField& field) {
  NumberedValues all;
  std::map<std::string, size_t> copies;
  for (const JsonField& one : field.items.empty() ? std::span(&field, 1) : field.items) {
    if (HasParts(one) || IsLongProse(one)) continue;
    const std::string value = Canonical(one);
    all.emplace_back(value, copies[value]++);
  }
  return all;
}

// By the number of the outer path, and a name. Whole paths would repeat a long name in each leaf.
using PathNumbers = std::map<std::pair<size_t, std::string>, size_t>;

// Maps each plain value with its path to its position among them. An item of a list counts again
// with its index. Long texts come first, because an equal one is the best evidence for one object.
void AddLeaves(const JsonField& field, size_t path, PathNumbers& paths,
               std::map<std::string, size_t>& leaves) {
  const std::vector<JsonField>& parts = field.is_object ? field.members : field.items;
  for (size_t i = 0; i < parts.size(); ++i) {
    const JsonField& part = parts[i];
    const size_t inner = paths.try_emplace({path, part.name}, paths.size() + 1).first->second;
    if (HasParts(part)) {
      AddLeaves(part, inner, paths, leaves);
      continue;
    }
    const size_t first = TextBytesOf(part.text) > kMaxComparedTextBytes ? 0 : SIZE_MAX / 2;
    const std::string leaf = Canonical(part) + '\n' + std::to_string(inner);
    leaves.try_emplace(leaf, first + leaves.size());
    if (!field.is_object) leaves.try_emplace(leaf + ' ' + std::to_string(i), first + leaves.size());
  }
}

// Finds the objects of several lists that describe the same thing, in whichever order.
struct ListPlaces {
  // For each place, its items: at most one of each list. The first one stands for the place.
  std::vector<Values> items{};
  std::map<std::string, std::map<size_t, size_t>> holders{};  // by leaf and place: its position
  PathNumbers paths{};

  // The pairs with the most equal leaves are first. Ties go to the earlier leaves, so that all
  // lists decide alike if two values are swapped.
  struct Pair {
    ptrdiff_t minus_count;
    std::set<size_t> equal_leaves;
    size_t place, item;
    auto operator<=>(const Pair&) const = default;
  };

  // Returns the place of each item that HasParts.
  std::vector<size_t> Add(const JsonField& list) {
    Values added;
    std::vector<std::map<std::string, size_t>> leaves;
    std::vector<Pair> pairs;
    for (const JsonField& item : list.items) {
      if (!HasParts(item)) continue;
      AddLeaves(item, 0, paths, leaves.emplace_back());
      std::map<size_t, std::set<size_t>> equal;  // by place
      for (const auto& leaf : leaves.back()) {
        const auto& places = holders[leaf.first];
        if (places.size() > kMaxHolders) continue;
        for (const auto& [place, position] : places) equal[place].insert(position);
      }
      for (const auto& [place, same] : equal) {
        pairs.push_back({-std::ssize(same), same, place, added.size()});
      }
      added.push_back(&item);
    }
    std::ranges::sort(pairs);
    std::vector<size_t> order(added.size(), SIZE_MAX);
    std::set<size_t> taken;
    for (const auto& pair : pairs) {
      if (order[pair.item] == SIZE_MAX && taken.insert(pair.place).second)
        order[pair.item] = pair.place;
    }
    for (size_t i = 0, free = 0; i < added.size(); ++i) {
      for (; order[i] == SIZE_MAX; ++free) order[i] = taken.contains(free) ? SIZE_MAX : free;
      if (order[i] == items.size()) {
        for (const auto& [leaf, position] : leaves[i]) holders[leaf][items.size()] = position;
        items.emplace_back();
      }
      items[order[i]].push_back(added[i]);
    }
    return order;
  }
};

// Walks down the paths that the winner or enough answers have, so faulty members alone cannot make
// it deep. `values`: of the answers that have this path. `of_winner`: null if the winner lacks it.
struct FieldComparison {
  size_t min_shared;
  bool has_format;  // without one, answers choose their own names, so a missing field is no fault
  ComparedFields found{};
  std::string path{};

  void Compare(const std::string& step, const Values& values, const JsonField* of_winner) {
    if (of_winner == nullptr && (values.size() < min_shared || !has_format)) return;
    path += step;
    const JsonField none{.is_object = true};
    const JsonField& winner = of_winner != nullptr ? *of_winner : none;
    if (IsOutvoted(values, winner)) {
      Note(found.differing);
    } else {
      if (HasOtherPlainValues(values, winner)) Note(found.unconfirmed);
      CompareItems(values, winner);
    }
    std::map<std::string, std::pair<Values, const JsonField*>> inner;
    for (const JsonField* value : values) {
      for (const JsonField& member : value->members) inner[member.name].first.push_back(&member);
    }
    for (const JsonField& member : winner.members) inner[member.name].second = &member;
    for (const auto& [name, of] : inner)
      Compare((path.empty() ? "" : ".") + name, of.first, of.second);
    path.resize(path.size() - step.size());
  }

  bool IsOutvoted(const Values& values, const JsonField& winner) const {
    std::map<std::string, size_t> authors;
    for (const JsonField* value : values) {
      const bool by_items = !winner.items.empty() && value->items.size() == winner.items.size() &&
                            std::ranges::all_of(value->items, &JsonField::is_object);
      if (!value->is_object && !by_items && !IsLongProse(*value)) ++authors[Canonical(*value)];
    }
    if (!winner.is_object) authors.erase(Canonical(winner));
    return std::ranges::any_of(authors, [&](const auto& one) { return one.second >= min_shared; });
  }

  // Whether the winner adds a value that no answer has, omits a shared one, or lacks a shared
  // sequence. This finds what lists hide that differ as a whole, by their order or by a note.
  bool HasOtherPlainValues(const Values& values, const JsonField& winner) const {
    std::vector<NumberedValues> lists;
    std::map<NumberedValue, size_t> holders;
    for (const JsonField* value : values) {
      for (const NumberedValue& one : lists.emplace_back(PlainValuesOf(*value))) ++holders[one];
    }
    const auto is_wording = [&](const NumberedValue& one) {
      return !IsExact(one.first) && holders[{one.first, 0}] < min_shared;
    };
    NumberedValues own = PlainValuesOf(winner);
    std::erase_if(own, is_wording);
    std::map<NumberedValues, size_t> authors;
    for (NumberedValues& list : lists) {
      std::erase_if(list, is_wording);
      if (!list.empty() && list != own && ++authors[list] >= min_shared) return true;
    }
    for (const NumberedValue& one : own) {
      if (holders.erase(one) == 0) return true;
    }
    return std::ranges::any_of(holders, [&](const auto& one) { return one.second >= min_shared; });
  }

  void CompareItems(const Values& values, const JsonField& winner) {
    ListPlaces places;
    const size_t own = places.Add(winner).size();
    std::map<std::vector<size_t>, size_t> orders;
    for (const JsonField* value : values) {
      std::vector<size_t> order = places.Add(*value);
      std::erase_if(order, [&](size_t place) { return place >= own; });
      if (!std::ranges::is_sorted(order) && ++orders[order] == min_shared) Note(found.unconfirmed);
    }
    for (size_t i = 0; i < places.items.size(); ++i) {
      const Values& items = places.items[i];
      if (i >= own) Compare("[]", items, nullptr);
      if (i < own)
        Compare('[' + std::to_string(i) + ']', {items.begin() + 1, items.end()}, items[0]);
    }
  }

  void Note(std::vector<std::string>& paths) const {
    if (paths.size() < kMaxNamedFields && std::ranges::count(paths, path) == 0)
      paths.push_back(path);
  }
};

}  // namespace

std::optional<std::string> JsonWithin(const std::string& text) {
  const auto has_parts = [](const std::string& json) {
    const size_t first = json.find_first_not_of(" \t\r\n");
    return first != json.npos && (json[first] == '{' || json[first] == '[') && CanonicalValue(json);
  };
  if (has_parts(text)) return text;
  for (const char mark : {'`', '~'}) {
    const std::string fence(3, mark);
    const size_t start = text.find('\n', text.find(fence)), end = text.rfind(fence);
    if (start >= end) continue;
    std::string block = text.substr(start, end - start);
    block.resize(block.find_last_not_of(mark) + 1);  // a fence can have more than three marks
    if (has_parts(block)) return block;
  }
  return std::nullopt;
}

ComparedFields CompareFields(const Roster& roster, std::span<const Answer* const> answers,
                             const AggregateInput& input, size_t winner) {
  const auto json_of = [&](const Answer* answer) -> std::string {
    if (!answer->tool_calls.empty()) return "";
    if (input.structured && CanonicalValue(answer->text)) return answer->text;
    return JsonWithin(answer->text).value_or("");
  };
  if (!input.structured && json_of(answers[winner]).empty()) return {};
  std::vector<std::string> texts(answers.size());
  std::vector<JsonField> fields(answers.size());
  Values others;
  for (size_t i = 0; i < answers.size(); ++i) {
    texts[i] = json_of(answers[i]);
    if (texts[i].empty()) continue;
    fields[i] = ReadFields(texts[i]);
    if (i != winner) others.push_back(&fields[i]);
  }
  FieldComparison comparison{aggregate::MinRivals(roster), input.structured};
  comparison.Compare("", others, texts[winner].empty() ? nullptr : &fields[winner]);
  return comparison.found;
}

std::vector<std::string> DifferingFields(const Roster& roster,
                                         std::span<const Answer* const> answers,
                                         const AggregateInput& input, size_t winner) {
  return CompareFields(roster, answers, input, winner).differing;
}

}  // namespace decentd
