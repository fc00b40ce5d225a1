// The terminal that shows a command's output, and the layout of untrusted text on it.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace decentd {

struct Screen {
  bool terminal = false;  // decides about progress and questions, never about words
  size_t width = 0;       // 0: unknown
  bool color = false;
  size_t height = 0;  // 0: unknown

  static Screen Of(int descriptor);

  // For a line that is redrawn. Some terminals wrap a line that fills all columns.
  size_t MaxLineWidth() const { return (width == 0 ? 80 : width) - 1; }

  // Makes the text printable, indents each line, and breaks lines before the terminal does. The
  // first columns thus belong to decentctl, and the text cannot imitate its lines. A word that is
  // broken continues after "↪". For whole answers, see AnswerText.
  std::string Indented(std::string_view text, size_t indent = 2) const;
  // A line of a report. A long text, and each further line of it, continues below its beginning.
  // REQUIRES: the title is ASCII.
  std::string Entry(std::string_view title, std::string_view text) const;
  // REQUIRES: the text is printable.
  std::string Faint(const std::string& text) const;
  std::string Striking(const std::string& text) const;
};

}  // namespace decentd
