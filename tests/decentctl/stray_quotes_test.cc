#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iostream>
#include <random>

#include "node/base/text/text.h"
#include "tools/decentctl/tables/rows.h"

namespace decentd::evaluation {
namespace {

using Table = std::vector<std::vector<std::string>>;

Rows RowsOfText(std::string text, bool quotes = true) {
  return Rows({.text = std::move(text), .quotes = quotes}, {},
              [](const auto& names) { return names.size() > 1 && names[0] == "c0"; });
}

std::string SomeWords(std::mt19937& lot) {
  constexpr const char* kWords[] = {"it", "fails", "again", "Größe", "17", "thanks", "日本"};
  std::string text = kWords[lot() % 7];
  for (size_t more = lot() % 4; more > 0; --more) Append(text, " ", kWords[lot() % 7]);
  return text;
}

// The first row is the header.
Table TableOfWords(size_t rows, size_t columns, std::mt19937& lot) {
  Table table(rows + 1);
  for (size_t column = 0; column < columns; ++column) {
    table[0].push_back(Concat("c", column));
    for (size_t row = 1; row <= rows; ++row) table[row].push_back(SomeWords(lot));
  }
  return table;
}

std::string TextOfTable(const Table& table, const std::string& separator) {
  std::string text;
  for (const auto& row : table) Append(text, Join(row, separator), "\r\n");
  return text;
}

TEST(StrayQuotes, NeverJoinRowsInSilence) {
  std::mt19937 lot(1);
  for (int i = 0; i < 600; ++i) {
    const size_t columns = 2 + lot() % 4, first = 1 + lot() % 5, last = first + 1 + lot() % 5;
    Table table = TableOfWords(10, columns, lot);
    table[first][lot() % columns].insert(0, "\"");
    table[last][lot() % columns] += '"';
    const std::string text = TextOfTable(table, {",;\t|"[i % 4]});
    ASSERT_THAT(RowsOfText(text).ambiguity(),
                testing::ContainsRegex(Concat(" ", first + 1, " .* ", last + 1, " ")))
        << text;
    const Rows plain = RowsOfText(text, /*quotes=*/false);
    ASSERT_EQ(plain.ambiguity(), "");
    ASSERT_EQ(plain.size(), 10u);
  }
}

TEST(StrayQuotes, AreFoundBesideQuotedCellsEmptyLinesAndShortRows) {
  for (const char* text : {"c0,c1,c2\n\"a, b\",1,\"c\n2,d\",\"e, f\"\n", "c0,c1\n1,\"a\n\n2,b\"\n",
                           "c0,c1,c2\n1,\"a,\n2,\"\",\n3,5\",\n",
                           "c0,c1,c2\n1,\"a\n2,b,c\n3,d\"\n4,e\n", "c0,c1,,\n1,\"a,,\n2,b\",,\n"}) {
    EXPECT_NE(RowsOfText(text).ambiguity(), "") << text;
  }
}

// An export of 20 rows. Each has a message of two to five lines, and each line has up to two
// commas.
std::string ExportOfMessages(size_t columns, const std::string& separator, bool quotes_all,
                             std::mt19937& lot) {
  Table table = TableOfWords(20, columns, lot);
  const size_t place = 1 + lot() % (columns - 1);
  for (size_t row = 1; row < table.size(); ++row) {
    std::vector<std::string> lines(2 + lot() % 4);
    for (std::string& line : lines) {
      line = SomeWords(lot);
      for (int i = 0; i < 2; ++i) Append(line, lot() % 4 == 0 ? ", " : " ", SomeWords(lot));
    }
    table[row][place] = Join(lines, "\n");
    for (size_t column = 0; column < columns; ++column) {
      if (quotes_all || column == place) table[row][column] = QuotedCsvCell(table[row][column]);
    }
  }
  return TextOfTable(table, separator);
}

TEST(StrayQuotes, CostHonestExportsOnlyWithCommasAndFewColumns) {
  constexpr int kFiles = 100;
  std::mt19937 lot(2);
  const auto refused = [&](size_t columns, const std::string& separator, bool quotes_all) {
    int count = 0;
    for (int i = 0; i < kFiles; ++i) {
      const Rows rows = RowsOfText(ExportOfMessages(columns, separator, quotes_all, lot));
      EXPECT_EQ(rows.size(), 20u);
      count += !rows.ambiguity().empty();
    }
    return count;
  };
  for (const size_t columns : {2, 3, 5}) {
    EXPECT_EQ(refused(columns, "\t", false) + refused(columns, ";", false), 0);
    EXPECT_EQ(refused(columns, ",", true), 0);
  }
  // With few columns, a comma in a sentence often completes a row.
  const int of_two = refused(2, ",", false), of_three = refused(3, ",", false);
  const int of_five = refused(5, ",", false);
  std::cout << "Refused of " << kFiles << " files with 2, 3 and 5 columns: " << of_two << ", "
            << of_three << ", " << of_five << "\n";
  EXPECT_LE(of_three, kFiles / 2);
  EXPECT_LE(of_five, kFiles / 20);
}

}  // namespace
}  // namespace decentd::evaluation
