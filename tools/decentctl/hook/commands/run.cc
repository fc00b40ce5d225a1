// decentctl hook: each path through this file ends with a decision, or with kBlocksCall.
#include <unistd.h>

#include <csignal>
#include <cstdlib>
#include <exception>
#include <future>
#include <string>
#include <string_view>

#include "absl/time/time.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/commands/commands.h"
#include "tools/decentctl/hook/event.h"
#include "tools/decentctl/hook/review.h"

namespace decentd::hook {
namespace {

constexpr unsigned kSecondsToConclude = 10;  // less than the agent's limit adds to --timeout

void BlockAndExit(int /*signal*/) {
  constexpr std::string_view kMessage = "decentctl hook was stopped, so the call is blocked\n";
  [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, kMessage.data(), kMessage.size());
  _exit(static_cast<int>(kBlocksCall));
}

// Reads to the end, so that the agent can finish writing. Keeps enough to recognise a long event.
std::string ReadEventText(std::istream& in) {
  std::string text, block(size_t{1} << 16, '\0');
  while (in.read(block.data(), static_cast<std::streamsize>(block.size())).gcount() > 0) {
    if (text.size() <= kMaxEventBytes) text.append(block, 0, static_cast<size_t>(in.gcount()));
  }
  return text;
}

}  // namespace

ExitCode RunHook(const Context& context, const HookOptions& options) {
  for (int fatal :
       {SIGABRT, SIGALRM, SIGBUS, SIGFPE, SIGHUP, SIGILL, SIGINT, SIGSEGV, SIGTERM, SIGTRAP}) {
    std::signal(fatal, BlockAndExit);
  }
  const absl::StatusOr<absl::Duration> timeout = ParseTimeout(options.timeout);
  if (!timeout.ok()) return context.Fail(kBlocksCall, "--timeout: " + MessageOf(timeout.status()));

  Review review(context, options);
  const auto reply = [&](const Ruling& ruling) {
    alarm(kSecondsToConclude);  // the disk of the log can hang
    context.out << review.Conclude(ruling);
    if (!context.out.flush()) {
      return context.Fail(kBlocksCall, "cannot write the decision, so the call is blocked");
    }
    return ruling.kind == Ruling::Kind::kBlock ? context.Fail(kBlocksCall, ruling.reason)
                                               : ExitCode::kOk;
  };
  // The time limit must also cover the input, the disk and the lookup of names.
  std::future<Ruling> ruling;
  try {
    ruling =
        std::async(std::launch::async, [&] { return review.Decide(ReadEventText(context.in)); });
    if (ruling.wait_for(absl::ToChronoMilliseconds(*timeout)) == std::future_status::ready) {
      return reply(ruling.get());
    }
  } catch (const std::exception& error) {
    return reply(Unchecked(Concat("internal error: ", error.what())));
  }
  std::_Exit(static_cast<int>(reply(Unchecked("no decision within --timeout " + options.timeout))));
}

}  // namespace decentd::hook
