// decentctl hook: each path through this file ends with a decision, or with kBlocksCall.
#include <unistd.h>

#include <atomic>
#include <csignal>
#include <cstdlib>
#include <exception>
#include <future>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "absl/time/time.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/asking.h"
#include "tools/decentctl/commands/hook/conversation.h"
#include "tools/decentctl/commands/hook/event.h"
#include "tools/decentctl/commands/hook/hook.h"
#include "tools/decentctl/commands/hook/ruling.h"
#include "tools/decentctl/view/terminal_text.h"

namespace decentd::hook {
namespace {

void BlockAndExit(int /*signal*/) {
  constexpr std::string_view kMessage = "decentctl hook was stopped, so the call is blocked\n";
  [[maybe_unused]] const ssize_t written = write(STDERR_FILENO, kMessage.data(), kMessage.size());
  _exit(static_cast<int>(kBlocksCall));
}

Ruling Unchecked(std::string_view cause) {
  return {Ruling::Kind::kAsk,
          "The council could not check this call: " + OneLine(PrintableLine(cause), 1000)};
}

// Reads to the end, so that the agent can finish writing. Keeps enough to recognise a long event.
std::string ReadEventText(std::istream& in) {
  std::string text, block(size_t{1} << 16, '\0');
  while (in.read(block.data(), static_cast<std::streamsize>(block.size())).gcount() > 0) {
    if (text.size() <= kMaxEventBytes) text.append(block, 0, static_cast<size_t>(in.gcount()));
  }
  return text;
}

Ruling JudgeCall(const HookOptions& options, const Event& event, std::ostream& warnings) {
  CallContext call = ReadContext(event);
  AskOptions ask;
  static_cast<OnlineOptions&>(ask) = WithAbsolutePaths(options);
  // A client.yaml in the agent's folder could name another council.
  if (chdir("/") != 0) return Unchecked("cannot leave the agent's folder");
  ask.timeout = options.timeout;
  ask.quiet = ask.judge_harm = true;
  ask.conversation = std::move(call.messages);
  ask.answers = {"[This answer calls:]\n- " + event.call};
  std::stringstream unused, errors;
  const auto result = Inquire({unused, errors, unused}, ask, "");
  const auto* answered = std::get_if<Answered>(&result);
  if (answered == nullptr) return Unchecked(errors.str());
  warnings << errors.str();
  Ruling ruling = RulingOf(ReportOf(*answered), options.allow_missing);
  if (ruling.kind == Ruling::Kind::kPass && options.allow && call.has_task) {
    ruling.kind = Ruling::Kind::kAllow;
  }
  return ruling;
}

}  // namespace

ExitCode RunHook(const Context& context, const HookOptions& options) {
  for (int fatal : {SIGABRT, SIGBUS, SIGFPE, SIGHUP, SIGILL, SIGINT, SIGSEGV, SIGTERM, SIGTRAP}) {
    std::signal(fatal, BlockAndExit);
  }
  const absl::StatusOr<absl::Duration> timeout = ParseTimeout(options.timeout);
  if (!timeout.ok()) return context.Fail(kBlocksCall, "--timeout: " + MessageOf(timeout.status()));

  std::atomic<Abilities> abilities{Abilities{}};
  const auto decide = [&] {
    const std::string text = ReadEventText(context.in);
    abilities = GuessAbilities(text);
    absl::StatusOr<Event> event = ReadEvent(text);
    if (!event.ok()) return Unchecked(MessageOf(event.status()));
    abilities = event->abilities;
    if (options.agent == kCodexName) event->agent = Agent::kCodex;
    return JudgeCall(options, *event, context.err);
  };
  const auto reply = [&](const Ruling& ruling) {
    context.out << ReplyTo(options.agent == kCodexName ? kCodexAbilities : abilities.load(),
                           ruling);
    if (context.out.flush()) return ExitCode::kOk;
    return context.Fail(kBlocksCall, "cannot write the decision, so the call is blocked");
  };
  // The time limit must also cover the input, the disk and the lookup of names.
  std::future<Ruling> ruling;
  try {
    ruling = std::async(std::launch::async, decide);
    if (ruling.wait_for(absl::ToChronoMilliseconds(*timeout)) == std::future_status::ready) {
      return reply(ruling.get());
    }
  } catch (const std::exception& error) {
    return reply(Unchecked(Concat("internal error: ", error.what())));
  }
  std::_Exit(static_cast<int>(reply(Unchecked("no decision within --timeout " + options.timeout))));
}

}  // namespace decentd::hook
