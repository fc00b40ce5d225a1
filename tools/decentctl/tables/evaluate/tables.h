// The tables that the terminal and the page both show. Pure.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/tables/evaluate/summary.h"

namespace decentd::evaluation {

struct Table {
  struct Line {
    std::vector<std::string> cells;
    Estimate bar{};  // for the chart
  };
  std::string title, explanation;
  std::vector<std::string> columns;
  std::vector<Line> lines{};
  std::string mark_name{};  // of the chart's reference line; empty if the table has no chart
  double mark = 0;
  bool brief = false;  // the report shows its first columns also without --details
};

std::string Headline(const Results& results, const std::string& spent);
std::vector<Table> TablesOf(const Results& results);  // only those with lines

}  // namespace decentd::evaluation
