#include "node/api/common_params.h"

#include <cmath>

#include "crypto/digest.h"
#include "node/api/members_param.h"
#include "node/api/thinking.h"
#include "node/base/json/bounded_json.h"
#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/member_limit.h"
#include "node/questions/asking/policies/guarded.h"
#include "node/questions/asking/policies/solo.h"

namespace decentd {
namespace {

constexpr double kSmallestTopP = 0.001;  // only the likeliest token; some servers reject 0
constexpr size_t kMaxCacheKeyBytes = 64;

std::optional<double> ReadCostLimit(const Param& limit) {
  if (!limit) return std::nullopt;
  if (!limit.Peek().is_number() || limit.Peek().get<double>() <= 0) {
    limit.Refuse("must be a number above 0");
  }
  return limit.Use().get<double>();
}

OnWithheld ReadOnWithheld(const Param& choice) {
  if (!choice) return OnWithheld::kDefault;
  const std::optional<OnWithheld> parsed = ParseOnWithheld(choice.Text());
  if (!parsed) choice.Refuse("must be ask or error");
  return *parsed;
}

std::optional<ConfidenceLevel> ReadMinConfidence(const Param& body) {
  const Param level = body["min_confidence"];
  if (!level) return std::nullopt;
  const std::optional<ConfidenceLevel> parsed = ParseMinConfidence(level.Text());
  if (!parsed) level.Refuse("must be rejected, low, medium or high");
  return parsed;
}

[[noreturn]] void RefuseModel(std::string_view model) {
  throw Refused{{.status = 404,
                 .message = Concat("the model '", OneLine(model, 200),
                                   "' does not exist here; the council is '", kModelName,
                                   "', see GET /v1/models"),
                 .param = "model",
                 .code = "model_not_found"}};
}

// The switches of OpenAI, DashScope, Hunyuan, xAI, Venice and OpenRouter. The client would take a
// model's memory for the results of a search.
void RefuseSearch(const Param& body) {
  constexpr char kAdvice[] = "offer a search function in 'tools'";
  for (const char* name :
       {"web_search_options", "enable_search", "enable_enhancement", "search_parameters"}) {
    const Param search = body[name];
    if (search && search.Peek() != false && search["mode"].Peek() != "off") {
      search.Unsupported(kAdvice);
    }
  }
  const std::string of_venice = TextAt(body.Peek(), {"venice_parameters", "enable_web_search"});
  if (of_venice == "on" || of_venice == "auto") body["venice_parameters"].Unsupported(kAdvice);
  for (const Json& plugin : ItemsAt(body.Peek(), {"plugins"})) {
    if (TextAt(plugin, {"id"}) == "web" && ValueAt(plugin, {"enabled"}) != false) {
      body["plugins"].Unsupported(kAdvice);
    }
  }
}

}  // namespace

ModelAndChoice MeaningOfModel(const Roster& roster, std::string_view name) {
  ModelAndChoice of_council = SplitChoice(name);
  if (Query unused; SelectModel(roster, of_council.model, unused)) return of_council;
  if (absl::IsNotFound(FindWantedMember(roster, name).status())) return of_council;
  return {kSoloModelName, Choice::Of({{std::string(name)}})};
}

ChatRequest ReadCommonParams(const Param& body, const RequestContext& context,
                             std::string_view council) {
  const Param model = body["model"];
  if (council.empty()) {
    if (!model.Peek().is_string()) {
      model.Refuse(Concat("is missing; it is '", kModelName, "'"), "missing_parameter");
    }
    council = model.Text();
  }
  RefuseSearch(body);
  ChatRequest request;
  const auto [name, choice] = MeaningOfModel(context.roster, council);
  if (!SelectModel(context.roster, name, request)) RefuseModel(council);
  ApplyChoice(context.roster, context.own_nodes, choice, request);
  ApplyChoice(context.roster, context.own_nodes, ReadChoice(body["members"]), request);
  if (context.member_limit) request.Limit(*context.member_limit);
  if (!body["merge_from"]) AskLoneMemberAsSolo(context.roster, request);
  request.model = Utf8Prefix(model ? model.Text() : council, limits::kMaxModelNameBytes);
  // Clients can have fields of their own with these names, so other types are ignored.
  request.with_progress = body["progress"].Flag(context.progress || SplitSuffixes(name).progress);
  request.with_report = body["decent"].Flag(true);
  request.with_receipt = body["receipt"].Flag();
  // A receipt proves the exact text.
  request.with_notes = SplitSuffixes(name).notes && !request.with_receipt;
  request.on_withheld = ReadOnWithheld(body["on_withheld"]);
  request.min_confidence = ReadMinConfidence(body);
  request.wait_for_all = body["wait_for_all"].Flag();
  request.cost_limits = {ReadCostLimit(body["max_total_tokens"]),
                         ReadCostLimit(body["max_cost_usd"])};
  request.sampling.temperature = body["temperature"].Number(2);
  request.sampling.top_p = body["top_p"].Number(1);
  if (request.sampling.top_p == 0) request.sampling.top_p = kSmallestTopP;
  request.sampling.reasoning_effort = ReadThinking(body);
  return request;
}

std::optional<uint32_t> ReadTokenLimit(const Param& limit) {
  if (!limit) return std::nullopt;
  const double tokens = limit.Peek().is_number() ? limit.Use().get<double>() : 0;
  if (tokens == -1) return std::nullopt;  // some clients mean "no limit"
  if (tokens < 1 || tokens > UINT32_MAX || tokens != std::floor(tokens)) {
    limit.Refuse("must be an integer of at least 1");
  }
  return static_cast<uint32_t>(tokens);
}

std::vector<std::string> ReadStopStrings(const Param& stop) {
  if (stop.Peek().size() > limits::kMaxStopStrings) {
    stop.Refuse(Concat("must have at most ", limits::kMaxStopStrings, " strings"));
  }
  return stop.Strings();
}

std::string ReadCacheKey(const Param& key) {
  return key.Text().size() <= kMaxCacheKeyBytes ? key.Text() : Sha256(key.Text()).Hex();
}

std::string SchemaText(const Json& schema, const Param& source) {
  std::string text = Dump(schema);
  if (!llm::IsBounded(text)) {
    source.Refuse(Concat("has more than ", limits::kMaxResponseFormatProperties, " properties or ",
                         limits::kMaxResponseFormatDepth, " levels"));
  }
  return text;
}

}  // namespace decentd
