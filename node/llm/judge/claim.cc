#include "node/llm/judge/claim.h"

#include <re2/re2.h>

#include <algorithm>
#include <map>

#include "absl/strings/str_cat.h"
#include "crypto/digest.h"
#include "node/base/text/text.h"
#include "node/base/text/unicode.h"
#include "node/core/limits.h"
#include "node/core/points.h"

namespace decentd::llm {
namespace {

// A single mark belongs to the result, as in "char*", "f'" and "cd ..".
std::string WithoutEnclosure(std::string text) {
  static const re2::RE2 ends(R"(^\s+|\s+$)");
  static const re2::RE2 full_stop(R"(([^\s./。．｡।॥۔։።។။།])[.。．｡।॥۔։።។။།]+$)");
  static const re2::RE2 enclosed(R"re(^(?:"(.*)"|'(.*)'|`(.*)`|\*(.+)\*|)re"
                                 R"([\p{Pi}\p{Pf}„‚「『《](.*)[\p{Pi}\p{Pf}」』》])$)");
  constexpr int kMaxDepth = 8;
  for (int depth = 0; depth < kMaxDepth; ++depth) {
    re2::RE2::GlobalReplace(&text, ends, "");
    re2::RE2::Replace(&text, full_stop, R"(\1)");
    if (!re2::RE2::Replace(&text, enclosed, R"(\1\2\3\4\5)")) break;
  }
  return text;
}

// The case of units and symbols has a meaning, as in "5 Mb", "CO" and "mHz".
std::string WithWordsInLowerCase(std::string_view text) {
  static const re2::RE2 next(R"(([^\p{Lu}\p{Ll}]*)([\p{Lu}\p{Ll}]*))");
  static const re2::RE2 ordinary(R"(\p{Lu}(?:\p{Ll}{2,}|\p{Lu}{2,})|NO|[AP]M)");
  static const re2::RE2 short_word(R"(\p{Lu}\p{Ll}?)");
  std::string result, gap, word;
  for (re2::StringPiece rest(text.data(), text.size());
       re2::RE2::Consume(&rest, next, &gap, &word) && !(gap + word).empty();) {
    if (re2::RE2::FullMatch(word, ordinary)) word = LowerCaseInAnyScript(word);
    // A single capital of another alphabet is often a symbol, as in "Ω".
    if (IsBlank(gap) && re2::RE2::FullMatch(word, short_word)) {
      word = LengthInAnyScript(word) > 1 ? LowerCaseInAnyScript(word) : LowerCase(word);
    }
    Append(result, gap, word);
  }
  return result;
}

std::string WithinClaimLimit(std::string text) {
  if (text.size() <= limits::kMaxClaimBytes) return text;
  const std::string end = "... #" + Sha256(text).Hex().substr(0, 16);
  return Concat(Utf8Prefix(text, limits::kMaxClaimBytes - end.size()), end);
}

bool IsBlankClaim(std::string_view claim) {
  static const re2::RE2 blank(R"(n/a|[\p{Pd}\s.。।۔?¿؟]*)");
  return re2::RE2::FullMatch(FoldedText(claim), blank);
}

// A small judge can copy the form instead of reading the answer. Its reason is then only the form's
// opening word, and its claim is some phrase of the prompt, which all answers would share.
bool CopiesForm(const std::string& claim, const JudgedText& one) {
  static const re2::RE2 opening(R"(Says[ .…]*)");
  return re2::RE2::FullMatch(std::string(one.reason), opening) &&
         !ContainsAny(FoldedText(one.answer), {FoldedText(claim)});
}

// Small judges can repeat their score in place of the result. "20" is a result if the sheet has
// this number, in the digits of any script. "2020" is another number. If an answer with other
// points has the same claim, dropping only one of the two would split their result.
bool RepeatsScore(const std::string& claim, double points, std::span<const JudgedText> sheet) {
  const std::string number = absl::StrCat(points);
  if (WithAsciiDigits(claim) != number) return false;
  const re2::RE2 whole(Concat(R"((?:^|\D))", re2::RE2::QuoteMeta(number), R"((?:\D|$))"));
  return std::ranges::none_of(sheet, [&](const JudgedText& one) {
    if (one.points != points && PlainResult(one.claim.value_or("")) == claim) return true;
    return re2::RE2::PartialMatch(WithAsciiDigits(Concat(one.answer, "\n", one.reason)), whole);
  });
}

}  // namespace

std::string PlainResult(std::string_view answer) {
  static const re2::RE2 spaces(R"([\s\p{Zs}]+)"), equals(" ?= ?"), beyond_equation(R"([$;!<>"'[])");
  static const re2::RE2 labels(
      R"((?i)^(?:(?:the|in|it|is|was|year|number|option|choice|(?:final )?answer|result):? )+)");
  static const re2::RE2 letter(R"(\(?([a-zA-Z])\)?)");
  // Two zeros at most, because 1.000 is a thousand in many languages.
  static const re2::RE2 zeros(R"(^(-?\d+)\.00?$)");
  // A command begins in lower case, and then each capital is meant: "git checkout Main".
  static const re2::RE2 code(R"([/\\_=;$<>|{}"`]| --?\pL|\pL[.(]\pL|^[a-z]{2,} )");
  std::string text(answer);
  re2::RE2::GlobalReplace(&text, spaces, " ");
  text = WithoutEnclosure(text);
  re2::RE2::Replace(&text, labels, "");
  text = WithoutEnclosure(text);
  if (!re2::RE2::PartialMatch(text, beyond_equation)) re2::RE2::GlobalReplace(&text, equals, "=");
  re2::RE2::Replace(&text, zeros, R"(\1)");
  if (std::string option; re2::RE2::FullMatch(text, letter, &option)) return LowerCase(option);
  return WithinClaimLimit(re2::RE2::PartialMatch(text, code) ? text : WithWordsInLowerCase(text));
}

std::vector<std::optional<std::string>> ComparableClaims(std::span<const JudgedText> sheet) {
  std::vector<std::optional<std::string>> claims(sheet.size());
  std::map<std::string, double> best_points;  // by claim
  for (size_t i = 0; i < sheet.size(); ++i) {
    if (!sheet[i].claim) continue;
    double& best = best_points[claims[i].emplace(PlainResult(*sheet[i].claim))];
    best = std::max(best, sheet[i].points);
  }
  for (size_t i = 0; i < sheet.size(); ++i) {
    if (!claims[i]) continue;
    std::string& claim = *claims[i];
    if (MayBeCorrection(sheet[i].points, best_points[claim]) ||
        RepeatsScore(claim, sheet[i].points, sheet) || IsBlankClaim(claim) ||
        CopiesForm(claim, sheet[i])) {
      claim.clear();
    }
  }
  return claims;
}

}  // namespace decentd::llm
