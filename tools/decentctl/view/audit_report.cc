#include "tools/decentctl/view/audit_report.h"

#include <algorithm>
#include <map>
#include <optional>

#include "node/base/text/text.h"
#include "node/config/units.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

using history::AuditedLog;
using history::AuditedRound;
using history::AuditReport;

constexpr size_t kMaxAuditedRoundsShown = 20;

std::string CountWithCommas(uint64_t count, std::string_view noun, std::string_view plural = "") {
  std::string digits = Concat(count);
  for (size_t end = digits.size(); end > 3; end -= 3) digits.insert(end - 3, ",");
  return Concat(digits, " ", count == 1 || plural.empty() ? noun : plural,
                count != 1 && plural.empty() ? "s" : "");
}

std::vector<std::string> NamesOfLogs(const NodeSet& logs, const Roster& roster) {
  std::vector<std::string> names;
  logs.ForEach([&](NodeIndex member) { names.push_back(roster.node(member).name); });
  return names;
}

int CountLogs(const AuditReport& report, bool AuditedLog::*fact) {
  return static_cast<int>(std::ranges::count(report.logs, true, fact));
}

std::string RetentionInWords(const std::optional<history::StatedRetention>& kept) {
  if (!kept) return "unknown";
  std::vector<std::string> limits;
  if (kept->rounds != 0) limits.push_back(CountWithCommas(kept->rounds, "round"));
  if (kept->age_ms != 0) limits.push_back("age " + FormatDuration(kept->age_ms));
  if (kept->bytes != 0) limits.push_back(FormatSize(kept->bytes));
  if (kept->leaves != 0) limits.push_back(CountWithCommas(kept->leaves, "leaf", "leaves"));
  return limits.empty() ? "no limit" : Join(limits, ", ");
}

nlohmann::ordered_json RetentionInJson(const std::optional<history::StatedRetention>& kept) {
  if (!kept) return nullptr;
  return {{"rounds", kept->rounds},
          {"age_ms", kept->age_ms},
          {"bytes", kept->bytes},
          {"leaves", kept->leaves}};
}

// Names the rounds and logs that the audit could not check.
void AppendGapsOfAudit(std::string& text, const AuditReport& report, const Roster& roster) {
  const int needed = roster.n() - roster.f();
  for (const uint32_t epoch : report.thin_epochs) {
    if (epoch == roster.epoch()) {
      Append(text, "Rounds can be missing: the audit needs ", FormatCount(needed, "log"),
             ". Name each node's HTTP API in client.yaml or with --node. The node must run, and ",
             "needs a tunnel if it is behind NAT.\n");
    } else {
      Append(text, "Rounds of epoch ", epoch,
             " can be missing: too few of its members were read.\n");
    }
  }
  if (!report.with_other_rosters.Empty()) {
    Append(
        text, "Rounds of other rosters can be missing, and their proofs were not checked. Such ",
        "rounds are logged by ", Join(NamesOfLogs(report.with_other_rosters, roster), ", "),
        ". Update roster and earlier_rosters in client.yaml. The option --roster replaces both.\n");
  }
  if (report.saved_too_few) {
    text += "The saved file has too few logs of a roster, so it does not protect every round.\n";
  }
}

std::string AuditHeadline(const AuditReport& report) {
  const int all = static_cast<int>(report.logs.size());
  const int read = CountLogs(report, &AuditedLog::read);
  const int witnessed = CountLogs(report, &AuditedLog::witnessed);
  const std::string rounds = CountWithCommas(report.rounds, "round") + ". ";
  if (report.Tampered()) return rounds + "The history was changed.";
  if (report.lost_since_saved || !report.missing.empty() || !report.unlogged.empty()) {
    return rounds + "The history is incomplete.";
  }
  if (CountLogs(report, &AuditedLog::rewritten_before) > 0) {
    return Concat(rounds, "An earlier log was rewritten, but no present one",
                  read < all ? Concat(" among the ", read, " of ", all, " that were read.") : ".");
  }
  if (witnessed < all) {
    return Concat(rounds, "Read ", read, " of ", FormatCount(all, "log"), ", with ", witnessed,
                  " witnessed. None of them was rewritten.");
  }
  return all == 1 ? rounds + "The only log has no other witness, and was not rewritten."
                  : Concat(rounds, all == 2 ? "Both" : Concat("All ", all),
                           " logs are witnessed, and none was rewritten.");
}

