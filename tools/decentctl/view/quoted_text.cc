#include "tools/decentctl/view/quoted_text.h"

#include <algorithm>
#include <vector>

#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/view/answer_text.h"

namespace decentd {
namespace {

constexpr std::string_view kQuoteMargin = "   > ";
constexpr size_t kMinQuotedColumns = 24;

std::vector<std::string> RowsOfQuote(std::string_view text, const Screen& screen) {
  if (screen.width > 0) {
    const size_t columns = std::max(screen.MaxLineWidth(), kMinQuotedColumns + kQuoteMargin.size());
    return FittedRows(text, columns - kQuoteMargin.size(), screen.color);
  }
  const std::string lines = screen.Indented(text, 0);
  std::vector<std::string> rows;
  for (std::string_view rest = lines; !rest.empty();) rows.emplace_back(TakeLine(rest));
  return rows;
}

}  // namespace

std::string QuotedText(std::string_view text, const Screen& screen) {
  std::string quoted;
  for (const std::string& row : RowsOfQuote(text, screen)) {
    Append(quoted, kQuoteMargin.substr(0, kQuoteMargin.size() - (row.empty() ? 1 : 0)), row, "\n");
  }
  return quoted;
}

std::string QuotedAnswer(const Answer& answer, const Screen& screen) {
  std::string text = QuotedText(answer.text, screen);
  for (const ToolCall& call : answer.tool_calls) {
    // Markdown would drop characters of the arguments.
    const Screen plain{.width = screen.width};
    Append(text, "   Call, not executed:\n",
           QuotedText(PrintableLine(call.name) + " " + call.arguments, plain));
  }
  return text;
}

}  // namespace decentd
