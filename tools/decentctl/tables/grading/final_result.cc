#include "tools/decentctl/tables/grading/final_result.h"

#include <re2/re2.h>
#include <utf8proc.h>

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <map>
#include <memory>
#include <set>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "tools/decentctl/tables/grading/latex_groups.h"

namespace decentd::evaluation {
namespace {

using re2::RE2;

constexpr size_t kMaxMarkedBytes = 500;
constexpr std::string_view kFillers =
    " i it its he she they his her their this that these there is are was were be been has have had"
    " of in on at to by for from with as and or s which who what answer question correct final"
    " called known named however also think sure explanation ";
constexpr char kNumberPattern[] =
    R"(-?(?:\d{1,3}(?:[, ]\d{3})+\b(?:\.\d+)?|\d+,\d+|\d*\.?\d+)(?:[eE][-+]?\d+)?(?:/\d+)?)";

std::vector<std::string> Matches(re2::StringPiece text, const RE2& pattern) {
  std::vector<std::string> found;
  for (std::string match; RE2::FindAndConsume(&text, pattern, &match);) found.push_back(match);
  return found;
}

std::string Folded(std::string_view text) {
  static const RE2 accents(R"([\x{300}-\x{36F}])");
  utf8proc_uint8_t* mapped = nullptr;
  const auto size = utf8proc_map(
      reinterpret_cast<const utf8proc_uint8_t*>(text.data()), std::ssize(text), &mapped,
      static_cast<utf8proc_option_t>(UTF8PROC_DECOMPOSE | UTF8PROC_COMPAT | UTF8PROC_CASEFOLD));
  const std::unique_ptr<void, void (*)(void*)> owner(mapped, std::free);
  std::string folded = size < 0 ? std::string(text) : std::string(mapped, mapped + size);
  RE2::GlobalReplace(&folded, accents, "");
  return folded;
}

// "1\frac{1}{2}" and "1 1/2" become "3/2".
std::string WithoutMixedNumbers(const std::string& text) {
  static const RE2 mixed(
      R"((?s)(.*?)\b(\d{1,4})(?: ?\\[dt]?frac\{| )(\d{1,4})(?:\}\{|/)(\d{1,4})\b\}?)");
  re2::StringPiece rest(text);
  std::string out, before;
  for (int whole = 0, top = 0, bottom = 0;
       RE2::Consume(&rest, mixed, &before, &whole, &top, &bottom);) {
    Append(out, before, whole * bottom + top, "/", bottom);
  }
  return Concat(out, rest);
}

std::string PlainDigits(std::string text) {
  static const RE2 power(R"((\d) ?(?:\\times|\\cdot|[×x*]) ?10\^\{?(-?\d+)\}?)");
  static const RE2 fraction(R"(\\[dt]?frac ?(?:\{(-?\d+)\}|(\d)) ?(?:\{(\d+)\}|(\d)))"),
      minus(R"(\B–([\d.$\\])|^\$?[-–] +(\\))"), currency(R"(\\?[\p{Sc}%])"),
      groups(R"((\d)(?:['’\x{A0}\x{202F}\x{2009}]|\{,\}|,\\!|\\,)(\d\d))");
  text = absl::StrReplaceAll(WithoutMixedNumbers(text),
                             {{"−", "-"}, {" million", "e6"}, {" billion", "e9"}});
  RE2::GlobalReplace(&text, power, R"(\1e\2)");
  RE2::GlobalReplace(&text, minus, R"(-\1\2)");
  RE2::GlobalReplace(&text, fraction, R"(\1\2/\3\4)");
  RE2::GlobalReplace(&text, currency, "");
  RE2::GlobalReplace(&text, groups, R"(\1 \2)");
  return text;
}

// Empty if a brace is not closed, because the token limit has cut the result.
std::string ResultAfterMark(std::string_view rest) {
  rest = rest.substr(0, kMaxMarkedBytes);
  if (!rest.starts_with('{')) {
    return std::string(
        rest.substr(0, std::min({rest.find('\n'), rest.find(". "), rest.find("</answer>")})));
  }
  int depth = 0;
  for (size_t i = 0; i < rest.size(); ++i) {
    depth += (rest[i] == '{') - (rest[i] == '}');
    if (depth == 0) return std::string(rest.substr(1, i - 1));
  }
  return "";
}

auto Containing(const RE2& pattern) {
  return [&pattern](const std::string& text) { return RE2::PartialMatch(text, pattern); };
}

// Models also write "my answer is correct", so only a mark with the `wanted` content counts.
template <class Test>
std::string LastMarked(std::string text, Test wanted) {
  static const RE2 mark(
      R"((?i)(?:\banswer(?: is\b|[*"]*\s*:)|<answer>|\\boxed\b|)"
      R"(\b(?:correct|best) (?:option|choice) is\b|(?m:^[#* ]*final answer[* ]*$)))"
      R"([\s:*]*(?:\\\[\s*|\$\$\s*)?)");
  static const RE2 hashes(R"(####([^\n]+)\s*$)");
  // These phrases introduce a check, a mistake or the steps of a solution.
  static const RE2 aside(
      R"((?i)\b(?:(?:verify|check|confirm)(?:ing)?|how \w+ \w+(?: at)?) \w+ (?:final )?answer\**:|)"
      R"(\b(?:wrong|incorrect) answer\b|\banswer[*: ]*\n[\s*]*1[.)] )");
  static const RE2 spaced_sign(R"(\{ *[-−–] +)");
  RE2::GlobalReplace(&text, aside, "");
  RE2::GlobalReplace(&text, spaced_sign, "{-");
  std::string last;
  for (re2::StringPiece rest(text); RE2::FindAndConsume(&rest, mark);) {
    const std::string result = ResultAfterMark({rest.data(), rest.size()});
    if (wanted(result) && !ContainsAny(result, {"\\boxed"})) last = result;
  }
  if (last.empty()) RE2::PartialMatch(text, hashes, &last);
  return last;
}

