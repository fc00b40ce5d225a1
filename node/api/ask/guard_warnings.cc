#include "node/api/ask/guard_warnings.h"

#include <string_view>

#include "node/base/text/text.h"
#include "node/questions/asking/policies/guarded.h"

namespace decentd {
namespace {

struct FlawInWords {
  const char* param;
  const char* cause;
};

FlawInWords WordsOfFlaw(Unapproved flaw) {
  switch (flaw) {
    case Unapproved::kOtherText:
      return {"reply", "the reply has other content beside it. To approve, send only the code"};
    case Unapproved::kNoQuestion:
      return {"question", "it does not directly follow the question about its call"};
    case Unapproved::kNotAllowed:
      return {"on_withheld", "on_withheld is error for this request, key or node"};
    case Unapproved::kWrongCode:
      return {"code", "it is mistyped, or belongs to another question, node or API key"};
    case Unapproved::kUnknownRound:
      return {"round", "this node no longer has the round of the held call"};
    case Unapproved::kMissingTool:
      return {"tools", "this request does not offer the tool of the held call"};
    case Unapproved::kOtherConversation:
      break;
  }
  return {"messages",
          "the client has changed the question or the conversation before it, for example by "
          "shortening a tool's result"};
}

std::string UnapprovedMessage(Unapproved flaw) {
  return Concat("The code approved nothing, because ", WordsOfFlaw(flaw).cause, ".");
}

Json GuardWarning(const char* code, const char* param, std::string_view message) {
  return {{"code", code}, {"param", param}, {"agents", Json::array()}, {"message", message}};
}

}  // namespace

Json GuardWarnings(const Query& query, const std::optional<Approval>& approval) {
  Json warnings = Json::array();
  if (query.policy == kGuardedModelName && !AcceptsCalls(query.offer) && query.candidates.empty()) {
    warnings.push_back(GuardWarning(
        "guard_without_tools", "tools",
        "decent-guarded checks only tool calls, and this request allows none. Code and commands "
        "in the answer's text are not guarded. Let the agent send its tools in 'tools'."));
  }
  if (approval && approval->flaw) {
    warnings.push_back(GuardWarning("approval_not_accepted", WordsOfFlaw(*approval->flaw).param,
                                    UnapprovedMessage(*approval->flaw)));
  }
  return warnings;
}

Json UnguardedWarning() {
  return GuardWarning("guard_names_no_tool", "tools",
                      "The setting 'guard' of this node or API key names none of this request's "
                      "tools, so no call is guarded. Compare the names.");
}

std::string NoticeToUser(const ChatRequest& request) {
  if (!request.approval || !request.approval->flaw || !AcceptsCalls(request.offer) ||
      !request.sampling.response_format.empty() || !request.candidates.empty()) {
    return "";
  }
  return Concat("[", UnapprovedMessage(*request.approval->flaw), "]\n\n");
}

}  // namespace decentd
