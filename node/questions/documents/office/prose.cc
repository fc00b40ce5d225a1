#include "node/questions/documents/office/prose.h"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/questions/documents/office/list_numbers.h"
#include "node/questions/documents/office/symbol_fonts.h"

namespace decentd::office {
namespace {

constexpr size_t kMaxSpan = 64;
constexpr char kHasHiddenText[] = "has hidden text, which is read too";

std::string Marked(std::string_view mark, std::string_view text) {
  if (IsBlank(text)) return std::string(text);
  const bool is_block = text.ends_with('\n');
  return Concat("[", mark, ": ", is_block ? Trim(text) : text, is_block ? "]\n" : "]");
}

bool IsOn(const Element& property) {
  return property && property.Flag(":val", property.Flag("val", true));
}

std::string SymbolText(const Element& symbol) {
  const std::string& digits = symbol.Get(":char");
  unsigned position = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), position, 16);
  return SymbolAt(symbol.Get(":font"), position);
}

// The font of a run's Latin letters. Word's first entry that names one counts.
std::string LatinFont(const Element& properties) {
  for (const Element& entry : properties.children) {
    if (entry.name == "latin") return entry.Get("typeface");
    if (entry.name != "rFonts") continue;
    for (const char* name : {":asciiTheme", ":ascii"}) {
      if (!entry.Get(name).empty()) return entry.Get(name);
    }
  }
  return "";
}

// A slide's paragraph has its own bullet, and the usual ones add no meaning.
std::string SlideBullet(const Element& properties) {
  if (!properties["buChar"]) return "";
  const std::string bullet =
      BulletText(properties["buFont"].Get("typeface"), properties["buChar"].Get("char"));
  return bullet == "-" ? "" : bullet + " ";
}

std::string FormField(const Element& field) {
  if (const Element& box = field["checkBox"]) {
    return IsOn(box["checked"] ? box["checked"] : box["default"]) ? "☒" : "☐";
  }
  size_t chosen = field["ddList"]["result"].Number(":val");
  for (const Element& entry : field["ddList"].children) {
    if (entry.name == "listEntry" && chosen-- == 0) return entry.Get(":val");
  }
  return "";
}

