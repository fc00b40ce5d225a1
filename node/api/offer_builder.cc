#include "node/api/offer_builder.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "node/api/common_params.h"
#include "node/api/http_options.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/proof/tool_policy.h"

namespace decentd {
namespace {

constexpr char kOfferAFunction[] =
    "the members run no tool of a provider, so offer a function in 'tools'";

// The client would take an answer from memory for the result of its tools. Beside a function, such
// tools are only ignored: Codex offers a search with each request, and does not rely on it.
[[noreturn]] void RefuseToolsOfProviders(const std::vector<Param>& tools) {
  constexpr size_t kMaxNamedTypes = 8, kMaxTypeBytes = 64;
  std::vector<std::string> types;
  for (size_t i = 0; i < std::min(tools.size(), kMaxNamedTypes); ++i) {
    types.push_back(OneLine(Dump(ValueAt(tools[i].Peek(), {"type"})), kMaxTypeBytes));
  }
  tools.front().Unsupported(Concat("the members cannot run tools of the type ", Join(types, ", "),
                                   ", so offer at least one function"));
}

}  // namespace

void OfferBuilder::ReadSchema(const Param& source, const Param& schema, const Param& strict,
                              Tool& tool) const {
  if (schema && !schema.Peek().is_object())
    source.Refuse("must have a JSON schema as its parameters");
  if (schema) tool.parameters = SchemaText(schema.Use(), source);
  tool.strict = strict.Flag();
}

void OfferBuilder::Add(const Param& source, Tool tool, bool replaces) {
  if (tool.name.empty() || tool.name.size() > limits::kMaxToolNameBytes ||
      std::ranges::any_of(tool.name, [](char c) { return c <= ' ' || c > '~'; })) {
    source.Refuse(Concat("must have a name of 1 to ", limits::kMaxToolNameBytes,
                         " ASCII characters without spaces"));
  }
  const auto [place, is_new] = places_.emplace(tool.name, offer_.tools.size());
  if (!is_new && !replaces) source.Refuse("has the same name as an earlier tool");
  if (places_.size() > limits::kMaxTools) {
    source.Refuse(Concat("exceeds the limit of ", limits::kMaxTools, " tools"));
  }
  (is_new ? offer_.tools.emplace_back() : offer_.tools[place->second]) = std::move(tool);
}

void OfferBuilder::Ignore(const Param& source) {
  source.Ignore();
  ignored_.push_back(source);
}

ToolOffer OfferBuilder::Finish(const Param& body, const ToolChoice& choice) {
  const bool may_call_any = choice.only.empty() && choice.use != ToolUse::kNone;
  if (may_call_any && offer_.tools.empty() && !ignored_.empty()) RefuseToolsOfProviders(ignored_);
  if (!choice.only.empty()) {
    for (Tool& tool : std::exchange(offer_.tools, {})) {
      (choice.only.contains(tool.name) ? offer_.tools : offer_.other_tools)
          .push_back(std::move(tool));
    }
    const std::string why = ignored_.empty() ? "" : Concat("; ", kOfferAFunction);
    if (offer_.tools.empty()) body["tool_choice"].Refuse("names no function in 'tools'" + why);
  }
  if (offer_.tools.empty()) {
    body["tool_choice"].Ignore();
    return {};
  }
  offer_.use = choice.use;
  offer_.one_call = choice.one_call;
  std::vector<std::string> names;
  names.reserve(places_.size());
  for (const auto& place : places_) names.push_back(place.first);
  ToolPolicy policy;
  for (const auto& [name, list] : kToolPolicyLists) {
    policy.*list = body[name].Strings();
    const absl::Status status = CheckToolPolicy(policy, names);
    if (!status.ok()) body[name].Refuse(Concat("is invalid: ", status.message()));
  }
  ApplyToolPolicy(policy, offer_);
  return std::move(offer_);
}

}  // namespace decentd
