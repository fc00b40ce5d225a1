#include "tools/decentctl/asking/interruption.h"

#include <atomic>

namespace decentd {
namespace {

std::atomic<bool> ctrl_c_pressed = false;

}  // namespace

Interruption::Interruption() {
  sigaction(SIGINT, nullptr, &before_);
  if (before_.sa_handler == SIG_IGN) return;  // as in a background job of a script
  struct sigaction action {};
  action.sa_handler = [](int) { ctrl_c_pressed = true; };
  action.sa_flags = static_cast<int>(SA_RESETHAND | SA_RESTART);
  sigaction(SIGINT, &action, nullptr);
}

Interruption::~Interruption() {
  sigaction(SIGINT, &before_, nullptr);
  if (ctrl_c_pressed.exchange(false)) raise(SIGINT);
}

bool Interruption::Happened() { return ctrl_c_pressed; }

}  // namespace decentd
