#include "node/llm/backends/http/wrong_api.h"

#include <string_view>

#include "node/base/text/text.h"
#include "node/llm/backends/http/reply_body.h"

namespace decentd::llm {
namespace {

constexpr std::string_view kChatFormat = "openai";
constexpr std::string_view kUseChatFormat =
    "name the model NAME@URL for 'decentctl up', or set backend: openai";

}  // namespace

std::optional<ReplyProblem> ProblemOfOtherFormat(const HttpReply& reply, const WireFormat& expected,
                                                 FormatFinder formats) {
  if (reply.status != 200) return std::nullopt;
  // Ollama's format is last, because its reader also accepts the first event of Anthropic's.
  for (const std::string_view name : {"openai", "responses", "anthropic", "ollama"}) {
    const WireFormat* other = formats(name);
    nlohmann::json body;
    if (other == nullptr || other == &expected || !ReadReplyBody(*other, reply.body, body).ok() ||
        ReportedError(body) != nullptr || !other->read(body)) {
      continue;
    }
    return ReplyProblem{
        ProblemKind::kPermanent,
        Concat("the model server replies to ", expected.route.path, " in the format of ",
               other->route.path, "; ",
               name == kChatFormat ? std::string(kUseChatFormat) : Concat("set backend: ", name)),
        AbstainCause::kWrongApi};
  }
  return std::nullopt;
}

std::string MissingRouteAdvice(const WireFormat& format) {
  if (format.name == kChatFormat) return "";
  return Concat("; if the server has only chat completions, ", kUseChatFormat);
}

}  // namespace decentd::llm