void AppendAuditedLog(std::string& text, const std::string& name, const AuditedLog& log) {
  const auto line = [&](const auto&... parts) { Append(text, name, ": ", parts..., "\n"); };
  if (log.rewritten) line("REWRITTEN. The log contradicts a checkpoint that its owner has signed.");
  if (log.reset_since) {
    line(
        "RESET since the saved checkpoints. The saved log is gone. If you accept its operator's "
        "reason, add --accept-reset ",
        name);
  } else if (log.reset) {
    line("reset. The node has begun a new log, as it does after a lost database.");
  }
  if (log.rewritten_before) line("its earlier log was rewritten.");
  if (!log.read && !log.rewritten) line("not read.");
  if (log.read && !log.witnessed) {
    line("a quorum has witnessed ", log.witnessed_size, " of ",
         CountWithCommas(log.head.size, "leaf", "leaves"), ". The others are not protected yet.");
  }
  if (log.lost_leaves > 0) {
    line("DELETED ", CountWithCommas(log.lost_leaves, "leaf", "leaves"),
         ", which the saved retention does not explain.");
  } else if (log.skipped > 0) {
    line("without its oldest ", CountWithCommas(log.skipped, "leaf", "leaves"),
         " (retention.leaves).");
  }
}

void AppendAuditedRounds(std::string& text, std::string_view title,
                         const std::vector<AuditedRound>& rounds, const Roster& roster,
                         std::string_view verb = "logged") {
  if (!rounds.empty()) Append(text, title, ":\n");
  for (size_t i = 0; i < std::min(rounds.size(), kMaxAuditedRoundsShown); ++i) {
    Append(text, "  ", rounds[i].round.Hex(), "  ", verb, " by ",
           Join(NamesOfLogs(rounds[i].logs, roster), ", "), "\n");
  }
  if (rounds.size() > kMaxAuditedRoundsShown) {
    Append(text, "  and ", rounds.size() - kMaxAuditedRoundsShown, " more; --json lists all\n");
  }
}

}  // namespace

std::string SavedRetentionText(const AuditReport& report, const Roster& roster) {
  std::map<std::string, std::vector<std::string>> members;
  for (size_t i = 0; i < report.logs.size(); ++i) {
    const AuditedLog& log = report.logs[i];
    if (!log.read) continue;
    members[RetentionInWords(log.retention ? log.retention : log.saved_retention)].push_back(
        roster.nodes()[i].name);
  }
  std::string text;
  for (const auto& [words, names] : members)
    Append(text, "Saved retention of ", Join(names, ", "), ": ", words, ".\n");
  return text;
}

std::vector<std::string> RetentionWarnings(const AuditReport& report, const Roster& roster) {
  std::vector<std::string> warnings, unsaved;
  for (size_t i = 0; i < report.logs.size(); ++i) {
    const AuditedLog& log = report.logs[i];
    const std::string& name = roster.nodes()[i].name;
    if (!log.read || report.saved_logs == 0) continue;
    if (!log.saved_retention) {
      if (report.discarded > 0 || log.skipped > 0) unsaved.push_back(name);
    } else if (log.retention != log.saved_retention) {
      warnings.push_back(Concat(name, " has changed its retention from (",
                                RetentionInWords(log.saved_retention), ") to (",
                                RetentionInWords(log.retention), ")"));
    }
  }
  if (!unsaved.empty()) {
    warnings.push_back(
        Concat("proofs or leaves were deleted, and the saved file lacks the retention of ",
               Join(unsaved, ", "), "; ask the operators, and record it with --save"));
  }
  return warnings;
}

