// decentctl roster create, add, replace, remove, line, from-line and show, which only use the file.
#include <algorithm>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "node/config/earlier_rosters.h"
#include "node/config/files.h"
#include "node/config/roster_file.h"
#include "node/config/roster_line.h"
#include "node/config/roster_plan.h"
#include "node/config/roster_words.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/cards.h"
#include "tools/decentctl/base/rule_option.h"
#include "tools/decentctl/commands.h"
#include "tools/decentctl/operate/roster/live_roster.h"
#include "tools/decentctl/base/folder.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {
namespace {

struct RosterArguments {
  std::string file = "roster.yaml";
  bool named = false;  // --roster has set `file`
  std::string shown;  // --roster of the commands that only read
  std::string directory{};  // of a node, instead of `shown`
  std::vector<std::string> cards;
  std::string line;
  std::string out;  // empty: a change replaces `file`
  std::vector<std::string> names;
  std::string rule;  // empty: not given
  int version = kNewestRosterVersion;
  std::optional<bool> majority{};  // no value: the default
  bool json = false;
};

constexpr std::string_view kNextAfterChange =
    "\nNext:\n"
    "1. Give this file to all operators. Each runs 'decentctl roster adopt'.\n"
    "2. When 'decentctl roster status' shows enough nodes, give the file to all clients.\n"
    "3. Each operator runs 'decentctl roster retire'.\n";

// For an upgrade that has kept another rule than the default.
std::string KeptRule(const RosterArguments& arguments, const RosterParameters& next) {
  const std::string usual = RuleName(DefaultRuleOf(next.version));
  if (!arguments.rule.empty() || RuleName(next.rule) == usual) return "";
  return Concat("The rule ", RuleName(next.rule), " stays. The default is ", usual,
                ", which --rule ", usual, " selects.");
}

ExitCode RunCreate(const RosterArguments& arguments, const Context& context) {
  absl::StatusOr<std::vector<RosterNode>> nodes = ReadCards(arguments.cards);
  if (!nodes.ok()) return context.Fail(nodes.status());
  // Sorted, because the cluster id depends on the order of the nodes.
  std::stable_sort(nodes->begin(), nodes->end(),
                   [](const RosterNode& a, const RosterNode& b) { return a.name < b.name; });
  RosterParameters parameters = NewRosterParameters();
  parameters.version = arguments.version;
  parameters.rule = RuleFromName(arguments.rule).value_or(DefaultRuleOf(parameters.version));
  parameters.majority = arguments.majority.value_or(DefaultMajority(*nodes, parameters));
  const absl::StatusOr<Roster> roster = MakeRoster(1, *std::move(nodes), std::move(parameters));
  if (!roster.ok()) return context.Fail(roster.status());
  const absl::Status written = CreateFile(arguments.file, RenderRoster(*roster));
  if (absl::IsAlreadyExists(written)) {
    return context.Fail(ExitCode::kError,
                        Concat(MessageOf(written), "; to add nodes, use 'decentctl roster add'"));
  }
  if (!written.ok()) return context.Fail(written);
  context.out << RosterInWords(*roster);
  context.err
      << "\nCreated " << arguments.file
      << ".\nNext: check its parameters, because a later change creates a new cluster. Then give "
         "the file to all operators and clients.\n";
  return ExitCode::kOk;
}

OtherStep StepInstead(std::string_view option, const RosterArguments& arguments,
                      const RosterParameters& next) {
  if (option == "--set") {
    OtherStep step{Concat("--set version=", next.version), "--upgrade"};
    if (!arguments.rule.empty()) {
      Append(step.proposal, " rule=", arguments.rule);
      Append(step.up, " --rule ", arguments.rule);
    }
    if (arguments.majority) Append(step.proposal, " majority=", next.majority ? "true" : "false");
    return step;
  }
  OtherStep step{std::string(option), "MODEL..."};
  for (const std::string& word : option == "--remove" ? arguments.names : arguments.cards) {
    Append(step.proposal, " ", up::ShellWord(word));
  }
  return step;
}

// Applies `change` to the nodes, and writes the roster with the next epoch. `option` makes the same
// change in `roster propose`.
template <class Change>
ExitCode RunChange(const RosterArguments& arguments, const Context& context,
                   std::string_view option, Change change) {
  const bool upgrade = option == "--set";
  std::string file = arguments.file;
  // Errors advise an upgrade in any folder.
  if (upgrade && file == RosterArguments().file && !up::Exists(file)) {
    if (std::string trusted = DefaultClientsRoster(); !trusted.empty()) file = std::move(trusted);
  }
  const absl::StatusOr<Roster> before = LoadRoster(file);
  if (!before.ok()) return context.Fail(before.status());
  if (before->epoch() == UINT32_MAX) {
    return context.Fail(ExitCode::kConfiguration,
                        "the epoch has reached its maximum; create a new roster");
  }
  std::vector<RosterNode> nodes = before->nodes();
  const absl::Status changed = change(nodes);
  if (!changed.ok()) return context.Fail(changed);
  RosterParameters parameters = before->parameters();
  if (upgrade) {
    const RosterParameters& present = before->parameters();
    parameters = Upgraded(*before, std::max(arguments.version, present.version)).parameters();
    parameters.rule = RuleFromName(arguments.rule).value_or(parameters.rule);
    parameters.majority = arguments.majority.value_or(parameters.majority);
    if (const std::string kept = KeptRule(arguments, parameters); !kept.empty()) {
      context.err << kept << "\n";
    }
    if (parameters.version == present.version && parameters.rule == present.rule &&
        parameters.majority == present.majority) {
      return context.Fail(ExitCode::kConfiguration,
                          Concat(file, " already has this version and these rules"));
    }
    if (parameters.majority && !present.majority && !arguments.majority) {
      context.err << "The new roster has the option majority. To omit it, add --no-majority.\n";
    }
  } else {
    parameters.majority = NextMajority(*before, nodes, parameters);
  }
  const absl::StatusOr<Roster> after =
      MakeRoster(before->epoch() + 1, std::move(nodes), std::move(parameters));
  if (!after.ok()) return context.Fail(after.status());
  absl::Status written;
  if (arguments.out.empty()) {
    written = CheckRosterNotInUse(file, StepInstead(option, arguments, after->parameters()));
    // Deployment scripts name a node's file, change its members, and restart the node.
    if (!written.ok() && arguments.named && !upgrade) {
      context.Warn(Concat(file, " is in use. Questions fail until the nodes adopt the new roster."));
      written = absl::OkStatus();
    }
    // A node or a client in another folder can use the file, and its proofs need the old roster.
    if (written.ok()) written = AdvanceRosterFile(file, *before, *after);
  } else {
    written = CreateFile(arguments.out, RenderRoster(*after));
  }
  if (!written.ok()) return context.Fail(written);
  context.out << RosterInWords(*after);
  context.err << kNextAfterChange;
  return ExitCode::kOk;
}

absl::Status NoSuchNode(const std::string& name, const std::vector<RosterNode>& nodes,
                        const std::string& file) {
  std::vector<std::string> names;
  for (const RosterNode& node : nodes) names.push_back(node.name);
  return InvalidArgument("no node '", name, "' in ", file, "; expected one of ", Join(names, ", "));
}

ExitCode RunAdd(const RosterArguments& arguments, const Context& context) {
  return RunChange(arguments, context, "--add", [&](std::vector<RosterNode>& nodes) -> absl::Status {
    absl::StatusOr<std::vector<RosterNode>> more = ReadCards(arguments.cards);
    if (!more.ok()) return more.status();
    for (RosterNode& node : *more) nodes.push_back(std::move(node));
    return absl::OkStatus();
  });
}

// Replaces the nodes with the names of the cards.
ExitCode RunReplace(const RosterArguments& arguments, const Context& context) {
  return RunChange(arguments, context, "--replace", [&](std::vector<RosterNode>& nodes) -> absl::Status {
    absl::StatusOr<std::vector<RosterNode>> cards = ReadCards(arguments.cards);
    if (!cards.ok()) return cards.status();
    for (RosterNode& card : *cards) {
      const auto found = std::ranges::find(nodes, card.name, &RosterNode::name);
      if (found == nodes.end()) return NoSuchNode(card.name, nodes, arguments.file);
      *found = std::move(card);
    }
    return absl::OkStatus();
  });
}

ExitCode RunRemove(const RosterArguments& arguments, const Context& context) {
  return RunChange(arguments, context, "--remove", [&](std::vector<RosterNode>& nodes) -> absl::Status {
    for (const std::string& name : arguments.names) {
      const auto found = std::ranges::find(nodes, name, &RosterNode::name);
      if (found == nodes.end()) return NoSuchNode(name, nodes, arguments.file);
      nodes.erase(found);
    }
    return absl::OkStatus();
  });
}

absl::StatusOr<Roster> RosterToShow(const RosterArguments& arguments) {
  if (!arguments.shown.empty()) return LoadRoster(arguments.shown);
  if (!arguments.directory.empty()) {
    const absl::StatusOr<NodeConfig> node = LoadNode({arguments.directory, "", true});
    return node.ok() ? LoadRoster(node->roster) : node.status();
  }
  if (std::error_code ignored; !std::filesystem::exists(arguments.file, ignored)) {
    const auto trusted = LoadTrustedRoster({});
    if (!trusted.ok()) return trusted.status();
    if (*trusted) return **trusted;
  }
  return LoadRoster(arguments.file);
}

ExitCode RunLine(const RosterArguments& arguments, const Context& context) {
  const absl::StatusOr<Roster> roster = RosterToShow(arguments);
  if (!roster.ok()) return context.Fail(roster.status());
  context.out << EncodeRosterLine(*roster) << "\n";
  context.err
      << "The line contains no secrets. Ask the receiver to compare the cluster_id with you: "
      << roster->cluster_id().Hex() << "\n'decentctl join' shows its beginning as the code "
      << RosterCode(roster->cluster_id()) << "\n";
  return ExitCode::kOk;
}

ExitCode RunFromLine(const RosterArguments& arguments, const Context& context) {
  const absl::StatusOr<Roster> roster = ParseRosterLine(arguments.line);
  if (!roster.ok()) return context.Fail(roster.status());
  const absl::Status written = CreateFile(arguments.out, RenderRoster(*roster));
  if (!written.ok()) return context.Fail(written);
  context.out << RosterInWords(*roster);
  context.err << "\nCreated " << arguments.out << ". Compare the cluster_id with the sender over a "
              << "channel that you both trust: " << roster->cluster_id().Hex() << "\n";
  return ExitCode::kOk;
}

ExitCode RunShow(const RosterArguments& arguments, const Context& context) {
  const absl::StatusOr<Roster> roster = RosterToShow(arguments);
  if (!roster.ok()) return context.Fail(roster.status());
  context.out << (arguments.json ? RosterInJson(*roster) : RosterInWords(*roster));
  return ExitCode::kOk;
}

void AddCardOptions(CLI::App* command, RosterArguments& arguments) {
  command->add_option("CARD,--cards", arguments.cards,
                      "Cards from 'decentctl card', files with cards, or '-' for standard input");
}

void AddRuleOptions(CLI::App* command, RosterArguments& arguments, std::string_view usual_rule) {
  AddRuleOption(command, arguments.rule, usual_rule);
  command->add_option("--roster-version", arguments.version, "Version of the roster")
      ->capture_default_str()
      ->check([](const std::string& text) -> std::string {
        int version = 0;
        const bool is_known = ParseNumber(text, version) && version <= kNewestRosterVersion;
        if (is_known && version >= kMinRosterVersionToAsk) return "";
        return Concat("expected ", kNewestRosterVersion,
                      ", because a council with an older roster refuses new questions");
      });
  CLI::Option* majority = command->add_flag_callback(
      "--majority", [&arguments] { arguments.majority = true; },
      "An honest majority of the models suffices (default: with three or more models)");
  command
      ->add_flag_callback(
          "--no-majority", [&arguments] { arguments.majority = false; },
          "Withstand only fewer than a third of the models")
      ->excludes(majority);
}

void AddRosterOption(CLI::App* command, RosterArguments& arguments) {
  command->add_option("--roster", arguments.shown,
                      "File of the roster (default: ./roster.yaml, or the roster in client.yaml)");
  command->add_option("--dir", arguments.directory, "Folder of a node, instead of --roster")
      ->excludes("--roster");
}

void AddChangeOptions(CLI::App* command, RosterArguments& arguments) {
  command->add_option("--roster", arguments.file, "File of the roster")
      ->capture_default_str()
      ->each([&arguments](const std::string&) { arguments.named = true; });
  command->add_option("--out", arguments.out,
                      "New file for the result (default: replace --roster)");
}

}  // namespace

