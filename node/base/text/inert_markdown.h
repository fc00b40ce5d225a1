// Shows a model's text within Markdown.
#pragma once

#include <string>
#include <string_view>

namespace decentd {

// Markdown in which the text keeps its spans of code, but has no link, picture, mention or HTML.
// REQUIRES: it has one line, and does not begin the line.
std::string InertMarkdown(std::string_view text);

// The same for any words, which become one line without invisible characters.
std::string InertLine(std::string words);

// The whole text as one span of code. REQUIRES: it has one line, and is not empty.
std::string InertCode(std::string_view text);

}  // namespace decentd
