#include "node/base/help/definitions.h"

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/str_replace.h"
#include "node/base/text/home_path.h"
#include "node/base/text/nearest_word.h"
#include "node/base/text/text.h"

namespace decentd::help {
namespace {

// Without a type_name or an entry here, a text has the name of its option's last word.
constexpr std::pair<const char*, std::string_view> kValueNames[] = {
    {"FILE", " authority config html image out page roster save schema settings tools "},
    {"DIR", " bin data folder state "},
    {"TEXT", " answer instruction lie prompt question system "},
    {"TOOL", " agreed guard judged "},
    {"ADDRESS", " listen node "},
    {"COMMAND", " grader "},
    {"DURATION", " timeout "},
    {"LEVEL", " confidence on "},
};

std::string ValueName(const CLI::Option& option) {
  if (option.get_items_expected_max() == 0) return "";
  if (option.get_positional()) return absl::AsciiStrToUpper(option.get_name(true));
  const std::string checks = option.get_type_name(), name = option.get_name();
  std::string type = checks.substr(0, checks.find(':'));
  if (type == "INT" || type == "UINT" || type == "FLOAT") return "N";
  if (type != "TEXT") return type;
  const std::string word = name.substr(name.rfind('-') + 1);
  for (const auto& [value, words] : kValueNames) {
    if (words.find(Concat(" ", word, " ")) != words.npos) return value;
  }
  return absl::AsciiStrToUpper(word);
}

// CLI11 shows its checks only as text, such as "TEXT:{low,high}" and "INT:INT in [1 - 9]".
std::string CheckBetween(const CLI::Option& option, char open, char close) {
  const std::string checks = option.get_type_name();
  const size_t start = checks.find(open, checks.find(':'));
  if (start == checks.npos) return "";
  return checks.substr(start + 1, checks.find(close, start) - start - 1);
}

std::string FlagList(const std::set<CLI::Option*>& options) {
  std::set<std::string> names;
  for (const CLI::Option* one : options) {
    names.insert(one->get_positional() ? ValueName(*one) : one->get_name());
  }
  return Join(names, ", ");
}

Parameter ParameterOf(const CLI::Option& option) {
  Parameter one{.value = ValueName(option),
                .text = option.get_description(),
                .required = option.get_required(),
                .many = option.get_allow_extra_args()};
  for (const std::string& name : option.get_snames()) one.flags.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) one.flags.push_back("--" + name);
  if (const std::string list = CheckBetween(option, '{', '}'); !list.empty()) {
    for (const std::string_view choice : Split(list, ',')) one.choices.emplace_back(choice);
  }
  std::vector<std::string> notes;
  const auto note = [&](const char* label, const std::string& fact) {
    if (!fact.empty()) notes.push_back(label + fact);
  };
  note("one of ", Join(one.choices, ", "));
  note("", absl::StrReplaceAll(CheckBetween(option, '[', ']'), {{" - ", " to "}}));
  if (!one.value.empty()) {
    note("default: ", absl::StrReplaceAll(option.get_default_str(), {{"[", ""}, {"]", ""}}));
  }
  note("needs ", FlagList(option.get_needs()));
  const bool has_note = !notes.empty() && one.text.ends_with(')');
  if (has_note) one.text.pop_back();
  if (!notes.empty()) Append(one.text, has_note ? "; " : " (", Join(notes, "; "), ")");
  const std::string excluded = FlagList(option.get_excludes());
  if (one.text.find(excluded) == std::string::npos) Append(one.text, kExclusion, excluded);
  return one;
}

// Removes the hyphens and dashes at the start of the word. Returns whether a dash was among them.
bool RemoveDashes(std::string_view& word) {
  constexpr std::string_view kDashes[] = {"-",      "\u2010", "\u2011", "\u2012",
                                          "\u2013", "\u2014", "\u2015", "\u2212",
                                          "\uFE58", "\uFE63", "\uFF0D"};
  const auto begins_word = [&](std::string_view dash) { return word.starts_with(dash); };
  bool has_dash = false;
  while (true) {
    const auto* dash = std::ranges::find_if(kDashes, begins_word);
    if (dash == std::end(kDashes)) return has_dash;
    has_dash |= *dash != "-";
    word.remove_prefix(dash->size());
  }
}

// An option as one word of a command line names it.
struct NamedOption {
  const CLI::Option* option = nullptr;      // null if the word is no option of the command
  std::optional<std::string_view> value{};  // within the word, as in --model=x and -mx
};

// Of short names such as -qm, the last one counts.
NamedOption OptionInWord(const CLI::App& command, std::string_view word) {
  if (word.starts_with("--")) {
    const size_t equals = word.find('=');
    const CLI::Option* option = command.get_option_no_throw(std::string(word.substr(0, equals)));
    if (equals == std::string_view::npos) return {option};
    return {option, word.substr(equals + 1)};
  }
  NamedOption named;
  for (size_t i = 1; word.starts_with('-') && i < word.size(); ++i) {
    named.option = command.get_option_no_throw(Concat("-", word.substr(i, 1)));
    if (named.option == nullptr) break;
    const bool has_value = named.option->get_items_expected_min() > 0 && i + 1 < word.size();
    if (has_value) return {named.option, word.substr(i + 1)};
  }
  return named;
}

// Empty unless the word is an option that begins with a dash.
std::string ErrorOfDash(const CLI::App& command, std::string_view word) {
  std::string_view rest = word;
  if (!RemoveDashes(rest)) return "";
  // A shell does not split a word at the no-break space of a web page.
  const std::string_view name = rest.substr(0, std::min(rest.find('='), rest.find("\u00A0")));
  for (const char* hyphens : {"--", "-"}) {
    const NamedOption named = OptionInWord(command, Concat(hyphens, name));
    if (named.option == nullptr || named.value) continue;
    return Concat("'", OneLine(word, 64), "' begins with a dash instead of hyphens; type '",
                  named.option->get_name(), "', or put '--' before a text");
  }
  return "";
}

// CLI11 drops the empty parts of a list, and then reads the next word.
bool IsEmptyFor(const CLI::Option& option, std::string_view value) {
  return value.find_first_not_of(option.get_delimiter()) == std::string_view::npos;
}

// Whether the word after an option cannot be its value.
bool ReplacesValue(const CLI::App& command, const CLI::Option& option, std::string_view word) {
  if (word.empty() || word.find_first_of(" \t\n") != std::string_view::npos) return false;
  return word == "--" || IsEmptyFor(option, word) || OptionInWord(command, word).option != nullptr;
}

std::string ErrorOfMissingValue(const CLI::Option& option) {
  const std::string name = "--" + option.get_single_name();  // also of a hidden option
  if (option.get_items_expected_min() == 0) return Concat(name, " takes no value; remove the '='");
  return Concat(name, " has no value; check for an empty variable. Write an empty value as ", name,
                " \"\", and one that resembles an option as ", name,
                "=-m. '-' and '-1' are ordinary values");
}

}  // namespace

