// Reads a person's messages with libedit. Its history stays in memory, so that it is no further
// copy on the disk.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/chat/typed_text.h"

namespace decentd::chat {

// The ways to complete the end of a command. Invariant: each candidate replaces the last `bytes`.
struct Completions {
  size_t bytes = 0;
  std::vector<std::string> candidates{};  // a whole one ends with a space
};
using Completer = std::function<Completions(std::string_view command)>;

// Uses the terminal of standard input and standard error.
class LineEditor {
 public:
  static absl::StatusOr<std::unique_ptr<LineEditor>> Open(Completer completer);
  virtual ~LineEditor() = default;

  // Returns after Enter, with a text that is not blank. No value after Ctrl-D, or if the terminal
  // is gone. `prompt` is printable, and the editor begins with `draft`.
  virtual std::optional<TypedText> Read(const std::string& prompt, TypedText draft) = 0;
  // Takes the keys that wait in the terminal, because the person has typed them before a question
  // or a failure. Each later Read without a draft begins with one of these lines, and waits for
  // Enter.
  virtual void HoldTypedKeys() = 0;
};

}  // namespace decentd::chat
