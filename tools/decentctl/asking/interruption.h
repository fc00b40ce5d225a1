// Delays the effect of Ctrl-C, so that a command can say what remains. A second Ctrl-C ends the
// program immediately. At most one object exists at a time.
#pragma once

#include <signal.h>

namespace decentd {

class Interruption {
 public:
  Interruption();
  // After Ctrl-C, ends the program by that signal, so that a shell also stops its loop.
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  static bool Happened();

 private:
  struct sigaction before_ {};
};

}  // namespace decentd