// The instruction of a field, such as HYPERLINK "address" \l "anchor".
std::string FieldText(const std::string& instruction) {
  static const re2::RE2 link(
      R"re((?i)^\s*HYPERLINK\s+("[^"]+|[^\s"\\]+)"?(?:\s+\\l\s+"([^"]+))?)re");
  // These fields store no result. For example, EQ \x\to(x) draws a bar above x.
  static const re2::RE2 drawn(R"((?i)^\s*(?:EQ|SYMBOL)\s)");
  if (re2::RE2::PartialMatch(instruction, drawn)) return Marked("field", Trim(instruction));
  std::string address, anchor;
  if (!re2::RE2::PartialMatch(instruction, link, &address, &anchor)) return "";
  std::erase(address, '"');
  return Marked("link", Concat(address, anchor.empty() ? "" : "#", anchor));
}

// Word's named styles can hide or strike out text too, or turn it into symbols.
class RunStyles {
 public:
  void Read(Package& package, const Links& links) {
    package.Read(PartOfKind(links, "styles"), {"style"}, [&](const Element& stored) {
      Style& style =
          styles_[stored.Get(":styleId")] = {OneLine(stored["basedOn"].Get(":val"), 255)};
      for (const char* name : {"vanish", "strike", "dstrike"}) {
        const Element& set = stored["rPr"][name];
        if (set) style.properties.push_back({name, "", {{":val", IsOn(set) ? "1" : "0"}}});
      }
      const std::string font = OneLine(LatinFont(stored["rPr"]), 64);
      if (!font.empty()) style.properties.push_back({"rFonts", "", {{":ascii", font}}});
    });
    const std::string fonts = PartOfKind(links, "fontTable");
    if (!package.Has(fonts)) return;
    package.Read(fonts, {"font"}, [&](const Element& font) {
      if (font["charset"].Get(":val") == "02") symbol_fonts_.insert(OneLine(font.Get(":name"), 64));
    });
  }

  bool HasSymbols(const std::string& font) const {
    return IsSymbolFont(font) || symbol_fonts_.contains(font);
  }

  // The first child of a name counts, so the run's own properties stay in force.
  void AddTo(Element& properties, const std::string& id) const {
    auto style = styles_.find(id);
    for (int depth = 0; style != styles_.end() && depth < 10; ++depth) {
      for (const Element& one : style->second.properties) properties.children.push_back(one);
      style = styles_.find(style->second.base);
    }
  }

 private:
  struct Style {
    std::string base{};
    std::vector<Element> properties{};
  };
  std::map<std::string, Style> styles_;
  std::set<std::string> symbol_fonts_;
};

class Prose {
 public:
  explicit Prose(Package& package, ListNumbers numbers = {})
      : package_(package), numbers_(std::move(numbers)) {}

  std::string OfPart(const std::string& part) {
    std::string text;
    links_ = package_.LinksOf(part);
    const auto add = [&](const Element& element) { AddText(text, Of(element)); };
    root = package_.Read(part,
                         {"p", "tbl", "altChunk", "AlternateContent", "footnote", "endnote",
                          "comment", "cm", "sp", "pic", "graphicFrame"},
                         add);
    return text;
  }

  // The parts of one kind. Sections often repeat a header.
  std::string OfLinks(const Links& links, std::string_view kind, std::string_view mark = "") {
    std::set<std::string> seen;
    std::string all;
    for (const auto& [id, link] : links) {
      if (link.kind != kind) continue;
      const auto [text, is_new] = seen.insert(OfPart(link.part));
      if (is_new) AddText(all, mark.empty() ? *text : Marked(mark, *text));
    }
    return all;
  }

  std::string place;  // for warnings
  Element root;       // of the last part
  bool has_text = false;
  RunStyles styles;

 private:
  std::string Inside(const Element& parent) {
    std::string text;
    std::string_view last;
    for (const Element& child : parent.children) {
      // The entries and rows of a matrix, or of a list in an equation.
      if (child.name == last) text += last == "e" ? ", " : last == "mr" ? "; " : "";
      last = child.name;
      AddText(text, Of(child));
    }
    return text;
  }

  // The sender can be unaware of such text.
  std::string Hidden(const char* warning, std::string_view mark, const std::string& text) {
    if (!IsBlank(text)) package_.Warn("hidden_content", warning, place);
    return Marked(mark, text);
  }

  std::string Legible(std::string text) {
    static const re2::RE2 private_symbol(R"([\x{F020}-\x{F0FF}])");
    if (ContainsAny(text, {kUnknownSymbol}) || re2::RE2::PartialMatch(text, private_symbol)) {
      package_.Warn("unreadable_characters", "has symbols whose meaning the models do not see",
                    place);
    }
    return text;
  }

  std::string Changed(bool inserted, const std::string& text) {
    return Hidden("has tracked changes, which the models read with marks",
                  inserted ? "inserted" : "deleted", text);
  }

  std::string Linked(const Element& link, const std::string& text = "") const {
    const auto found = links_.find(link.Get(":id"));
    if (found == links_.end() || found->second.address.empty()) return text;
    const std::string& anchor = link.Get(":anchor");
    const std::string address = Concat(found->second.address, anchor.empty() ? "" : "#", anchor);
    return address == Trim(text) ? text : text + Marked("link", address);
  }

  // An instruction can span several runs, and a field can contain others.
  std::string Field(const Element& e) {
    if (e.Get(":fldCharType") == "begin") fields_.emplace_back();
    if (fields_.empty()) return Inside(e);
    AddText(fields_.back(), e.text);
    if (e.Get(":fldCharType") != "end") return Inside(e);
    std::string link = FieldText(fields_.back());
    fields_.pop_back();
    return link;
  }

  std::string Run(const Element& run) {
    Element style = run["rPr"];
    styles.AddTo(style, run["rPr"]["rStyle"].Get(":val"));
    styles.AddTo(style, paragraph_style_);
    std::string font = LatinFont(style);
    // Slides name a second font for the private characters.
    static const re2::RE2 only_private(R"([\p{Co}\s]+)");
    if (style["sym"] && re2::RE2::FullMatch(run["t"].text, only_private))
      font = style["sym"].Get("typeface");
    std::string outer = std::exchange(symbol_font_, styles.HasSymbols(font) ? font : "");
    const std::string text = Inside(run);
    symbol_font_ = std::move(outer);
    if (IsOn(style["vanish"])) return Hidden(kHasHiddenText, "hidden", text);
    return Linked(style["hlinkClick"], StyledText(style, text));
  }

  std::string TableRow(const Element& row) {
    std::vector<std::string> cells(std::min(row["trPr"]["gridBefore"].Number(":val"), kMaxSpan));
    for (const Element& cell : row.children) {
      if (cell.name != "tc" && cell.name != "sdt" && cell.name != "customXml") continue;
      cells.push_back(Inside(cell));
      const size_t span = std::clamp<size_t>(cell["tcPr"]["gridSpan"].Number(":val"), 1, kMaxSpan);
      cells.resize(cells.size() + span - 1);
      CheckLimit(cells.size(), kMaxSpan * kMaxSpan, "cells in a row");
    }
    return row["trPr"]["del"] ? Changed(false, TableLine(cells)) : TableLine(cells);
  }

  // Notes count in the order of their references, whatever their ids are.
  std::string NoteName(const std::string& kind, const Element& note) {
    auto& numbers = notes_[kind];
    return Concat(kind, " ", numbers.emplace(note.Number(":id"), numbers.size() + 1).first->second);
  }

  // The signs of an equation follow from its structure.
  std::string Equation(const Element& e) {
    const auto sign = [&](const char* name, const char* usual) {
      const Element& given = e[e.name + "Pr"][name];
      return given ? given.Get(":val") : usual;
    };
    const std::string text = Inside(e);
    if (text.empty()) return text;
    if (e.name == "d") return Concat(sign("begChr", "("), text, sign("endChr", ")"));
    if (e.name == "nary") return sign("chr", "∫") + text;
    if (e.name == "bar")
      return Concat(sign("pos", "bot") == "top" ? "overline(" : "underline(", text, ")");
    if (e.name == "groupChr") return Concat(sign("chr", "⏟"), "(", text, ")");
    if (e.name == "acc") {  // the accent is a combining character
      const bool is_letter = Utf8CharacterLength(text) == text.size();
      return (is_letter ? text : Concat("(", text, ")")) + sign("chr", "\u0302");
    }
    if (e.name == "f" && sign("type", "bar") == "noBar")
      return Marked("stacked, not divided", text);
    const auto strikes = [](const Element& line) {
      return line.name.starts_with("strike") && IsOn(line);
    };
    if (std::ranges::any_of(e["borderBoxPr"].children, strikes)) return Marked("struck out", text);
    static const std::map<std::string, const char*> kSigns = {
        {"num", ""},  {"den", "/"},      {"sup", "^"}, {"sub", "_"},
        {"rad", "√"}, {"deg", "degree"}, {"lim", ""}};
    return kSigns.contains(e.name) ? Concat(kSigns.at(e.name), "(", text, ")") : text;
  }

  std::string Of(const Element& e) {
    const auto is = [&](auto... names) { return ((e.name == names) || ...); };
    if (is("t", "delText", "text")) {
      has_text |= !IsBlank(e.text);
      return symbol_font_.empty() ? e.text : SymbolsOf(symbol_font_, e.text);
    }
    if (is("hyperlink")) return Linked(e, Inside(e));
    if (is("docPr", "nvSpPr")) return Linked((is("docPr") ? e : e["cNvPr"])["hlinkClick"]);
    if (is("fldSimple")) return Inside(e) + FieldText(e.Get(":instr"));
    if (is("fldChar", "instrText")) return Field(e);
    // Properties, phonetic guides, and the fields for a slide's number.
    if (e.name.ends_with("Pr") || is("rt", "lstStyle") || e.Get("type") == "slidenum") return "";
    if (is("r")) return Run(e);
    if (is("p")) {
      const std::string number = e["pPr"]["rPr"]["del"] ? "" : numbers_.Next(e["pPr"]);
      std::string outer = std::exchange(paragraph_style_, e["pPr"]["pStyle"].Get(":val"));
      const std::string text = Inside(e);
      paragraph_style_ = std::move(outer);
      return IsBlank(text) ? "" : Legible(Concat(number, SlideBullet(e["pPr"]), text, "\n"));
    }
    if (is("sp", "graphicFrame") && !e.children.empty() &&
        e.children.front()["cNvPr"].Flag("hidden")) {
      return Hidden(kHasHiddenText, "hidden", Inside(e));
    }
    if (is("tab", "ptab")) return "\t";
    if (is("br", "cr")) return "\n";
    if (is("noBreakHyphen")) return "-";
    if (is("sym")) return SymbolText(e);
    if (is("ffData")) {
      has_text = true;
      return FormField(e);
    }
    if (is("tr")) return TableRow(e);
    if (is("tbl")) return Inside(e) + "\n";
    if (is("txbxContent")) return Marked("text box", Inside(e));
    if (is("ins", "moveTo", "del", "moveFrom")) return Changed(is("ins", "moveTo"), Inside(e));
    if (is("footnoteReference", "endnoteReference", "commentReference")) {
      return Concat("[", NoteName(e.name.substr(0, e.name.find('R')), e), "]");
    }
    if (is("footnote", "endnote")) {
      const std::string text = Inside(e);
      return text.empty() ? text : Marked(NoteName(e.name, e), text);
    }
    if (is("comment")) {
      return Hidden(kHasComments, Concat(NoteName(e.name, e), " by ", e.Get(":author")), Inside(e));
    }
    if (is("cm")) return Hidden(kHasComments, "comment", Inside(e) + "\n");
    if (is("pic", "imagedata", "chart", "oleObj", "altChunk", "contentPart", "subDoc", "control")) {
      package_.Warn("unread_content", kHasObjects, place);
      return is("pic", "imagedata") ? "[picture]\n" : is("chart") ? "[chart]\n" : "[object]\n";
    }
    if (is("AlternateContent")) {  // the same content for new and for old programs
      const std::string text = Inside(e["Choice"]);
      return text.empty() ? Inside(e["Fallback"]) : text;
    }
    return Equation(e);
  }

  Package& package_;
  ListNumbers numbers_;
  std::string paragraph_style_;
  std::string symbol_font_;          // of the current run, or empty
  Links links_;                      // of the current part
  std::vector<std::string> fields_;  // the instructions of the open ones
  std::map<std::string, std::map<size_t, size_t>> notes_;
};

}  // namespace

