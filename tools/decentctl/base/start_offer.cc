#include "tools/decentctl/base/start_offer.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <iostream>
#include <string_view>
#include <utility>

#include "node/base/process/own_program.h"
#include "tools/decentctl/base/context.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/cluster/background_process.h"

namespace decentd::up {
namespace {

// Scripts run on terminals too, and use the other commands to test whether the council runs.
constexpr std::string_view kCommandsThatAsk[] = {"ask",    "chat",  "judge",
                                                 "review", "batch", "evaluate"};

bool PersonAwaitsNodes(const Invocation& invocation) {
  const bool asks = std::ranges::any_of(
      kCommandsThatAsk, [&](std::string_view name) { return invocation.IsCommand(name); });
  if (!asks || invocation.in_loop()) return false;  // a loop asks only for consents
  if (invocation.Has("--json") || invocation.Has("--quiet")) return false;
  // False for a pipe or a file, and for a background job, which the question would suspend.
  return tcgetpgrp(STDIN_FILENO) == getpgrp() && tcgetpgrp(STDOUT_FILENO) == getpgrp();
}

}  // namespace

bool OfferToStart(const char* verb, const fs::path& folder, const Invocation& invocation) {
  static bool offered = false;
  struct stat owner {};
  const absl::StatusOr<fs::path> program = OwnProgram();
  // Under sudo, the nodes would leave files that their user cannot open.
  if (!PersonAwaitsNodes(invocation) || !program.ok() || stat(folder.c_str(), &owner) != 0 ||
      owner.st_uid != geteuid() || std::exchange(offered, true)) {
    return false;
  }
  const Context context{std::cout, std::cerr, std::cin, invocation};
  const std::string question = Concat("Your ", std::string_view(verb) == "up" ? "council" : "node",
                                      " is stopped. Run ", CommandFor(verb, folder), "?");
  if (!context.Confirms(question).value_or(false)) return false;
  setenv(kKeepDefaultVariable, "1", /*replace=*/1);
  return RunToEnd({*program, verb, "--dir", folder}).ok();
}

}  // namespace decentd::up
