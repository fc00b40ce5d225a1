#include "tools/decentctl/rounds/recover_command.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <filesystem>
#include <functional>
#include <future>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/node_files.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

struct RecoverArguments : NodeFiles {
  std::vector<std::string> from{};
  std::string folder{};
  int wait_seconds = 15;
  bool json = false;
};

// The progress through the rounds of one peer or folder.
struct RecoverySource {
  std::string name;
  std::string cursor{};
  bool ended = false;
  uint64_t recovered = 0, rejected = 0;
  std::string error{};  // the last one

  bool complete() const { return ended && error.empty(); }
};

// The chosen peers of the present roster.
absl::StatusOr<std::vector<PeerInfo>> PeersToRecoverFrom(const OperatorClient& node,
                                                         const std::vector<std::string>& names) {
  const absl::StatusOr<NodeStatus> status = node.GetStatus();
  absl::StatusOr<std::vector<PeerInfo>> peers = status.ok() ? node.ListPeers() : status.status();
  if (!peers.ok()) return peers;
  std::erase_if(*peers, [&](const PeerInfo& peer) {
    const bool chosen = names.empty() || std::ranges::count(names, peer.name) > 0;
    return peer.epoch != status->epoch || !chosen;
  });
  for (const std::string& name : names) {
    if (std::ranges::count(*peers, name, &PeerInfo::name) > 0) continue;
    if (name == status->name) {
      return InvalidArgument(OneLine(name, 80),
                             " is this node; name another member, or omit --from");
    }
    return InvalidArgument("the roster has no member '", OneLine(name, 80),
                           "'; 'decentctl peers' lists their names");
  }
  return peers;
}

// The command usually follows the node's start, so its links are still coming up.
absl::StatusOr<std::vector<PeerInfo>> AwaitRecoveryLinks(const OperatorClient& node,
                                                         const RecoverArguments& arguments) {
  const absl::Time deadline = absl::Now() + absl::Seconds(arguments.wait_seconds);
  for (;; absl::SleepFor(absl::Milliseconds(200))) {
    absl::StatusOr<std::vector<PeerInfo>> peers = PeersToRecoverFrom(node, arguments.from);
    if (peers.ok() && !arguments.folder.empty()) return std::vector<PeerInfo>();
    const bool waits = peers.ok() ? !std::ranges::all_of(*peers, &PeerInfo::linked)
                                  : absl::IsUnavailable(peers.status());
    if (!waits || absl::Now() >= deadline) return peers;
  }
}

// Returns only the errors of the own node.
absl::Status RecoverSome(const OperatorClient& node, RecoverySource& source,
                         const std::function<void(const std::string&)>& show_progress) {
  const absl::StatusOr<RecoveryStep> step = node.RecoverRounds(source.name, source.cursor);
  if (absl::IsFailedPrecondition(step.status())) {
    source.ended = true;
    source.error = MessageOf(step.status());
    return absl::OkStatus();
  }
  if (!step.ok()) return step.status();
  source.cursor = step->cursor;
  source.ended = step->cursor.empty();
  source.recovered += step->recovered;
  source.rejected += step->rejected;
  if (step->rejected > 0) {
    source.error = Concat("rejected ", FormatCount(source.rejected, "proof"), ", such as that of ",
                          step->rejection);
  }
  if (!source.ended) {
    show_progress(Concat(FormatCount(source.recovered, "round"), " from ", source.name, " ...\n"));
  }
  return absl::OkStatus();
}

// Concurrently, so that a slow peer or an endless list cannot hold back the others' rounds.
absl::Status RecoverFromAll(const OperatorClient& node, std::vector<RecoverySource>& sources,
                            const Context& context) {
  std::mutex of_screen;
  const auto show_progress = [&](const std::string& line) {
    const std::lock_guard lock(of_screen);
    if (Screen::Of(STDERR_FILENO).terminal) context.err << line;
  };
  std::atomic<bool> failed = false;
  const auto read_list = [&](RecoverySource& source) {
    absl::Status status;
    while (status.ok() && !source.ended && !failed)
      status = RecoverSome(node, source, show_progress);
    if (!status.ok()) failed = true;
    return status;
  };
  std::vector<std::future<absl::Status>> readers;
  readers.reserve(sources.size());
  for (RecoverySource& source : sources) {
    readers.push_back(std::async(std::launch::async, read_list, std::ref(source)));
  }
  absl::Status status;
  for (std::future<absl::Status>& reader : readers) status.Update(reader.get());
  return status;
}

