// The parts of a request that both the commands and the tools of MCP accept.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/proof/tool_policy.h"
#include "node/questions/asking/inquiry.h"
#include "tools/decentctl/base/reporter.h"

namespace decentd {

// `json`: a list in OpenAI's format, from `source`. Warns of tools that are left out.
absl::Status SetTools(const Reporter& reporter, const std::string& source, const std::string& json,
                      const ToolPolicy& policy, InquiryRequest& request);

// The answers that the council scores.
absl::Status SetCandidates(std::vector<std::string> texts, InquiryRequest& request);

// No value for an empty text.
absl::StatusOr<std::optional<ConfidenceLevel>> MinimumOf(const std::string& min_confidence);

}  // namespace decentd
