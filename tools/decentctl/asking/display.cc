#include "tools/decentctl/asking/display.h"

#include <unistd.h>

namespace decentd {

bool IsRunByPerson(const Display& display) {
  if (display.in_chat) return true;
  return tcgetpgrp(STDOUT_FILENO) == getpgrp() && !display.quiet && !display.json;
}

bool IsPersonPresent() { return tcgetpgrp(STDERR_FILENO) == getpgrp(); }

bool PersonAgrees(const Context& context, const std::string& question) {
  return IsPersonPresent() && context.Confirms(question).value_or(false);
}

}  // namespace decentd
