#include "node/api/offer_builder.h"

#include <algorithm>
#include <utility>

#include "node/api/common_params.h"
#include "node/api/http_options.h"
#include "node/core/limits.h"
#include "node/proof/tool_policy.h"
#include "node/text/text.h"

namespace decentd {

void OfferBuilder::Add(const Param& source, std::string name, std::string description,
                       const Param& schema) {
  if (name.empty() || name.size() > limits::kMaxToolNameBytes ||
      std::ranges::any_of(name, [](char c) { return c <= ' ' || c > '~'; })) {
    source.Refuse(Concat("must have a name of 1 to ", limits::kMaxToolNameBytes,
                         " ASCII characters without spaces"));
  }
  if (!names_.insert(name).second) source.Refuse("has the same name as an earlier tool");
  if (names_.size() > limits::kMaxTools) {
    source.Refuse(Concat("exceeds the limit of ", limits::kMaxTools, " tools"));
  }
  if (schema && !schema.Peek().is_object())
    source.Refuse("must have a JSON schema as its parameters");
  offer_.tools.push_back(
      {std::move(name), std::move(description), schema ? SchemaText(schema.Use(), source) : ""});
}

ToolOffer OfferBuilder::Finish(const Param& body, const ToolChoice& choice) {
  if (!choice.only.empty()) {
    for (Tool& tool : std::exchange(offer_.tools, {})) {
      (choice.only.contains(tool.name) ? offer_.tools : offer_.other_tools)
          .push_back(std::move(tool));
    }
    if (offer_.tools.empty()) body["tool_choice"].Refuse("names no function in 'tools'");
  }
  if (offer_.tools.empty()) {
    body["tool_choice"].Ignore();
    return {};
  }
  offer_.use = choice.use;
  offer_.one_call = choice.one_call;
  ToolPolicy policy;
  for (const auto& [name, list] : kToolPolicyLists) {
    policy.*list = body[name].Strings();
    const absl::Status status = CheckToolPolicy(policy, {names_.begin(), names_.end()});
    if (!status.ok()) body[name].Refuse(Concat("is invalid: ", status.message()));
  }
  ApplyToolPolicy(policy, offer_);
  return std::move(offer_);
}

}  // namespace decentd
