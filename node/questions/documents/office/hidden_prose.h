// The rules by which Word, PowerPoint and the drawings of Excel hide text (ECMA-376, part 1).
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/questions/documents/office/package.h"

namespace decentd::office {

// Whether this switch of Word is present and on, as in <w:strike/>.
bool IsOn(const Element& property);

// Whether a shape, a group, a table's row or cell, or a part of an equation hides its content.
bool HidesContent(const Element& element);

// The styles that surround a run of Word. An empty id means the default style of its type.
struct StyleScope {
  std::string paragraph{};
  const Element* table = nullptr;  // "tbl"
  // Of the cell in `table`. Both positions count from 0.
  size_t row = 0, rows = 0, column = 0, columns = 0;
};

// The property "vanish" in Word's hierarchy of styles (17.7.2, 17.7.3).
class HidingStyles {
 public:
  // `stored`: "style" or "docDefaults".
  void Add(const Element& stored);
  // `run`: a run, or the properties of a paragraph for its mark.
  bool Hide(const Element& run, const StyleScope& scope) const;

 private:
  struct Style {
    std::string base{};
    std::map<std::string, bool> hides{};  // by the region of a table; "" for all text
  };

  std::optional<bool> Setting(const std::string& type, const std::string& id,
                              const std::string& region = "") const;
  bool TableHides(const StyleScope& scope) const;

  bool hides_by_default_ = false;
  bool any_style_hides_ = false;
  std::map<std::string, Style> styles_;          // by id
  std::map<std::string, std::string> defaults_;  // ids by type
};

// Word keeps the header of the first page, and that of even pages, after the user has turned them
// off (17.10.1, 17.10.6). The same holds for footers.
class PageMargins {
 public:
  // `section`: each "sectPr", in the order of the document.
  void AddSection(const Element& section);
  // The ids of the links to headers and footers that sections name, but that no page shows.
  std::set<std::string> Unused(bool even_pages_differ) const;

 private:
  std::map<std::string, std::map<std::string, std::string>> inherited_;  // ids by type and element
  std::set<std::string> named_, shown_, of_even_pages_;
};

}  // namespace decentd::office
