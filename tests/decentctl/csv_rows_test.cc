// CSV gives the rows of RFC 4180, whatever its cells contain.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "node/base/text/text.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

using Table = std::vector<std::vector<std::string>>;

Rows RowsOfText(std::string text, bool quotes = true) {
  return Rows({.text = std::move(text), .quotes = quotes}, {},
              [](const auto& names) { return !names.empty() && names[0] == "c0"; });
}

// Each cell has a letter, because blank rows are left out.
Table RandomTable(size_t columns, std::mt19937& lot) {
  constexpr const char* kPieces[] = {",", ";", "\t", "|", "\n", "\"", " ", "Größe", "17", "#"};
  Table table(1 + lot() % 6, std::vector<std::string>(columns));
  for (auto& row : table) {
    for (std::string& cell : row) {
      const size_t pieces = lot() % 6, letter = lot() % (pieces + 1);
      for (size_t i = 0; i <= pieces; ++i) cell += i == letter ? "x" : kPieces[lot() % 10];
    }
  }
  return table;
}

std::string TextOfTable(const Table& table, char separator, bool quotes_all) {
  const std::string special{separator, '"', '\n'};
  std::vector<std::string> names;
  for (size_t i = 0; i < table[0].size(); ++i) names.push_back(Concat("c", i));
  std::string text = Join(names, special.substr(0, 1)) + "\r\n";
  for (std::vector<std::string> row : table) {
    for (std::string& cell : row) {
      if (quotes_all || cell.find_first_of(special) != cell.npos) cell = QuotedCsvCell(cell);
    }
    Append(text, Join(row, special.substr(0, 1)), "\r\n");
  }
  return text;
}

TEST(CsvRows, EachValidFileGivesItsOwnRows) {
  std::mt19937 lot(1);
  for (int i = 0; i < 3000; ++i) {
    const Table table = RandomTable(1 + lot() % 4, lot);
    const std::string text = TextOfTable(table, ",;\t|"[i % 4], lot() % 4 == 0);
    const Rows rows = RowsOfText(text);
    ASSERT_EQ(rows.size(), table.size()) << text;
    for (size_t row = 0; row < table.size(); ++row) {
      ASSERT_EQ(rows.At(row).problem, "") << text;
      ASSERT_EQ(rows.ExactCells(row), table[row]) << text;
    }
  }
}

TEST(CsvRows, OneNoticeNamesTheRowsOfSeveralLines) {
  const std::string text = "c0,c1\n1,a\n2,\"b\n3,c\n4,d\"\n5,\"e\n\"\n6,\"\nf\"\n";
  EXPECT_THAT(RowsOfText(text).warnings(),
              testing::ElementsAre(testing::MatchesRegex(".* 3 to 5 .* 2 more .*")));
  const Rows plain = RowsOfText(text, /*quotes=*/false);
  EXPECT_EQ(plain.size(), 8u);
  EXPECT_THAT(plain.warnings(), testing::IsEmpty());
}

}  // namespace
}  // namespace decentd::evaluation
