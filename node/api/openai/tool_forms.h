// Models see each tool of a client as a function. A form describes the tool as the client knows it,
// so that the reply can have the client's kind of call. Pure.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "node/core/message.h"
#include "node/questions/report/json.h"

namespace decentd {

// A tool of /v1/responses that the client runs, and whose arguments OpenAI defines. Its calls are
// items of the type `type` + "_call".
struct BuiltInTool {
  const char* type;    // also the function's name
  const char* member;  // of the item, with the arguments
  const char* description;
  const char* schema;    // empty if the client sends it
  const char* defaults;  // JSON: further members of the item
};

// Null for other types.
const BuiltInTool* FindBuiltInTool(std::string_view type);

struct ToolForm {
  // Codex groups the tools of each MCP server in a namespace, which becomes a prefix for models.
  std::string name_space, name;
  std::string type = "function";  // or "custom", or the type of a BuiltInTool
  bool is_flat = false;           // the definition had no inner object

  std::string FullName() const;
};
using ToolForms = std::map<std::string, ToolForm>;  // by the names of the functions

// A plain function if `forms` lacks the name.
ToolForm FormOfCall(const ToolForms& forms, const ToolCall& call);

// As far as a stored query shows it: without the namespace.
ToolForm FormOfStoredTool(const Tool& tool);

// A custom tool has a free text as its input. Its function has this text as the only argument.
inline constexpr char kCustomToolSchema[] =
    R"({"type":"object","properties":{"input":{"type":"string","description":)"
    R"("The whole input of the tool, as plain text."}},"required":["input"],)"
    R"("additionalProperties":false})";
std::string ArgumentsOfInput(const Json& input);
// Arguments without such a text stay as they are, so that the tool can report the mistake.
std::string InputOfArguments(const std::string& arguments);

}  // namespace decentd
