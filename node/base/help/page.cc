#include "node/base/help/page.h"

#include <algorithm>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"

namespace decentd::help {
namespace {

// The caller has filled the first line up to `indent`.
std::string Wrapped(std::string_view text, size_t indent, size_t columns) {
  std::vector<std::string> lines;
  for (const std::string_view paragraph : Split(text, '\n')) {
    lines.emplace_back();
    for (const std::string_view word : Split(paragraph, ' ')) {
      const size_t used = lines.back().size();
      if (used > 0 && indent + used + 1 + word.size() > columns) lines.emplace_back();
      Append(lines.back(), lines.back().empty() ? "" : " ", word);
    }
  }
  return Join(lines, "\n" + std::string(indent, ' ')) + "\n";
}

// A shell reads the same words: lines end with a backslash, and never inside quotation marks.
std::string WrappedExample(std::string line, size_t columns) {
  std::string out;
  while (line.size() > columns) {
    size_t end = 0;
    bool quoted = false;
    for (size_t i = line.find_first_not_of(' '); i + 2 <= columns; ++i) {
      if (line[i] == '"') quoted = !quoted;
      const bool before_value = line.compare(end, 3, " --") == 0 && line[i + 1] != '-';
      if (line[i] == ' ' && !quoted && !before_value) end = i;
    }
    if (end == 0) break;
    Append(out, line.substr(0, end), " \\\n");
    line.replace(0, end, "   ");
  }
  return Concat(out, line, "\n");
}

std::string RowsAsText(const std::vector<Row>& rows, size_t columns) {
  size_t indent = 14;
  for (const Row& row : rows) {
    const size_t needed = row.term.size() + 4;
    if (needed <= columns * 9 / 20) indent = std::max(indent, needed);
  }
  std::string out;
  for (const auto& [term, text] : rows) {
    if (term.empty()) {
      out += Wrapped(text, 0, columns);
    } else if (text.empty() || term.size() + 4 > indent) {
      out += WrappedExample("  " + term, columns);
      if (!text.empty()) Append(out, std::string(indent, ' '), Wrapped(text, indent, columns));
    } else {
      Append(out, "  ", term, std::string(indent - term.size() - 2, ' '),
             Wrapped(text, indent, columns));
    }
  }
  return out;
}

// \& keeps a leading dot from being a request. Other escapes keep the characters copyable.
std::string Roff(std::string_view text) {
  const std::vector<std::pair<std::string, std::string>> escapes = {
      {"\\", "\\e"}, {"-", "\\-"}, {"'", "\\(aq"}, {"~", "\\(ti"}, {"\n", "\n.br\n\\&"}};
  return "\\&" + absl::StrReplaceAll(std::string(Trim(text)), escapes);
}

std::string RowsAsMarkdown(const Section& section) {
  std::string table, examples, prose;
  for (const auto& [term, text] : section.rows) {
    const std::string escaped = absl::StrReplaceAll(
        text, {{"|", "\\|"}, {"<", "&lt;"}, {"*", "\\*"}, {"$", "&#36;"}, {"\n", "<br>"}});
    const std::string code = absl::StrReplaceAll(term, {{"|", "` or `"}});
    if (term.empty()) {
      Append(prose, "\n", escaped, "\n");
    } else if (text.empty()) {
      Append(examples, term, "\n");
    } else {
      Append(table, "| `", Trim(code), "` | ", escaped, " |\n");
    }
  }
  return Concat(table.empty() ? "" : Concat("\n| ", section.title, " | |\n|---|---|\n", table),
                examples.empty() ? "" : Concat("\n```sh\n", examples, "```\n"), prose);
}

}  // namespace

std::vector<Section> ParseSections(std::string_view text) {
  std::vector<Section> sections;
  bool in_paragraph = false;
  for (const std::string_view line : Split(text, '\n')) {
    const std::string words(Trim(line));
    const bool prose = !line.empty() && !line.starts_with(' ') && !line.ends_with(':');
    if (prose && in_paragraph) {
      Append(sections.back().rows.back().text, " ", words);
    } else if (prose) {
      sections.push_back({"", {{"", words}}});
    } else if (line.starts_with(' ') && !sections.empty()) {
      const size_t gap = std::min(words.find("  "), words.size());
      sections.back().rows.push_back({words.substr(0, gap), std::string(Trim(words.substr(gap)))});
    } else if (!words.empty()) {
      sections.push_back({words.substr(0, words.size() - 1)});
    }
    in_paragraph = prose;
  }
  return sections;
}

std::string AsText(const Page& page, Style style) {
  const auto heading = [&](const std::string& title) {
    return style.bold ? Concat("\n\x1b[1m", title, ":\x1b[0m") : Concat("\n", title, ":");
  };
  std::string out = Wrapped(page.purpose, 0, style.columns);
  if (!page.usage.empty())
    Append(out, heading("Usage"), " ", Wrapped(page.usage, 7, style.columns));
  for (const auto& [title, rows] : page.sections) {
    Append(out, title.empty() ? "" : heading(title), "\n", RowsAsText(rows, style.columns));
  }
  return out;
}

std::string AsManual(const std::vector<Page>& pages) {
  const Page& program = pages.front();
  std::string out = Concat(".TH ", absl::AsciiStrToUpper(program.command),
                           " 1 \"\" decentd \"User Commands\"\n.nh\n.ad l\n.SH NAME\n",
                           program.command, " \\- ", program.purpose, "\n");
  for (const Page& page : pages) {
    Append(out, ".SH ", &page == &program ? "SYNOPSIS" : Roff(page.command), "\n.B ",
           Roff(page.usage), &page == &program ? "\n.SH DESCRIPTION\n" : "\n.PP\n",
           Roff(page.purpose), "\n");
    for (const auto& [title, rows] : page.sections) {
      out += title.empty() ? ".PP\n" : Concat(".SS ", Roff(title), "\n");
      for (const auto& [term, text] : rows) {
        if (!term.empty() && !text.empty()) Append(out, ".TP\n\\fB", Roff(term), "\\fR\n");
        Append(out, Roff(text.empty() ? WrappedExample(term, 70) : text), "\n.br\n");
      }
    }
  }
  return out + ".SH SEE ALSO\n.BR decentd (1),\n.BR decentctl (1),\nand share/doc/decentd\n";
}

std::string AsMarkdown(const std::vector<Page>& pages) {
  std::string out;
  for (const Page& page : pages) {
    Append(out, "\n### ", page.command, "\n\n", page.purpose, ".\n\n`", page.usage, "`\n");
    for (const Section& section : page.sections) out += RowsAsMarkdown(section);
  }
  return out;
}

}  // namespace decentd::help
