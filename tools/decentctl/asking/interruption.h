// Delays the effect of Ctrl-C, so that a command can cancel its rounds and say what remains. A
// further Ctrl-C ends the program immediately. An inner object passes it to the outer one.
#pragma once

#include <signal.h>

#include <cstdint>

namespace decentd {

class Interruption {
 public:
  enum class Delays : uint8_t { kOne, kTwoOfPerson, kAll };  // signals

  explicit Interruption(Delays delays = Delays::kOne);
  // After Ctrl-C, ends the program by that signal, so that a shell also stops its loop.
  ~Interruption();
  Interruption(const Interruption&) = delete;
  Interruption& operator=(const Interruption&) = delete;

  static int Count();
  // Whether a signal came from the keyboard.
  static bool ByPerson();
  // Forgets the signals so far, so the program continues.
  static void Dismiss();

 private:
  struct sigaction before_ {};
};

}  // namespace decentd
