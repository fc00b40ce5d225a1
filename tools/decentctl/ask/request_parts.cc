#include "tools/decentctl/ask/request_parts.h"

#include <utility>

#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "tools/decentctl/asking/tool_list.h"

namespace decentd {

absl::Status SetTools(const Reporter& reporter, const std::string& source, const std::string& json,
                      const ToolPolicy& policy, InquiryRequest& request) {
  absl::StatusOr<ToolList> list = ReadToolList(json);
  if (!list.ok()) return InvalidArgument(source, ": ", MessageOf(list.status()));
  for (const std::string& warning : list->warnings) reporter.Warn(warning);
  std::vector<std::string> names;
  names.reserve(list->offer.tools.size());
  for (const Tool& tool : list->offer.tools) names.push_back(tool.name);
  if (absl::Status valid = CheckToolPolicy(policy, names); !valid.ok()) return valid;
  ApplyToolPolicy(policy, list->offer);
  request.offer = std::move(list->offer);
  return absl::OkStatus();
}

absl::Status SetCandidates(std::vector<std::string> texts, InquiryRequest& request) {
  if (texts.size() > limits::kMaxCandidates) {
    return InvalidArgument("expected at most ", limits::kMaxCandidates, " answers, found ",
                           texts.size());
  }
  for (std::string& text : texts) {
    if (text.empty()) return InvalidArgument("an answer is empty");
    request.candidates.emplace_back().text = std::move(text);
  }
  return absl::OkStatus();
}

absl::StatusOr<std::optional<ConfidenceLevel>> MinimumOf(const std::string& min_confidence) {
  const std::optional<ConfidenceLevel> minimum = ParseMinConfidence(min_confidence);
  if (minimum || min_confidence.empty()) return minimum;
  return InvalidArgument("min_confidence must be rejected, low, medium or high");
}

}  // namespace decentd
