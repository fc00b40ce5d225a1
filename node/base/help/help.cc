#include "node/base/help/help.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>

#include "node/base/help/definitions.h"
#include "node/base/text/text.h"

namespace decentd::help {
namespace {

constexpr int kScreenLines = 24;

bool IsCommon(const Section& section) {
  return section.title == "Commands" || section.title == "Arguments" || section.title == "Options";
}

using NamedRows = std::vector<std::pair<std::string, Row>>;

void AddGrouped(Page& page, const char* common, NamedRows rows, std::span<const Group> groups) {
  const auto find = [&](std::string_view name) {
    return std::ranges::find(rows, name, &NamedRows::value_type::first);
  };
  const auto has = [&](std::string_view name) { return find(name) != rows.end(); };
  const std::string command = page.command.substr(page.command.find(' ') + 1);
  const size_t first = page.sections.size();
  page.sections.push_back({common});
  for (const Group& group : groups) {
    const std::vector<std::string_view> names = Split(group.names, ' ');
    const bool applies = group.commands.empty()
                             ? std::ranges::all_of(names, has)
                             : std::ranges::count(Split(group.commands, ','), command) > 0;
    if (!applies) continue;
    page.sections.push_back({std::string(group.title)});
    Section& section = group.title == common ? page.sections[first] : page.sections.back();
    for (const std::string_view name : names) {
      if (!has(name)) continue;
      section.rows.push_back(find(name)->second);
      rows.erase(find(name));
    }
  }
  for (const auto& [name, row] : rows) page.sections[first].rows.push_back(row);
  std::erase_if(page.sections, [](const Section& one) { return one.rows.empty(); });
}

Page PageOf(const CLI::App& command, std::span<const Group> groups, bool lists_help) {
  Page page{PathOf(command), command.get_description(), PathOf(command) + " [OPTIONS]"};
  NamedRows commands, arguments, options;
  for (const CLI::App* one : CommandsOf(command)) {
    commands.emplace_back(one->get_name(), Row{one->get_name(), one->get_description()});
  }
  for (const Parameter& one : ParametersOf(command)) {
    const std::string term(
        Trim(Concat(Join(one.flags, ", "), " ", one.value, one.many ? "..." : "")));
    if (one.required) Append(page.usage, " ", term);
    if (one.flags.empty()) {
      if (!one.required) Append(page.usage, " [", term, "]");
      arguments.emplace_back(term, Row{term, one.text});
    } else if (lists_help || one.flags.back() != "--help") {
      const char* indent = one.flags.size() == 1 ? "    " : "";
      options.emplace_back(one.flags.back(), Row{indent + term, one.text});
    }
  }
  if (!commands.empty()) {
    page.usage += command.get_require_subcommand_min() > 0 ? " COMMAND" : " [COMMAND]";
  }
  AddGrouped(page, "Commands", commands, groups);
  AddGrouped(page, "Arguments", arguments, {});
  AddGrouped(page, "Options", options, groups);
  std::ranges::move(ParseSections(command.get_footer()), std::back_inserter(page.sections));
  return page;
}

// Has the common sections. To fit on a screen, it drops further examples, details, and the last
// example.
std::string ShortText(const Page& whole, Style style) {
  Page page{whole.command, whole.purpose, whole.usage};
  const bool has_commands = !whole.sections.empty() && whole.sections[0].title == "Commands";
  std::vector<std::string> others;
  std::vector<Row> examples;
  for (const Section& section : whole.sections) {
    if (IsCommon(section) && (!has_commands || page.sections.empty()))
      page.sections.push_back(section);
    if (section.title == "Examples") examples = section.rows;
    if (!section.title.ends_with(" commands")) continue;
    for (const Row& row : section.rows) others.push_back(row.term);
  }
  if (!others.empty()) page.sections.push_back({"", {{"", "More: " + Join(others, ", ")}}});
  examples.resize(std::min<size_t>(examples.size(), 3));
  std::vector<Row*> detailed;  // the longest last
  for (Section& section : page.sections) {
    for (Row& row : section.rows) {
      row.text.resize(std::min(row.text.find(kExclusion), row.text.size()));
      detailed.push_back(&row);
    }
  }
  std::ranges::stable_sort(detailed, {}, [](const Row* row) { return row->text.size(); });
  while (true) {
    Page shown = page;
    if (!examples.empty()) shown.sections.push_back({"Examples", examples});
    shown.sections.push_back({"", {{"", Concat("See '", page.command, " --help' for more.")}}});
    std::string text = AsText(shown, style);
    const bool fits = std::ranges::count(text, '\n') < kScreenLines;
    if (fits || (detailed.empty() && examples.empty())) return text;
    if (examples.size() > 1 || detailed.empty()) {
      examples.pop_back();
    } else {
      detailed.back()->text = Summary(detailed.back()->text);
      detailed.pop_back();
    }
  }
}

// A section that an earlier page has becomes a reference to that page.
void AddPages(const CLI::App& command, std::span<const Group> groups, std::vector<Page>& pages) {
  Page page = PageOf(command, groups, /*lists_help=*/pages.empty());
  for (Section& section : page.sections) {
    const auto earlier = std::ranges::find_if(pages, [&](const Page& one) {
      return std::ranges::count(one.sections, section.rows, &Section::rows) > 0;
    });
    if (IsCommon(section) || section.title == "Examples" || earlier == pages.end()) continue;
    section = {"", {{"", Concat(section.title, ": as for '", earlier->command, "'.")}}};
  }
  pages.push_back(page);
  std::vector<const CLI::App*> commands = CommandsOf(command);
  std::ranges::sort(commands, {}, &CLI::App::get_name);
  for (const CLI::App* inner : commands) AddPages(*inner, groups, pages);
}

std::string_view Variable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : value;
}

}  // namespace

Style StyleOfOutput() {
  winsize size{};
  const bool terminal = ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0;
  size_t columns = 0;
  if (!ParseNumber(Variable("COLUMNS"), columns)) columns = size.ws_col;
  const bool dumb = Variable("TERM").empty() || Variable("TERM") == "dumb";
  return {columns == 0 ? 80 : std::clamp<size_t>(columns, 40, 120),
          terminal && !dumb && Variable("NO_COLOR").empty()};
}

void AddHelp(CLI::App& app, std::span<const Group> groups) {
  app.set_help_flag("-h");
  app.set_help_all_flag("--help");
  app.formatter_fn([groups](const CLI::App* command, const std::string&, CLI::AppFormatMode mode) {
    const bool whole = mode == CLI::AppFormatMode::All;
    return (whole ? AsText : ShortText)(PageOf(*command, groups, whole), StyleOfOutput());
  });
  const auto print = [&app, groups](const std::string& format) {
    std::vector<Page> pages;
    AddPages(app, groups, pages);
    // As for --version, CLI11 prints the text, and demands no command.
    throw CLI::CallForVersion(format == "man" ? AsManual(pages) : AsMarkdown(pages), 0);
  };
  app.add_option_function<std::string>("--manual", print)
      ->check(CLI::IsMember({"man", "markdown"}))
      ->trigger_on_parse()  // newer versions of CLI11 demand the command before other callbacks
      ->group("");
}

}  // namespace decentd::help
