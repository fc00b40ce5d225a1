#include "tools/decentctl/tables/grading/latex_groups.h"

#include <re2/re2.h>

#include "node/base/text/text.h"

namespace decentd::evaluation {
namespace {

constexpr int kMaxGroupDepth = 32;  // deeper groups stay as they are

std::string ReadGroup(re2::StringPiece& rest, int depth);

std::string Enclosed(const std::string& text, const re2::RE2& plain) {
  return re2::RE2::FullMatch(text, plain) ? text : Concat("(", text, ")");
}

// A group or one symbol. It gets parentheses unless it matches `plain`.
std::string ReadArgument(re2::StringPiece& rest, int depth, const re2::RE2& plain) {
  static const re2::RE2 open(R"(\{)"), symbol(R"((\\pi|\w))");
  std::string text;
  if (!re2::RE2::Consume(&rest, open)) return re2::RE2::Consume(&rest, symbol, &text) ? text : "";
  return Enclosed(ReadGroup(rest, depth + 1), plain);
}

// Consumes the closing brace. The outermost group has none.
std::string ReadGroup(re2::StringPiece& rest, int depth) {
  static const re2::RE2 token(R"((?s)(\\[dt]?frac|\\sqrt|\C))"),
      factor(R"(-?(?:\\sqrt)?(?:[\d.]+|\pL|\\[a-zA-Z]+\d*|\([^()]*\))(?:[_^]\w+)?!?)"),
      term(R"(-?[^-+]*)"), product(R"(-?(?:[^-+/()]|\([^()]*\))*)");
  std::string text;
  for (std::string next; re2::RE2::Consume(&rest, token, &next);) {
    if (depth >= kMaxGroupDepth) {
      text += next;
    } else if (next == "}") {
      if (depth > 0) break;
    } else if (next == "{") {
      text += Enclosed(ReadGroup(rest, depth + 1), term);
    } else if (next.ends_with("frac")) {
      text += ReadArgument(rest, depth, product);
      Append(text, "/", ReadArgument(rest, depth, factor));
    } else {
      text += next;
      if (next == "\\sqrt" || next == "^" || next == "_") text += ReadArgument(rest, depth, factor);
    }
  }
  return text;
}

}  // namespace

std::string WithoutBraces(std::string_view formula) {
  re2::StringPiece rest(formula.data(), formula.size());
  return ReadGroup(rest, 0);
}

}  // namespace decentd::evaluation
