#include "tools/decentctl/tables/python_value.h"

#include <re2/re2.h>

#include <optional>
#include <utility>
#include <vector>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/questions/report/json.h"

namespace decentd::evaluation {

std::string PythonAsJson(const std::string& text) {
  static const re2::RE2 next(R"(\s*(?:array\(|(?:,\s*dtype=[^)]*)?\)|)"
                             R"(('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|[\[\]{}:,]|[-+.\w]+)))");
  re2::StringPiece rest(text);
  std::string json;
  bool after_value = false;
  size_t commas = 0;  // since the last other token
  // Python puts a comma between all items of a list, and NumPy between none. DuckDB's [2 2, 2 3]
  // has texts without quotation marks, whose ends are unknown.
  std::vector<std::optional<size_t>> commas_of_lists(1);
  for (std::string token; re2::RE2::Consume(&rest, next, &token);) {
    if (token.empty()) continue;
    if (token == ",") {
      ++commas;
      continue;
    }
    const size_t before = std::exchange(commas, 0);
    if (after_value && !ContainsAny("]}:", {token})) {
      if (before > 1 || before != commas_of_lists.back().value_or(before)) return "";
      commas_of_lists.back() = before;
      json += ',';
    } else if (!after_value && before > 0) {
      return "";
    }
    if (ContainsAny("[{", {token})) commas_of_lists.emplace_back();
    if (ContainsAny("]}", {token})) commas_of_lists.pop_back();
    if (commas_of_lists.empty()) return "";
    after_value = !ContainsAny("[{:", {token});
    if (token[0] != '\'' && token[0] != '"') {
      json += token == "None" || token == "nan" ? "null" : LowerCase(token);
      continue;
    }
    // In Python, \xa0 is a character, and not a byte.
    token = absl::StrReplaceAll(token, {{"\\\\", "\\\\"}, {"\\x", "\\u00"}});
    std::string plain;
    if (!absl::CUnescape(token.substr(1, token.size() - 2), &plain)) return "";
    json += Dump(Json(plain));
  }
  return rest.empty() ? json : "";
}

}  // namespace decentd::evaluation
