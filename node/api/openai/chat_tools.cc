#include "node/api/openai/chat_tools.h"

#include <utility>

#include "node/api/offer_builder.h"
#include "node/json/reader.h"
#include "node/text/text.h"

namespace decentd {
namespace {

// Only the chat format has the inner object.
Param FunctionOf(const Param& tool) {
  return tool["function"].Peek().is_object() ? tool["function"] : tool;
}

void ReadFunction(const Param& tool, const std::string& name_space, OfferBuilder& offer,
                  NamespacedTools* namespaced) {
  tool.ExpectObject();
  const Param function = FunctionOf(tool);
  // Some agents always offer tools that only one provider has, such as web_search.
  const std::string type = LowerCase(tool["type"].Text());
  if (type.empty() ? function["name"].Text().empty() : type != "function") return tool.Ignore();
  const NamespacedTool name{name_space, function["name"].Text()};
  offer.Add(tool, name.FullName(), function["description"].Text(),
            function["parameters"].Or(function["input_schema"]));
  if (!name_space.empty()) namespaced->emplace(name.FullName(), name);
}

std::string ChosenName(const Param& tool) {
  tool["type"].Use();
  return NamespacedTool{tool["namespace"].Text(), FunctionOf(tool)["name"].Text()}.FullName();
}

ToolChoice ReadFunctionChoice(const Param& param) {
  if (!param) return {};
  ToolChoice choice;
  std::string mode = param["type"].Or(param).Text();
  const Param allowed = param["allowed_tools"].Peek().is_object() ? param["allowed_tools"] : param;
  if (allowed["tools"].Peek().is_array()) {
    mode = allowed["mode"].Text();
    for (const Param& tool : allowed["tools"].Items()) choice.only.insert(ChosenName(tool));
    if (choice.only.empty() && mode == "auto") mode = "none";
    if (choice.only.empty() && mode != "none") param.Refuse("must allow at least one function");
  } else if (std::string name = ChosenName(param); !name.empty()) {
    mode = "required";
    choice.only.insert(std::move(name));
  }
  if (mode == "none") {
    choice.use = ToolUse::kNone;
  } else if (mode == "required" || mode == "any") {
    choice.use = ToolUse::kRequired;
  } else if (mode != "auto") {
    param.Refuse("must be auto, none, required, or the names of functions");
  }
  return choice;
}

}  // namespace

std::string NamespacedTool::FullName() const {
  if (name_space.empty() || name.empty()) return name;
  return Concat(name_space, name_space.ends_with("__") ? "" : "__", name);
}

ToolOffer ReadTools(const Param& body, NamespacedTools* namespaced) {
  const std::vector<Param> tools = body["tools"].Items();
  if (tools.empty()) return {};
  OfferBuilder offer;
  for (const Param& tool : tools) {
    if (namespaced == nullptr || tool["type"].Text() != "namespace" ||
        !tool["tools"].Peek().is_array()) {
      ReadFunction(tool, "", offer, namespaced);
      continue;
    }
    for (const Param& member : tool["tools"].Items()) {
      if (member.Peek().is_object()) ReadFunction(member, tool["name"].Text(), offer, namespaced);
    }
  }
  ToolChoice choice = ReadFunctionChoice(body["tool_choice"]);
  choice.one_call = !body["parallel_tool_calls"].Flag(true);
  return offer.Finish(body, choice);
}

absl::StatusOr<ToolOffer> ParseTools(std::string_view json) {
  Json body;
  if (const absl::Status status = ReadJson(json, body["tools"]); !status.ok()) {
    return InvalidArgument("not valid JSON: ", status.message());
  }
  if (!body["tools"].is_array()) return InvalidArgument("expected a JSON list of tools");
  try {
    return ReadTools(JsonRequest(std::move(body)).root(), nullptr);
  } catch (const Refused& refused) {
    return InvalidArgument(refused.error.message);
  }
}

}  // namespace decentd
