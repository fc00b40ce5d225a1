// Decides whether a file names the right options by letter, by text or by position. Pure.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace decentd::evaluation {

inline constexpr size_t kMaxOptions = 26;

struct Choices {
  std::vector<std::string> texts{}, labels{}, columns{};
  bool from_zero = false;       // the first column has the number 0
  std::vector<size_t> right{};  // only if the file marks them beside their texts
};

std::string OptionLetter(size_t position);

enum class Notation { kLabel, kText, kFromZero, kFromOne };
const std::map<std::string, Notation>& NotationsByName();

using Readings = std::map<Notation, size_t>;  // the option that an answer names in each notation
Readings ReadingsOf(const std::string& answer, const Choices& choices);

// The notation of one column.
class FileNotation {
 public:
  explicit FileNotation(std::optional<Notation> given) : given_(given) {}

  // Each row with only one reading shows a notation of the file.
  void Observe(const Readings& readings, size_t line);
  // The options that the answer can name in this file.
  std::set<size_t> Options(const Readings& readings) const;
  // Not empty if some positions count from 0 and others from 1.
  std::string Contradiction() const;

 private:
  bool Shows(Notation notation) const;

  std::optional<Notation> given_;
  std::map<Notation, size_t> first_lines_;
  size_t answers_ = 0, from_one_ = 0;
};

}  // namespace decentd::evaluation