// A sentence without its remarks, reasons and conditions, unless only they contain a number.
std::string MainClause(std::string sentence) {
  static const RE2 remark(R"( \([^()]*(?:=|\b\pL{2,} )[^()]*\))"),
      reason(R"(.\b(?:since|because)\b.*)"),
      condition(R"((?i)^(?:\w+, )?(?:after|before|in|on|at|for|with|over|if|)"
                R"(when|since|given|out of) .*?, )"),
      digit(R"(\d)");
  for (const RE2* clause : {&remark, &condition, &reason}) {
    std::string rest = sentence;
    RE2::GlobalReplace(&rest, *clause, "");
    if (RE2::PartialMatch(rest, digit)) sentence = rest;
  }
  return sentence;
}

// Removes capitals that belong to a unit, a formula or a name: "20°C", "5 A", "N/A", "ΔH", "C++".
std::string WithoutSymbols(std::string text) {
  static const RE2 symbol(
      R"(\S*(?:[\d°^Δ∆]|\\Delta) +[A-Z]\b\S*|\S*(?:[°/^+∆\p{Greek}\p{No}]|\w#|\w-\w)\S*)");
  RE2::GlobalReplace(&text, symbol, "x");
  return text;
}

// The last words of the phrases that are not in `ignored`. Names and numbers come first.
std::vector<std::string> PhraseEnds(const std::string& text, const std::string& ignored) {
  static const RE2 token(R"(([\pL\pM\pN]+|[.,;:!?()\n]))"), name(R"(^[\p{Lu}\pN])");
  std::vector<std::string> names, others;
  std::vector<std::string>* open = nullptr;
  for (const std::string& word : Matches(text, token)) {
    const std::string plain = PlainWords(word);
    std::vector<std::string>* list = RE2::PartialMatch(word, name) ? &names : &others;
    if (ignored.find(plain) != std::string::npos) list = nullptr;
    if (list != nullptr && list == open) list->pop_back();
    if (list != nullptr) list->emplace_back(Trim(plain));
    open = list;
  }
  if (names.empty()) return others;
  // A plain word can also be the result, if no name precedes it.
  const std::string all = PlainWords(text);
  if (!others.empty() && all.find(others[0]) < all.find(names[0])) names.push_back(others[0]);
  return names;
}

