#include "tools/decentctl/rounds/delete_command.h"

#include <unistd.h>

#include <algorithm>
#include <iterator>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "node/base/text/encoding.h"
#include "node/base/text/text.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/asking/deleted_conversations.h"
#include "tools/decentctl/base/council_choice.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/passphrase.h"
#include "tools/decentctl/base/site.h"
#include "tools/decentctl/base/table_states.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/rounds/deletion_plan.h"
#include "tools/decentctl/view/deletion_words.h"

namespace decentd {
namespace {

constexpr size_t kMinDigitsToDelete = 4;

struct DeleteOptions : OnlineOptions {
  std::string id;
  bool containing = false, yes = false;
};

// The text is no argument, because the shell's history and the list of processes would keep it.
absl::StatusOr<std::string> ReadSoughtText(const Context& context) {
  absl::StatusOr<std::string> text =
      isatty(STDIN_FILENO) != 0 ? AskPassphrase("Text to delete (not shown): ")
                                : std::string(std::istreambuf_iterator<char>(context.in), {});
  if (!text.ok()) return text;
  const absl::StatusOr<DecodedText> decoded = DecodeText(*text);
  if (!decoded.ok())
    return InvalidArgument("cannot read the text of --containing; save it as UTF-8");
  if (IsBlank(decoded->text)) return InvalidArgument("--containing needs a text on standard input");
  return decoded->text;
}

absl::StatusOr<DeletionWish> WishOf(const DeleteOptions& options, const Context& context) {
  if (options.containing) {
    const absl::StatusOr<std::string> text = ReadSoughtText(context);
    if (!text.ok()) return text.status();
    return DeletionWish{.containing = *text};
  }
  const std::string id = LowerCase(Trim(options.id));
  if (id.size() >= kMinDigitsToDelete &&
      id.find_first_not_of("0123456789abcdef") == std::string::npos) {
    return DeletionWish{.ids = {id}};
  }
  return InvalidArgument("expected at least the first 4 digits of a round's id, or --containing");
}

// The folders that `up` has left beside its running nodes.
std::vector<std::string> FoldersOfRemovedNodes(const std::vector<OwnNode>& nodes) {
  const up::fs::path all = up::fs::path(nodes.front().folder).parent_path();
  const up::Site site{all, all, {}};
  std::vector<std::string> left;
  for (size_t i = 0; up::Exists(site.Config(i)); ++i) {
    const std::string folder = site.Folder(i);
    if (std::ranges::count(nodes, folder, &OwnNode::folder) == 0) left.push_back(folder);
  }
  return left;
}

// The members of the rounds' rosters that this command has not reached.
std::set<std::string> MembersElsewhere(const DeletionPlan& plan) {
  std::set<std::string> names;
  if (!plan.rounds.empty() && std::ranges::all_of(plan.rounds, &SelectedRound::local)) return names;
  for (const MemberPace& member : plan.nodes.front().status.members) names.insert(member.name);
  for (const OwnNode& node : plan.nodes) names.erase(node.status.name);
  return names;
}

std::vector<std::string> NotesOnRemainingCopies(const DeletionPlan& plan) {
  std::vector<std::string> notes;
  if (const std::set<std::string> others = MembersElsewhere(plan); !others.empty()) {
    notes.push_back(Concat("These nodes keep their copies until the same command runs there: ",
                           Join(others, ", "), "."));
  }
  if (plan.rounds.empty()) return notes;
  if (std::string providers = NoteOnProviders(plan.rounds); !providers.empty()) {
    notes.push_back(std::move(providers));
  }
  for (const std::string& folder : FoldersOfRemovedNodes(plan.nodes)) {
    notes.push_back(Concat("The folder ", PrintableLine(folder), " can have copies too."));
  }
  if (std::ranges::any_of(plan.rounds, &SelectedRound::is_row)) {
    notes.push_back(Concat("A table's output and its folder keep its rows. Known folders: ",
                           PrintableLine(Join(NotedTableStates(), ", "))));
  }
  if (std::ranges::any_of(plan.rounds, &SelectedRound::has_evidence)) {
    notes.emplace_back(
        "Evidence against a node stays, and can quote its answer; see 'decentctl evidence ls'.");
  }
  if (plan.similar > 0) {
    notes.push_back(Concat("Other conversations with the same first question stay (",
                           FormatCount(plan.similar, "round"),
                           "). To delete each copy of a text, use --containing."));
  }
  return notes;
}

void PrintDeleted(const DeletionPlan& plan, const DeleteOptions& options, const Context& context) {
  const std::vector<std::string> notes = NotesOnRemainingCopies(plan);
  if (options.json) {
    Json json = {{"deleted", Json::array()}, {"nodes", Json::array()}, {"remaining_copies", notes}};
    for (const SelectedRound& round : plan.rounds) json["deleted"].push_back(round.round.Hex());
    for (const OwnNode& node : plan.nodes) json["nodes"].push_back(node.status.name);
    context.out << DumpJson(json);
    return;
  }
  const std::string where = plan.nodes.size() == 1 ? "the node " + plan.nodes.front().status.name
                                                   : Concat("all ", plan.nodes.size(), " nodes");
  if (!plan.rounds.empty()) {
    context.out << "Deleted from " << where << ".\n";
  } else if (options.containing) {
    context.out << "Found no round with exactly this text, on " << where
                << ". Case and spelling count.\n";
  } else {
    context.out << "The round is already gone from " << where << ".\n";
  }
  for (const std::string& note : notes)
    context.out << context.invocation.WithFlagsInAdvice(note) << "\n";
}

// No value if the command may continue.
std::optional<ExitCode> ConfirmDeletion(const DeletionPlan& plan, const DeleteOptions& options,
                                        const Context& context) {
  if (plan.rounds.empty()) return std::nullopt;
  context.err << (options.containing ? DescribeCopies(plan.rounds)
                                     : DescribeConversation(plan.rounds));
  const auto open = std::ranges::find(plan.rounds, true, &SelectedRound::must_end_first);
  if (open != plan.rounds.end()) {
    const std::string id = open->round.Hex().substr(0, 8);
    return context.Fail(
        ExitCode::kRefused,
        Concat("round ", id, " is still open, and the other operators count a node ",
               "that leaves it as faulty. No round was deleted. Wait for its end, or ",
               "run 'decentctl rounds cancel ", id, "'"));
  }
  if (options.yes) return std::nullopt;
  const std::optional<bool> agrees =
      context.Confirms(plan.rounds.size() == 1 ? "Delete this round and its proof?"
                                               : Concat("Delete these ", plan.rounds.size(),
                                                        " rounds and their proofs?"));
  if (!agrees)
    return context.Fail(ExitCode::kUsage, "a deletion cannot be undone; to confirm it, add --yes");
  if (*agrees) return std::nullopt;
  return context.Fail(ExitCode::kError, "no round was deleted");
}

ExitCode FailOfDeletion(const absl::Status& status, std::string_view result,
                        const Context& context) {
  const absl::Status explained(status.code(),
                               Concat(PrintableLine(MessageOf(status)), ". ", result));
  if (absl::IsNotFound(status)) return context.Fail(ExitCode::kNotFound, explained);
  if (absl::IsInvalidArgument(status)) return context.Fail(ExitCode::kUsage, explained);
  return FailOfNode(explained, context);
}

ExitCode RunDelete(const DeleteOptions& options, const Context& context) {
  constexpr std::string_view kUnchanged = "No round was deleted";
  const auto choice = ChooseCouncilToRead(options.config, options.nodes);
  if (!choice.ok()) return context.Fail(choice.status());
  const absl::StatusOr<OnlineSetup> setup = SetUpWithoutNodes(options);
  const bool has_client = setup.ok() && choice->node.empty();
  absl::StatusOr<std::vector<OwnNode>> nodes =
      ConnectToOwnNodes(options, has_client ? setup->trusted() : nullptr);
  if (!nodes.ok()) return FailOfDeletion(nodes.status(), kUnchanged, context);
  const absl::StatusOr<DeletionWish> wish = WishOf(options, context);
  if (!wish.ok()) return context.Fail(ExitCode::kUsage, wish.status());
  const absl::StatusOr<DeletionPlan> plan = PlanDeletion(*std::move(nodes), *wish);
  if (!plan.ok()) return FailOfDeletion(plan.status(), kUnchanged, context);
  if (const std::optional<ExitCode> stop = ConfirmDeletion(*plan, options, context)) return *stop;

  // The stored conversations come first, because only the nodes' rounds identify them.
  const absl::Status cleared = ClearDeletedConversations(plan->rounds, wish->containing);
  if (!cleared.ok()) return context.Fail(ExitCode::kError, cleared);
  if (const absl::Status status = plan->Execute(); !status.ok()) {
    return FailOfDeletion(status, "The deletion is incomplete, so repeat the command", context);
  }
  PrintDeleted(*plan, options, context);
  return ExitCode::kOk;
}

}  // namespace

void AddDeleteCommand(CLI::App& rounds, Context& context) {
  const auto options = std::make_shared<DeleteOptions>();
  CLI::App* command = rounds.add_subcommand(
      "delete", "Delete a conversation, or each copy of a text, from your nodes");
  AddTrustOptions(command, *options);
  CLI::Option* id = command->add_option(
      "id", options->id, "Id of any round of the conversation, at least its first 4 digits");
  command
      ->add_flag("--containing", options->containing,
                 "Delete each round with a text, which you type or pipe")
      ->excludes(id);
  command->add_flag("-y,--yes", options->yes, "Do not ask for a confirmation");
  AddJsonFlag(command, options->json);
  SetAction(command, context, [&context, options] { return RunDelete(*options, context); });
  SetExamples(command, {"decentctl rounds delete a3f1c207", "decentctl rounds delete --containing",
                        "decentctl rounds delete --containing --yes <secret.txt"});
}

}  // namespace decentd
