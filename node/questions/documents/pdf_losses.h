// Finds the pages of a PDF that show more than their text, with further programs of poppler.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "node/base/process/run_program.h"

namespace decentd {

// The pages ascend from 1.
struct PdfLosses {
  std::vector<size_t> pictures{};  // larger than a logo
  std::vector<size_t> marks{};     // fields of a form, ink, stamps and notes
  std::vector<size_t> drawings{};  // of the size of a tick
  std::string failure{};           // of a program; the lists are then incomplete
};

PdfLosses FindPdfLosses(const std::string& bytes, size_t pages, const ProgramLimits& limits);

}  // namespace decentd