// Empty if the text offers alternatives, as in "A or B". No value if it has no clear choice.
std::optional<std::string> ChoiceIn(std::string part, const std::vector<std::string>& options) {
  static const RE2 decoration(R"(\\[a-z]+|\\[()]|[*_$`"{}\[\]]|\b(?i:option|choice|either)\b)"),
      denied(R"((?:\b[Nn]ot|n['’]t) +(?:\([A-Z]\)|[A-HJ-Z]\b))"),
      rejected(R"((?:[,;]| and| but| while) +(?:\(?[A-Z]\)? +(?:is|was|does|would|can|seems)|)"
               R"(\(?[A-Z]\)?(?:(?:,|,? and) \(?[A-Z]\)?)+ +(?:are|were|do)))"
               R"((?:n['’]t|not| (?:be |\w+ly |all |both )?(?:not|wrong|incorrect|false|)"
               R"(ruled out|too \w+|(?:a )?distractors?))\b[^.;\n]*)"),
      hedge(R"(^\W*[A-Z]\)?\s*(?:or|and|,|/)\s*\(?[A-HJ-Z]\b)"),
      leading(R"((?m)^\s*\(?([A-Za-z])(?:\)|[.:,] |\.?\s*$| - | (?:is|because|since|as)\b).*)"),
      bracketed(R"(\(([A-Z])\))"), alone(R"(\b([B-HJ-Z]\b|[AI]\W*$))");
  const size_t letters = options.empty() ? 26 : options.size();
  const std::string words = PlainWords(part);
  RE2::GlobalReplace(&part, decoration, "");
  RE2::GlobalReplace(&part, rejected, "");
  RE2::GlobalReplace(&part, denied, "");
  if (RE2::PartialMatch(part, hedge)) return "";
  std::set<size_t> chosen;
  const auto by_letter = [&](const std::string& text, const RE2& pattern) {
    for (const std::string& match : Matches(text, pattern)) {
      const auto index = static_cast<size_t>(LowerCase(match)[0] - 'a');
      if (index < letters) chosen.insert(index);
    }
    return !chosen.empty();
  };
  const auto by_text = [&](bool whole) {
    for (size_t i = 0; i < options.size(); ++i) {
      const std::string option = PlainWords(options[i]);
      if (!IsBlank(option) && (whole ? words == option : ContainsAny(words, {option})))
        chosen.insert(i);
    }
    return !chosen.empty();
  };
  const bool found = by_letter(part, leading) || by_letter(part, bracketed) || by_text(true) ||
                     by_text(false) || by_letter(WithoutSymbols(part), alone);
  if (!found || chosen.size() > 1) return std::nullopt;
  return std::string(1, static_cast<char>('A' + *chosen.begin()));
}

}  // namespace

std::string PlainWords(std::string_view text) {
  // Each character of a script without spaces is a word.
  static const RE2 unspaced(R"([\p{Han}\p{Hiragana}\p{Katakana}\p{Thai}])"),
      word(R"(((?:\B-)?\d+(?:\.\d+)?\b|[\pL\pM\pN]+(?:\+\+|#)?))");
  std::string folded = Folded(text), words = " ";
  RE2::GlobalReplace(&folded, unspaced, R"( \0 )");
  for (const std::string& one : Matches(folded, word)) {
    // A later "a" can be part of a name: "vitamin A".
    if (one != "the" && one != "an" && (one != "a" || words != " ")) Append(words, one, " ");
  }
  return words;
}

