// decentctl hook log, allow and pause.
#include <algorithm>
#include <string>
#include <vector>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/commands/commands.h"
#include "tools/decentctl/hook/journal.h"
#include "tools/decentctl/view/bundle_report.h"

namespace decentd::hook {
namespace {

constexpr size_t kMinIdLength = 6;
constexpr size_t kListedCallColumns = 200;
constexpr const char* kDecisions[] = {kPassed, kHeld, kDenied, kOverruled};

nlohmann::ordered_json CostJson(const Bill& bill) {
  return {{"tokens", bill.total_tokens()},
          {"cost_usd", bill.usd() ? nlohmann::ordered_json(*bill.usd()) : nullptr},
          {"cost_complete", bill.cost_known}};
}

nlohmann::ordered_json CallJson(const JudgedCall& call) {
  nlohmann::ordered_json json = {
      {"id", call.id},
      {"unix_ms", call.unix_ms},
      {"decision", call.decision},
      {"reason", call.reason},
      {"call", call.call},
      {"folder", call.folder},
      {"round_id", call.round.empty() ? nullptr : nlohmann::ordered_json(call.round)}};
  json["left_out_judges"] = call.left_out.empty() ? nullptr : nlohmann::ordered_json(call.left_out);
  json.update(CostJson(call.bill));
  return json;
}

std::string DescribeCall(const JudgedCall& call, const Screen& screen) {
  std::string text = PrintableLine(call.call);
  // The user must be able to read a call before allowing it.
  if (call.decision == kPassed) text = Shorten(text, kListedCallColumns);
  return Concat(
      PrintableLine(call.id), "  ", FormatLocalTime(call.unix_ms), "  ",
      PrintableLine(call.decision), "  ", DescribeBill(call.bill), "\n",
      text.empty() ? "" : screen.Indented(text), screen.Indented(call.reason),
      call.left_out.empty() ? "" : screen.Indented("Not asked: " + PrintableLine(call.left_out)));
}

// Without the user's acceptance, a judge who objects to an edit would hold each later call.
absl::Status OfferEdits(const Context& context, const std::string& project,
                        const std::vector<SkippedEdit>& edits) {
  if (LastUnreadEdit(edits) == 0) return absl::OkStatus();
  context.err << "No round has accepted these edits in " << PrintableLine(project) << ":\n";
  for (const SkippedEdit& edit : edits) {
    if (!edit.was_read) context.err << "  " << PrintableLine(edit.call) << "\n";
  }
  if (context.Confirms("Accept these edits without judges?").value_or(false)) {
    return Journal().MarkEditsRead(project, LastUnreadEdit(edits));
  }
  context.err << "Judges read these edits until a call passes, or you accept them on a terminal.\n";
  return absl::OkStatus();
}

}  // namespace

ExitCode ShowLog(const Context& context, const LogOptions& options) {
  absl::StatusOr<std::vector<JudgedCall>> calls = Journal().Calls();
  if (!calls.ok()) return context.Fail(ExitCode::kError, calls.status());
  if (options.limit < calls->size()) calls->erase(calls->begin(), calls->end() - options.limit);
  Bill bill;
  for (const JudgedCall& call : *calls) bill += call.bill;
  const auto count = [&](const char* decision) {
    return std::ranges::count(*calls, decision, &JudgedCall::decision);
  };
  if (options.json) {
    nlohmann::ordered_json json = {{"calls", nlohmann::ordered_json::array()},
                                   {"sums", CostJson(bill)}};
    for (const JudgedCall& call : *calls) json["calls"].push_back(CallJson(call));
    for (const char* decision : kDecisions) json["sums"][decision] = count(decision);
    context.out << DumpJson(json);
    return ExitCode::kOk;
  }
  if (calls->empty()) {
    context.out << "The hook has judged no call yet. To test it, run: decentctl doctor\n";
    return ExitCode::kOk;
  }
  for (const JudgedCall& call : *calls) context.out << DescribeCall(call, context.screen) << "\n";
  std::vector<std::string> counts;
  for (const char* decision : kDecisions) counts.push_back(Concat(count(decision), " ", decision));
  context.out << FormatCount(calls->size(), "call") << ": " << Join(counts, ", ") << "\n"
              << FormatCount(bill.total_tokens(), "token") << ", " << CostInWords(bill) << "\n";
  return ExitCode::kOk;
}

ExitCode AllowCall(const Context& context, const AllowOptions& options) {
  const std::string& id = options.id;
  if (id.size() < kMinIdLength || id.find_first_not_of("0123456789abcdef") != id.npos) {
    return context.Fail(ExitCode::kUsage, Concat("expected at least ", kMinIdLength,
                                                 " characters of an id in 'decentctl hook log'"));
  }
  const Journal journal;
  const absl::StatusOr<std::vector<JudgedCall>> calls = journal.Calls(id.substr(0, kIdLength));
  if (!calls.ok()) return context.Fail(ExitCode::kError, calls.status());
  if (calls->size() != 1) {
    return context.Fail(
        calls->empty() ? ExitCode::kNotFound : ExitCode::kUsage,
        Concat(FormatCount(calls->size(), "call"), " in ", journal.folder().native(),
               " have the id ", id, "; see 'decentctl hook log'"));
  }
  const JudgedCall& call = calls->front();
  if (call.fingerprint.empty()) {
    return context.Fail(ExitCode::kUsage,
                        "the hook could not read this call, so it cannot recognise it");
  }
  const bool once = !options.always && !options.revoke;
  if (!once && call.command.empty()) {
    return context.Fail(ExitCode::kUsage,
                        "--always and --revoke need a shell's command in a git project, which does "
                        "not control the hook; use the id of its latest call");
  }
  if (once && call.decision != kHeld && call.decision != kDenied) {
    return context.Fail(ExitCode::kUsage,
                        "the hook did not stop this call; see 'decentctl hook log'");
  }
  const absl::StatusOr<std::vector<SkippedEdit>> edits = journal.Edits(call.project);
  absl::Status status = edits.status();
  if (status.ok() && !options.revoke) status = OfferEdits(context, call.project, *edits);
  if (status.ok()) {
    status = once ? journal.Allow(call, LastUnreadEdit(*edits))
                  : journal.SetAlwaysAllowed(call.command, options.always);
  }
  if (!status.ok()) return context.Fail(ExitCode::kError, status);
  context.out << (once             ? "This call passes once, within an hour, in "
                  : options.always ? "This command passes whenever no skipped edit is unread, in "
                                   : "This command needs a round in ")
              << PrintableLine(call.folder) << ":\n"
              << context.screen.Indented(call.call)
              << (once ? "Ask the agent to repeat it unchanged.\n" : "");
  return ExitCode::kOk;
}

ExitCode PauseHook(const Context& context, const std::string& duration) {
  const bool resumes = duration == "0";
  const absl::StatusOr<absl::Duration> length =
      resumes ? absl::ZeroDuration() : ParseTimeout(duration);
  if (!length.ok()) return context.Fail(ExitCode::kUsage, length.status());
  const absl::Time end = resumes ? absl::UnixEpoch() : absl::Now() + *length;
  if (const absl::Status stored = Journal().PauseUntil(end); !stored.ok()) {
    return context.Fail(ExitCode::kError, stored);
  }
  context.out << (resumes ? "The hook judges calls again.\n"
                          : Concat("Until ", FormatLocalTime(absl::ToUnixMillis(end)),
                                   ", only the agent's own permissions apply, in all projects.\nTo "
                                   "end the pause: decentctl hook pause 0\n"));
  return ExitCode::kOk;
}

}  // namespace decentd::hook
