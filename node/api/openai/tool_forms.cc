#include "node/api/openai/tool_forms.h"

#include "node/base/json/bounded_json.h"
#include "node/base/text/text.h"

namespace decentd {
namespace {

// The schemas follow the types of the package openai.
constexpr BuiltInTool kBuiltInTools[] = {
    {"apply_patch", "operation",
     "Creates, changes or deletes one file. In `diff`, added lines begin with '+', removed lines "
     "with '-', and unchanged lines with a space. For update_file, a line '@@' begins each part, "
     "and three unchanged lines surround each change. For delete_file, `diff` is empty.",
     R"({"type":"object","properties":{"type":{"type":"string","enum":["create_file",)"
     R"("update_file","delete_file"]},"path":{"type":"string"},"diff":{"type":"string"}},)"
     R"("required":["type","path","diff"],"additionalProperties":false})",
     "{}"},
    {"shell", "action", "Runs shell commands in their order, and returns their output.",
     R"({"type":"object","properties":{"commands":{"type":"array","items":{"type":"string"}}},)"
     R"("required":["commands"],"additionalProperties":false})",
     "{}"},
    {"local_shell", "action",
     "Runs a program, and returns its output. `command` has the program and its arguments.",
     R"({"type":"object","properties":{"command":{"type":"array","items":{"type":"string"}}},)"
     R"("required":["command"],"additionalProperties":false})",
     R"({"action":{"type":"exec","env":{}}})"},
    {"tool_search", "arguments", "Finds further tools, and makes them available.", "",
     R"({"execution":"client"})"},
};

}  // namespace

const BuiltInTool* FindBuiltInTool(std::string_view type) {
  for (const BuiltInTool& tool : kBuiltInTools) {
    if (tool.type == type) return &tool;
  }
  return nullptr;
}

std::string ToolForm::FullName() const {
  if (name_space.empty() || name.empty()) return name;
  return Concat(name_space, name_space.ends_with("__") ? "" : "__", name);
}

ToolForm FormOfCall(const ToolForms& forms, const ToolCall& call) {
  const auto found = forms.find(call.name);
  return found == forms.end() ? ToolForm{"", call.name} : found->second;
}

ToolForm FormOfStoredTool(const Tool& tool) {
  if (tool.parameters == kCustomToolSchema) return {"", tool.name, "custom"};
  const BuiltInTool* built_in = FindBuiltInTool(tool.name);
  const bool is_built_in =
      built_in != nullptr && tool.description.starts_with(built_in->description);
  return {"", tool.name, is_built_in ? tool.name : "function"};
}

std::string ArgumentsOfInput(const Json& input) { return Dump({{"input", input}}); }

std::string InputOfArguments(const std::string& arguments) {
  const Json object = llm::BoundedObject(arguments);
  // Without a strict schema, some models choose another name, such as "patch".
  const auto input = object.size() == 1 ? object.begin() : object.find("input");
  return input != object.end() && input->is_string() ? input->get<std::string>() : arguments;
}

}  // namespace decentd
