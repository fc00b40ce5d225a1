#include "tools/decentctl/commands/mcp_tools.h"

#include <algorithm>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include "node/report/json.h"
#include "node/text/text.h"
#include "tools/decentctl/commands/asking.h"
#include "tools/decentctl/view/bundle_report.h"
#include "tools/decentctl/view/mcp_summary.h"

namespace decentd {
namespace {

Json ListSchema(const char* type, const char* description) {
  return {{"type", "array"}, {"items", {{"type", type}}}, {"description", description}};
}

Json TextSchema(const char* description) {
  return {{"type", "string"}, {"description", description}};
}

// Without annotations, agents must assume that a tool is destructive. A question starts a round,
// which costs money and reaches the members' providers.
Json Annotations(bool asks) {
  return {{"readOnlyHint", !asks},
          {"destructiveHint", false},
          {"idempotentHint", !asks},
          {"openWorldHint", asks}};
}

Json ToolJson(const char* name, const char* description, Json properties, Json required) {
  return {{"name", name},
          {"description", description},
          {"annotations", Annotations(properties.contains("question"))},
          {"inputSchema",
           {{"type", "object"},
            {"properties", std::move(properties)},
            {"required", std::move(required)}}}};
}

// Also removes arguments that are null or unknown. Returns the first problem, or an empty text.
std::string CheckArguments(const Json& schema, Json& arguments) {
  Json known = Json::object();
  for (const auto& [name, property] : schema["properties"].items()) {
    const Json value = arguments.is_object() ? arguments.value(name, Json()) : Json();
    if (value.is_null() || value == Json::array()) continue;
    const Json item = property.value("items", Json::object()).value("type", Json());
    const auto is_wrong = [&](const Json& element) { return item != element.type_name(); };
    if (property["type"] != value.type_name() ||
        (value.is_array() && std::any_of(value.begin(), value.end(), is_wrong))) {
      return Concat("'", name, "' must have the type ", Dump(property["type"]),
                    item.is_null() ? "" : Concat(" of ", Dump(item)));
    }
    known[name] = value;
  }
  for (const Json& name : schema["required"]) {
    if (!known.contains(name.get<std::string>())) return Concat(Dump(name), " is missing or empty");
  }
  arguments = std::move(known);
  return "";
}

// The question is the command's input.
AskOptions AskOptionsOf(const OnlineOptions& online, const Json& arguments) {
  const auto texts = [&](const char* name) {
    return arguments.value(name, std::vector<std::string>());
  };
  AskOptions options;
  static_cast<OnlineOptions&>(options) = online;
  options.quiet = true;
  options.question = "-";
  options.answers = texts("answers");
  options.tools_json = Dump(arguments.value("tools", Json::array()));
  options.tool_policy = {texts("require_agreed"), texts("prose_arguments")};
  if (arguments.contains("min_score")) options.min_score = arguments["min_score"].get<double>();
  return options;
}

Json ToolResult(const std::string& text, bool is_error) {
  return {{"content", Json::array({{{"type", "text"}, {"text", text}}})}, {"isError", is_error}};
}

}  // namespace

Json McpTools() {
  return Json::array(
      {ToolJson(
           "ask_council",
           "Asks a council of independent language models, and returns the answer on which they "
           "agree. Use it if one model could be wrong or manipulated. It takes seconds to minutes.",
           {{"question", TextSchema("The question, with all that is needed to answer it")},
            {"tools",
             ListSchema("object", "Functions that the answer may propose, in OpenAI's format")},
            {"require_agreed", ListSchema("string", "Functions that several members must propose")},
            {"prose_arguments",
             ListSchema("string", "FUNCTION.ARGUMENT in which equal calls may differ")}},
           {"question"}),
       ToolJson(
           "judge",
           "Lets the council score answers, plans or commands that already exist, from 0 to 20 "
           "points.",
           {{"question", TextSchema("The question or task that the answers belong to")},
            {"answers", {{"type", "array"}, {"items", {{"type", "string"}}}, {"minItems", 1}}},
            {"min_score",
             {{"type", "number"},
              {"description",
               "The call fails unless the best answer was read completely and has this score"}}}},
           {"question", "answers"}),
       ToolJson("verify_round",
                "Verifies the cryptographic proof of an earlier round, and returns the round.",
                {{"round_id", TextSchema("64 hexadecimal digits, from ask_council or judge")}},
                {"round_id"})});
}

Json CallMcpTool(const OnlineOptions& online, const Json& tool, Json arguments) {
  const std::string problem = CheckArguments(tool["inputSchema"], arguments);
  if (!problem.empty()) return ToolResult(problem, true);
  std::ostringstream out, err;
  std::istringstream in(arguments.value("question", ""));
  Context context{out, err, in};
  const AskOptions options = AskOptionsOf(online, arguments);
  const bool asks = !arguments.contains("round_id");
  const ProofOrExit proof = asks ? AskForProof(context, options)
                                 : FetchProof(context, online, arguments.value("round_id", ""));
  const auto* fetched = std::get_if<FetchedBundle>(&proof);
  if (fetched == nullptr) return ToolResult(err.str() + out.str(), true);
  const ExitCode code =
      asks ? ExitCodeFor(context, options, fetched->bundle) : ExitCodeOf(fetched->bundle);
  const RoundReport report(fetched->bundle);
  Json summary = McpSummary(report);
  const bool stopped =
      code == ExitCode::kCallWithheld || (arguments.contains("min_score") && code != ExitCode::kOk);
  if (stopped) summary["error"] = err.str();
  Json result = ToolResult(DumpJson(summary), stopped || report.winner == nullptr);
  result["structuredContent"] = std::move(summary);
  return result;
}

}  // namespace decentd
