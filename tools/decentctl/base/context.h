// The streams of a command of decentctl, and its functions to report results and errors.
#pragma once

#include <functional>
#include <initializer_list>
#include <istream>
#include <optional>
#include <ostream>
#include <string>
#include <string_view>

#include "CLI/CLI.hpp"
#include "absl/status/status.h"
#include "nlohmann/json.hpp"
#include "tools/decentctl/base/exit_codes.h"
#include "tools/decentctl/base/invocation.h"
#include "tools/decentctl/base/screen.h"

namespace decentd {

// Lives as long as the program. Not thread-safe.
struct Context {
  std::ostream& out;  // results only
  std::ostream& err;  // errors, hints and progress
  std::istream& in;
  Invocation invocation;          // no default, so that a context with other streams cannot omit it
  ExitCode exit = ExitCode::kOk;  // of the command that ran
  Screen screen{};                // of `out`
  std::string* errors = nullptr;  // if set, Fail adds a line with each message
  // Confirms calls it before it discards the keys that the person has typed ahead.
  std::function<void()> save_typed_keys = [] {};

  // Writes "decentctl: error: <message>" to `err` and returns `code`. The message states what
  // failed, and what to do. In a loop of commands, this and Warn write wrapped sentences.
  ExitCode Fail(ExitCode code, std::string_view message) const;
  ExitCode Fail(ExitCode code, const absl::Status& status) const;
  // With ExitCodeOfLocalError.
  ExitCode Fail(const absl::Status& status) const;
  // Writes "decentctl: warning: <message>" to `err`.
  void Warn(std::string_view message) const;
  // Asks the person at the terminal. No value if `err` is not a terminal with a keyboard.
  std::optional<bool> Confirms(std::string_view question) const;
};

// For errors of local files. kConfiguration if a file is missing or its content is wrong. kError if
// the disk or the system reports an error.
ExitCode ExitCodeOfLocalError(const absl::Status& status);

// Runs `action` if the command line names `command`. Its result is the exit status. `action` owns
// the storage of the command's options (a shared_ptr).
void SetAction(CLI::App* command, Context& context, std::function<ExitCode()> action);

// Adds the flag --json.
void AddJsonFlag(CLI::App* command, bool& json);

// The footer of a command's --help: "Examples:" and one line for each example.
void SetExamples(CLI::App* command, std::initializer_list<std::string_view> examples);

// One document with a final line break. Invalid UTF-8 is replaced.
std::string DumpJson(const nlohmann::ordered_json& document);

}  // namespace decentd
