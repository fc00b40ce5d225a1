// Word does not store the numbers of clauses and lists, but other paragraphs refer to them.
#pragma once

#include <array>
#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "node/questions/documents/office/package.h"

namespace decentd::office {

class ListNumbers {
 public:
  ListNumbers() = default;
  ListNumbers(Package& package, const Links& links);

  // Counts a paragraph with these properties, and returns its beginning: "2.1 ", "- " or "".
  std::string Next(const Element& properties);

 private:
  static constexpr size_t kLevels = 9;
  struct Level {
    std::string format{}, pattern{};  // "lowerLetter", "%1.%2)"
    size_t start = 1;
  };
  // Lists with the same definition continue each other, unless one has a new start.
  using Counts = std::array<std::optional<size_t>, kLevels>;
  struct List {
    size_t definition = 0;
    std::array<Level, kLevels> levels{};
    Counts new_starts{};
  };
  struct Style {
    std::string base{};
    size_t list = 0, level = 0;
  };
  void AddList(const Element& stored);

  std::map<size_t, List> definitions_, lists_;
  std::map<size_t, Counts> counts_;  // by definition
  std::map<std::string, Style> styles_;
  // A definition can consist of the name of a style, whose levels are in another definition.
  std::map<size_t, std::string> borrowers_;
  std::map<std::string, size_t> lenders_;
};

}  // namespace decentd::office
