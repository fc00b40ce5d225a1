#include "tools/decentctl/hook/call_report.h"

#include "node/base/text/text.h"
#include "node/core/points.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/hook/journal.h"
#include "tools/decentctl/hook/ruling.h"
#include "tools/decentctl/hook/transcript/conversation.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/member_names.h"

namespace decentd::hook {
namespace {

constexpr size_t kExplainedCallBytes = 2048;

// The decision also depends on the agent and the hook's options, which only the log knows.
std::string DecisionAbout(const RoundReport& report) {
  const auto logged = Journal().Calls(report.proof.round.Hex().substr(0, kIdLength));
  if (logged.ok() && logged->size() == 1) return PrintableLine(logged->front().decision);
  return DecisionName(RulingOf(report, /*allow_missing=*/false), Abilities{});
}

}  // namespace

std::optional<std::string> DescribeJudgedCall(const RoundReport& report, const Screen& screen) {
  const std::string call = CallInQuery(report.proof.query);
  if (call.empty()) return std::nullopt;
  const MemberNames names(report);
  const std::string decision = DecisionAbout(report);
  std::string text =
      screen.Entry("Call       ", PrintableLine(WithoutMiddle(call, kExplainedCallBytes)));
  text += screen.Entry("Outcome    ",
                       Concat(decision == kPassed ? "the call " : "the call was ", decision,
                              "; a judge objects with fewer than ",
                              report.proof.roster.parameters().min_call_score, " points"));
  for (const ReportedPart& part : report.of(Phase::kSheet).parts) {
    std::string opinion = " sent no score";
    if (part.abstain != nullptr) Append(opinion, ": ", PrintableLine(part.abstain->detail));
    if (const ReportedJudge* judge = OfMember(report.judges, part.member)) {
      const SheetEntry& entry = judge->sheet->entries.front();
      const double points = Points(entry, Reading::kOverall);
      opinion = Concat(" gave ", points, entry.partial ? " (read only a part)" : "",
                       entry.reason.empty() ? "" : ": ", PrintableLine(entry.reason));
    }
    text += screen.Entry("Judge      ", names(part.name) + opinion);
  }
  return Concat(text, screen.Entry("Cost       ", DescribeBill(report.bill)),
                screen.Entry("Proof      ", DescribeTrust(report.proof)));
}

}  // namespace decentd::hook
