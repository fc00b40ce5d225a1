// Diffs, the places in them, and a judge that has read only a part.
#include <gtest/gtest.h>

#include <random>
#include <string>
#include <utility>

#include "node/base/text/text.h"
#include "node/core/review.h"
#include "node/llm/review/material.h"
#include "node/llm/review/review_sheet.h"

namespace decentd::llm {
namespace {

constexpr char kTwoFiles[] =
    "Please check:\n--- a/src/a.sql\n+++ b/src/a.sql\n@@ -7,4 +7,3 @@ f\n one\n--- a comment\n"
    "+++ counter\n\n-\tlast  line\n\\ No newline at end of file\n"
    "diff --git a/b b/b\ndeleted file mode 100644\n--- a/b\n+++ /dev/null\n@@ -1,2 +0,0 "
    "@@\n-x\n-y\n";

TEST(Diff, NamesTheFileInEachFormOfHeader) {
  for (const auto& [header, path] :
       {std::pair("diff --git a/x b/y b/x b/y\nold mode 1\nnew mode 2\n", "x b/y"),
        {"diff --git a/x a/x\n--- /dev/null\n+++ a/x\n", "a/x"},
        {"diff --git i/x w/x\r\n--- i/x\r\n+++ w/x\r\n", "x"},
        {"diff --git \"a/\\303\\274\" \"b/\\303\\274\"\nBinary files a and b differ\n", "ü"},
        {"diff --git a/x b/c/long name\nrename from x\nrename to c/long name\n", "c/long name"},
        {"diff --git a/old b/new.c\n--- a/old\n+++ b/new.c\n", "new.c"},
        {"--- x.orig\t2026-01-01\n+++ x\t2026-01-02\n", "x"}}) {
    const Diff diff = ParseDiff(header);
    ASSERT_EQ(diff.files.size(), 1u) << header;
    EXPECT_EQ(diff.files[0].path, path);
  }
}

TEST(Diff, EachPieceKeepsItsNumbers) {
  const Diff diff = ParseDiff(kTwoFiles);
  ASSERT_EQ(diff.damaged_line, 0u);
  const DiffFile& file = diff.files.at(1);
  ASSERT_EQ(file.lines.size(), 6u);
  for (size_t first = 1; first < 6; ++first) {
    for (size_t last = first; last < 6; ++last) {
      const Diff piece = ParseDiff(WriteDiff(file, {&file.lines[first], last + 1 - first}));
      EXPECT_EQ(piece.damaged_line, 0u);
      EXPECT_EQ(piece.files.at(0).lines.back().number, file.lines[last].number);
      EXPECT_EQ(piece.files.at(0).lines.back().old_number, file.lines[last].old_number);
    }
  }
}

TEST(Material, FindsThePlaceThatAModelMeans) {
  const Material material(kTwoFiles);
  const auto at = [&](const FindingPlace& meant) {
    const FindingPlace place = material.Locate(meant);
    return Concat(place.file, ":", place.line, ":", place.quote);
  };
  EXPECT_EQ(at({"b/src/a.sql", 8}), "src/a.sql:8:++ counter");
  EXPECT_EQ(at({"a.sql", 99, "last line"}), "src/a.sql:9:last line");
  EXPECT_EQ(at({"b", 2}), "b:2:y");
  EXPECT_EQ(at({"", 0, "check"}), ":1:check");
  EXPECT_EQ(at({"src/a.sql", 99}), ":0:");
  EXPECT_EQ(at({"../other", 7, "one"}), ":0:");
  EXPECT_FALSE(material.Has({"src/a.sql", 7, "counter"}));
}

TEST(Material, TheQuotationDecidesAndAnAttachmentHasItsOwnLines) {
  const Material material(
      Concat("Look:\n\nFile \"db.py\":\n````\n```\nx = 1\n\nmax = 10\n````\n", kTwoFiles));
  for (const FindingPlace& meant : {FindingPlace{"db.py", 2, "x = 1"},
                                    {"db.py", 5, "x = 1"},
                                    {"src/a.sql", 7, "x = 1"},
                                    {"b", 1, "2| x = 1"}}) {
    const FindingPlace place = material.Locate(meant);
    EXPECT_EQ(Concat(place.file, ":", place.line), "db.py:2") << meant.file << meant.line;
    EXPECT_TRUE(material.Has(place));
  }
}

TEST(Material, APlaceNeedsItsQuotationInAnyForm) {
  const Material material(
      "--- a/db.py\n+++ b/db.py\n@@ -0,0 +1,3 @@\n+import os\n+run(\"SELECT a < %s\" % name)\n"
      "+return rows\n");
  for (const char* quote :
       {"+run(\"SELECT a < %s\" % name)", "2: run('SELECT a < %s' % name)",
        "`run(\"SELECT a<%s\"%name)`", "db.py:2 run(\\\"SELECT a &lt; %s\\\" % name)",
        "run(\u201cSELECT ...\u201d % name)", "```python\nrun(\"SELECT a < %s\" % name)\n```",
        "run('SELECT a < %s' % name)  # unsafe",
        "+ run(\"SELECT a < %s\" % name)\n+ return rows"}) {
    const FindingPlace place = material.Locate({"db.py", 1, quote});
    EXPECT_EQ(place.line, 2u) << quote;
    EXPECT_TRUE(material.Has(place)) << quote;
  }
  EXPECT_EQ(material.Locate({"db.py", 1, "cursor.execute(query)"}).line, 0u);
}

TEST(Material, JudgesAcceptEachLocatedPlaceInDamagedDiffs) {
  std::mt19937 lot(64);
  int placed = 0;
  for (int i = 0; i < 5000; ++i) {
    std::string text = kTwoFiles;
    for (int edits = lot() % 4; edits > 0; --edits) {
      text.replace(lot() % text.size(), lot() % 5, text.substr(lot() % text.size(), lot() % 12));
    }
    const Material material(text);
    const FindingPlace place =
        material.Locate({lot() % 2 ? "a.sql" : "b", static_cast<uint32_t>(lot() % 11),
                         text.substr(lot() % text.size(), lot() % 6)});
    placed += place.line > 0;
    ASSERT_TRUE(material.Has(place)) << text << place.line << place.quote;
  }
  EXPECT_GT(placed, 1000);
}

TEST(ReviewSheet, AJudgeRefutesNothingThatItReadInParts) {
  const auto asked = std::make_shared<Conversation>(Conversation{{{"user", kTwoFiles}}});
  const CandidateAnswer answer{{}, {}, "list", {}, {{Severity::kMajor, "fault", {"b", 3}}}};
  Findings scored{{Finding{ScoreRow{{0}}}}};
  for (const bool divided : {false, true}) {
    scored.divided = divided;
    const JudgeResult sheet = FillReviewSheet({{}, asked, {answer}, {"criterion"}}, scored);
    const SheetEntry& entry = std::get<Judgement>(sheet).entries.at(0);
    EXPECT_EQ(entry.partial, divided);
    EXPECT_EQ(entry.findings.at(0).points > kMaxRefutingPoints, divided);
    EXPECT_TRUE(entry.findings.at(0).misplaced);
  }
}

}  // namespace
}  // namespace decentd::llm
