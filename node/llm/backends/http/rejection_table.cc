// Statuses and codes with one meaning come first, then parameters, words and other statuses.
#include <string>
#include <string_view>
#include <vector>

#include "node/llm/backends/http/rejections.h"
#include "node/llm/backends/http/token_limits.h"

namespace decentd::llm {
namespace {

std::vector<RejectionRow> MakeRejectionTable() {
  using enum ProblemKind;
  using enum Quirk;
  using enum Trait;
  using Cause = AbstainCause;
  constexpr std::string_view kLeaveRegion =
      "; the provider refuses this machine's region or address, so choose another provider, or "
      "check the proxy in https_proxy";
  constexpr std::string_view kAddCredit = "; add credit to the account of this API key";
  // clang-format off
  const std::string invalid = "200|400|422";
  const std::string failed = "200|400|404|422|5..";  // also chat templates and gateways
  const std::string limit = "max[_ ]?(completion|output|new)?[_ ]?tokens";
  const std::string reply_counts = limit + "|in the completion|(output|completion) tokens";
  const std::string too_long =
      "context[ _]length|context (size|window|limit)|too long|too many tokens|reduce the length|"
      "input token count|maximum number of tokens|(request|input is) too large|max_new_tokens|"
      "must have less than|exceeded model token limit|"
      "超长|[过太]长|上下文(长度|窗口)|超[过出].{0,12}长度|长度.{0,12}超[过出限]";
  const std::string too_long_code =
      "context_length_exceeded|exceed_context_size_error|string_above_max_length|context_exceeded|"
      "request_(\\w*too_large\\w*|json_values_limit_exceeded)|"
      "1261";
  const std::string unknown_code = "(unsupported|unknown)_parameter";
  const std::string value_code = R"(invalid_(value|type)|\w+_(above_max|below_min)_\w+)";
  const std::string effort = R"(reasoning([._]effort)?|output_config\.effort)";
  const std::string only_responses =
      "(only|use|supported).{0,30}(v1/responses|responses api)|not a chat model|"
      "not (supported|accessible).{0,20}chat/completions";
  const std::string unknown_field =
      "unsupported|not support|unrecognized|unknown|not permitted|extra |tokens.? instead";
  const std::string never =  // rejects a feature, and not only one value
      unknown_field + "|unexpected|not allowed|deprecated|unavailable|not enabled|cannot both|"
      "may only be|(with|for) this model|requires --|support tool use";
  const std::string cache_mark = R"(cache[_ ]?(control|(break)?point)|prompt caching|\bttl\b)";
  const std::string schema = "schema|structured output|grammar|guided";
  const std::string tools = "tool|function[ _]call|for function|functions";
  const std::string order =
      "alternat|consecutive|start with (a )?user|first message must";
  const std::string role = R"(\broles?\b|system (message|prompt)|developer instruction)";
  // Money, and its lack. One half is not enough, because rate limits advertise credit too.
  const std::string no_money =
      R"(\b(credits?|balance|funds|wallet)\b[^.,;:]{0,30})"
      "(depleted|exhausted|used up|r[au]n out|too low|insufficient|not enough|expired|is empty)|"
      R"(\b(insufficient|enough|out of|no|any|used all|exhausted|exceeded your)[ _](\w+ ){0,3})"
      R"((credits|balance|funds)\b|(insufficient|enough|out of) credit\b|credits are required|)"
      "spend(ing)? (cap|limit)|budget has been exceeded|(crossed|over) budget|exceeded ?budget|"
      "overdue|余额不足";
  const std::string no_quota =
      R"(\blimit: 0($|[^.\d]|\.\D|\.$)|(n't|not) have a free quota tier|)"
      R"(\blimit 0, (used|requested)|\bof 0 (\w+ )?(tokens|requests) per )";
  // Not "region" alone, which can also be that of a server, or a property of a client's schema.
  const std::string region =
      "unsupported countr|(territory|location|country) (is )?not supported|banned the country|"
      "(available|supported|allowed|blocked|restricted) (in|from) your (current )?"
      "(country|region|location|area)|所在的?(地区|国家)";
  const std::vector<Quirk> simpler_form = {kNoSchemaBounds, kNoSchema, kNoForm};
  return {
    // A quota of 0 comes first, because OpenAI calls each request too large for it.
    {.status = "429", .words = {no_quota, "free.(quota.)?tier"}, .kind = kPermanent,
     .advice = "; waiting does not help, so enable billing for this API key, or choose a model "
               "with a free quota, such as Gemini Flash",
     .cause = Cause::kNoCredit, .example = {429, "free_tier_requests, limit: 0", {}, "", true}},
    {.status = "429", .words = {no_quota}, .kind = kPermanent,
     .advice = "; waiting does not help, so obtain a quota for this model, or choose another one",
     .cause = Cause::kNoCredit, .example = {429, "requests, limit: 0", {}, "", true}},

    // Statuses and codes. Numbers above 1000 are those of Zhipu and MiniMax.
    {.status = "413|429", .words = {"token|\\btpm\\b"}, .remedy = FitLimitToRate,
     .example = {413, "tokens per minute: limit 9000, requested 9010"}},
    {.status = "413|429", .words = {"request too large", reply_counts}, .remedy = HalveLimit,
     .example = {429, "request too large. the input or output tokens must be reduced"}},
    {.status = "413", .kind = kPromptTooLong, .example = {413, "", {"rate_limit_exceeded"}}},
    {.status = "429", .words = {"request too large"}, .kind = kPromptTooLong,
     .example = {429, "request too large for tokens per minute"}},
    // These limits last longer than any delay that the error names, so the call ends early.
    {.code = "\\w*budget\\w*(exceeded|exhausted|reached)\\w*|(exceeded|insufficient|over)_?budget",
     .kind = kPermanent, .advice = "; raise the budget of this API key at its provider or gateway",
     .cause = Cause::kNoCredit, .example = {429, "", {"budget_exceeded"}, "", true}},
    {.code = "\\w*(spend|usage)_limit_(reached|exceeded)|usage_not_included|linked_\\w*billing\\w*",
     .kind = kPermanent, .advice = kAddCredit, .cause = Cause::kNoCredit,
     .example = {429, "", {"enforced_spend_limit_reached"}, "", true}},
    {.status = "429", .code = ".*perday.*", .kind = kPermanent,
     .example = {429, "", {"generaterequestsperdayperprojectpermodel"}, "", true}},
    {.status = "429", .with_delay = true, .kind = kRepeatable,
     .example = {429, "", {"insufficient_quota"}, "", true}},
    {.code = "unsupported_country\\w*|region_not_supported|regionerror|"
             "ip_not_(authorized|in_allowed_range)|api_key_ip_address_blocked",
     .kind = kPermanent, .advice = kLeaveRegion, .cause = Cause::kRegion,
     .example = {403, "", {"unsupported_country_region_territory"}}},
    {.status = "451", .words = {region}, .kind = kPermanent, .advice = kLeaveRegion,
     .cause = Cause::kRegion, .example = {451, "not available in your region"}},
    {.status = "451", .kind = kContentFilter, .example = {451}},
    {.code = "content_filter|\\w+_?policy_?violation|(bio|cyber)_policy|invalid_prompt|"
             "data_?inspection_?failed|"
             "censorship_blocked|1301|1026|1027",
     .kind = kContentFilter, .example = {400, "", {"1301"}}},
    {.status = "402", .words = {limit}, .remedy = AffordableLimit,
     .example = {402, "use fewer max_tokens. you can only afford 500"}},
    {.status = "402", .kind = kPermanent, .advice = kAddCredit, .cause = Cause::kNoCredit,
     .example = {402}},
    {.code = "insufficient_(quota|balance)(_error)?|billing_\\w+|exceeded_current_quota_error|"
             "arrearage|1113|1008",
     .kind = kPermanent, .advice = kAddCredit, .cause = Cause::kNoCredit,
     .example = {429, "", {"insufficient_quota"}}},
    {.status = "401", .kind = kPermanent, .cause = Cause::kRejectedKey, .example = {401}},
    {.status = "407", .kind = kPermanent,
     .advice = "; the proxy needs a user name and a password in its variable, such as http_proxy",
     .cause = Cause::kProxy, .example = {407}},
    {.code = "invalid_api_key|api_key_invalid|authentication_error|1004", .kind = kPermanent,
     .cause = Cause::kRejectedKey, .example = {200, "", {"1004"}}},
    {.code = "model_(not_found|decommissioned)|(invalid|unknown)_model|deploymentnotfound|1211",
     .kind = kPermanent, .cause = Cause::kUnknownModel, .example = {400, "", {"invalid_model"}}},
    {.code = "organization_on_hold|inference_geo_required|data_residency_mismatch|"
             "cmek_key_(disabled|network_blocked)",
     .kind = kPermanent, .example = {400, "", {"organization_on_hold"}}},
    {.code = "json_validate_failed", .kind = kFailedReply,
     .example = {400, "", {"json_validate_failed"}}},
    {.code = "tool_use_failed", .kind = kWrongCall, .example = {400, "", {"tool_use_failed"}}},
    {.code = "invalid_function_parameters", .with = kTools,
     .steps = {kNoStrictTools, kPlainToolSchemas, kNoTools},
     .example = {400, "function 'list_flagged_mail'", {"invalid_function_parameters"}}},
    {.code = "available_tools_limit_exceeded", .with = kTools, .steps = {kNoTools},
     .example = {400, "", {"available_tools_limit_exceeded"}}},
    {.code = R"((\w+_)?image(_\w+)?|media_processing_failed)", .with = kImages,
     .steps = {kOnlyNewImages, kNoImages}, .example = {200, "", {"invalid_base64_image"}}},
    {.status = invalid, .parameter = R"((tools|input|messages)\b.*\.name)", .with = kTools,
     .steps = {kPlainToolNames, kNoTools},
     .example = {400, "", {"string_above_max_length"}, "tools.function.name"}},
    {.code = "\\w+_above_max_length", .parameter = "tools.*", .with = kTools, .steps = {kNoTools},
     .example = {400, "", {"array_above_max_length"}, "tools"}},
    {.code = value_code, .parameter = "[^.]+", .remedy = ChangeParameter,
     .example = {400, "", {"array_above_max_length"}, "stop"}},
    {.code = too_long_code, .words = {reply_counts}, .remedy = HalveLimit,
     .example = {400, "1000 in the completion", {"context_length_exceeded"}}},
    {.code = too_long_code, .kind = kPromptTooLong,
     .example = {400, "", {"context_length_exceeded"}}},
    {.status = "429", .words = {"per.day|daily|quota.{0,20}exhausted.*will reset"},
     .kind = kPermanent, .example = {429, "free-models-per-day"}},
    // Providers also use the codes of rate limits for an account without money.
    {.status = "429", .words = {no_money}, .kind = kPermanent, .advice = kAddCredit,
     .cause = Cause::kNoCredit,
     .example = {429, "your credits are depleted", {"resource_exhausted"}}},
    {.code = kBusyCodes, .kind = kRepeatable, .example = {529, "", {"overloaded_error"}}},
    {.status = "429", .kind = kRepeatable, .example = {429, "insufficient quota", {"21008"}}},

    // Marks for caches. Only a server that lacks them must lose them for all calls.
    {.status = failed, .words = {cache_mark, never}, .with = kCacheMarks,
     .steps = {kNoLongCache, kNoCacheMarks}, .lasting = true,
     .example = {400, "cache_control.ttl: extra inputs are not permitted"}},
    {.status = failed, .words = {cache_mark}, .with = kCacheMarks,
     .steps = {kNoLongCache, kNoCacheMarks}, .example = {400, "too many blocks with cache_control"}},

    // Parameters. One client's unusual value must not cost the next client the parameter.
    {.status = invalid, .parameter = effort, .words = {only_responses}, .steps = {kOnlyResponses},
     .lasting = true, .example = {400, "use /v1/responses instead", {}, "reasoning_effort"}},
    {.code = unknown_code, .parameter = effort, .with = kEffort, .steps = {kNoEffort},
     .lasting = true, .example = {400, "", {"unsupported_parameter"}, "reasoning.effort"}},
    {.status = invalid, .parameter = effort, .lasting = true, .remedy = ChangeEffort,
     .example = {400, "", {}, "reasoning"}},
    {.status = invalid, .parameter = R"(tools\b.*\.strict)", .with = kStrictTools,
     .steps = {kNoStrictTools}, .lasting = true, .example = {400, "", {}, "tools.custom.strict"}},
    {.status = invalid, .parameter = "input.phase", .with = kPhase, .steps = {kNoPhase},
     .lasting = true, .example = {400, "", {}, "input.phase"}},
    {.status = invalid, .parameter = "tool_choice.*", .with = kForcedCall, .steps = {kNoForcedCall},
     .lasting = true, .example = {400, "", {}, "tool_choice"}},
    {.status = invalid, .parameter = R"((response_|text\.|output_config\.)format.*)", .with = kForm,
     .steps = simpler_form, .example = {400, "", {}, "text.format.schema"}},
    {.code = "integer_above_max_value", .parameter = limit, .remedy = LowerLimit,
     .example = {400, "", {"integer_above_max_value"}, "max_tokens"}},
    {.code = "integer_below_min_value", .parameter = limit, .remedy = RaiseToMinimum,
     .example = {400, "", {"integer_below_min_value"}, "max_tokens"}},
    {.code = unknown_code, .parameter = ".+", .lasting = true, .remedy = ChangeNamedField,
     .example = {400, "", {"unsupported_parameter"}, "max_tokens"}},
    {.status = invalid, .lasting = true, .remedy = ChangeUsualParameter,
     .example = {400, "", {}, "parallel_tool_calls"}},
    {.status = invalid, .words = {never}, .lasting = true, .remedy = ChangeParameter,
     .example = {400, "not supported", {}, "stop"}},
    {.status = invalid, .remedy = ChangeParameter, .example = {400, "", {}, "stop"}},

    // These errors quote the model's output, which can contain any words.
    {.words = {"failed to (call a function|parse (input at pos|tool call))|error parsing tool call"},
     .kind = kWrongCall, .example = {500, "failed to parse input at pos 1: name too long"}},

    // Words about the account, the content and the server.
    {.words = {"content_(filter|policy)|content (management|filtering) policy|content exists risk|"
               "usage guidelines|safety_check|censorship|new_sensitive|blockreason|敏感|"
               "data_?inspection_?failed"},
     .kind = kContentFilter, .example = {400, "content exists risk"}},
    {.status = "4..",
     .words = {"flagged|moderation|high risk|sensitive content|(content|usage) polic"},
     .kind = kContentFilter, .example = {403, "the input was flagged"}},
    {.words = {"insufficient[ _]quota|credit balance|" + no_money},
     .kind = kPermanent, .advice = kAddCredit, .cause = Cause::kNoCredit,
     .example = {400, "your credit balance is too low"}},
    {.words = {region}, .kind = kPermanent, .advice = kLeaveRegion, .cause = Cause::kRegion,
     .example = {400, "user location is not supported for the api use"}},
    // Anthropic and Groq name no region.
    {.status = "403", .words = {"request not allowed|check your network settings"},
     .kind = kPermanent, .advice = kLeaveRegion, .cause = Cause::kRegion,
     .example = {403, "request not allowed", {"forbidden"}}},
    // A firewall in front of the server also refuses some texts, which a judge then searches.
    {.status = "403",
     .words = {R"(cloudflare|cloudfront|error code: 10\d\d|just a moment|have been blocked)"},
     .kind = kRefused,
     .advice = "; a firewall refuses this machine's region, its proxy, or the request's text",
     .cause = Cause::kRegion, .example = {403, "attention required! | cloudflare"}},
    {.status = "40.", .words = {"anthropic-workspace-id"}, .kind = kPermanent,
     .advice = "; set ANTHROPIC_WORKSPACE_ID or the model's headers to the id of a workspace",
     .example = {400, "anthropic-workspace-id is required"}},
    {.words = {"invalid api key|api key not valid|not authenticated|no connected db"},
     .kind = kPermanent, .cause = Cause::kRejectedKey, .example = {400, "api key not valid"}},
    {.status = "403", .kind = kRefused,
     .advice = "; the cause can be the key's rights, this machine's region, or a proxy",
     .cause = Cause::kForbidden, .example = {403}},
    {.words = {"model (is |was |has |has been )?unloaded|failed to load model.{0,200}cancell?ed"},
     .kind = kLoading,
     .advice = "; keep all models of the council loaded (in LM Studio: load each one with "
               "'lms load', or turn off auto-evict)",
     .example = {400, "model unloaded."}},
    {.words = {"loading model|is (currently )?loading"}, .kind = kLoading,
     .example = {400, "model is loading"}},
    {.words = {"failed to generate json"}, .kind = kFailedReply,
     .example = {400, "failed to generate json"}},
    {.words = {"unexpected endpoint|^not implemented|"
               "responses.? (api |endpoint )?is (currently )?not (supported|implemented)"},
     .kind = kPermanent, .cause = Cause::kWrongApi,
     .example = {200, "unexpected endpoint or method"}},
    {.status = "400|404", .words = {only_responses}, .steps = {kOnlyResponses}, .lasting = true,
     .example = {404, "this model is only supported in v1/responses"}},
    {.status = "400|404",
     .words = {"^model: |model not (found|exist)|not a valid model|(invalid|unknown|no such) model|"
               "no endpoints found for"},
     .kind = kPermanent, .cause = Cause::kUnknownModel, .example = {400, "model not exist"}},
    {.status = "404", .words = {R"(\bmodels?\b)", "not found|not exist"}, .kind = kPermanent,
     .cause = Cause::kUnknownModel, .example = {404, "model 'tool-vision' not found"}},
    {.status = "404", .words = {"not found|not exist|invalid url|no such (path|route)|cannot post|^$"},
     .kind = kPermanent, .cause = Cause::kWrongApi, .example = {404, "404 page not found"}},
    {.status = "408|503|504|524", .kind = kRepeatable, .example = {504, "upstream took too long"}},
    {.status = "5..", .words = {"(took|taking|takes|waited) too long"}, .kind = kRepeatable,
     .example = {502, "request took too long"}},

    // Lengths. The prompt and the reply share the context.
    {.status = invalid, .words = {limit, unknown_field}, .lasting = true,
     .remedy = ChangeNamedField, .example = {400, "unsupported parameter: 'max_tokens'"}},
    {.words = {"tokens in request more than"}, .kind = kPromptTooLong,
     .example = {400, "tokens in request more than max tokens allowed"}},
    {.words = {too_long, reply_counts}, .remedy = HalveLimit,
     .example = {400, "max_tokens exceeds the context length"}},
    {.words = {too_long}, .kind = kPromptTooLong, .example = {400, "prompt is too long"}},
    {.words = {R"(\b(prompt|input)\b.{0,60}\b(length|tokens?)\b)",
               "exceed|maximum|longer than|range of"},
     .kind = kPromptTooLong, .example = {400, "range of input length should be [1, 30720]"}},
    {.status = invalid, .words = {limit, "maximum|too large"}, .remedy = LowerLimit,
     .example = {400, "max_tokens with the thinking budget exceeds the maximum of 512"}},
    {.words = {limit, "(think|reason|thought).{0,20}budget|budget_?tokens"},
     .remedy = RaiseAboveBudget, .example = {400, "max_tokens must exceed the thinking budget"}},
    {.words = {limit + ".{0,40}(too small|too low|below (the )?min|(must|should|to) (be )?"
               "(greater|larger|higher|more|above|at least|exceed|>))|"
               R"((higher|larger|increase|raise|than the minimum of \d+)\W+(the )?)" + limit},
     .remedy = RaiseToMinimum, .example = {400, "max_tokens must be at least 2000"}},
    {.status = invalid, .words = {limit}, .remedy = LowerLimit,
     .example = {400, "max_tokens must not exceed 512"}},

    // Pictures. One client's broken picture must not hide those of the next.
    {.status = failed,
     .words = {"image input is not supported|not a multimodal|support image input|"
               "required for image input|image_url is only supported|variant .image_url"},
     .with = kImages, .steps = {kNoImages}, .lasting = true,
     .example = {500, "image input is not supported"}},
    {.status = failed, .words = {R"(image|\bvision|multi-?modal|content.{0,40}string)"},
     .with = kImages, .steps = {kOnlyNewImages, kNoImages},
     .example = {400, "unsupported image format"}},

    // Earlier calls, which other models wrote.
    {.status = failed, .words = {"reasoning_content"}, .steps = {kReasoningField}, .lasting = true,
     .example = {400, "the reasoning_content must be passed back"}},
    {.status = failed, .words = {"thought.?signature"}, .with = kCalls,
     .steps = {kThoughtSignature, kNoTools}, .lasting = true,
     .example = {400, "function call is missing a thought_signature"}},
    {.status = failed, .words = {"role .user. after role .tool"}, .steps = {kReplyAfterResults},
     .lasting = true, .example = {400, "unexpected role 'user' after role 'tool'"}},
    {.status = failed, .words = {R"(nonetype|content\b.{0,80}(null|none|string|required|missing)|)"
                                 R"((null|missing).{0,40}\bcontent\b|type: null|but is null)"},
     .with = kNullText, .steps = {kTextBesideCalls}, .lasting = true,
     .example = {422, "content: input should be a valid string"}},

    // Sampling that the server can name together with tools.
    {.status = invalid, .words = {"not support thinking|not support the effort|adaptive|"
                                  "(parameter|argument|field).{0,20}reasoning.?effort"},
     .with = kEffort, .steps = {kNoEffort}, .lasting = true,
     .example = {400, "unsupported parameter: 'reasoning.effort'"}},
    {.status = invalid, .words = {"effort|think value"}, .with = kEffort, .steps = {kNoEffort},
     .example = {400, "reasoning_effort does not support 'max'"}},
    {.status = failed, .words = {"tool_choice"}, .with = kForcedCall, .steps = {kNoForcedCall},
     .lasting = true, .example = {400, "thinking mode does not support this tool_choice"}},
    {.status = failed, .words = {"parallel_tool_calls|tool_choice"}, .lasting = true,
     .remedy = ChangeNamedField, .example = {400, "parallel_tool_calls is not supported"}},

    // Schemas and tools. Tools move into the prompt only as the last step.
    {.status = failed, .words = {R"(\bstrict\b)", never}, .with = kStrictTools,
     .steps = {kNoStrictTools}, .lasting = true, .example = {400, "unknown field `strict`"}},
    {.status = failed, .words = {tools + "|" + schema}, .with = kStrictTools,
     .steps = {kNoStrictTools, kPlainToolSchemas, kNoTools}, .example = {400, "grammar too large"}},
    {.status = failed, .words = {"function_?declarations|tools.{0,40}parameters", never},
     .with = kTools, .steps = {kPlainToolSchemas, kNoTools}, .lasting = true,
     .example = {400, "unknown name exclusiveminimum at tools[0].function_declarations[0]"}},
    {.status = failed, .words = {tools, "response.(format|mime)|json mode"}, .with = kForm,
     .steps = {kNoFormWithTools}, .example = {400, "json mode cannot be combined with tools"}},
    {.status = failed, .words = {tools, schema + "|propert|too many"}, .with = kTools,
     .steps = {kPlainToolSchemas, kNoTools}, .example = {400, "invalid schema for function 'f'"}},
    {.status = failed, .words = {tools, never}, .with = kTools, .steps = {kNoTools},
     .lasting = true, .example = {400, "gemma does not support tools"}},
    {.status = failed,
     .words = {schema + "|response.format|(text|output_config).format|json.(mode|object)|"
               "required for format|output format"},
     .with = kForm, .steps = simpler_form, .example = {400, "this response_format is unavailable"}},
    {.status = failed, .words = {tools + "|" + schema + "|exclusivem"}, .with = kTools,
     .steps = {kPlainToolSchemas, kNoTools}, .example = {400, "grammar error: unknown format"}},

    // Roles.
    {.status = failed, .words = {"message prefill|expected last role|must end with a user"},
     .steps = {kNoPrefill}, .lasting = true, .example = {400, "expected last role user or tool"}},
    {.status = failed, .words = {role + "|" + order}, .with = kLateSystem, .steps = {kSystemFirst},
     .lasting = true, .example = {400, "unexpected role 'system' after role 'user'"}},
    {.status = failed, .words = {role + "|" + order + "|" + tools}, .with = kCalls,
     .steps = {kNoTools}, .example = {400, "only user and assistant roles are supported"}},
    {.status = failed, .words = {order}, .steps = {kAlternatingRoles, kNoSystemRole},
     .lasting = true, .example = {400, "roles must alternate"}},
    {.status = failed, .words = {role}, .with = kSystem, .steps = {kNoSystemRole}, .lasting = true,
     .example = {500, "system role not supported"}},
    {.status = failed, .words = {role}, .steps = {kAlternatingRoles}, .lasting = true,
     .example = {400, "invalid sequence of roles"}},

    // Other members of the body.
    {.status = invalid, .words = {"unknown field.*one of"}, .lasting = true,
     .remedy = ChangeNamedField,
     .example = {422, "unknown field `stop`, expected one of `stream`"}},
    {.status = invalid, .words = {R"(\bstream(ing)?\b|流式)"}, .with = kUnstreamed,
     .steps = {kStream}, .lasting = true, .example = {400, "only stream mode is supported"}},
    {.status = invalid, .words = {never}, .lasting = true, .remedy = ChangeNamedField,
     .example = {400, "argument not supported on this model: stop"}},
    {.words = {"unexpected keyword argument"}, .lasting = true, .remedy = ChangeNamedField,
     .example = {500, "got an unexpected keyword argument 'stop'"}},
    {.status = invalid, .remedy = ChangeNamedField, .example = {400, "stop has a wrong value"}},
    {.status = invalid,
     .words = {"tokens|token (limit|count)|(output|completion|generation|gen|response)[ _]len|_predict",
               "exceed|max|at most|(less|more|greater) than|range|between|<=|too (large|high)"},
     .remedy = LowerToNamedLimit,
     .example = {400, "the maximum tokens you requested exceeds 512"}},
    {.status = invalid, .words = {"m(in|ax)(imum|items|length)|properties"}, .with = kForm,
     .steps = simpler_form, .example = {400, "minitems above 1 is invalid"}},
    {.words = {"requested parameters"}, .remedy = OmitOptionalField,
     .example = {404, "no endpoints can handle the requested parameters"}},

    // The remaining statuses. 424 is TGI's, and 498 is Groq's.
    {.status = "200", .code = "invalid_.*|.*not_found.*|permission.*", .kind = kPermanent,
     .example = {200, "", {"invalid_request_error"}}},
    {.status = "400|422", .with = kStrictTools, .steps = {kNoStrictTools}, .example = {400}},
    {.status = "400|422", .with = kPhase, .steps = {kNoPhase}, .example = {400}},
    {.status = "400|422", .kind = kRefused, .example = {400, "provider returned error"}},
    {.status = "200|202|409|421|424|425|498|499|5..", .kind = kRepeatable,
     .example = {500, "prefill failed", {"21008"}}},
    {.status = "405", .kind = kPermanent, .cause = Cause::kWrongApi, .example = {405}},
    {.kind = kPermanent, .example = {410}},
  };
  // clang-format on
}

}  // namespace

const std::vector<RejectionRow>& RejectionTable() {
  static const auto* const table = new std::vector(MakeRejectionTable());
  return *table;
}

}  // namespace decentd::llm
