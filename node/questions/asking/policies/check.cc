#include "node/questions/asking/policies/check.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/text/text.h"
#include "node/core/aggregate/support.h"
#include "node/core/limits.h"
#include "node/questions/asking/check_turns.h"
#include "node/questions/asking/policy.h"

namespace decentd {
namespace {

constexpr int kMinCheckingMembers = 2;

absl::Status CannotCheck(std::string_view why) {
  return InvalidArgument("cannot check: ", why, ". No model was asked");
}

// Some formats divide one reply into several messages. No member may read a part of it.
std::string TakeLastReply(std::vector<ChatMessage>& messages) {
  std::vector<std::string> parts;
  for (; !messages.empty() && messages.back().role == "assistant"; messages.pop_back()) {
    parts.push_back(std::move(messages.back().content));
  }
  std::ranges::reverse(parts);
  return Join(parts, "\n\n");
}

void AskWithoutMinimum(const Roster&, InquiryRequest& request) { request.min_confidence.reset(); }

}  // namespace

absl::Status AskToCheck(InquiryRequest& request) {
  std::vector<ChatMessage>& messages = request.EditText();
  messages.resize(LastStep(messages));
  if (messages.empty()) return CannotCheck("the conversation has no answer yet; ask a model first");
  if (!messages.back().tool_calls.empty()) {
    return CannotCheck("the last answer is a tool call, and a check needs a text");
  }
  if (IsCheckFindings(messages.back().content)) {
    return CannotCheck("the last reply has the findings of a check; ask for a new answer first");
  }
  if (!request.candidates.empty()) return CannotCheck("a check allows no further answers to score");
  RemoveCheckTurns(messages);
  std::string text = TakeLastReply(messages);
  if (IsBlank(text)) return CannotCheck("the answer is empty");
  if (text.size() > limits::kMaxPayloadBytes) {
    return CannotCheck(Concat("the answer has ", text.size(), " bytes, and the limit is ",
                              limits::kMaxPayloadBytes, "; check a part of it"));
  }
  if (messages.empty()) return CannotCheck("the answer has no question before it");
  // Instructions alone are a question too.
  if (messages.back().role == "system") messages.back().role = "user";
  messages.push_back({"user", std::string(kLastMessageOfCheck)});
  request.policy = kCheckModelName;
  request.parent = Parent{.round = {}, .winner = std::move(text), .shared = true};
  request.judges_optional = false;
  request.asks_about_picture = true;  // members that lack a picture would answer another question
  // The tools stay, because earlier turns can call them, and caches begin with them.
  if (!request.offer.tools.empty()) request.offer.use = ToolUse::kNone;
  return absl::OkStatus();
}

absl::Status CheckHasEnoughMembers(const Roster& roster, const Query& query) {
  const Roster asked = roster.Chosen(query.members);
  const auto reached = [&](Phase phase) {
    const int panel = asked.panel_size(phase);
    return query.committee == 0 ? panel : std::min(panel, static_cast<int>(query.committee));
  };
  const std::string_view advice = query.members.empty()
                                      ? "add a model to the council"
                                      : "name further members that may read the conversation";
  const int judges = reached(Phase::kSheet), members = std::min(reached(Phase::kAnswer), judges);
  if (members < kMinCheckingMembers) {
    return CannotCheck(Concat("a check needs at least ", kMinCheckingMembers,
                              " members that answer and judge, but would reach ", members, "; ",
                              advice));
  }
  const auto needed = static_cast<int>(aggregate::MinSheets(roster));
  if (judges >= needed) return absl::OkStatus();
  return CannotCheck(Concat("a check needs ", needed, " judges in this council, but would reach ",
                            judges, "; ", query.committee == 0 ? advice : "ask all members"));
}

extern const Policy kCheckPolicy{kCheckModelName, AskWithoutMinimum, AskOnlyOnce};

}  // namespace decentd
