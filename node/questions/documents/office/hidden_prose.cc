#include "node/questions/documents/office/hidden_prose.h"

#include <re2/re2.h>

#include <algorithm>
#include <charconv>

#include "node/base/text/text.h"

namespace decentd::office {
namespace {

constexpr size_t kMaxBaseStyles = 20, kMaxStyleIdBytes = 255, kMaxSectionLinks = 200'000;

bool IsHiddenShape(const Element& shape) {
  static const re2::RE2 invisible(R"((?i)visibility\s*:\s*hidden)");  // in VML
  if (const std::string& css = shape.Get("style"); !css.empty())
    return re2::RE2::PartialMatch(css, invisible);
  if (shape["docPr"].Flag("hidden") || shape["cNvPr"].Flag("hidden")) return true;
  // Such as "nvSpPr" and "nvGrpSpPr".
  return !shape.children.empty() && shape.children.front().name.starts_with("nv") &&
         shape.children.front()["cNvPr"].Flag("hidden");
}

// Only the first of merged cells shows its text.
bool ContinuesCell(const Element& cell) {
  return std::ranges::any_of(std::initializer_list<const char*>{"hMerge", "vMerge"},
                             [&](const char* name) {
                               const Element& merge = cell["tcPr"][name];
                               return cell.Flag(name) || (merge && merge.Get(":val") != "restart");
                             });
}

// The regions of a table's style that apply to a cell, from the strongest to the weakest (17.7.6).
std::vector<std::string> RegionsOf(const StyleScope& cell) {
  const Element& properties = (*cell.table)["tblPr"];
  const Element& look = properties["tblLook"];
  unsigned bits = 0;  // the older form of the attributes
  const std::string& digits = look.Get(":val");
  std::from_chars(digits.data(), digits.data() + digits.size(), bits, 16);
  const auto has = [&](const char* name, unsigned bit) {
    return look.Flag(name, (bits & bit) != 0);
  };
  const bool has_top = has(":firstRow", 0x20), has_left = has(":firstColumn", 0x80);
  const bool top = has_top && cell.row == 0, left = has_left && cell.column == 0;
  const bool bottom = has(":lastRow", 0x40) && cell.row + 1 == cell.rows;
  const bool right = has(":lastColumn", 0x100) && cell.column + 1 == cell.columns;
  const auto band = [&](size_t position, bool after_heading, const char* size) {
    const size_t width = std::max<size_t>(properties[size].Number(":val"), 1);
    return (position - (after_heading ? 1 : 0)) / width % 2 == 0 ? "band1" : "band2";
  };
  std::vector<std::string> regions;
  if ((top || bottom) && (left || right))
    regions.push_back(Concat(top ? "n" : "s", left ? "w" : "e", "Cell"));
  if (left || right) regions.emplace_back(left ? "firstCol" : "lastCol");
  if (top || bottom) regions.emplace_back(top ? "firstRow" : "lastRow");
  if (!top && !bottom && !has(":noHBand", 0x200))
    regions.push_back(Concat(band(cell.row, has_top, "tblStyleRowBandSize"), "Horz"));
  if (!left && !right && !has(":noVBand", 0x400))
    regions.push_back(Concat(band(cell.column, has_left, "tblStyleColBandSize"), "Vert"));
  regions.insert(regions.end(), {"wholeTable", ""});
  return regions;
}

}  // namespace

bool IsOn(const Element& property) {
  return property && property.Flag(":val", property.Flag("val", true));
}

bool HidesContent(const Element& element) {
  if (element.name == "tr") return IsOn(element["trPr"]["hidden"]);
  if (element.name == "tc") return ContinuesCell(element);
  if (element.name != "phant") return IsHiddenShape(element);
  const Element& shown = element["phantPr"]["show"];
  return shown && !IsOn(shown);
}

void HidingStyles::Add(const Element& stored) {
  if (stored.name == "docDefaults") {
    hides_by_default_ = IsOn(stored["rPrDefault"]["rPr"]["vanish"]);
    return;
  }
  const std::string id = OneLine(stored.Get(":styleId"), kMaxStyleIdBytes);
  Style style{OneLine(stored["basedOn"].Get(":val"), kMaxStyleIdBytes)};
  const auto read = [&](const Element& owner, const std::string& region) {
    const Element& vanish = owner["rPr"]["vanish"];
    if (vanish) any_style_hides_ |= style.hides[OneLine(region, 20)] = IsOn(vanish);
  };
  read(stored, "");
  for (const Element& child : stored.children) {
    if (child.name == "tblStylePr") read(child, child.Get(":type"));
  }
  styles_[id] = std::move(style);
  if (stored.Flag(":default")) defaults_[OneLine(stored.Get(":type"), 20)] = id;
}

// The run's own setting decides. Among styles of different types, each setting reverses the others.
bool HidingStyles::Hide(const Element& run, const StyleScope& scope) const {
  std::string style;
  for (const Element& properties : run.children) {  // a run of an equation has two
    if (properties.name != "rPr") continue;
    if (IsOn(properties["specVanish"])) return true;
    if (properties["vanish"]) return IsOn(properties["vanish"]);
    if (properties["rStyle"]) style = properties["rStyle"].Get(":val");
  }
  if (hides_by_default_ || !any_style_hides_) return hides_by_default_;
  const bool by_paragraph = Setting("paragraph", scope.paragraph).value_or(false);
  return (TableHides(scope) != by_paragraph) != Setting("character", style).value_or(false);
}

std::optional<bool> HidingStyles::Setting(const std::string& type, const std::string& id,
                                          const std::string& region) const {
  auto style = id.empty() ? styles_.end() : styles_.find(id);
  if (style == styles_.end() && defaults_.contains(type)) style = styles_.find(defaults_.at(type));
  for (size_t depth = 0; style != styles_.end() && depth < kMaxBaseStyles; ++depth) {
    const auto& [base, hides] = style->second;
    if (hides.contains(region)) return hides.at(region);
    style = base.empty() ? styles_.end() : styles_.find(base);
  }
  return std::nullopt;
}

bool HidingStyles::TableHides(const StyleScope& scope) const {
  if (scope.table == nullptr) return false;
  const std::string& id = (*scope.table)["tblPr"]["tblStyle"].Get(":val");
  for (const std::string& region : RegionsOf(scope)) {
    if (const std::optional<bool> hides = Setting("table", id, region)) return *hides;
  }
  return false;
}

void PageMargins::AddSection(const Element& section) {
  for (const Element& child : section.children) {
    if (child.name != "headerReference" && child.name != "footerReference") continue;
    const std::string& type = child.Get(":type");
    const std::string id = OneLine(child.Get(":id"), kMaxStyleIdBytes);
    inherited_[type == "first" || type == "even" ? type : "default"][child.name] = id;
    named_.insert(id);
    CheckLimit(named_.size(), kMaxSectionLinks, "links");
  }
  for (const auto& [type, ids] : inherited_) {
    if (type == "first" && !IsOn(section["titlePg"])) continue;
    for (const auto& [element, id] : ids) (type == "even" ? of_even_pages_ : shown_).insert(id);
  }
}

std::set<std::string> PageMargins::Unused(bool even_pages_differ) const {
  std::set<std::string> unused = named_;
  std::erase_if(unused, [&](const std::string& id) {
    return shown_.contains(id) || (even_pages_differ && of_even_pages_.contains(id));
  });
  return unused;
}

}  // namespace decentd::office