std::string PathOf(const CLI::App& command) {
  const CLI::App* parent = command.get_parent();
  return (parent == nullptr ? "" : PathOf(*parent) + " ") + command.get_name();
}

std::vector<const CLI::App*> CommandsOf(const CLI::App& command) {
  return command.get_subcommands(
      [](const CLI::App* one) { return !one->get_name().empty() && !one->get_group().empty(); });
}

std::vector<Parameter> ParametersOf(const CLI::App& command) {
  // CLI11 keeps a group of options as a command without a name.
  auto owners =
      command.get_subcommands([](const CLI::App* one) { return one->get_name().empty(); });
  owners.push_back(&command);
  std::vector<Parameter> all;
  std::set<std::string> seen = {"-h", "--help"};
  for (const CLI::App* owner : owners) {
    for (const CLI::Option* option : owner->get_options()) {
      if (option->get_group().empty() || !seen.insert(option->get_name()).second) continue;
      all.push_back(ParameterOf(*option));
      if (!option->get_positional() || !option->nonpositional()) continue;
      all.back().text = "The same as the argument";
      all.emplace_back(ParameterOf(*option)).flags.clear();
    }
  }
  all.push_back({.flags = {"-h", "--help"}, .text = "Print a summary (-h), or the whole help"});
  return all;
}

