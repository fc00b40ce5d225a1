// The last message of a review: a diff, documents or any text. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/text/diff.h"
#include "node/core/message.h"

namespace decentd::llm {

class Material {
 public:
  explicit Material(std::string_view message);

  // With the number of each line, because models cannot count the lines of a hunk.
  std::string Numbered() const;

  // The place that a model means, with the material's own text, or no place. A quotation counts
  // more than a number, so a finding whose quotation the material lacks has no place.
  FindingPlace Locate(const FindingPlace& meant) const;
  // Whether the file has the line, and the quotation begins there. True for results of Locate.
  bool Has(const FindingPlace& place) const;

 private:
  struct File : DiffFile {
    std::string words{};           // all lines, with single spaces
    std::vector<size_t> starts{};  // of each line in `words`

    // The nearest line in which the quotation begins. Without one, the line itself. Can be null.
    const DiffLine* Find(uint32_t number, const std::string& quotation) const;
    // The same for a quotation in another form, of which only the letters and digits count.
    const DiffLine* FindLoosely(uint32_t number, std::string_view quotation) const;
  };

  std::vector<File> files_;
};

}  // namespace decentd::llm
