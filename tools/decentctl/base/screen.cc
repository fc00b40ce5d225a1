#include "tools/decentctl/base/screen.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

constexpr size_t kMinScreenWidth = 24;  // leaves room beside the longest title

std::string WithoutTabs(std::string_view line) {
  std::string out;
  size_t columns = 0;
  for (size_t tab = line.find('\t'); tab != std::string_view::npos; tab = line.find('\t')) {
    columns += DisplayWidth(line.substr(0, tab));
    Append(out, line.substr(0, tab), std::string(4 - columns % 4, ' '));
    columns = 0;
    line.remove_prefix(tab + 1);
  }
  return Concat(out, line);
}

// The length in bytes of the longest beginning that fits.
size_t FittingBytes(std::string_view line, size_t columns) {
  size_t bytes = 0;
  while (bytes < line.size()) {
    const std::string_view next = line.substr(bytes, Utf8CharacterLength(line.substr(bytes)));
    const size_t width = MaxColumnsOf(next);
    if (width > columns) break;
    columns -= width;
    bytes += next.size();
  }
  return bytes;
}

// The columns before the text of a paragraph or of a list's item.
size_t HangingIndent(std::string_view line) {
  const size_t spaces = std::min(line.find_first_not_of(' '), line.size());
  const size_t mark = std::min(line.find_first_not_of("-*>0123456789.", spaces), line.size());
  const bool item =
      mark > spaces && line.substr(mark).starts_with(' ') && !absl::ascii_isdigit(line[mark - 1]);
  return item ? mark + 1 : spaces;
}

void AppendBroken(std::string& out, std::string_view line, size_t indent, size_t columns) {
  const size_t hanging = std::min(HangingIndent(line), columns / 2);
  std::string lead;
  while (true) {
    size_t end = FittingBytes(line, columns - DisplayWidth(lead));
    const size_t space = line.substr(0, end + 1).rfind(' ');
    const bool at_word = end < line.size() && space != std::string_view::npos &&
                         space > (lead.empty() ? hanging : 0);
    if (at_word) end = space;
    Append(out, std::string(indent, ' '), lead, line.substr(0, end), "\n");
    line.remove_prefix(end);
    if (at_word) line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
    if (line.empty()) return;
    // Scripts without spaces break anywhere.
    const bool inside = !at_word && Utf8CharacterLength(line) == 1;
    lead = inside ? Symbol("↪ ", "\\ ") : std::string(hanging, ' ');
  }
}

}  // namespace

Screen Screen::Of(int descriptor) {
  if (isatty(descriptor) == 0) return {};
  winsize size{};
  const bool has_size = ioctl(descriptor, TIOCGWINSZ, &size) == 0;
  const char *term = std::getenv("TERM"), *no_color = std::getenv("NO_COLOR");
  return {true, has_size ? size.ws_col : size_t{0},
          term != nullptr && std::string_view(term) != "dumb" &&
              (no_color == nullptr || *no_color == '\0'),
          has_size ? size.ws_row : size_t{0}};
}

std::string Screen::Indented(std::string_view text, size_t indent) const {
  std::string printable = PrintableText(text);
  printable.erase(printable.find_last_not_of(" \t\n") + 1);
  printable.erase(0, printable.find_first_not_of('\n'));
  if (printable.empty()) return "";
  // Some terminals wrap a line that fills all columns.
  const size_t columns =
      width == 0 ? std::string::npos : std::max(width, kMinScreenWidth) - 1 - indent;
  std::string out;
  for (const std::string_view line : Split(printable, '\n')) {
    if (IsBlank(line)) {
      out += '\n';
    } else {
      AppendBroken(out, WithoutTabs(line), indent, columns);
    }
  }
  return out;
}

std::string Screen::Entry(std::string_view title, std::string_view text) const {
  std::string rows = Indented(text, title.size());
  return rows.empty() ? Concat(title, "\n") : rows.replace(0, title.size(), title);
}

std::string Screen::Faint(const std::string& text) const {
  return color ? Concat("\x1b[2m", text, "\x1b[0m") : text;
}

std::string Screen::Striking(const std::string& text) const {
  return color ? Concat("\x1b[33m", text, "\x1b[0m") : text;
}

}  // namespace decentd
