#include "tools/decentctl/asking/interruption.h"

#include <atomic>

namespace decentd {
namespace {

std::atomic<int> ctrl_c_count = 0;
std::atomic<bool> ctrl_c_by_person = false;
std::atomic<Interruption::Delays> ctrl_c_delays = Interruption::Delays::kOne;

void OnCtrlC(int /*signal*/, siginfo_t* info, void* /*context*/) {
  if (info->si_code == SI_KERNEL) {
    ctrl_c_by_person = true;
    signal(SIGPIPE, SIG_IGN);  // the same key has ended the readers of a pipeline
  } else if (ctrl_c_by_person) {
    return;  // a wrapper such as `timeout` forwards the same key
  }
  const int of_table = ctrl_c_by_person ? 2 : 0;
  if (++ctrl_c_count <= (ctrl_c_delays == Interruption::Delays::kOne ? 1 : of_table)) return;
  if (ctrl_c_delays == Interruption::Delays::kAll) return;
  signal(SIGINT, SIG_DFL);
  raise(SIGINT);
}

}  // namespace

Interruption::Interruption(Delays delays) {
  sigaction(SIGINT, nullptr, &before_);
  if (before_.sa_handler == SIG_IGN) return;  // as in a background job of a script
  ctrl_c_delays = delays;
  struct sigaction action {};
  action.sa_sigaction = OnCtrlC;
  action.sa_flags = SA_SIGINFO | SA_RESTART;
  sigaction(SIGINT, &action, nullptr);
}

Interruption::~Interruption() {
  sigaction(SIGINT, &before_, nullptr);
  if (ctrl_c_count.exchange(0) > 0) raise(SIGINT);
}

int Interruption::Count() { return ctrl_c_count; }
bool Interruption::ByPerson() { return ctrl_c_by_person; }

void Interruption::Dismiss() {
  ctrl_c_count = 0;
  ctrl_c_by_person = false;
}

}  // namespace decentd
