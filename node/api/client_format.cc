#include "node/api/client_format.h"

#include <utility>

#include "node/api/members_param.h"
#include "node/base/http/query.h"
#include "node/base/text/text.h"
#include "node/questions/asking/policies/check.h"

namespace decentd {
namespace {

// The messages after the answer only trigger a check. They must have no material for it.
absl::Status CheckTrigger(const ChatRequest& request) {
  constexpr size_t kMaxTriggerBytes = 1 << 10;
  const std::vector<ChatMessage>& messages = request.text();
  size_t bytes = 0;
  for (size_t i = LastStep(messages); i < messages.size(); ++i) bytes += messages[i].content.size();
  if (!request.attaches_after_answer && bytes <= kMaxTriggerBytes) return absl::OkStatus();
  return InvalidArgument(
      "cannot check: the members do not receive your messages after the answer, but these have ",
      request.attaches_after_answer ? "an attachment"
                                    : Concat(bytes, " bytes, and the limit is ", kMaxTriggerBytes),
      ". Replace them with a short message, such as \"Check it\". Put a file before the answer, or "
      "into the system prompt, as Open WebUI does with RAG_SYSTEM_CONTEXT=true. No model was "
      "asked");
}

void TurnIntoCheck(const Roster& roster, ChatRequest& request) {
  const auto require = [](const absl::Status& status, const char* param) {
    if (status.ok()) return;
    throw Refused{{.message = MessageOf(status), .param = param, .code = "cannot_check"}};
  };
  if (request.with_receipt) {
    require(InvalidArgument("a check has no receipt; verify its round's proof instead"), "receipt");
  }
  if (request.text().back().content == kAskForSummary) {
    require(InvalidArgument("a check cannot compact a conversation; use another model"), "model");
  }
  const absl::Status trigger = CheckTrigger(request);
  require(AskToCheck(request), "messages");
  require(trigger, "messages");
  require(CheckHasEnoughMembers(roster, request), "members");
  request.approval.reset();  // the user's last message only triggers the check
}

constexpr char kExactPictures[] = "exact_pictures";

// Anthropic's clients add `beta` for features that their body states again.
void AddIgnoredOfUrl(std::string_view url_query, std::vector<std::string>& ignored) {
  constexpr size_t kMaxParameters = 16, kMaxNameBytes = 64;
  const size_t limit = ignored.size() + kMaxParameters;
  for (const auto& [name, value] : QueryParameters(url_query)) {
    const bool is_known = name == "drafts" || name == "utc_offset_minutes" || name == "beta" ||
                          name == kExactPictures;
    if (is_known || ignored.size() == limit) continue;
    ignored.push_back("?" + OneLine(name, kMaxNameBytes));
  }
}

}  // namespace

std::variant<ChatRequest, ApiError> ReadRequest(RequestReader read, std::string_view body,
                                                const RequestContext& context,
                                                std::string_view url_query) {
  RequestContext of_url = context;
  for (const auto& [name, value] : QueryParameters(url_query)) {
    if (name == kExactPictures) of_url.exact_pictures = value == "true";
  }
  try {
    JsonRequest json = JsonRequest::Read(body);
    ChatRequest request = read(json.root(), of_url);
    if (auto error = MisplacedChoiceError(json.root().Peek(), url_query)) return *std::move(error);
    // A request names each of its stored texts, so its choice is a consent for them.
    request.Consent(request.choice());
    if (const absl::Status allowed = request.Address(&context.roster); !allowed.ok()) {
      return ChoiceError(allowed);
    }
    if (request.policy == kCheckModelName && !context.only_counts) {
      TurnIntoCheck(context.roster, request);
    }
    if (!request.stream && request.with_progress) json.root()["progress"].Ignore();
    request.ignored = json.Ignored();
    AddIgnoredOfUrl(url_query, request.ignored);
    request.warnings = json.warnings();
    return request;
  } catch (Refused& refused) {
    return std::move(refused.error);
  }
}

}  // namespace decentd