std::string WordText(Package& package, const std::string& part) {
  const Links links = package.LinksOf(part);
  Prose prose(package, ListNumbers(package, links));
  prose.styles.Read(package, links);
  std::string text = prose.OfPart(part);
  AddText(text, prose.OfLinks(links, "diagramData", "diagram"));
  for (const char* kind : {"footnotes", "endnotes", "comments"}) {
    AddText(text, prose.OfLinks(links, kind));
  }
  for (const char* kind : {"header", "footer"}) AddText(text, prose.OfLinks(links, kind, kind));
  return prose.has_text ? text : "";
}

std::string SlidesText(Package& package, const std::string& part) {
  Links slides = package.LinksOf(part);
  Prose prose(package);
  std::string text;
  size_t number = 0;
  package.Read(part, {"sldId"}, [&](const Element& entry) {
    if (entry.Get(":id").empty()) return;  // sections list the slides again
    const std::string slide = slides[entry.Get(":id")].part;
    prose.place = Concat("slide ", ++number);
    if (slide.empty()) ThrowDamaged(prose.place + " is missing");
    const std::string content = prose.OfPart(slide);
    const bool shown = prose.root.Flag("show", true);
    if (!shown)
      package.Warn("hidden_content", "has hidden slides, which are read too", prose.place);
    AddText(text, Concat(number > 1 ? "\n" : "", "[Slide ", number, shown ? "" : ", hidden", "]\n",
                         content));
    const Links links = package.LinksOf(slide);
    AddText(text, prose.OfLinks(links, "diagramData", "diagram"));
    AddText(text, prose.OfLinks(links, "notesSlide", "speaker's notes"));
    AddText(text, prose.OfLinks(links, "comments"));
  });
  return prose.has_text ? text : "";
}

