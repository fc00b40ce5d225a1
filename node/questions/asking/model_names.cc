#include "node/questions/asking/model_names.h"

#include "node/base/text/text.h"

namespace decentd {
namespace {

bool HasProviderMark(std::string_view family) {
  const size_t slash = family.find('/');
  return slash != family.npos && family.ends_with(Concat("@", family.substr(0, slash)));
}

// "a/b/c", "b/c" and "c"
void AddWithEndings(std::string_view name, std::set<std::string>& names) {
  while (!name.empty()) {
    names.insert(ComparableModelName(name));
    const size_t slash = name.find('/');
    if (slash == name.npos) return;
    name.remove_prefix(slash + 1);
  }
}

}  // namespace

std::string ComparableModelName(std::string_view name) {
  std::string lower = LowerCase(name);
  if (lower.ends_with(":latest")) lower.erase(lower.rfind(':'));
  return lower;
}

std::string_view WithoutServerMark(std::string_view family) {
  const size_t at = family.rfind('@');
  if (at == family.npos) return family;
  const std::string_view mark = family.substr(at + 1);
  const bool is_digest =
      mark.size() == kServerMarkDigits && mark.find_first_not_of("0123456789abcdef") == mark.npos;
  return is_digest || HasProviderMark(family) ? family.substr(0, at) : family;
}

std::set<std::string> NamesOfModel(std::string_view family) {
  std::set<std::string> names;
  AddWithEndings(family, names);
  const std::string_view unmarked = WithoutServerMark(family);
  if (HasProviderMark(family)) names.insert(ComparableModelName(unmarked));
  // A version, as in "claude-sonnet-4@20250514", is optional.
  if (unmarked == family) AddWithEndings(family.substr(0, family.rfind('@')), names);
  return names;
}

}  // namespace decentd
