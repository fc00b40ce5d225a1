// Models read what Word, Excel and PowerPoint show. Each file has "secret" in one hidden place.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/questions/documents/office/office.h"
#include "node/questions/documents/office/package.h"

namespace decentd {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using NamedParts = std::map<std::string, std::string>;

constexpr char kLeftOut[] = "[Hidden parts of this file are left out.]\n";

// The main part and the part "inner" link to all others. A name is also the id and the kind.
std::string OfficeFile(const std::string& main, NamedParts parts) {
  std::string links = R"(<Relationship Id="web" Type="/hyperlink" Target="https://secret"/>)";
  const auto link = [](const std::string& name, const std::string& kind) {
    return Concat(R"(<Relationship Id=")", name, R"(" Type="/)", kind, R"(" Target=")", name,
                  R"("/>)");
  };
  for (const auto& [name, text] : parts) links += link(name, name);
  links = Concat("<r>", links, "</r>");
  const auto part = [&](const char* name) -> office::NewPart { return {name, parts[name]}; };
  const std::string start = Concat("<r>", link("main", "officeDocument"), "</r>");
  return office::Packed({{"_rels/.rels", start},
                         {"_rels/main.rels", links},
                         {"_rels/inner.rels", links},
                         {"main", main},
                         part("inner"),
                         part("other"),
                         part("styles"),
                         part("settings"),
                         part("header"),
                         part("footnotes"),
                         part("comments"),
                         part("drawing"),
                         part("diagramData"),
                         part("numbering")});
}

std::string TextOfFile(const std::string& file) {
  const absl::StatusOr<Document> read = ReadOffice(file);
  return read.ok() ? read->content : read.status().ToString();
}

void ExpectLeftOut(const std::string& file) {
  const absl::StatusOr<Document> read = ReadOffice(file);
  ASSERT_TRUE(read.ok()) << read.status();
  EXPECT_THAT(read->content, Not(HasSubstr("secret")));
  EXPECT_THAT(read->content, HasSubstr("shown"));
  EXPECT_THAT(read->content, testing::EndsWith(kLeftOut));
  EXPECT_THAT(read->warnings, testing::Contains(testing::Field(&DocumentWarning::code,
                                                               testing::StrEq("hidden_content"))));
}

std::string RunOf(const std::string& text, const std::string& properties = "") {
  return Concat("<r><rPr>", properties, "</rPr><t>", text, "</t></r>");
}

std::string ParagraphOf(const std::string& content, const std::string& properties = "") {
  return Concat("<p><pPr>", properties, "</pPr>", content, "</p>");
}

std::string WordFile(const std::string& body, const NamedParts& parts = {}) {
  const std::string shown = ParagraphOf(RunOf("shown", R"(<vanish w:val="0"/>)"));
  return OfficeFile(Concat("<document>", shown, body, "</document>"), parts);
}

std::string StyleOf(const std::string& attributes, const std::string& content) {
  return Concat(R"(<s><style w:styleId="a" )", attributes, ">", content, "</style></s>");
}

struct HidingCase {
  std::string xml;
  NamedParts parts{};
};

