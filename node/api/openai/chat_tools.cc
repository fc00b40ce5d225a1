#include "node/api/openai/chat_tools.h"

#include <utility>

#include "node/api/misplaced_choice.h"
#include "node/api/parse_tools.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// Only the chat format has the inner object.
Param DefinitionOf(const Param& tool) {
  for (const char* inner : {"function", "custom"}) {
    if (tool[inner].Peek().is_object()) return tool[inner];
  }
  return tool;
}

void AddParagraph(std::string& text, std::string_view paragraph) {
  if (!paragraph.empty()) Append(text, text.empty() ? "" : "\n\n", paragraph);
}

// Most servers cannot enforce a grammar, so the models read it.
std::string GrammarText(const Param& format) {
  if (format["type"].Text() != "grammar") return "";
  const Param grammar = format["grammar"].Or(format);
  return Concat("The input must match this ", grammar["syntax"].Text(), " grammar:\n",
                grammar["definition"].Text());
}

// The same types can also name tools that OpenAI runs.
bool RunsInClient(const Param& tool, const std::string& type) {
  if (type == "tool_search") return tool["execution"].Text() == "client";
  return !tool["environment"] || tool["environment"]["type"].Text() == "local";
}

std::string ChosenName(const Param& tool) {
  const std::string& type = tool["type"].Text();
  if (FindBuiltInTool(type) != nullptr) return type;
  return ToolForm{tool["namespace"].Text(), DefinitionOf(tool)["name"].Text()}.FullName();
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
    param.Refuse("must be auto, none, required, or the names of functions, because the members run no tool of a provider");
  }
  return choice;
}

}  // namespace

ToolReader::ToolReader(const Param& body, Api api) : body_(body), api_(api) {
  AddList(body["tools"], /*replaces=*/false);
}

std::vector<std::string> ToolReader::AddFromItem(const Param& list) {
  return AddList(list, /*replaces=*/true);
}

std::vector<std::string> ToolReader::AddList(const Param& list, bool replaces) {
  std::vector<std::string> names;
  for (const Param& tool : list.Items()) {
    if (api_ == Api::kChat || tool["type"].Text() != "namespace" ||
        !tool["tools"].Peek().is_array()) {
      names.push_back(Add(tool, "", "", replaces));
      continue;
    }
    // The first function has the description of the namespace, which can be long.
    std::string_view about = tool["description"].Text();
    for (const Param& member : tool["tools"].Items()) {
      if (!member.Peek().is_object()) continue;
      names.push_back(Add(member, tool["name"].Text(), about, replaces));
      if (!names.back().empty()) about = "";
    }
  }
  std::erase(names, "");
  return names;
}

std::string ToolReader::Add(const Param& source, const std::string& name_space,
                            std::string_view about_group, bool replaces) {
  source.ExpectObject();
  const Param definition = DefinitionOf(source);
  ToolForm form{name_space, definition["name"].Text(), LowerCase(source["type"].Text()),
                &definition.Peek() == &source.Peek()};
  if (form.type.empty() && !form.name.empty()) form.type = "function";
  const BuiltInTool* built_in = api_ == Api::kResponses ? FindBuiltInTool(form.type) : nullptr;
  const Param schema = definition["parameters"].Or(definition["input_schema"]);
  Tool tool;
  if (form.type == "function" || (form.type == "custom" && schema)) {  // the latter is Anthropic's
    form.type = "function";
    offer_.ReadSchema(source, schema, definition["strict"], tool);
  } else if (form.type == "custom") {
    tool.parameters = kCustomToolSchema;
    tool.strict = true;
  } else if (built_in != nullptr && RunsInClient(source, form.type)) {
    form = {"", form.type, form.type};
    tool = {"", built_in->description, built_in->schema};
    tool.strict = true;
    if (tool.parameters.empty()) offer_.ReadSchema(source, schema, definition["strict"], tool);
  } else {
    offer_.Ignore(source);  // some agents always offer web_search
    return "";
  }
  AddParagraph(tool.description, definition["description"].Text());
  if (form.type == "custom") AddParagraph(tool.description, GrammarText(definition["format"]));
  if (!about_group.empty()) {
    AddParagraph(tool.description, Concat("About all tools of ", name_space, ": ", about_group));
  }
  std::string name = tool.name = form.FullName();
  offer_.Add(source, std::move(tool), replaces);
  forms_.insert_or_assign(name, std::move(form));
  return name;
}

ToolOffer ToolReader::Finish(bool may_call) {
  if (offer_.empty()) return {};
  ToolChoice choice = ReadFunctionChoice(body_["tool_choice"]);
  if (!may_call) choice.use = ToolUse::kNone;
  choice.one_call = !body_["parallel_tool_calls"].Flag(true);
  return offer_.Finish(body_, choice);
}

absl::StatusOr<ToolOffer> ParseTools(std::string_view json) {
  Json body;
  if (const absl::Status status = ReadJson(json, body["tools"]); !status.ok()) {
    return InvalidArgument("not valid JSON: ", status.message());
  }
  if (!body["tools"].is_array()) return InvalidArgument("expected a JSON list of tools");
  if (const std::optional<MisplacedChoice> found = FindMisplacedChoice(body)) {
    return InvalidArgument("'", found->path, "' has no effect in a tool; list the tool's name in '",
                           found->meant, "', or in the flag of this name");
  }
  try {
    JsonRequest request(std::move(body));
    return ToolReader(request.root(), ToolReader::Api::kChat).Finish();
  } catch (const Refused& refused) {
    return InvalidArgument(refused.error.message);
  }
}

}  // namespace decentd
