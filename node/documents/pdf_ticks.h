// Finds the boxes and ticks of a flattened form, which are drawings like any other. Pure.
#pragma once

#include <cstddef>
#include <set>
#include <string_view>

namespace decentd {

// `postscript`: of pdftops, which writes each operator of a page on one line. Icons and parts of
// diagrams can have the same size, and count too.
std::set<size_t> PagesWithTicks(std::string_view postscript);

}  // namespace decentd