std::string AuditText(const AuditReport& report, const Roster& roster,
                      const std::vector<std::string>& urls) {
  std::string text = AuditHeadline(report) + "\n";
  if (report.saved_logs > 0) {
    Append(text, "Saved logs that have only grown: ", report.saved_logs_verified, " of ",
           report.saved_logs, ".\n");
  }
  if (report.saved_of_former_members > 0) {
    Append(text,
           "Saved logs of former members, which were not read: ", report.saved_of_former_members,
           ".\n");
  }
  for (size_t i = 0; i < report.logs.size(); ++i)
    AppendAuditedLog(text, roster.nodes()[i].name, report.logs[i]);
  for (size_t i = 0; i < urls.size(); ++i) {
    if (!report.errors[i].ok())
      Append(text, urls[i], ": ", PrintableLine(MessageOf(report.errors[i])), "\n");
  }
  if (!report.Tampered()) AppendGapsOfAudit(text, report, roster);
  for (const std::string& id : report.unlogged) Append(text, "NOT IN THE LOGS: round ", id, "\n");
  AppendAuditedRounds(text, "DIFFERENT VERDICTS for one round", report.disputed, roster);
  AppendAuditedRounds(text, "MISSING PROOFS, which retention does not explain", report.missing,
                      roster);
  AppendAuditedRounds(text, "Unconfirmed rounds, with too few leaves and no trusted proof",
                      report.unconfirmed, roster);
  AppendAuditedRounds(text, "Decided rounds that are still open, or were abandoned",
                      report.uncertified, roster);
  AppendAuditedRounds(text, "Rounds that the nodes report as deleted on request", report.deleted,
                      roster, "deleted");
  if (report.deleted_since_saved) {
    text +=
        "DELETED since the saved checkpoints: no node has some of these rounds any more. If you "
        "accept the operators' reason, add --accept-deleted\n";
  }
  if (report.unfetched > 0) {
    Append(text, "Could not fetch ", CountWithCommas(report.unfetched, "proof"),
           ". Repeat the audit.\n");
  }
  if (report.discarded > 0) {
    Append(text, "Deleted, as retention does: ", CountWithCommas(report.discarded, "proof"), ".\n");
  }
  return text;
}

nlohmann::ordered_json AuditJson(const AuditReport& report, const Roster& roster,
                                 const std::vector<std::string>& urls) {
  using Document = nlohmann::ordered_json;
  const auto rounds = [&](const std::vector<AuditedRound>& found) {
    Document list = Document::array();
    for (const AuditedRound& one : found) {
      list.push_back({{"round", one.round.Hex()}, {"logs", NamesOfLogs(one.logs, roster)}});
    }
    return list;
  };
  Document logs = Document::array(), errors = Document::array();
  for (size_t i = 0; i < report.logs.size(); ++i) {
    const AuditedLog& log = report.logs[i];
    const auto if_reached = [&](Document value) {
      return log.source ? std::move(value) : Document();
    };
    logs.push_back({{"name", roster.nodes()[i].name},
                    {"node", log.source ? Document(urls[*log.source]) : Document()},
                    {"origin", if_reached(log.head.origin.Text())},
                    {"size", if_reached(log.head.size)},
                    {"read", log.read},
                    {"witnessed", log.witnessed},
                    {"witnessed_size", log.witnessed_size},
                    {"skipped", log.skipped},
                    {"lost_leaves", log.lost_leaves},
                    {"retention", RetentionInJson(log.retention)},
                    {"saved_retention", RetentionInJson(log.saved_retention)},
                    {"rewritten", log.rewritten},
                    {"rewritten_before", log.rewritten_before},
                    {"reset", log.reset},
                    {"reset_since", log.reset_since}});
  }
  for (size_t i = 0; i < urls.size(); ++i) {
    if (!report.errors[i].ok())
      errors.push_back({{"node", urls[i]}, {"message", MessageOf(report.errors[i])}});
  }
  return {{"rounds", report.rounds},
          {"changed", report.Tampered()},
          {"enough_logs", report.HasEnoughLogs()},
          {"rounds_of_other_rosters", report.of_other_rosters},
          {"logs_with_other_rosters", NamesOfLogs(report.with_other_rosters, roster)},
          {"logs", logs},
          {"saved_logs", report.saved_logs},
          {"saved_logs_verified", report.saved_logs_verified},
          {"saved_logs_of_former_members", report.saved_of_former_members},
          {"enough_saved_logs", report.CoversSaved() && !report.saved_too_few},
          {"discarded_proofs", report.discarded},
          {"deleted", rounds(report.deleted)},
          {"deleted_since_saved", report.deleted_since_saved},
          {"unfetched_proofs", report.unfetched},
          {"unlogged_rounds", report.unlogged},
          {"missing_proofs", rounds(report.missing)},
          {"different_verdicts", rounds(report.disputed)},
          {"unconfirmed", rounds(report.unconfirmed)},
          {"uncertified", rounds(report.uncertified)},
          {"errors", errors}};
}

}  // namespace decentd
