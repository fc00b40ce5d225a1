#include <gtest/gtest.h>

#include <cmath>
#include <random>

#include "node/base/json/labels.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/questions/documents/csv.h"
#include "node/questions/documents/office/column_type.h"
#include "node/questions/documents/office/number_format.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/workbook_writer.h"

namespace decentd {
namespace {

using Texts = std::vector<std::string>;

std::string Mixture(std::mt19937& random, const Texts& pieces, size_t max_count) {
  std::string text;
  for (size_t left = 1 + random() % max_count; left > 0; --left)
    text += pieces[random() % pieces.size()];
  return text;
}

TEST(NumberFormat, ShowsWhatAPersonSees) {
  const char* cases[][3] = {{"", "0.30000000000000004", "0.3"},
                            {"", "4.006381333931E+12", "4006381333931"},
                            {"@", "12345678901234567890", "12345678901234567890"},
                            {"00000", "1067", "01067"},
                            {"0.00", "1.005", "1.01"},
                            {"0.00", "-0.001", "0.00"},
                            {"0.0%", "0.256", "25.6%"},
                            {"#,##0.00\\ [$€-407]", "-1234.5", "-1,234.50 €"},
                            {"#,##0_);[Red](#,##0)", "-1234", "(1,234)"},
                            {"0;-0;\"none\";@", "0", "none"},
                            {"0.0,,\" M\"", "2500000", "2.5 M"},
                            {"[<=9999999]###-####;(###) ###-####", "2025550123", "(202) 555-0123"},
                            {"0.00E+00", "99999", "1.00E+05"},
                            {"# ?/?", "1.75", "1 3/4"},
                            {"yyyy-mm-dd", "59", "1900-02-28"},
                            {"yyyy\"年\"m\"月\"d\"日\";@", "45000", "2023年3月15日"},
                            {"h:mm AM/PM", "0.54166666666", "1:00 PM"},
                            {"[h]:mm", "1.5", "36:00"},
                            {"mm:ss.0", "0.001", "01:26.4"}};
  for (const auto& [code, stored, shown] : cases)
    EXPECT_EQ(office::NumberFormat(code).Show(stored), shown) << code;
}

TEST(NumberFormat, KeepsTheValueAndSurvivesAnyCode) {
  std::mt19937 random(1);
  const Texts pieces = {"0", "#", "?",   ".",    ",", ";", "/", "%",  "E+", "\"", "\\",
                        "[", "]", "[h]", "[<1]", "m", "s", "y", "年", "@",  "9"};
  for (int i = 0; i < 3000; ++i) {
    const double value = std::ldexp(static_cast<int>(random()), -static_cast<int>(random() % 50));
    std::string shown = office::NumberFormat("#,##0.000").Show(Concat(value));
    std::erase(shown, ',');
    EXPECT_NEAR(std::stod(shown), value, 0.00051);
    const std::string code = Mixture(random, pieces, 8);
    EXPECT_TRUE(IsValidUtf8(office::NumberFormat(code).Show(Concat(value)))) << code;
  }
}

TEST(Workbook, RandomCellsReturnUnchanged) {
  std::mt19937 random(2);
  const Texts pieces = {"0", "12", ".",   "-",    "=",      " ", "\n",   "\r", "\"",
                        ",", "&",  "<r>", "</r>", "_x0041", "_", "\x01", "é",  "😀"};
  std::vector<Texts> rows(1500);
  for (Texts& row : rows) row = {Mixture(random, pieces, 3), "", Mixture(random, pieces, 8)};
  const auto cells_of = [&](size_t row) {
    office::SheetRow cells;
    for (const std::string& text : rows[row]) {
      office::ColumnType type;
      type.Observe(text);
      cells.push_back(type.CellOf(text));
    }
    return cells;
  };
  const auto file = office::WriteWorkbook(
      {cells_of(0), rows.size() - 1, [&](size_t row) { return cells_of(row + 1); }});
  const auto read = ReadSheet(file.value().content, "");
  ASSERT_TRUE(read.ok()) << read.status();
  TextCursor in{read->content};
  for (const Texts& row : rows) ASSERT_EQ(CsvRecord(in, {.trim = false}), row);
}

TEST(Workbook, ALongCellIsCutWithAWarning) {
  const auto file =
      office::WriteWorkbook({.header = {office::TextCell(std::string(32'766, 'a') + "😀")}});
  EXPECT_EQ(file.value().warnings.size(), 1u);
  EXPECT_EQ(ReadSheet(file->content, "")->content, QuotedCsvCell(std::string(32'766, 'a')) + "\n");
}

TEST(ColumnType, OneDoubtfulCellKeepsAllAsText) {
  const std::map<Texts, bool> converts = {{{"1", "", "-20"}, true},
                                          {{"1.0", "2.25"}, true},
                                          {{"1.10", "2", "3.55"}, true},
                                          {{"1,200", "1,200.50"}, true},
                                          {{"2024-02-01", "01.02.2024"}, true},
                                          {{"1", "007"}, false},
                                          {{"1.9", "1.10"}, false},
                                          {{"1,200", "5"}, false},
                                          {{"1", "n/a"}, false},
                                          {{"1", "1E5"}, false},
                                          {{"1", "123456789012"}, false},
                                          {{"2024-02-01", "2024-02-30"}, false},
                                          {{"2024-02-01", "5"}, false}};
  for (const auto& [cells, expected] : converts) {
    office::ColumnType type;
    for (const std::string& cell : cells) type.Observe(cell);
    EXPECT_EQ(type.CellOf(cells[0]).type == office::SheetCell::Type::kNumber, expected)
        << cells.back();
  }
}

nlohmann::json SchemaOf(const std::string& answer) {
  return ParseJson<nlohmann::json>(Concat(
      R"({"properties": {"answer": )", answer,
      R"(}, "$defs": {"l": {"enum": ["bug", "no bug", "Ärger", "1", "-1", "C", "C++", "us", "US"]}}})"));
}

TEST(Labels, AReplyMustNameExactlyOne) {
  const nlohmann::json schema = SchemaOf(R"({"$ref": "#/$defs/l"})");
  const std::map<std::string, Texts> replies = {
      {"bug",
       {"Bug.", "“BUG”", "```\nbug\n```", "<answer>bug</answer>", "**Answer:** bug",
        "{answer: 'Bug'}", R"(["bug"])", R"({"Answer": "bug", "why": "no bug"})",
        "```json\n{answer: bug}\n```"}},
      {"1", {"1.0", R"({"answer": 1.00})"}},
      {"no bug", {"No_Bug", "Answer: no bug"}},
      {"Ärger", {"ÄRGER!", "a\u0308rger"}},
      {"-1", {"-1", R"({"answer": -1})"}},
      {"C++", {"c++"}},
      {"US", {"US"}},
      {"",
       {"not bug",
        "Bug - No",
        "bug (false)",
        "bug\n\nis wrong",
        "Ei: bug",
        "~~bug~~",
        "<not>bug</not>",
        "10",
        R"({"answer": "bug", "answer": "C"})",
        "Not: bug",
        "bug?",
        "bugs",
        "bug or Ärger",
        "bug, Ärger",
        "bug\nNo, rather Ärger",
        "Us",
        "1.5",
        "C#",
        "I cannot tell if it is bug",
        "{}",
        "[]",
        R"(It says {"x": "bug"}, but)",
        "Unlikely: bug",
        "不是：bug",
        "It is surely not:\nbug",
        R"({"not": "bug"})",
        R"({"label": "spam", "score": 1})",
        "This is not a bug."}}};
  for (const auto& [label, texts] : replies) {
    for (const std::string& text : texts) {
      EXPECT_EQ(llm::LabelsAsJson(schema, text, false),
                label.empty() ? "" : Concat(R"({"answer":")", label, "\"}"))
          << text;
    }
  }
}

TEST(Labels, AnyFurtherWordPreventsALabel) {
  const nlohmann::json schema = SchemaOf(R"({"$ref": "#/$defs/l"})");
  const Texts signs = {" ", "\n", ": ", " - ", ". ", ",", "(", ")", "**", "\"", "[", "]", "{", "}"};
  std::mt19937 random(4);
  for (int i = 0; i < 1000; ++i) {
    const std::string word = Mixture(random, {"n", "o", "ы", "不"}, 4),
                      gap = Mixture(random, signs, 3);
    for (const std::string& reply : {Concat(word, gap, "Ärger"), Concat("Ärger", gap, word)}) {
      EXPECT_EQ(llm::LabelsAsJson(schema, reply, false), "") << reply;
    }
  }
}

TEST(Labels, AValueWithARivalIsInDoubt) {
  const nlohmann::json schema = SchemaOf(R"({"$ref": "#/$defs/l"})");
  const std::string value = R"({"answer": "bug"})";
  for (const char* rival : {R"({"answer": "C"})", "{answer: 'spam'}", "Ärger", R"({"ans)"}) {
    EXPECT_NE(llm::DoubtAboutLabel(schema, Concat(rival, ", not ", value)), llm::LabelDoubt::kNone)
        << rival;
    EXPECT_NE(llm::DoubtAboutLabel(schema, Concat(value, ", not ", rival)), llm::LabelDoubt::kNone)
        << rival;
    EXPECT_NE(llm::DoubtAboutLabel(schema, Concat(value, "\n\nWait: ", rival)),
              llm::LabelDoubt::kNone)
        << rival;
  }
  EXPECT_NE(llm::DoubtAboutLabel(schema, R"({"answer": "C", "answer": "bug"})"),
            llm::LabelDoubt::kNone);
  for (const std::string& reply :
       {value, "Sure: " + value, value + value, "No Ärger.\n" + value, value + "\nIt is a bug."}) {
    EXPECT_EQ(llm::DoubtAboutLabel(schema, reply), llm::LabelDoubt::kNone) << reply;
  }
}

TEST(Labels, AListKeepsTheSeparatorsInsideItsLabels) {
  const llm::Labels labels({"Food, drink", "Food", "Travel"});
  EXPECT_EQ(labels.Several("travel, food, drink; Food"), (Texts{"Travel", "Food, drink", "Food"}));
  EXPECT_EQ(labels.Several("Travel, drink"), std::nullopt);
}

TEST(Labels, OnlyASetLosesItsOrder) {
  const nlohmann::json schema = SchemaOf(R"({"items": {"$ref": "#/$defs/l"}})");
  const char* reply = R"({"n": 1.10, "answer": [1, "Bug", "1"]})";
  EXPECT_EQ(llm::WithExactLabels(schema, reply, false), R"({"n":1.10,"answer":["1","bug","1"]})");
  EXPECT_EQ(llm::WithExactLabels(schema, reply, true), R"({"n":1.10,"answer":["bug","1"]})");
}

}  // namespace
}  // namespace decentd