TEST(HiddenParts, WordHidesThemInEachWay) {
  const std::string run = RunOf("secret"), hidden = RunOf("secret", "<vanish/>");
  const std::string text = ParagraphOf(run), vanish = "<rPr><vanish/></rPr>";
  const std::string box = Concat("<txbxContent>", text, "</txbxContent>");
  const std::string table =
      Concat(R"(<tbl><tblPr><tblStyle w:val="a"/><tblLook w:val="0020"/></tblPr><tr><tc>)", text,
             "</tc></tr></tbl>");
  const auto field = [](const char* type) {
    return Concat(R"(<r><fldChar w:fldCharType=")", type, R"("/></r>)");
  };
  const HidingCase cases[] = {
      {ParagraphOf(hidden)},
      {ParagraphOf(RunOf("secret", "<specVanish/>"))},
      {ParagraphOf("<ins>" + hidden + "</ins>")},
      {ParagraphOf("<r><rPr/>" + vanish + "<t>secret</t></r>")},
      {ParagraphOf(R"(<phant><phantPr><show m:val="0"/></phantPr>)" + run + "</phant>")},
      {ParagraphOf(R"(<hyperlink r:id="web">)" + hidden + "</hyperlink>")},
      {ParagraphOf(R"(<fldSimple w:instr="HYPERLINK secret">)" + hidden + "</fldSimple>")},
      {ParagraphOf(field("begin") + "<instrText>HYPERLINK secret</instrText>" + hidden +
                   field("end"))},
      {ParagraphOf(RunOf("secret", R"(<rStyle w:val="a"/>)")), {{"styles", StyleOf("", vanish)}}},
      {ParagraphOf(run, R"(<pStyle w:val="a"/>)"), {{"styles", StyleOf("", vanish)}}},
      {text, {{"styles", StyleOf(R"(w:type="paragraph" w:default="1")", vanish)}}},
      {text, {{"styles", StyleOf(R"(w:type="character" w:default="1")", vanish)}}},
      {text,
       {{"styles", "<s><docDefaults><rPrDefault>" + vanish + "</rPrDefault></docDefaults></s>"}}},
      {table, {{"styles", StyleOf("", vanish)}}},
      {table,
       {{"styles", StyleOf("", R"(<tblStylePr w:type="firstRow">)" + vanish + "</tblStylePr>")}}},
      {"<tbl><tr><trPr><hidden/></trPr><tc>" + text + "</tc></tr></tbl>"},
      {"<tbl><tr><tc><tcPr><vMerge/></tcPr>" + text + "</tc></tr></tbl>"},
      {ParagraphOf(R"(<anchor><docPr hidden="1"/>)" + box + "</anchor>")},
      {ParagraphOf(R"(<wsp><cNvPr hidden="true"/>)" + box + "</wsp>")},
      {ParagraphOf(R"(<shape style="width:1pt;visibility:hidden">)" + box + "</shape>")},
      {R"(<AlternateContent><Choice><inline><docPr hidden="1"/>)" + box +
       "</inline></Choice><Fallback>" + box + "</Fallback></AlternateContent>"},
      {ParagraphOf(R"(<inline><docPr hidden="1"/><relIds r:dm="diagramData"/></inline>)"),
       {{"diagramData", "<d>" + text + "</d>"}}},
      {ParagraphOf("<r>" + vanish + R"(<footnoteReference w:id="2"/></r>)"),
       {{"footnotes", R"(<n><footnote w:id="2">)" + text + "</footnote></n>"}}},
      {R"(<sectPr><headerReference w:type="first" r:id="header"/></sectPr>)",
       {{"header", "<h>" + text + "</h>"}}},
      {R"(<sectPr><headerReference w:type="even" r:id="header"/><titlePg/></sectPr>)",
       {{"header", "<h>" + text + "</h>"}}},
  };
  for (const auto& [xml, parts] : cases) {
    SCOPED_TRACE(xml);
    ExpectLeftOut(WordFile(xml, parts));
  }
}

TEST(HiddenParts, WordShowsSimilarText) {
  const std::string run = RunOf("kept"), text = ParagraphOf(run), vanish = "<rPr><vanish/></rPr>";
  const NamedParts header = {{"header", "<h>" + text + "</h>"},
                             {"settings", "<s><evenAndOddHeaders/></s>"}};
  const HidingCase cases[] = {
      {ParagraphOf(RunOf("kept", R"(<webHidden/><specVanish w:val="0"/>)"))},
      {ParagraphOf(run, vanish)},
      {ParagraphOf(RunOf(" ", "<vanish/>") + run)},
      {ParagraphOf(run, R"(<pStyle w:val="a"/>)"), {{"styles", StyleOf("", "<hidden/>")}}},
      // Two styles that hide reverse each other.
      {ParagraphOf(RunOf("kept", R"(<rStyle w:val="a"/>)"), R"(<pStyle w:val="a"/>)"),
       {{"styles", StyleOf("", vanish)}}},
      {R"(<tbl><tblPr><tblStyle w:val="a"/></tblPr><tr><tc>)" + text + "</tc></tr></tbl>",
       {{"styles", StyleOf("", R"(<tblStylePr w:type="firstRow">)" + vanish + "</tblStylePr>")}}},
      {R"(<tbl><tr><tc><tcPr><vMerge w:val="restart"/></tcPr>)" + text + "</tc></tr></tbl>"},
      {"", {{"comments", "<c><comment>" + text + "</comment></c>"}}},
      {ParagraphOf("<del>" + run + "</del>")},
      {R"(<sectPr><headerReference w:type="even" r:id="header"/></sectPr>)", header},
      // A section inherits the header.
      {ParagraphOf("", R"(<sectPr><headerReference w:type="first" r:id="header"/></sectPr>)") +
           "<sectPr><titlePg/></sectPr>",
       header},
  };
  for (const auto& [xml, parts] : cases) {
    EXPECT_THAT(TextOfFile(WordFile(xml, parts)),
                testing::AllOf(HasSubstr("kept"), Not(HasSubstr(kLeftOut))))
        << xml;
  }
}

