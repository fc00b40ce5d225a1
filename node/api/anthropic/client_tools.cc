#include "node/api/anthropic/client_tools.h"

#include <string>

#include "node/base/text/text.h"

namespace decentd {
namespace {

constexpr char kAboutFileCommands[] =
    "view shows a file, optionally the lines of view_range, or lists a directory. create writes "
    "file_text. str_replace replaces the only occurrence of old_str by new_str. insert adds a text "
    "behind insert_line.";

// `commands` and `properties` continue the lists of the schema.
std::string FileToolSchema(const char* commands, const char* properties) {
  return Concat(R"({"type":"object","properties":{"command":{"type":"string",)"
                R"("enum":["view","create","str_replace","insert")",
                commands,
                R"(]},"path":{"type":"string"},"file_text":{"type":"string"},)"
                R"("view_range":{"type":"array","items":{"type":"integer"}},)"
                R"("old_str":{"type":"string"},"new_str":{"type":"string"},)"
                R"("insert_line":{"type":"integer"})",
                properties, R"(},"required":["command"]})");
}

}  // namespace

std::optional<Tool> AnthropicClientTool(std::string_view type) {
  if (type == "bash_20250124") {
    return Tool{"", "Runs a command in a bash shell that keeps its state, or restarts the shell.",
                R"({"type":"object","properties":{"command":{"type":"string"},)"
                R"("restart":{"type":"boolean"}}})"};
  }
  if (type == "text_editor_20250124" || type == "text_editor_20250429") {
    return Tool{"", Concat("Shows and edits files. ", kAboutFileCommands, " This text is new_str."),
                FileToolSchema("", "")};
  }
  if (type == "text_editor_20250728") {
    return Tool{"", Concat("Shows and edits files. ", kAboutFileCommands),
                FileToolSchema("", R"(,"insert_text":{"type":"string"})")};
  }
  if (type != "memory_20250818") return std::nullopt;
  return Tool{"",
              Concat("Keeps your notes between conversations, as files in /memories. ",
                     kAboutFileCommands, " rename moves old_path to new_path."),
              FileToolSchema(R"(,"delete","rename")",
                             R"(,"insert_text":{"type":"string"},"old_path":{"type":"string"},)"
                             R"("new_path":{"type":"string"})")};
}

}  // namespace decentd
