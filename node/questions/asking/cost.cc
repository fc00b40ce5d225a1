#include "node/questions/asking/cost.h"

#include <algorithm>

#include "absl/strings/str_format.h"
#include "node/base/text/text.h"
#include "node/core/roster.h"
#include "node/questions/asking/picture_tokens.h"

namespace decentd {
namespace {

// A smaller committee could be a single model, whose answer nobody else checks.
constexpr uint32_t kMinCommittee = 3;
// Most providers scale a picture down to about so many tokens.
constexpr int64_t kUsualPictureTokens = 1'600;
// As bytes of text.
constexpr auto kPictureAsText = static_cast<size_t>(kUsualPictureTokens / kTokensPerByte) + 1;
constexpr size_t kFrameAsText = 16;
// A call of a review has a number before each line, and other instructions. The reviewer's are
// longer than usual and the judge's shorter, so this is their mean difference.
constexpr size_t kReviewAsText = 750, kLineNumberAsText = 6;

bool Exceeds(const std::optional<double>& value, const std::optional<double>& limit) {
  return limit && value && *value > *limit;
}

size_t PictureAsText(const Image& picture, const Roster* asked) {
  if (asked == nullptr) return kPictureAsText;
  int64_t tokens = 0;
  asked->panel(Phase::kAnswer).ForEach([&](NodeIndex member) {
    tokens += PublishedPictureTokens(asked->node(member).model_family, picture.bytes)
                  .value_or(kUsualPictureTokens);
  });
  const double mean = static_cast<double>(tokens) / std::max(1, asked->panel_size(Phase::kAnswer));
  return static_cast<size_t>(mean / kTokensPerByte) + 1;
}

}  // namespace

uint64_t EstimatedTokens(const Conversation& conversation) {
  size_t bytes = conversation.sampling.response_format.size();
  for (const ChatMessage& message : conversation.messages) {
    bytes += kFrameAsText + message.content.size() + kPictureAsText * message.images.size();
    for (const ToolCall& call : message.tool_calls) {
      bytes += kFrameAsText + call.name.size() + call.arguments.size();
    }
  }
  for (const Tool& tool : conversation.offer.tools) {
    bytes += kFrameAsText + tool.name.size() + tool.description.size() + tool.parameters.size();
  }
  return static_cast<uint64_t>(kTokensPerByte * static_cast<double>(bytes));
}

size_t QuestionBytes(const Query& query, std::string_view body, const Roster* asked) {
  size_t bytes = body.size();
  for (const ChatMessage& message : query.messages) {
    for (const Image& image : message.images) {
      bytes = bytes - image.bytes.size() + PictureAsText(image, asked);
    }
  }
  if (!query.review || query.messages.empty()) return bytes;
  const auto lines = static_cast<size_t>(std::ranges::count(query.messages.back().content, '\n'));
  return bytes + kReviewAsText + kLineNumberAsText * lines;
}

std::string NoteOnMostExpensive(const MemberCosts& members, bool by_tokens) {
  const auto amount = [&](const auto& member) {
    return (by_tokens ? member.second.total_tokens : member.second.usd).value_or(0);
  };
  const auto most = std::ranges::max_element(members, {}, amount);
  if (members.size() < 2 || amount(*most) <= 0) return "";
  return absl::StrFormat("; the most expensive member is %s, with about %.*f %s for a question",
                         OneLine(most->first, 64), by_tokens ? 0 : 6, amount(*most),
                         by_tokens ? "tokens" : "USD");
}

bool CostLimits::Allow(const Cost& cost) const {
  return !Exceeds(cost.total_tokens, max_total_tokens) && !Exceeds(cost.usd, max_cost_usd);
}

CostEstimate LargestWithin(const std::vector<CostEstimate>& estimates, uint32_t committee,
                           const CostLimits& limits, int faulty, bool majority) {
  // A committee as large as the panels is the whole council.
  if (estimates.size() < 2 || committee > estimates[1].committee) committee = 0;
  const uint32_t safe =
      std::max(kMinCommittee, (majority ? 2 : 3) * static_cast<uint32_t>(faulty) + 1);
  const uint32_t smallest = committee == 0 ? safe : std::min(committee, safe);
  const CostEstimate* best = nullptr;
  for (const CostEstimate& estimate : estimates) {
    if (committee != 0 && (estimate.committee == 0 || estimate.committee > committee)) continue;
    if (best != nullptr && estimate.committee < smallest) break;
    best = &estimate;
    const bool known = (!limits.max_total_tokens || estimate.cost.total_tokens) &&
                       (!limits.max_cost_usd || estimate.cost.usd);
    if (known && limits.Allow(estimate.cost)) break;
  }
  return *best;
}

}  // namespace decentd