TEST(HiddenParts, AHiddenClauseHasNoNumber) {
  const std::string item = R"(<numPr><numId w:val="1"/></numPr>)";
  const NamedParts list = {{"numbering", R"(<n><num w:numId="1"><lvl w:ilvl="0"><start w:val="1"/>)"
                                         R"(<lvlText w:val="%1."/></lvl></num></n>)"}};
  const std::string body =
      ParagraphOf(RunOf("secret", "<vanish/>"), item + "<rPr><vanish/></rPr>") +
      ParagraphOf(RunOf("Rent"), item);
  EXPECT_EQ(TextOfFile(WordFile(body, list)), Concat("shown\n1. Rent\n", kLeftOut));
}

TEST(HiddenParts, PowerPointHidesThemInEachWay) {
  const std::string text = ParagraphOf(RunOf("secret")), hides = R"(<cNvPr hidden="1"/>)";
  const auto slides = [](const std::string& shapes, NamedParts parts = {}) {
    parts["inner"] = Concat("<sld>", ParagraphOf(RunOf("shown")), shapes, "</sld>");
    parts.emplace("other", "<sld/>");
    return OfficeFile(R"(<presentation><sldId r:id="other"/><sldId r:id="inner"/></presentation>)",
                      parts);
  };
  const HidingCase cases[] = {
      {"", {{"other", R"(<sld show="0">)" + text + "</sld>"}}},
      {"", {{"other", R"(<sld show="false">)" + text + "</sld>"}}},
      {"<sp><nvSpPr>" + hides + "</nvSpPr>" + text + "</sp>"},
      {"<grpSp><nvGrpSpPr>" + hides + "</nvGrpSpPr><sp>" + text + "</sp></grpSp>"},
      {R"(<graphicFrame><tbl><tr><tc hMerge="1">)" + text + "</tc></tr></tbl></graphicFrame>"},
      {"<graphicFrame><nvGraphicFramePr>" + hides +
           R"(</nvGraphicFramePr><relIds r:dm="diagramData"/></graphicFrame>)",
       {{"diagramData", "<d>" + text + "</d>"}}},
  };
  for (const auto& [xml, parts] : cases) {
    SCOPED_TRACE(xml);
    ExpectLeftOut(slides(xml, parts));
    EXPECT_THAT(TextOfFile(slides(xml, parts)), HasSubstr("[Slide 2]"));
  }
}

std::string CellOf(const std::string& text, const std::string& attributes = "") {
  return Concat("<c ", attributes, "><is><t>", text, "</t></is></c>");
}

std::string ExcelFile(const std::string& sheet, NamedParts parts = {},
                      const std::string& more = "") {
  parts["inner"] = Concat("<worksheet>", sheet, "</worksheet>");
  return OfficeFile(Concat(R"(<workbook><sheet name="A" r:id="inner"/>)", more, "</workbook>"),
                    parts);
}

