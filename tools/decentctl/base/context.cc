#include "tools/decentctl/base/context.h"

#include <poll.h>
#include <signal.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <fstream>
#include <utility>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

// A path keeps its spelling, and a command at the end gets no full stop.
std::string AsSentence(std::string_view line) {
  std::string text(Trim(line));
  if (text.empty()) return text;
  const bool begins_with_word = std::ranges::all_of(Split(text, ' ').front(), absl::ascii_islower);
  if (begins_with_word) text.front() = absl::ascii_toupper(text.front());
  const bool has_end = ContainsAny(".?!", {text.substr(text.size() - 1)});
  return has_end || ContainsAny(text, {" decentctl "}) ? text : text + ".";
}

// A message can quote members, so each further row has a margin.
std::string MessageInLoop(std::string_view message) {
  // The user has typed the value without the name of its option.
  if (message.starts_with("--")) message.remove_prefix(message.find(' ') + 1);
  std::string sentences;
  for (const std::string_view line : Split(message, '\n')) Append(sentences, AsSentence(line), "\n");
  return std::string(Trim(Screen::Of(STDERR_FILENO).Indented(sentences)));
}

}  // namespace

ExitCode Context::Fail(ExitCode code, std::string_view message) const {
  out.flush();  // keeps the order of both streams on a terminal
  const std::string text = invocation.WithFlagsInAdvice(message);
  err << (invocation.in_loop() ? MessageInLoop(text) : "decentctl: error: " + text) << std::endl;
  if (errors != nullptr) Append(*errors, text, "\n");
  return code;
}

ExitCode Context::Fail(ExitCode code, const absl::Status& status) const {
  return Fail(code, MessageOf(status));
}

ExitCode ExitCodeOfLocalError(const absl::Status& status) {
  const bool wrong_content = absl::IsInvalidArgument(status) || absl::IsNotFound(status) ||
                             absl::IsDataLoss(status) || absl::IsFailedPrecondition(status) ||
                             absl::IsPermissionDenied(status);
  return wrong_content ? ExitCode::kConfiguration : ExitCode::kError;
}

ExitCode Context::Fail(const absl::Status& status) const {
  return Fail(ExitCodeOfLocalError(status), status);
}

void Context::Warn(std::string_view message) const {
  const std::string text = invocation.WithFlagsInAdvice(message);
  err << (invocation.in_loop() ? MessageInLoop("Warning: " + text) : "decentctl: warning: " + text)
      << std::endl;
}

std::optional<bool> Context::Confirms(std::string_view question) const {
  if (isatty(STDERR_FILENO) == 0) return std::nullopt;
  // After `xclip -o | decentctl join -`, the person still has the keyboard.
  std::ifstream keyboard;
  if (tcgetpgrp(STDERR_FILENO) >= 0) keyboard.open("/dev/tty");
  if (!keyboard.is_open() && isatty(STDIN_FILENO) == 0) return std::nullopt;
  save_typed_keys();
  tcflush(STDERR_FILENO, TCIFLUSH);  // keys from before the question do not answer it
  // Unlike a read, ppoll ends with Ctrl-C in a command that outlives the signal. A Ctrl-C right
  // after the question stays pending until then.
  sigset_t ctrl_c, before;
  sigemptyset(&ctrl_c);
  sigaddset(&ctrl_c, SIGINT);
  pthread_sigmask(SIG_BLOCK, &ctrl_c, &before);
  err << question << " [y/N] " << std::flush;
  pollfd typed{STDERR_FILENO, POLLIN, 0};
  const bool interrupted = keyboard.is_open() && ppoll(&typed, 1, nullptr, &before) < 0;
  pthread_sigmask(SIG_SETMASK, &before, nullptr);
  if (interrupted) {
    err << std::endl;
    return false;
  }
  std::string reply;
  if (std::getline(keyboard.is_open() ? keyboard : in, reply).eof()) {
    err << std::endl;  // a terminal does not echo Ctrl-D
  }
  reply = LowerCase(Trim(reply));
  return reply == "y" || reply == "yes";
}

void SetAction(CLI::App* command, Context& context, std::function<ExitCode()> action) {
  command->final_callback([&context, command, action = std::move(action)] {
    context.invocation = Invocation(command);
    context.exit = action();
    context.invocation = Invocation();
  });
}

void AddJsonFlag(CLI::App* command, bool& json) {
  command->add_flag("--json", json, "Print the result as JSON");
}

void SetExamples(CLI::App* command, std::initializer_list<std::string_view> examples) {
  std::string footer = "Examples:\n";
  for (std::string_view example : examples) Append(footer, "  ", example, "\n");
  command->footer(footer);
}

std::string DumpJson(const nlohmann::ordered_json& document) {
  constexpr auto kReplace = nlohmann::ordered_json::error_handler_t::replace;
  return PrintableJson(document.dump(2, ' ', false, kReplace)) + "\n";
}

}  // namespace decentd