void AddRosterCommands(CLI::App& app, Context& context) {
  CLI::App* roster =
      app.add_subcommand("roster", "Create, change and show the roster of a council");
  roster->require_subcommand(1);
  const auto arguments = std::make_shared<RosterArguments>();

  CLI::App* create =
      roster->add_subcommand("create", "Create a roster from the cards of the nodes");
  create->add_option("--out", arguments->file, "New file for the roster")->capture_default_str();
  AddRuleOptions(create, *arguments, "members_first");
  AddCardOptions(create, *arguments);
  SetExamples(create, {"decentctl roster create --out roster.yaml alice/node.card bob/node.card",
                       "decentctl roster create \"$ALICE\" \"$BOB\" \"$CAROL\" \"$DAVE\""});
  SetAction(create, context, [arguments, &context] { return RunCreate(*arguments, context); });

  CLI::App* add = roster->add_subcommand(
      "add", "Add nodes to a roster and increment its epoch; removes your own comments");
  AddChangeOptions(add, *arguments);
  AddCardOptions(add, *arguments);
  SetExamples(add, {"decentctl roster add --roster roster.yaml --out next.yaml \"$ERIN\""});
  SetAction(add, context, [arguments, &context] { return RunAdd(*arguments, context); });

  CLI::App* replace = roster->add_subcommand(
      "replace", "Replace nodes by new cards with the same names, and increment the epoch");
  AddChangeOptions(replace, *arguments);
  AddCardOptions(replace, *arguments);
  SetExamples(replace, {"decentctl roster replace --out next.yaml \"$DAVES_NEW_CARD\""});
  SetAction(replace, context, [arguments, &context] { return RunReplace(*arguments, context); });

  CLI::App* remove = roster->add_subcommand(
      "remove", "Remove nodes from a roster and increment its epoch; removes your own comments");
  AddChangeOptions(remove, *arguments);
  remove->add_option("NAME", arguments->names, "Names of the nodes")->required();
  SetExamples(remove, {"decentctl roster remove --out next.yaml dave"});
  SetAction(remove, context, [arguments, &context] { return RunRemove(*arguments, context); });

  CLI::App* upgrade = roster->add_subcommand(
      "upgrade", Concat("Change a roster to version ", kNewestRosterVersion,
                        " and increment its epoch"));
  AddChangeOptions(upgrade, *arguments);
  AddRuleOptions(upgrade, *arguments, "the present one, unless it is an older version's default");
  SetExamples(upgrade, {"decentctl roster upgrade --roster roster.yaml --out next.yaml"});
  SetAction(upgrade, context, [arguments, &context] {
    return RunChange(*arguments, context, "--set", [](auto&) { return absl::OkStatus(); });
  });

  CLI::App* line = roster->add_subcommand(
      "line", "Print a roster as one line of text, for chat or mail");
  AddRosterOption(line, *arguments);
  SetExamples(line, {"decentctl roster line --roster next.yaml"});
  SetAction(line, context, [arguments, &context] { return RunLine(*arguments, context); });

  CLI::App* from_line =
      roster->add_subcommand("from-line", "Create a roster file from the line of 'roster line'");
  from_line->add_option("LINE", arguments->line, "Line from 'decentctl roster line'")->required();
  from_line->add_option("--out", arguments->out, "New file for the roster")->required();
  SetExamples(from_line, {"decentctl roster from-line --out roster.yaml \"$LINE\""});
  SetAction(from_line, context, [arguments, &context] { return RunFromLine(*arguments, context); });

  CLI::App* show = roster->add_subcommand(
      "show", "Show a roster, its quorum, and the number of faulty nodes that it tolerates");
  AddRosterOption(show, *arguments);
  AddJsonFlag(show, arguments->json);
  SetExamples(show, {"decentctl roster show", "decentctl roster show --json | jq .cluster_id"});
  SetAction(show, context, [arguments, &context] { return RunShow(*arguments, context); });
}

}  // namespace decentd