std::string DrawingText(Package& package, const std::string& part, const std::string& place) {
  Prose prose(package);
  prose.place = place;
  return prose.OfPart(part);
}

std::string StyledText(const Element& style, const std::string& text) {
  const bool struck = IsOn(style["strike"]) || IsOn(style["dstrike"]) ||
                      ContainsAny(style.Get("strike"), {"sng", "dbl"});
  if (struck) return Marked("struck out", text);
  // Otherwise 10 to the power of 3 would become 103. The end of "1st" needs no mark.
  static const re2::RE2 index(R"(^(?:[-−–+(\d]|\pL(?:\PL|$)))");
  const std::string place = style["vertAlign"].Get(":val") + style["vertAlign"].Get("val");
  const bool raised = place == "superscript" || style.Number("baseline") > 0;
  const bool lowered = place == "subscript" || style.Get("baseline").starts_with('-');
  if (!(raised || lowered) || !re2::RE2::PartialMatch(text, index)) return text;
  return Concat(raised ? "^" : "_", text);
}

std::string TableLine(const std::vector<std::string>& cells) {
  std::string line = "|";
  for (const std::string& cell : cells) {
    const std::string text(Trim(cell));
    Append(line, " ", absl::StrReplaceAll(text, {{"|", "\\|"}, {"\r", ""}, {"\n", "<br>"}}), " |");
  }
  return line + "\n";
}

void CheckText(size_t bytes) { CheckLimit(bytes, limits::kMaxQueryBytes, "bytes of text"); }

void AddText(std::string& text, std::string_view more) { CheckText(text.append(more).size()); }

}  // namespace decentd::office