// Returns false if no source has sent all its rounds.
bool ReportRecovery(const std::vector<RecoverySource>& sources, bool json, const Context& context) {
  uint64_t recovered = 0;
  std::vector<std::string> read;
  nlohmann::ordered_json peers = nlohmann::ordered_json::array();
  for (const RecoverySource& source : sources) {
    recovered += source.recovered;
    peers.push_back({{"name", source.name},
                     {"complete", source.complete()},
                     {"recovered", source.recovered},
                     {"rejected", source.rejected},
                     {"error", source.error}});
    if (source.complete()) {
      read.push_back(source.name);
    } else {
      context.Warn(
          PrintableLine(Concat("cannot read all rounds of ", source.name, ": ", source.error)));
    }
  }
  const bool complete = read.size() == sources.size();
  if (json) {
    context.out << DumpJson({{"recovered", recovered}, {"complete", complete}, {"peers", peers}});
  } else {
    context.out << "Recovered " << FormatCount(recovered, "round") << ".";
    if (!read.empty()) context.out << " Read the whole list of " << Join(read, ", ") << ".";
    context.out << "\n";
  }
  return complete || !read.empty();
}

ExitCode RunRecover(const RecoverArguments& arguments, const Context& context) {
  const auto node = ConnectToNode(arguments);
  if (!node.ok()) return FailOfNode(node.status(), context);
  const auto peers = AwaitRecoveryLinks(*node, arguments);
  if (!peers.ok()) return FailOfNode(peers.status(), context);
  std::vector<RecoverySource> sources;
  for (const PeerInfo& peer : *peers) sources.push_back({peer.name});
  if (!arguments.folder.empty()) sources.push_back({std::filesystem::absolute(arguments.folder)});
  const absl::Status status = RecoverFromAll(*node, sources, context);
  if (!status.ok()) return FailOfNode(status, context);
  if (ReportRecovery(sources, arguments.json, context)) return ExitCode::kOk;
  if (!arguments.folder.empty()) {
    return context.Fail(ExitCode::kError, "the node has not read all rounds of the folder");
  }
  return context.Fail(
      ExitCode::kUnreachable,
      "no peer has sent all its rounds; check 'decentctl peers', and repeat the command");
}

}  // namespace

void AddRecoverCommand(CLI::App& rounds, Context& context) {
  const auto arguments = std::make_shared<RecoverArguments>();
  CLI::App* command = rounds.add_subcommand(
      "recover", "Fetch the rounds that a running node lacks from its peers or a backup");
  AddNodeFiles(command, *arguments);
  CLI::Option* from =
      command->add_option("--from", arguments->from, "Ask only these members (default: all)")
          ->type_name("NAME")
          ->delimiter(',');
  command
      ->add_option("--from-folder", arguments->folder,
                   "Read a backup or a former data directory of this node instead. Only these have "
                   "its local rounds")
      ->check(CLI::ExistingDirectory)
      ->excludes(from);
  command
      ->add_option("--wait", arguments->wait_seconds, "Seconds to wait for the node and its links")
      ->capture_default_str()
      ->check(CLI::Range(0, 86'400));
  AddJsonFlag(command, arguments->json);
  SetExamples(command, {"decentctl rounds recover --dir alice",
                        "decentctl rounds recover --dir alice --from-folder /backups/alice",
                        "decentctl rounds recover --dir /etc/decentd --from hub --json"});
  SetAction(command, context, [arguments, &context] { return RunRecover(*arguments, context); });
}

}  // namespace decentd
