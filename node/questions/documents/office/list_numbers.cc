#include "node/questions/documents/office/list_numbers.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/questions/documents/office/symbol_fonts.h"

namespace decentd::office {
namespace {

constexpr size_t kInherited = SIZE_MAX, kMaxLists = 50'000, kMaxStyleDepth = 20;

std::string Numeral(size_t number, const std::string& format) {
  static constexpr std::pair<size_t, const char*> kRoman[] = {{100, "c"}, {90, "xc"}, {50, "l"},
                                                              {40, "xl"}, {10, "x"},  {9, "ix"},
                                                              {5, "v"},   {4, "iv"},  {1, "i"}};
  std::string text;
  if (format == "none") return text;
  if (number == 0 || number >= 400 || !ContainsAny(format, {"Letter", "Roman"})) {
    return Concat(format == "decimalZero" && number < 10 ? "0" : "", number);
  }
  if (format.ends_with("Letter")) {
    text.assign((number + 25) / 26, static_cast<char>('a' + (number - 1) % 26));
  } else {
    for (const auto& [value, letters] : kRoman) {
      for (; number >= value; number -= value) text += letters;
    }
  }
  return format.starts_with("upper") ? absl::AsciiStrToUpper(text) : text;
}

std::string PatternOf(const Element& level) {
  if (const Element& hides = level["rPr"]["vanish"]; hides && hides.Flag(":val", true)) return "";
  std::string text = OneLine(level["lvlText"].Get(":val"), 100);
  if (level["numFmt"].Get(":val") != "bullet") return text;
  if (const Element& picture = level["lvlPicBulletId"])
    return Concat("[picture bullet ", picture.Number(":val"), "]");
  return OneLine(BulletText(level["rPr"]["rFonts"].Get(":ascii"), text), 100);
}

}  // namespace

ListNumbers::ListNumbers(Package& package, const Links& links) {
  package.Read(PartOfKind(links, "numbering"), {"abstractNum", "num"},
               [&](const Element& list) { AddList(list); });
  package.Read(PartOfKind(links, "styles"), {"style"}, [&](const Element& style) {
    const Element& list = style["pPr"]["numPr"];
    styles_[style.Get(":styleId")] = {OneLine(style["basedOn"].Get(":val"), 255),
                                      list["numId"].Number(":val", kInherited),
                                      list["ilvl"].Number(":val", kInherited)};
    CheckLimit(styles_.size(), kMaxLists, "styles");
  });
}

void ListNumbers::AddList(const Element& stored) {
  size_t id = stored.Number(":abstractNumId", stored["abstractNumId"].Number(":val"));
  if (const Element& style = stored["styleLink"]) lenders_[style.Get(":val")] = id;
  if (const Element& style = stored["numStyleLink"])
    borrowers_[id] = OneLine(style.Get(":val"), 255);
  if (stored.name == "num" && lenders_.contains(borrowers_[id])) id = lenders_[borrowers_[id]];
  List* list = &definitions_[id];
  list->definition = id;
  if (stored.name == "num") list = &(lists_[stored.Number(":numId")] = *list);
  CheckLimit(definitions_.size() + lists_.size() + lenders_.size(), kMaxLists, "lists");
  for (const Element& child : stored.children) {
    const size_t depth = child.Number(":ilvl", kLevels);
    if (depth >= kLevels) continue;
    if (child["startOverride"]) list->new_starts[depth] = child["startOverride"].Number(":val");
    if (const Element& level = child.name == "lvl" ? child : child["lvl"]) {
      list->levels[depth] = {OneLine(level["numFmt"].Get(":val"), 30), PatternOf(level),
                             level["start"].Number(":val")};
    }
  }
}

std::string ListNumbers::Next(const Element& properties) {
  size_t id = properties["numPr"]["numId"].Number(":val", kInherited);
  size_t depth = properties["numPr"]["ilvl"].Number(":val", kInherited);
  auto style = styles_.find(properties["pStyle"].Get(":val"));
  for (size_t i = 0; i < kMaxStyleDepth && style != styles_.end(); ++i) {
    if (id == kInherited) id = style->second.list;
    if (depth == kInherited) depth = style->second.level;
    style = styles_.find(style->second.base);
  }
  if (!lists_.contains(id)) return "";
  if (depth >= kLevels) depth = 0;
  List& list = lists_[id];
  Counts& counts = counts_[list.definition];
  const Level& level = list.levels[depth];
  counts[depth] = std::exchange(list.new_starts[depth], std::nullopt)
                      .value_or(counts[depth] ? *counts[depth] + 1 : level.start);
  std::fill(counts.begin() + depth + 1, counts.end(), std::nullopt);
  std::string text = level.pattern;
  for (size_t i = 0; i <= depth; ++i) {
    if (!counts[i]) counts[i] = list.levels[i].start;
    absl::StrReplaceAll({{Concat("%", i + 1), Numeral(*counts[i], list.levels[i].format)}}, &text);
  }
  return text.empty() ? text : Concat(std::string(2 * depth, ' '), text, " ");
}

}  // namespace decentd::office
