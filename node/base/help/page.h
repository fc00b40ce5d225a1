// The help of one command, and its forms for a terminal, for man and for the site. Texts are ASCII.
// Pure, thread-safe.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace decentd::help {

// A row without a text is an example for a shell. A row without a term is a paragraph.
struct Row {
  std::string term{}, text{};
  bool operator==(const Row&) const = default;
};

struct Section {
  std::string title{};
  std::vector<Row> rows{};
};

struct Page {
  std::string command{}, purpose{}, usage{};
  std::vector<Section> sections{};
};

struct Style {
  size_t columns = 80;
  bool bold = false;
};

// Reads a command's footer: "Title:", "  example", "  term  text", and paragraphs.
std::vector<Section> ParseSections(std::string_view text);

std::string AsText(const Page& page, Style style);
// The first page is that of the program.
std::string AsManual(const std::vector<Page>& pages);
std::string AsMarkdown(const std::vector<Page>& pages);

}  // namespace decentd::help
