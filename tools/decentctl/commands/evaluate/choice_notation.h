// Decides whether a file names the right options by letter, by text or by position. Pure.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

namespace decentd::evaluation {

inline constexpr size_t kMaxOptions = 26;

struct Choices {
  std::vector<std::string> texts, labels;
};

enum class Notation { kLabel, kText, kIndex };
using Readings = std::map<Notation, size_t>;  // the option that an answer names in each notation

// `is_number`: the answer is a number of JSON, and therefore not the text of an option.
Readings ReadingsOf(const std::string& answer, bool is_number, const Choices& choices);

class FileNotation {
 public:
  // Each row with only one reading shows a notation of the file.
  void Observe(const Readings& readings);
  // The options that the answer can name in this file.
  std::set<size_t> Options(const Readings& readings) const;

 private:
  std::set<Notation> shown_;
};

}  // namespace decentd::evaluation
