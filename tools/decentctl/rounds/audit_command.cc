// decentctl audit: checks that no member has rewritten its log of rounds.
#include <algorithm>
#include <chrono>
#include <filesystem>
#include <future>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/config/files.h"
#include "node/proof/history/audit.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/rounds/proved_round.h"
#include "tools/decentctl/view/audit_report.h"

namespace decentd {
namespace {

constexpr size_t kMaxSavedCheckpointBytes = 16 << 20;

struct AuditCommandOptions : OnlineOptions {
  std::string save, since;
  std::vector<std::string> rounds, accepted_resets;
  bool proofs = false, accept_deleted = false;
};

absl::Status ReadSavedCheckpoints(const std::string& path, history::AuditOptions& audit) {
  const absl::StatusOr<std::string> text = ReadTextFile(path, kMaxSavedCheckpointBytes);
  if (!text.ok()) return text.status();
  const std::vector<history::Note> notes =
      history::ParseNotes(*text).value_or(std::vector<history::Note>{});
  if (notes.empty() || !history::AppendStocks(*text, audit.stocks)) {
    return InvalidArgument(
        path, " is not a file of 'decentctl audit --save', or it is cut, or an ",
        "editor or a mail program has changed it. Restore it, or name another file");
  }
  if (std::ranges::all_of(notes,
                          [&](const history::Note& note) { return audit.saved.Add(note); })) {
    return absl::OkStatus();
  }
  return InvalidArgument(path, " has a checkpoint with a wrong signature; the file was changed");
}

// The file that --save replaces is checked too. Otherwise, a regular audit could erase the
// evidence.
absl::Status ReadSavedFiles(const AuditCommandOptions& options, history::AuditOptions& audit) {
  absl::Status status;
  if (!options.since.empty()) status.Update(ReadSavedCheckpoints(options.since, audit));
  if (options.save.empty()) return status;
  status.Update(CheckReplaceable(options.save));
  if (std::error_code error; status.ok() && std::filesystem::exists(options.save, error)) {
    status.Update(ReadSavedCheckpoints(options.save, audit));
  }
  return status;
}

ExitCode ExitOfAudit(const history::AuditReport& report, const Context& context) {
  if (report.Tampered()) return ExitCode::kRewritten;
  if (!report.missing.empty() || report.lost_since_saved) return ExitCode::kNotFound;
  if (!report.unlogged.empty()) {
    return report.thin_epochs.empty() ? ExitCode::kNotFound : ExitCode::kUnreachable;
  }
  if (report.CoversSaved()) return report.unfetched > 0 ? ExitCode::kUnreachable : ExitCode::kOk;
  return context.Fail(
      ExitCode::kUnreachable,
      !report.lost_saved_members
          ? "too few of the saved logs of the present or an earlier roster were read; start their "
            "nodes, or name them with --node"
          : "too many of the saved logs belong to no present member; if the file is of this "
            "council and its members have changed, move it away, and save a new one");
}

ExitCode FailWithoutLogs(const history::AuditReport& report, const std::vector<std::string>& urls,
                         const Context& context) {
  std::vector<std::pair<std::string, absl::Status>> reasons;
  reasons.reserve(urls.size());
  for (size_t i = 0; i < urls.size(); ++i) reasons.emplace_back(urls[i], report.errors[i]);
  if (std::ranges::any_of(report.errors, &absl::IsUnauthenticated)) {
    return context.Fail(ExitCode::kRefused, "the nodes need a valid API key; set --api-key-file");
  }
  if (std::ranges::all_of(report.errors, &IsUnreachable)) {
    return FailOfCouncil(absl::UnavailableError(JoinReasons(reasons)), context);
  }
  return context.Fail(ExitCode::kUnreachable, "cannot read any log: " + JoinReasons(reasons));
}

// A frozen node delays the audit by a minute, so the user learns its address earlier.
history::Source SourceOf(const CouncilClient& client, std::ostream& progress, std::mutex& mutex) {
  return [&, is_named = false](const std::string& path) mutable {
    auto reply = std::async(std::launch::async, [&] { return client.Get(path); });
    if (reply.wait_for(std::chrono::seconds(3)) == std::future_status::timeout &&
        !std::exchange(is_named, true)) {
      const std::lock_guard lock(mutex);
      progress << "Waiting for " << client.url() << "\n";
    }
    return reply.get();
  };
}

absl::Status SaveAudit(const Context& context, const std::string& path,
                       const history::AuditReport& report, history::AuditOptions& audit) {
  const Roster& roster = audit.rosters.front();
  // Only the previous file still binds the members that have left.
  const std::string previous = Concat(path, ".before-epoch-", roster.epoch());
  absl::Status saved;
  if (report.saved_of_former_members > 0) {
    if (std::error_code error; std::filesystem::exists(previous, error))
      saved = ReadSavedCheckpoints(previous, audit);
    if (saved.ok()) saved = ReplaceFile(previous, SavedText(audit.saved, audit.stocks));
  }
  if (saved.ok()) saved = ReplaceFile(path, SavedText(report.to_save, report.stocks_to_save));
  if (!saved.ok()) return saved;
  if (report.saved_logs == 0) {
    context.err << "Began " << path << ". There were no saved checkpoints to compare.\n";
    if (!report.thin_epochs.empty())
      context.Warn(path + " has too few logs to protect every round");
  }
  context.err << SavedRetentionText(report, roster);
  if (report.saved_of_former_members > 0) {
    context.Warn(
        Concat(path, " no longer has the logs of former members; the previous file is ", previous));
  }
  return saved;
}

ExitCode RunAudit(const Context& context, const AuditCommandOptions& options,
                  const OnlineSetup& setup) {
  if (!setup.roster) {
    return context.Fail(ExitCode::kConfiguration,
                        "an audit needs a trusted roster; set --roster or --config. The roster of "
                        "'up' applies only to the addresses that it has printed");
  }
  const Roster& roster = *setup.roster;
  history::AuditOptions audit;
  if (absl::Status status = ReadSavedFiles(options, audit); !status.ok())
    return context.Fail(status);
  for (const std::string& name : options.accepted_resets) {
    const std::optional<NodeIndex> member = roster.FindName(name);
    if (!member)
      return context.Fail(ExitCode::kUsage,
                          "--accept-reset: the roster has no member " + OneLine(name, 64));
    audit.accepted_resets.Add(*member);
  }
  for (const std::string& word : options.rounds) {
    const auto round = RoundNamedBy(context, options, word);
    if (const auto* code = std::get_if<ExitCode>(&round)) return *code;
    audit.sought.push_back(std::get<history::SoughtRound>(round));
  }
  std::vector<std::string> urls;
  std::mutex mutex, progress_mutex;
  for (const auto& client : setup.clients) {
    urls.push_back(client->url());
    audit.sources.push_back(SourceOf(*client, context.err, progress_mutex));
  }
  audit.rosters = setup.earlier;
  audit.rosters.insert(audit.rosters.begin(), roster);
  audit.nonce = NewEd25519Signer()->public_key().Hex();
  audit.unix_ms = [] { return absl::ToUnixMillis(absl::Now()); };
  audit.all_proofs = options.proofs;
  audit.accepts_deleted = options.accept_deleted;
  // Nodes of a large council send their cosignatures less often.
  audit.wait = [left = absl::Seconds(10) + absl::Milliseconds(10) * roster.n() * roster.n(),
                pause = absl::Milliseconds(100)]() mutable {
    absl::SleepFor(pause);
    left -= pause;
    pause += pause / 4;
    return left > absl::ZeroDuration();
  };
  audit.run_all = [](const std::vector<history::Task>& tasks) {
    const std::vector<std::jthread> threads(tasks.begin(), tasks.end());
  };
  audit.run_alone = [&mutex](const history::Task& task) {
    const std::lock_guard lock(mutex);
    task();
  };
  const history::AuditReport report = history::Audit(audit);
  if (!report.Tampered() &&
      std::ranges::count(report.logs, true, &history::AuditedLog::read) == 0) {
    return FailWithoutLogs(report, urls, context);
  }
  context.out << (options.json ? DumpJson(AuditJson(report, roster, urls))
                               : AuditText(report, roster, urls));
  if (!options.json && !options.rounds.empty() && report.unlogged.empty()) {
    context.out << "The logs contain each round of --round.\n";
  }
  for (const std::string& warning : RetentionWarnings(report, roster)) context.Warn(warning);
  const ExitCode exit = ExitOfAudit(report, context);
  if (options.save.empty()) return exit;
  if (report.Tampered() || report.lost_since_saved || !report.CoversSaved()) {
    context.Warn(options.save + " is not written, because the audit has failed");
    return exit;
  }
  const absl::Status saved = SaveAudit(context, options.save, report, audit);
  return saved.ok() ? exit : context.Fail(saved);
}

}  // namespace

void AddAuditCommand(CLI::App& app, Context& context) {
  const auto [command, options] = AddOnlineCommand<AuditCommandOptions>(
      app, context, "audit", "Check that no round has disappeared from the council's history",
      RunAudit);
  const CLI::Validator named(
      [](const std::string& path) {
        return path.empty() || path == "-" ? "expected the name of a file" : "";
      },
      "");
  command
      ->add_option(
          "--save", options->save,
          "Write each node's checkpoint and retention to this file, after checking the file")
      ->type_name("FILE")
      ->check(named);
  command
      ->add_option("--since", options->since,
                   "Fail unless the history has only grown since --save wrote this file")
      ->type_name("FILE")
      ->check(named);
  command
      ->add_option(
          "--round", options->rounds,
          "Fail unless the logs contain this round, or the round of this proof. Repeatable")
      ->type_name("ID|FILE");
  command
      ->add_option("--accept-reset", options->accepted_resets,
                   "Accept that this member has begun a new log since the saved file. Repeatable")
      ->type_name("NAME");
  command->add_flag(
      "--accept-deleted", options->accept_deleted,
      "Accept the rounds that the nodes have deleted on request since the saved file");
  command->add_flag("--proofs", options->proofs, "Also fetch and verify the proof of each round");
  AddJsonFlag(command, options->json);
  SetExamples(command, {"decentctl audit", "decentctl audit --save audit.txt",
                        "decentctl audit --since audit.txt --proofs",
                        "decentctl audit --round round.bundle"});
}

}  // namespace decentd
