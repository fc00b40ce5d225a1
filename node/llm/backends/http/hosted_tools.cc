#include "node/llm/backends/http/hosted_tools.h"

#include <algorithm>
#include <initializer_list>
#include <string>

#include "nlohmann/json.hpp"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "re2/re2.h"

namespace decentd::llm {
namespace {

using Json = nlohmann::json;

// Opening a page, or finding words in it, is free.
bool IsBilledSearch(const Json& item) {
  const std::string type = TextAt(item, {"type"}), action = TextAt(item, {"action", "type"});
  return (type == "web_search_call" || type == "x_search_call") &&
         (action.empty() || action == "search");
}

bool RemoveSwitchesAt(nlohmann::ordered_json& extra, JsonPath path,
                      std::initializer_list<const char*> names) {
  if (!ValueAt(extra, path).is_object()) return false;
  nlohmann::ordered_json* object = &extra;
  for (const char* name : path) object = &(*object)[name];
  const size_t members = object->size();
  for (const char* name : names) {
    const auto* value = MemberAt(*object, {name});
    if (value != nullptr && *value != false && *value != "off") object->erase(name);
  }
  return object->size() < members;
}

// OpenRouter's VENDOR/MODEL:online, and Venice's MODEL:PARAMETER=VALUE.
bool RemoveSearchFromName(nlohmann::ordered_json& model) {
  static const re2::RE2 online(R"(^([^:]*/[^:]*(?::\w+)*):online(:|$))"),
      search(R"(([:&]enable_web_search)=(on|auto)\b)"),
      scraping(R"(([:&]enable_web_scraping)=true\b)");
  std::string name = TextAt(model, {});
  bool changed = re2::RE2::Replace(&name, online, R"(\1\2)");
  changed |= re2::RE2::Replace(&name, search, R"(\1=off)");
  changed |= re2::RE2::Replace(&name, scraping, R"(\1=false)");
  if (changed) model = name;
  return changed;
}

bool IsSonar(const std::string& model) { return model == "sonar" || model.starts_with("sonar-"); }

bool IsGroqCompound(const std::string& model) {
  return ContainsAny(model, {"groq/compound", "compound-beta"});
}

}  // namespace

bool HasHostedTools(const OpenAiBackend& options) {
  auto extra = options.extra_body.empty() ? nlohmann::ordered_json::object()
                                          : ParseJson<nlohmann::ordered_json>(options.extra_body);
  extra.emplace("model", options.model);
  return RemoveHostedTools(extra) || SwitchOffSearchOfModel(options.format, extra) ||
         MayAlwaysSearch(options);
}

bool RemoveHostedTools(nlohmann::ordered_json& extra) {
  // Besides `tools`: those of Anthropic, OpenAI's chat route, xAI, DashScope and Hunyuan.
  bool had_switch =
      RemoveSwitchesAt(extra, {},
                       {"tools", "mcp_servers", "web_search_options", "search_parameters",
                        "enable_search", "enable_enhancement", "force_search_enhancement"});
  had_switch |= RemoveSwitchesAt(extra, {"extra_body", "google"}, {"tools"});
  had_switch |=
      RemoveSwitchesAt(extra, {"venice_parameters"}, {"enable_web_search", "enable_web_scraping"});
  // OpenRouter's other plugins fetch no page.
  const auto is_search = [](const auto& plugin) {
    return TextAt(plugin, {"id"}) == "web" && ValueAt(plugin, {"enabled"}) != false;
  };
  const bool had_plugin =
      ValueAt(extra, {"plugins"}).is_array() &&
      std::erase_if(extra["plugins"].get_ref<nlohmann::ordered_json::array_t&>(), is_search) > 0;
  if (!had_switch && !had_plugin) return false;
  for (const char* name : {"tool_choice", "max_tool_calls", "search_options"}) extra.erase(name);
  return true;
}

bool SwitchOffSearchOfModel(std::string_view format, nlohmann::ordered_json& body) {
  if (format == "ollama" || !body.contains("model")) return false;
  const std::string model = TextAt(body, {"model"});
  bool changed = RemoveSearchFromName(body["model"]);
  if (ValueAt(body, {"models"}).is_array()) {  // OpenRouter's fallbacks
    for (auto& fallback : body["models"]) changed |= RemoveSearchFromName(fallback);
  }
  if (format != "openai") return changed;
  if (IsSonar(model) && ValueAt(body, {"disable_search"}) != true) {
    body["disable_search"] = true;
    return true;
  }
  if (!IsGroqCompound(model)) return changed;
  const auto none = nlohmann::ordered_json::array();
  body.merge_patch({{"compound_custom", {{"tools", {{"enabled_tools", none}}}}}});
  return true;
}

// Groq documents no empty list of tools, and a gateway can drop Perplexity's switch.
bool MayAlwaysSearch(const OpenAiBackend& options) {
  if (options.format == "ollama") return false;
  if (IsSonar(options.model)) return options.format != "openai";
  return IsGroqCompound(options.model) ||
         ContainsAny(options.model,
                     {"-search-preview", "-search-api", "-deep-research", "perplexity/sonar"});
}

uint64_t ReportedSearches(const Json& body) {
  if (const auto count = CountAt(body, {"tool_usage", "web_search", "num_requests"})) return *count;
  const Json& usage = ValueAt(body, {"usage"});
  for (const char* name :
       {"server_tool_use", "server_tool_use_details"}) {  // Anthropic, OpenRouter
    if (const auto count = CountAt(usage, {name, "web_search_requests"})) return *count;
  }
  if (const Json* of_xai = MemberAt(usage, {"server_side_tool_usage_details"})) {
    return CountAt(*of_xai, {"web_search_calls"}).value_or(0) +
           CountAt(*of_xai, {"x_search_calls"}).value_or(0);
  }
  // These models of OpenAI's chat route search once for each request.
  if (ContainsAny(TextAt(body, {"model"}), {"-search-preview", "-search-api"})) return 1;
  return static_cast<uint64_t>(std::ranges::count_if(ItemsAt(body, {"output"}), IsBilledSearch));
}

// genai-prices 0.4.2 and litellm 1.116.0. OpenAI's preview costs more for models that do not think.
double FeeOfSearch(const OpenAiBackend& options) {
  constexpr double kUsualFee = 0.01, kFeeOfPreview = 0.025, kFeeOfXai = 0.005;
  const bool is_preview = ContainsAny(options.model, {"-search-preview"}) ||
                          ContainsAny(options.extra_body, {"web_search_preview"});
  if (is_preview && options.model.starts_with("gpt-4")) return kFeeOfPreview;
  return options.provider == "xai" ? kFeeOfXai : kUsualFee;
}

}  // namespace decentd::llm
