// Reads the definitions of a command line in the terms of its users. Hidden parts are left out.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "CLI/CLI.hpp"

namespace decentd::help {

// "decentctl rounds ls"
std::string PathOf(const CLI::App& command);
std::vector<const CLI::App*> CommandsOf(const CLI::App& command);

// In the text of a parameter, this precedes the options that it excludes.
inline constexpr char kExclusion[] = ". Not with ";

// An option, or an argument if it has no flags.
struct Parameter {
  std::vector<std::string> flags{};  // "-m", "--model"
  std::string value{};               // "FILE"; empty for a switch
  std::vector<std::string> choices{};
  std::string text{};  // with the choices, limits and default
  bool required = false, many = false;
};
std::vector<Parameter> ParametersOf(const CLI::App& command);

// Makes each option and argument that takes a path reject a "~" that no shell has replaced.
// REQUIRES: the program has all its commands.
void RefuseHomePaths(CLI::App& program);

// The first statement of a description.
std::string Summary(const std::string& text);

// The candidate that a mistyped or shortened word means, or an empty text.
std::string MeantWord(const std::string& word, const std::vector<std::string>& candidates);
// An error for a parsed command if it has received a word that resembles one of its options.
// Otherwise empty.
std::string MistypedOption(const CLI::App& command);

// A word that CLI11 would read against the user's intention: an option that an editor has turned
// into text, or one that takes the place of a missing value, as after an empty shell variable.
struct MisreadWord {
  const CLI::App* command;
  std::string error;
};
// The first one before "--". `words`: the arguments of the program, which are not yet parsed.
std::optional<MisreadWord> FindMisreadWord(const CLI::App& program,
                                           const std::vector<std::string>& words);

}  // namespace decentd::help