std::string MarkedResult(const std::string& text) {
  static const RE2 any(R"([\pL\pN])");
  return LastMarked(text, Containing(any));
}

std::optional<double> WholeNumber(std::string text) {
  static const RE2 english(R"(-?[1-9]\d{0,2}(,\d\d)*([, ]\d{3})+(\.\d+)?)"),
      european(R"(-?\d{1,3}(([. ]\d{3})+,\d+|(\.\d{3}){2,}))");
  text = std::string(Trim(Folded(PlainDigits(text))));
  if (text.starts_with('+')) text.erase(0, 1);
  if (RE2::FullMatch(text, english)) text = absl::StrReplaceAll(text, {{",", ""}, {" ", ""}});
  if (RE2::FullMatch(text, european)) text = absl::StrReplaceAll(text, {{".", ""}, {" ", ""}});
  std::ranges::replace(text, ',', '.');
  const std::vector<std::string_view> parts = Split(text, '/');
  double value = 0, divisor = 1;
  if (parts.size() > 2 || !ParseNumber(parts[0], value)) return std::nullopt;
  if (parts.size() == 2 && !ParseNumber(parts[1], divisor)) return std::nullopt;
  if (divisor == 0 || !std::isfinite(value / divisor)) return std::nullopt;
  return value / divisor + 0.0;  // without the sign of -0
}

std::optional<double> FinalNumber(const std::string& text) {
  static const RE2 number(Concat("(", kNumberPattern, ")")),
      formula(R"(\\sqrt|\\pi\b|[√π]|\d\^\{?-?\d)");
  static const RE2 last_line(R"(####([^\n]+)\s*$)");
  if (std::string last; RE2::PartialMatch(text, last_line, &last) && WholeNumber(last))
    return WholeNumber(last);
  const std::string marked = MainClause(LastMarked(text, Containing(number)));
  const std::string result = PlainDigits(marked.substr(marked.rfind('=') + 1));
  if (RE2::PartialMatch(result, formula)) return std::nullopt;
  auto found = Matches(result, number);
  if (!found.empty()) return WholeNumber(found.front());
  found = Matches(PlainDigits(text), number);
  return found.empty() ? std::nullopt : WholeNumber(found.back());
}

std::string FinalChoice(const std::string& text, const std::vector<std::string>& options) {
  const std::string marked =
      LastMarked(text, [&](const auto& part) { return ChoiceIn(part, options).has_value(); });
  return ChoiceIn(marked.empty() ? text : marked, options).value_or("");
}

std::string FinalYesOrNo(const std::string& text) {
  // The word is no verdict in "no doubt" and "true or false".
  static const RE2 ignored(R"(\b(?:true|yes)(?: or |/)(?:false|no)\b|[*_]|^[^\pL\pN]+)"),
      marked_no(R"(^\W*no\b)"), idiom(R"(\bno (?:doubt|question|one|idea|(?:less|other) than)\b)"),
      verdict(R"(((?:\bnot |n['’]t )?\b(?:yes|true|false)\b|\bno(?:["'”]? *(?:[.,;:!)}\n–—]|$)|)"
              R"( (?:[-(]|(?:it|he|she|they|we|there|the|this|that|i|you|because|since|as)\b))))"),
      negative(R"(^no\b|false)"), denied(R"(^(?:not|n['’]t) )");
  std::string marked = LowerCase(MarkedResult(text));
  RE2::GlobalReplace(&marked, idiom, "");
  RE2::Replace(&marked, marked_no, "no,");
  for (std::string part : {marked, LowerCase(text)}) {
    RE2::GlobalReplace(&part, ignored, "");
    const std::vector<std::string> found = Matches(part, verdict);
    if (found.empty()) continue;
    const std::string& word = part.starts_with(found[0]) ? found[0] : found.back();
    return RE2::PartialMatch(word, negative) == RE2::PartialMatch(word, denied) ? "yes" : "no";
  }
  return "";
}

