#include "node/questions/documents/office/number_format.h"

#include <re2/re2.h>

#include <algorithm>
#include <cmath>
#include <cstdint>
#include <map>
#include <span>
#include <utility>

#include "absl/strings/str_format.h"
#include "absl/time/time.h"
#include "node/base/text/text.h"

namespace decentd::office {
namespace {

using Token = NumberFormat::Token;
using Tokens = std::span<const Token>;

constexpr size_t kMaxFormatBytes = 512;
constexpr double kDayOfYear10000 = 2'958'466;

// The position of the first token of one of these kinds, or the size.
size_t FindKind(Tokens tokens, std::string_view kinds) {
  size_t i = 0;
  while (i < tokens.size() && kinds.find(tokens[i].kind) == kinds.npos) ++i;
  return i;
}

int Places(Tokens tokens) {
  return static_cast<int>(std::ranges::count(tokens, '0', &Token::kind));
}

// The digits of value * 10^decimals, and none for 0. Spreadsheets round the first 15 decimal
// digits, so 1.005 becomes 1.01.
std::string RoundedDigits(double value, int decimals) {
  const std::string text = absl::StrFormat("%.14e", value);
  std::string digits = text.substr(0, 1) + text.substr(2, 14);
  const int count = std::stoi(text.substr(17)) + 1 + decimals;
  if (value == 0 || count < 0) return "";
  const auto kept = static_cast<size_t>(count);
  if (kept >= digits.size()) return digits.append(kept - digits.size(), '0');
  const int64_t rounded = (std::stoll(digits.substr(0, kept + 1)) + 5) / 10;
  return rounded == 0 ? "" : Concat(rounded);
}

std::string General(double value) {
  if (value >= 1e15 && value < 1e21) return RoundedDigits(value, 0);
  if (value < 1e-9 || value >= 1e-4) return absl::StrFormat("%.15G", value);
  std::string digits = RoundedDigits(value, 24);
  digits.insert(0, 24 - digits.size(), '0');
  return Concat("0.", digits.substr(0, digits.find_last_not_of('0') + 1));
}

// Fills the places from the right. The first place receives all remaining digits.
std::string WholePart(Tokens tokens, std::string digits, bool grouped = false) {
  std::string out;
  const size_t first = FindKind(tokens, "0");
  for (size_t i = tokens.size(), written = 0; i-- > 0;) {
    if (tokens[i].kind != '0') {
      if (tokens[i].kind != ',') out.insert(0, tokens[i].text);
      continue;
    }
    if (digits.empty() && tokens[i].text == "0") digits = tokens[i].text;
    for (bool more = true; more && !digits.empty(); more = i == first, ++written) {
      if (grouped && written > 0 && written % 3 == 0) out.insert(0, 1, ',');
      out.insert(0, 1, digits.back());
      digits.pop_back();
    }
  }
  return out + digits;
}

std::string Decimal(Tokens tokens, double value) {
  int shift = 0;
  bool grouped = false;
  for (size_t i = 0; i < tokens.size(); ++i) {
    if (tokens[i].kind == '%') shift += 2;
    if (tokens[i].kind != ',') continue;
    const bool before_digit = i + 1 < tokens.size() && tokens[i + 1].kind == '0';
    grouped |= before_digit;
    shift -= before_digit ? 0 : 3;
  }
  const size_t point = FindKind(tokens, ".");
  std::string digits = RoundedDigits(value, shift + Places(tokens.subspan(point))), end;
  bool significant = false;
  for (size_t i = tokens.size(); i-- > point;) {
    const auto& [kind, text] = tokens[i];
    if (kind == '0') {
      if (digits.empty()) digits.push_back('0');
      significant |= digits.back() != '0' || text == "0";
      if (significant) end.insert(0, 1, digits.back());
      digits.pop_back();
    } else if (kind != ',' && (i != point || significant)) {
      end.insert(0, text);
    }
  }
  return WholePart(tokens.first(point), digits, grouped) + end;
}

std::string Scientific(Tokens tokens, size_t mark, double value) {
  const Tokens mantissa = tokens.first(mark);
  const int step = std::max(1, Places(mantissa.first(FindKind(mantissa, "."))));
  const std::string rounded = absl::StrFormat("%.*e", std::max(0, Places(mantissa) - 1), value);
  int power = std::stoi(rounded.substr(rounded.find('e') + 1));
  power = std::max(-300, power - (power % step + step) % step);
  const char* plus = tokens[mark].text.ends_with('+') ? "E+" : "E";
  return Concat(Decimal(mantissa, value / std::pow(10, power)), power < 0 ? "E-" : plus,
                WholePart(tokens.subspan(mark + 1), Concat(std::abs(power))));
}

std::string Fraction(Tokens tokens, size_t slash, double value) {
  size_t start = slash, end = slash + 1;
  while (start > 0 && tokens[start - 1].kind == '0') --start;
  std::string below;
  while (end < tokens.size() && tokens[end].text.find_first_of("0123456789?#") == 0) {
    below += tokens[end++].text;
  }
  int best = 0;
  if (!ParseNumber(below, best) || best == 0) {
    const auto error = [&](int n) { return std::abs(std::round(value * n) / n - value); };
    const double limit = std::pow(10, std::min<size_t>(below.size(), 3));
    for (int n = best = 1; n < limit; ++n) best = error(n) < error(best) ? n : best;
  }
  const double parts = std::round(value * best);
  const double whole = Places(tokens.first(start)) > 0 ? std::floor(parts / best) : 0;
  return Concat(WholePart(tokens.first(start), parts == 0 ? "0" : RoundedDigits(whole, 0)),
                parts == whole * best ? "" : Concat(General(parts - whole * best), "/", best),
                WholePart(tokens.subspan(end), ""));
}

std::string DateAndTime(Tokens tokens, double days, bool from_1904) {
  const int decimals = std::min(Places(tokens), 3);
  const int64_t unit = std::llround(std::pow(10, decimals));
  const int64_t ticks = std::llround(days * 86400 * static_cast<double>(unit));
  // Excel counts a 29 February 1900.
  const int64_t unix_day = from_1904 ? 24107 : days >= 1 && days < 60 ? 25568 : 25569;
  const absl::Time time = absl::FromUnixSeconds(ticks / unit - unix_day * 86400);
  const auto field = [&](const char* code) {
    return absl::FormatTime(code, time, absl::UTCTimeZone());
  };
  std::string out, fraction = absl::StrFormat("%0*d", decimals, ticks % unit);
  for (const auto& [kind, text] : tokens) {
    const size_t size = text.size();
    const auto number = [&](const char* code) {
      const std::string digits = field(code);
      return size == 1 && digits[0] == '0' ? digits.substr(1) : digits;
    };
    switch (kind) {
      case 'y':
        out += field(size > 2 ? "%Y" : "%y");
        break;
      case 'm':
        out += number(size > 3 ? "%B" : size == 3 ? "%b" : "%m");
        break;
      case 'd':
        out += number(size > 3 ? "%A" : size == 3 ? "%a" : "%d");
        break;
      case 'h':
        out += number(FindKind(tokens, "A") < tokens.size() ? "%I" : "%H");
        break;
      case 'n':
        out += number("%M");
        break;
      case 's':
        out += number("%S");
        break;
      case 'A':
        out += field("%p");
        break;
      case '0':
        out += std::exchange(fraction, "");
        break;
      case '[':
        out += absl::StrFormat("%0*d", size,
                               ticks / unit /
                                   (text[0] == 'h'   ? 3600
                                    : text[0] == 'm' ? 60
                                                     : 1));
        break;
      default:
        out += text;
    }
  }
  return out;
}

std::string WithoutSpaces(Tokens tokens) {
  std::string code;
  for (const Token& token : tokens) code += Trim(token.text);
  return code;
}

// "m" means minutes after hours and before seconds, and otherwise the month.
void MarkMinutes(std::vector<Token>& tokens) {
  Token* last = nullptr;
  for (Token& token : tokens) {
    if (FindKind({&token, 1}, "ymdhs[") != 0) continue;
    if (last && token.kind == 'm' && (last->kind == 'h' || last->kind == '[')) token.kind = 'n';
    if (last && token.kind == 's' && last->kind == 'm') last->kind = 'n';
    last = &token;
  }
}

}  // namespace

std::string_view BuiltInFormat(size_t id) {
  // Each code also applies to the ids up to the next one.
  // clang-format off
  static const std::map<size_t, std::string_view> kCodes = {
      {0, ""}, {1, "0"}, {2, "0.00"}, {3, "#,##0"}, {4, "#,##0.00"}, {5, "#,##0"}, {7, "#,##0.00"},
      {9, "0%"}, {10, "0.00%"}, {11, "0.00E+00"}, {12, "# ?/?"}, {13, "# ?\?/??"},
      {14, "yyyy-mm-dd"}, {15, "d-mmm-yy"}, {16, "d-mmm"}, {17, "mmm-yy"}, {18, "h:mm AM/PM"},
      {19, "h:mm:ss AM/PM"}, {20, "h:mm"}, {21, "h:mm:ss"}, {22, "yyyy-mm-dd hh:mm"}, {23, ""},
      {27, "yyyy-mm-dd"}, {32, "h:mm:ss"}, {36, "yyyy-mm-dd"}, {37, "#,##0;(#,##0)"},
      {39, "#,##0.00;(#,##0.00)"}, {41, "#,##0;(#,##0)"}, {43, "#,##0.00;(#,##0.00)"},
      {45, "mm:ss"}, {46, "[h]:mm:ss"}, {47, "mm:ss.0"}, {48, "##0.0E+0"}, {49, ""},
      {50, "yyyy-mm-dd"}, {59, ""}, {71, "yyyy-mm-dd"}, {75, "h:mm:ss"}, {77, "yyyy-mm-dd hh:mm"},
      {78, "[h]:mm:ss"}, {81, "yyyy-mm-dd"}, {82, ""}};
  // clang-format on
  return std::prev(kCodes.upper_bound(id))->second;
}

NumberFormat::NumberFormat(std::string_view code) {
  static const re2::RE2 next(
      R"((?is)("[^"]*"|\[[^\]]*\]|[\\_*].|general|am/pm|a/p|e[-+]|y+|m+|d+|h+|s+|e+|g+|b+|a{3,}|.))");
  if (code.empty() || code.size() > kMaxFormatBytes || LowerCase(code) == "general") return;
  sections_.emplace_back();
  re2::StringPiece rest(code.data(), code.size());
  for (std::string text; re2::RE2::Consume(&rest, next, &text);) {
    const std::string word = LowerCase(text);
    const auto is = [&](std::string_view signs) { return signs.find(word[0]) != signs.npos; };
    std::vector<Token>& tokens = sections_.back().tokens;
    if (is(";")) {
      sections_.emplace_back();
    } else if (is("[")) {
      AddBracket(text.substr(1, text.size() - 2));
    } else if (is("\"\\_")) {
      tokens.push_back({'"', is("_") ? " " : text.substr(1, text.size() - (is("\"") ? 2 : 1))});
    } else if (is("@") || word == "general") {
      tokens.push_back({'G', word == "@" ? "" : word});
    } else if (word == "e+" || word == "e-") {
      tokens.push_back({'E', text});
    } else if (is("e") || word.starts_with("bb")) {
      tokens.push_back({'y', "yyyy"});  // in place of the year of an Asian era, whose name is "g"
    } else if (is("a") && word.size() > 1) {
      tokens.push_back({word[1] == 'a' ? 'd' : 'A', text});
    } else if (!is("*g")) {
      tokens.push_back({is("0#?") ? '0' : is("ymdhs.,/%") ? word[0] : '"', text});
    }
  }
  // The section with "@" is for texts.
  const auto is_text = [](const Token& token) { return token.kind == 'G' && token.text.empty(); };
  const auto is_value = [](const Token& token) { return token.kind == 'G'; };
  hides_text_ = sections_.size() == 4 && std::ranges::none_of(sections_.back().tokens, is_value);
  if (std::ranges::any_of(sections_.back().tokens, is_text)) sections_.pop_back();
  for (Section& section : sections_) MarkMinutes(section.tokens);
}

