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
#include "node/questions/documents/office/hidden_prose.h"
#include "node/questions/documents/office/list_numbers.h"
#include "node/questions/documents/office/symbol_fonts.h"

namespace decentd::office {
namespace {

constexpr size_t kMaxSpan = 64;

std::string Marked(std::string_view mark, std::string_view text) {
  if (IsBlank(text)) return std::string(text);
  const bool is_block = text.ends_with('\n');
  return Concat("[", mark, ": ", is_block ? Trim(text) : text, is_block ? "]\n" : "]");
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

size_t CountOf(const Element& parent, std::string_view name) {
  return static_cast<size_t>(std::ranges::count(parent.children, name, &Element::name));
}

// Word's named styles can hide or strike out text, or turn it into symbols.
class RunStyles {
 public:
  void Read(Package& package, const Links& links) {
    package.Read(PartOfKind(links, "styles"), {"style", "docDefaults"}, [&](const Element& stored) {
      hiding.Add(stored);
      if (stored.name != "style") return;
      Style& style =
          styles_[stored.Get(":styleId")] = {OneLine(stored["basedOn"].Get(":val"), 255)};
      for (const char* name : {"strike", "dstrike"}) {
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

  HidingStyles hiding;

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

  // `shows`: decides about each anchor of a sheet's drawing.
  std::string OfPart(const std::string& part, const ShowsAnchor& shows = {}) {
    std::string text;
    links_ = package_.LinksOf(part);
    const auto add = [&](const Element& element) {
      AddText(text, !shows || shows(element) ? Of(element) : LeaveOut(element));
    };
    package_.Read(part,
                  {"p", "tbl", "altChunk", "AlternateContent", "footnote", "endnote", "comment",
                   "cm", "sp", "grpSp", "pic", "graphicFrame", "twoCellAnchor", "sectPr"},
                  add);
    return text;
  }

  // The parts of one kind. Sections often repeat a header.
  std::string OfLinks(const Links& links, std::string_view kind, std::string_view mark = "") {
    std::set<std::string> seen;
    std::string all;
    for (const auto& [id, link] : links) {
      if (link.kind != kind) continue;
      if (hidden_parts.contains(link.part)) {
        package_.Read(link.part, {"p"}, [&](const Element& paragraph) { LeaveOut(paragraph); });
        continue;
      }
      const auto [text, is_new] = seen.insert(OfPart(link.part));
      if (is_new) AddText(all, mark.empty() ? *text : Marked(mark, *text));
    }
    return all;
  }

  std::string place;  // for warnings
  RunStyles styles;
  PageMargins margins;
  std::set<std::string> hidden_parts;

  bool has_text() const { return counts_.shown > 0; }

 private:
  // The pieces of content so far.
  struct Counts {
    size_t shown = 0, hidden = 0;
  };
  struct OpenField {
    Counts before;
    std::string instruction{};
  };

  // A link or an alternative form must not reveal content that is hidden as a whole.
  bool AllHiddenSince(const Counts& before) const {
    return counts_.hidden > before.hidden && counts_.shown == before.shown;
  }

  // Returns the empty text that replaces the element.
  std::string LeaveOut(const Element& e) {
    const auto is = [&](auto... names) { return ((e.name == names) || ...); };
    if (is("relIds") && links_.contains(e.Get(":dm")))
      hidden_parts.insert(links_[e.Get(":dm")].part);
    const bool is_text = is("t", "delText", "text") && !IsBlank(e.text);
    if (is_text || is("sym", "ffData", "pic", "imagedata", "chart", "oleObj")) {
      ++counts_.hidden;
      package_.LeaveOut(is_text ? "text" : "objects", place);
    }
    for (const Element& child : e.children) LeaveOut(child);
    return "";
  }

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
  std::string Remark(const char* warning, std::string_view mark, const std::string& text) {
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
    return Remark("has tracked changes, which the models read with marks",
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
    if (e.Get(":fldCharType") == "begin") fields_.push_back({counts_});
    if (fields_.empty()) return Inside(e);
    AddText(fields_.back().instruction, e.text);
    if (e.Get(":fldCharType") != "end") return Inside(e);
    std::string link =
        AllHiddenSince(fields_.back().before) ? "" : FieldText(fields_.back().instruction);
    fields_.pop_back();
    return link;
  }

  std::string Run(const Element& run) {
    if (styles.hiding.Hide(run, scope_)) return LeaveOut(run);
    Element style = run["rPr"];
    styles.AddTo(style, run["rPr"]["rStyle"].Get(":val"));
    styles.AddTo(style, scope_.paragraph);
    std::string font = LatinFont(style);
    // Slides name a second font for the private characters.
    static const re2::RE2 only_private(R"([\p{Co}\s]+)");
    if (style["sym"] && re2::RE2::FullMatch(run["t"].text, only_private))
      font = style["sym"].Get("typeface");
    std::string outer = std::exchange(symbol_font_, styles.HasSymbols(font) ? font : "");
    const std::string text = Inside(run);
    symbol_font_ = std::move(outer);
    return Linked(style["hlinkClick"], StyledText(style, text));
  }

  std::string Paragraph(const Element& e) {
    const Element& properties = e["pPr"];
    if (properties["sectPr"]) margins.AddSection(properties["sectPr"]);
    std::string outer = std::exchange(scope_.paragraph, properties["pStyle"].Get(":val"));
    const bool is_deleted = static_cast<bool>(properties["rPr"]["del"]);
    const bool has_hidden_mark = styles.hiding.Hide(properties, scope_);
    std::string number = is_deleted || has_hidden_mark ? "" : numbers_.Next(properties);
    const std::string text = Inside(e);
    scope_.paragraph = std::move(outer);
    if (IsBlank(text)) return "";
    // Word's lists skip a paragraph only if all of it is hidden.
    if (has_hidden_mark && !is_deleted) number = numbers_.Next(properties);
    return Legible(Concat(number, SlideBullet(properties), text, "\n"));
  }

  std::string Table(const Element& table) {
    StyleScope outer = std::exchange(scope_, {.table = &table, .rows = CountOf(table, "tr")});
    const std::string text = Inside(table);
    scope_ = std::move(outer);
    return text + "\n";
  }

  std::string TableRow(const Element& row) {
    const Counts before = counts_;
    std::vector<std::string> cells(std::min(row["trPr"]["gridBefore"].Number(":val"), kMaxSpan));
    scope_.columns = CountOf(row, "tc");
    scope_.column = 0;
    for (const Element& cell : row.children) {
      if (cell.name != "tc" && cell.name != "sdt" && cell.name != "customXml") continue;
      cells.push_back(HidesContent(cell) ? LeaveOut(cell) : Inside(cell));
      ++scope_.column;
      const size_t span = std::clamp<size_t>(cell["tcPr"]["gridSpan"].Number(":val"), 1, kMaxSpan);
      cells.resize(cells.size() + span - 1);
      CheckLimit(cells.size(), kMaxSpan * kMaxSpan, "cells in a row");
    }
    ++scope_.row;
    if (AllHiddenSince(before) && std::ranges::all_of(cells, IsBlank)) return "";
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
    const Counts before = counts_;
    if (is("t", "delText", "text")) {
      if (!IsBlank(e.text)) ++counts_.shown;
      return symbol_font_.empty() ? e.text : SymbolsOf(symbol_font_, e.text);
    }
    if (HidesContent(e)) return LeaveOut(e);
    if (is("hyperlink", "fldSimple")) {
      const std::string text = Inside(e);
      if (AllHiddenSince(before)) return text;
      return is("hyperlink") ? Linked(e, text) : text + FieldText(e.Get(":instr"));
    }
    if (is("docPr", "nvSpPr")) return Linked((is("docPr") ? e : e["cNvPr"])["hlinkClick"]);
    if (is("sectPr")) margins.AddSection(e);
    if (is("fldChar", "instrText")) return Field(e);
    // Properties, phonetic guides, and the fields for a slide's number.
    if (e.name.ends_with("Pr") || is("rt", "lstStyle") || e.Get("type") == "slidenum") return "";
    if (is("r")) return Run(e);
    if (is("p")) return Paragraph(e);
    if (is("tab", "ptab")) return "\t";
    if (is("br", "cr")) return "\n";
    if (is("noBreakHyphen")) return "-";
    if (is("sym")) return SymbolText(e);
    if (is("ffData")) {
      ++counts_.shown;
      return FormField(e);
    }
    if (is("tr")) return TableRow(e);
    if (is("tbl")) return Table(e);
    if (is("txbxContent")) return Marked("text box", Inside(e));
    if (is("ins", "moveTo", "del", "moveFrom")) return Changed(is("ins", "moveTo"), Inside(e));
    if (is("footnoteReference", "endnoteReference", "commentReference")) {
      return Concat("[", NoteName(e.name.substr(0, e.name.find('R')), e), "]");
    }
    if (is("footnote", "endnote")) {
      const bool is_referenced = notes_[e.name].contains(e.Number(":id"));
      if (!is_referenced) return e.Get(":type").empty() ? LeaveOut(e) : "";  // or a separator
      const std::string text = Inside(e);
      return text.empty() ? text : Marked(NoteName(e.name, e), text);
    }
    if (is("comment")) {
      return Remark(kHasComments, Concat(NoteName(e.name, e), " by ", e.Get(":author")), Inside(e));
    }
    if (is("cm")) return Remark(kHasComments, "comment", Inside(e) + "\n");
    if (is("pic", "imagedata", "chart", "oleObj", "altChunk", "contentPart", "subDoc", "control")) {
      package_.Warn("unread_content", kHasObjects, place);
      return is("pic", "imagedata") ? "[picture]\n" : is("chart") ? "[chart]\n" : "[object]\n";
    }
    if (is("AlternateContent")) {  // the same content for new and for old programs
      const std::string text = Inside(e["Choice"]);
      return text.empty() && !AllHiddenSince(before) ? Inside(e["Fallback"]) : text;
    }
    return Equation(e);
  }

  Package& package_;
  ListNumbers numbers_;
  StyleScope scope_;
  Counts counts_;
  std::string symbol_font_;  // of the current run, or empty
  Links links_;              // of the current part
  std::vector<OpenField> fields_;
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
  bool even_pages_differ = false;
  package.Read(PartOfKind(links, "settings"), {"evenAndOddHeaders"},
               [&](const Element& setting) { even_pages_differ = IsOn(setting); });
  for (const std::string& id : prose.margins.Unused(even_pages_differ)) {
    if (links.contains(id)) prose.hidden_parts.insert(links.at(id).part);
  }
  for (const char* kind : {"header", "footer"}) AddText(text, prose.OfLinks(links, kind, kind));
  return prose.has_text() ? text : "";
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
    if (!package.Read(slide, {}, {}).Flag("show", true))
      return package.LeaveOut("slides", prose.place);
    AddText(text, Concat(text.empty() ? "" : "\n", "[Slide ", number, "]\n", prose.OfPart(slide)));
    const Links links = package.LinksOf(slide);
    AddText(text, prose.OfLinks(links, "diagramData", "diagram"));
    AddText(text, prose.OfLinks(links, "notesSlide", "speaker's notes"));
    AddText(text, prose.OfLinks(links, "comments"));
  });
  return prose.has_text() ? text : "";
}

std::string DrawingText(Package& package, const std::string& part, const std::string& place,
                        const ShowsAnchor& shows) {
  Prose prose(package);
  prose.place = place;
  return prose.OfPart(part, shows);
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
