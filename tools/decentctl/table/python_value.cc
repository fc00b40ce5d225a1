#include "tools/decentctl/table/python_value.h"

#include <re2/re2.h>

#include "absl/strings/escaping.h"
#include "absl/strings/str_replace.h"
#include "node/report/json.h"
#include "node/text/text.h"

namespace decentd::evaluation {

std::string PythonAsJson(const std::string& text) {
  static const re2::RE2 next(R"([\s,]*(?:array\(|(?:dtype=[^)]*)?\)|)"
                             R"(('(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|[\[\]{}:]|[-+.\w]+)))");
  re2::StringPiece rest(text);
  std::string json;
  bool after_value = false;
  for (std::string token; re2::RE2::Consume(&rest, next, &token);) {
    if (token.empty()) continue;
    if (after_value && !ContainsAny("]}:", {token})) json += ',';  // NumPy prints no commas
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