TEST(HiddenParts, ExcelHidesThemInEachWay) {
  const std::string shown = CellOf("shown"), secret = CellOf("secret");
  const std::string first = "<row>" + shown + "</row>", both = "<row>" + shown + secret + "</row>";
  const std::string empty_hidden = first + R"(<row hidden="1"/>)";
  const std::string shape = "<sp>" + ParagraphOf(RunOf("secret")) + "</sp>";
  const auto format = [](const std::string& code) {
    return NamedParts{
        {"styles", Concat(R"(<s><numFmts><numFmt numFmtId="200" formatCode=")", code,
                          R"("/></numFmts><cellXfs><xf/><xf numFmtId="200"/>)", "</cellXfs></s>")}};
  };
  const HidingCase cases[] = {
      {first + R"(<row hidden="true">)" + secret + "</row>"},
      {first + R"(<row ht="0.0">)" + secret + "</row>"},
      {R"(<cols><col min="2" max="9" hidden="1"/></cols>)" + both},
      {R"(<cols><col min="2" max="2" width="0.00"/></cols>)" + both},
      {R"(<sheetFormatPr defaultColWidth="0"/><cols><col min="1" max="1" width="9"/></cols>)" +
       both},
      {both + R"(<mergeCell ref="A1:B1"/>)"},
      {first + R"(<row hidden="1">)" + secret + R"(</row><mergeCell ref="A2:B2"/>)"},
      {"<row>" + shown + CellOf("secret", R"(s="1")") + "</row>", format(";;;")},
      {"<row>" + shown + CellOf("secret", R"(s="1")") + "</row>", format("0;0;0;**")},
      {"<row>" + shown + R"(<c s="1"><v>7</v></c></row>)", format(";;")},
      {empty_hidden + R"(<hyperlink ref="A2" r:id="web"/>)"},
      {empty_hidden,
       {{"comments", R"(<c><comment ref="A2"><text><t>secret</t></text></comment></c>)"}}},
      {empty_hidden,
       {{"drawing", "<d><twoCellAnchor><from><row>1</row></from><to><row>2</row></to>" + shape +
                        "</twoCellAnchor></d>"}}},
      {first,
       {{"drawing", R"(<d><twoCellAnchor><grpSp><nvGrpSpPr><cNvPr hidden="1"/></nvGrpSpPr>)" +
                        shape + "</grpSp></twoCellAnchor></d>"}}},
  };
  for (const auto& [xml, parts] : cases) {
    SCOPED_TRACE(xml);
    ExpectLeftOut(ExcelFile(xml, parts));
  }
  for (const char* state : {"hidden", "veryHidden"}) {
    ExpectLeftOut(ExcelFile(first, {{"other", "<w>" + both + "</w>"}},
                            Concat(R"(<sheet name="secret" r:id="other" state=")", state, "\"/>")));
  }
  const std::string with_text = "<row>" + CellOf("kept", R"(s="1")") + "</row>";
  for (const char* code : {";;;@", ";;", "0;0;0;General"}) {
    EXPECT_EQ(TextOfFile(ExcelFile(with_text, format(code))), "[Sheet \"A\"]\n1 | kept |\n")
        << code;
  }
}

TEST(HiddenParts, AMergedRangeShowsItsTextWhileAnyOfItsCellsIsShown) {
  const std::string sheet = R"(<row hidden="1">)" + CellOf("Berlin") + "</row><row><c/>" +
                            CellOf("5") + R"(</row><mergeCell ref="A1:A2"/>)";
  EXPECT_EQ(TextOfFile(ExcelFile(sheet)), "[Sheet \"A\"]\n2 | Berlin | 5 |\n");
}

TEST(HiddenParts, AQuestionHasExactlyTheShownCellsAndATableHasAll) {
  constexpr int kSide = 5;
  std::mt19937 random(3);
  for (int seed = 0; seed < 40; ++seed) {
    const auto rows = random() % 32, columns = random() % 32;  // bits of the hidden ones
    std::string sheet = "<cols>";
    for (int i = 0; i < kSide; ++i) {
      Append(sheet, "<col min=\"", i + 1, "\" max=\"", i + 1, "\" hidden=\"", columns >> i & 1,
             "\"/>");
    }
    sheet += "</cols>";
    for (int row = 0; row < kSide; ++row) {
      Append(sheet, "<row hidden=\"", rows >> row & 1, "\">");
      for (int column = 0; column < kSide; ++column) sheet += CellOf(Concat("x", row, column));
      sheet += "</row>";
    }
    const std::string text = TextOfFile(ExcelFile(sheet));
    const std::string table = ReadSheet(ExcelFile(sheet), "").value().content;
    for (int cell = 0; cell < kSide * kSide; ++cell) {
      const int row = cell / kSide, column = cell % kSide;
      const bool is_hidden = ((rows >> row | columns >> column) & 1) != 0;
      EXPECT_NE(ContainsAny(text, {Concat("x", row, column)}), is_hidden) << seed;
      EXPECT_THAT(table, HasSubstr(Concat("x", row, column)));
    }
  }
}

TEST(HiddenParts, AFileWithOnlyHiddenTextIsAnError) {
  const auto read = ReadOffice(ExcelFile(R"(<row hidden="1">)" + CellOf("secret") + "</row>"));
  EXPECT_STREQ(DocumentErrorCode(read.status()), "file_without_text");
}

}  // namespace
}  // namespace decentd