bool Equation::HasOtherSubject(const Equation& other) const {
  const bool variables = subject.size() == 1 && other.subject.size() == 1;
  const bool functions = subject.starts_with('\\') && other.subject.starts_with('\\');
  return (variables || functions) && subject != other.subject;
}

Equation PlainEquation(std::string text) {
  static const RE2 unit(R"((\S)\s*\\(?:text|mbox)\{ [^}]*\}(?:\^\d)?)"),
      decoration(
          R"(\\(?:left|right|textbf|text|mathbf|[!,;()\[\]$%])|\^\{?\\circ\}?|degrees|[$*%°\s])"),
      subject(R"(^([a-z](?:\(\w*\))?|\\(?:arc)?(?:sin|cos|tan|cot|sec|csc|log|ln)[^=]*)=)"),
      brackets(R"([()])"), option(R"(^\(([A-Z])\)$)");
  text = absl::StrReplaceAll(WithoutMixedNumbers(text),
                             {{"−", "-"}, {"–", "-"}, {"π", "\\pi"}, {"√", "\\sqrt"}});
  RE2::GlobalReplace(&text, unit, R"(\1)");
  RE2::GlobalReplace(&text, decoration, "");
  text = WithoutBraces(text);
  Equation out;
  if (RE2::PartialMatch(text, subject, &out.subject)) text.erase(0, out.subject.size() + 1);
  RE2::GlobalReplace(&out.subject, brackets, "");
  if (text.ends_with('.')) text.pop_back();
  RE2::Replace(&text, option, R"(\1)");
  const std::optional<double> number = WholeNumber(text);
  out.value = number ? Concat(*number) : text;
  return out;
}

Equation FinalEquation(const std::string& text) {
  static const RE2 formula(R"([\d\\π]|^\W*\w\W*$)"), prose(R"((?:^|\s)[A-Za-z]{3})"),
      in_prose(R"((?:\$|\\\()([^$]*?\\[a-z][^$]*?)(?:\$|\\\)))");
  std::string part = LastMarked(text, Containing(formula));
  if (part.empty()) part = text.substr(Trim(text).rfind('\n') + 1);
  if (!RE2::PartialMatch(part, prose) || ContainsAny(part, {"\\text"})) return PlainEquation(part);
  if (const auto found = Matches(part, in_prose); !found.empty())
    return PlainEquation(found.back());
  const std::optional<double> number = FinalNumber(part);
  return number ? Equation{"", Concat(*number)} : PlainEquation(MarkedResult(text));
}

std::string MarkedVote(const std::string& text) {
  static const RE2 formula(R"([\d\\])"), name(R"(\s*[^\s`]+(?: [^\s`]+){0,2}\s*)");
  const std::string marked = MarkedResult(text);
  if (RE2::PartialMatch(marked, formula)) return FinalEquation(text).value;
  return RE2::FullMatch(marked, name) ? std::string(Trim(PlainWords(marked))) : "";
}

std::vector<std::string> KeyWords(const std::string& question,
                                  const std::vector<std::string>& texts) {
  const std::string fillers = Concat(kFillers, "a an the "), asked = fillers + PlainWords(question);
  std::vector<std::vector<std::string>> candidates;
  std::map<std::string, int> authors;
  for (const std::string& text : texts) {
    auto& words = candidates.emplace_back(PhraseEnds(text, asked));
    if (words.empty()) words = PhraseEnds(text, fillers);
    for (const std::string& word : std::set(words.begin(), words.end())) ++authors[word];
  }
  std::vector<std::string> keys;
  for (const auto& words : candidates) {
    const auto best =
        std::ranges::max_element(words, {}, [&](const std::string& word) { return authors[word]; });
    keys.push_back(best == words.end() ? "" : *best);
  }
  return keys;
}

}  // namespace decentd::evaluation
