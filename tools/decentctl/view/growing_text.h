// Lays out a model's text while it arrives. The output only grows and never moves the cursor, so
// each word reaches the scrollback once, also if the window changes. Not thread-safe.
//
// The layout follows AnswerText, but cannot depend on later lines. The marks of lists and a single
// "#" therefore stay, because they can turn out to be code. A table waits for its last row.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/decentctl/base/screen.h"
#include "tools/decentctl/view/line_kinds.h"

namespace decentd {

class GrowingText {
 public:
  // Returns the further output, which is printable. It does not depend on the division
  // into pieces. REQUIRES: the piece splits no character.
  std::string Add(std::string_view piece, const Screen& screen);
  // Returns the rest. The whole output then is empty, or ends with a line break.
  std::string Finish(const Screen& screen);

 private:
  enum class Kind : uint8_t { kUndecided, kProse, kOther, kTableRow };
  struct Line {
    std::string head{};  // its first bytes
    std::string held{};  // its end, which is not written yet
    Kind kind = Kind::kUndecided;
    bool begun = false, heading = false, has_marks = false, after_digit = false;
    size_t used = 0, hanging = 0;  // columns of the present row
  };

  void AddCharacter(std::string_view character);
  // Writes the held words, unless later ones can change their layout. `now`: it cannot wait.
  void Release(bool now);
  void BeginLine();
  void WriteHeld();
  void EndLine();
  void EndTable();

  Screen screen_;
  std::string out_;
  Line line_;
  std::optional<CodeBlock> code_;
  std::vector<std::string> table_;
  size_t blank_lines_ = 0;  // they wait for a further line
  bool has_line_ = false, after_return_ = false, in_first_word_ = true;
};

}  // namespace decentd