// Colours and languages have no effect.
void NumberFormat::AddBracket(const std::string& content) {
  static const re2::RE2 condition(R"(([<>=]+) *(.+))"), elapsed("(?i)h+|m+|s+");
  Section& section = sections_.back();
  if (content.starts_with('$')) {
    section.tokens.push_back({'"', content.substr(1, content.find('-') - 1)});
  } else if (re2::RE2::FullMatch(content, elapsed)) {
    section.tokens.push_back({'[', LowerCase(content)});
  } else {
    re2::RE2::FullMatch(content, condition, &section.comparison, &section.bound);
  }
}

std::string NumberFormat::Show(const std::string& stored, bool from_1904) const {
  double value = 0;
  if (sections_.empty() && stored.find_first_of(".eE") == stored.npos) return stored;
  if (!ParseNumber(Trim(stored), value) || !(std::abs(value) < 1e200)) return stored;
  const double size = std::abs(value);
  const char* minus = value < 0 ? "-" : "";
  if (sections_.empty()) return minus + General(size);
  // By default, the sections are for positive numbers, negative numbers and zero.
  size_t chosen = 0;
  for (; chosen < 2 && chosen + 1 < sections_.size(); ++chosen) {
    const auto& [tokens, comparison, bound] = sections_[chosen];
    const std::string usual = chosen == 1 ? "<" : sections_.size() == 2 ? ">=" : ">";
    const char* relation = value < bound ? "<" : value > bound ? ">" : "=";
    if (ContainsAny(comparison.empty() ? usual : comparison, {relation})) break;
  }
  const Section& section = sections_[chosen];
  const bool only_negative = section.comparison.empty()
                                 ? chosen == 1 && sections_[0].bound == 0
                                 : section.comparison[0] == '<' && section.bound <= 0;
  const Tokens tokens = section.tokens;
  const size_t none = tokens.size(), mark = FindKind(tokens, "E"), slash = FindKind(tokens, "/");
  std::string text;
  if (FindKind(tokens, "ymdhns[") != none) {
    if (size >= kDayOfYear10000) return stored;
    if (FindKind(tokens, "ymd") != none) return DateAndTime(tokens, value, from_1904);
    text = DateAndTime(tokens, size, from_1904);
  } else if (Places(tokens) == 0) {
    for (const Token& token : tokens) text += token.kind == 'G' ? General(size) : token.text;
  } else if (mark != none) {
    text = Scientific(tokens, mark, size);
  } else {
    text = slash != none ? Fraction(tokens, slash, size) : Decimal(tokens, size);
  }
  const bool is_zero = text.find_first_of("123456789") == text.npos;
  // In "0;[Red]0", only the colour shows the sign.
  const Section& positive = chosen == 0 ? sections_.back() : sections_[0];
  const bool shows_sign = only_negative && WithoutSpaces(tokens) != WithoutSpaces(positive.tokens);
  return Concat(shows_sign || is_zero ? "" : minus, Trim(text));
}

}  // namespace decentd::office