void RefuseHomePaths(CLI::App& program) {
  constexpr std::string_view kPathValues[] = {"FILE", "DIR",    "ID|FILE", "PATHS",
                                              "CARD", "ROSTER", "BUNDLE"};
  for (CLI::Option* option : program.get_options()) {
    if (std::ranges::count(kPathValues, ValueName(*option)) == 0) continue;
    // Unlike a check, a transformation precedes the option's other checks.
    option->transform(
        CLI::Validator([](const std::string& path) { return HomePathProblem(path); }, ""));
  }
  for (CLI::App* command : program.get_subcommands([](CLI::App*) { return true; })) {
    RefuseHomePaths(*command);
  }
}

std::string Summary(const std::string& text) {
  return text.substr(0, std::min({text.find(". "), text.find("; "), text.find(":\n"),

                                  text.find(" (")}));
}

std::string MeantWord(const std::string& word, const std::vector<std::string>& candidates) {
  const std::string typed = LowerCase(word);
  for (const std::string& one : candidates) {
    if (std::ranges::is_permutation(one, typed)) return one;
  }
  if (typed.size() < 2) return "";
  for (const std::string& one : candidates) {
    if (one.starts_with(typed)) return one;
  }
  return std::string(NearestWord(typed, {candidates.begin(), candidates.end()}));
}

std::string MistypedOption(const CLI::App& command) {
  std::vector<std::string> names;
  for (const Parameter& one : ParametersOf(command)) {
    if (!one.flags.empty()) names.push_back(one.flags.back().substr(2));
  }
  for (const std::string& word : command.remaining()) {
    if (word == "--") break;
    if (!word.starts_with('-')) continue;
    const std::string flag = OneLine(word.substr(0, word.find('=')), 64);
    const std::string meant = MeantWord(flag.substr(flag.starts_with("--") ? 2 : 1), names);
    if (!meant.empty()) return Concat("unknown option ", flag, "; did you mean '--", meant, "'?");
  }
  return "";
}

std::optional<MisreadWord> FindMisreadWord(const CLI::App& program,
                                           const std::vector<std::string>& words) {
  const CLI::App* command = &program;
  for (size_t i = 0; i < words.size() && words[i] != "--"; ++i) {
    const std::string& word = words[i];
    const auto inner =
        command->get_subcommands([&](const CLI::App* one) { return one->get_name() == word; });
    if (!word.empty() && !inner.empty()) command = inner.front();
    if (std::string error = ErrorOfDash(*command, word); !error.empty()) {
      return MisreadWord{command, std::move(error)};
    }
    const auto [option, value] = OptionInWord(*command, word);
    if (option == nullptr) continue;
    if (value && IsEmptyFor(*option, *value)) {
      return MisreadWord{command, ErrorOfMissingValue(*option)};
    }
    if (value || option->get_items_expected_min() == 0 || ++i == words.size()) continue;
    if (ReplacesValue(*command, *option, words[i])) {
      return MisreadWord{command, ErrorOfMissingValue(*option)};
    }
    // An unset variable must not choose all members. Released programs rely on this for --model.
    if (words[i].empty() && !word.starts_with("--")) {
      return MisreadWord{command, Concat("-", word.substr(word.size() - 1), ": the name is empty")};
    }
  }
  return std::nullopt;
}

}  // namespace decentd::help
