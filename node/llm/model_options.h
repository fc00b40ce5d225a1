// The options of a node's models, as in the `models` section of node.yaml. node/config reads them.
// They name the places of API keys, and never contain a key.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <ctime>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace decentd {

// Defaults for models that think: several minutes, and thoughts of 100,000 tokens in escaped JSON.
inline constexpr uint32_t kDefaultModelTimeoutMs = 600'000;
inline constexpr size_t kMaxModelReplyBytes = 4u << 20;

// How the node requests the form of a judge's reply.
enum class StructuredOutput : uint8_t {
  kAuto,        // as a JSON schema, or in a simpler way if the server rejects the schema
  kJsonSchema,  // always as a JSON schema
  kOff,         // only in the prompt
};

// A way in which a model or its server differs from the plain form of its format.
enum class Quirk : uint8_t {
  // Messages
  kNoSystemRole,
  kSystemFirst,        // later system messages become the user's
  kAlternatingRoles,   // and the user begins
  kReplyAfterResults,  // the user cannot follow a tool
  kNoPrefill,          // the assistant cannot be last
  kNoToolImages,       // pictures of results follow in a message of the user
  kOnlyNewImages,      // those after the last message of the assistant
  kNoImages,
  kNoPhase,  // of the assistant's earlier messages
  kVerbatim,  // no repair of the conversation
  // Tools
  kNoTools,            // the prompt describes them
  kNoForcedCall,       // the prompt requests the call
  kObjectToolSchemas,  // no alternatives at the top of a schema
  kPlainToolSchemas,   // only the keywords of OpenAPI 3.0
  kBareToolSchemas,    // of these keywords, no bounds and defaults
  kPlainToolNames,     // at most 64 letters, digits, "_" and "-"
  kNoStrictTools,      // only the node checks the arguments
  kTextBesideCalls,    // an empty text in place of null
  kReasoningField,     // each message of the assistant has `reasoning_content`
  kThoughtSignature,   // each call has Google's placeholder for calls of other models
  // The form of the reply. The prompt describes each part that the server does not receive.
  kDescribedForm,  // the prompt describes the form in any case
  kNoSchemaBounds,
  kClosedSchemas,  // only schemas that list all members of all objects
  kNoSchema,       // only "any JSON object"
  kNoForm,
  kNoFormWithTools,
  kCompiledSchemas,  // the server limits the rate of new schemas, so judges send none
  // Sampling
  kNoEffort,
  kNoThoughtsWithTools,   // tools need the effort "none"
  kNoSamplingWithEffort,  // no temperature and top_p while the model thinks
  kAdaptiveThinking,      // the model thinks only if the request enables it
  kDefaultTemperature,    // a low temperature harms the model, so judges set none
  kNoGreedyTopP,          // no top_p at temperature 0
  kNoStop,                // only the node applies the stop sequences
  kNeedsTokenLimit,
  kSetsContext,  // each request states the context length
  // Caches and costs
  kNoLongCache,     // marks name no lifetime
  kNoCacheMarks,    // the prompt has no marks
  kNoCacheHints,    // the request has nothing of its CacheRule
  kSchemaInPrefix,  // another schema of the reply makes the cached prompt useless
  kReportsCost,     // in USD
  // Transport
  kStream,
  kOnlyResponses,  // the model lacks OpenAI's chat route
  // The model itself
  kClosed,           // only its maker serves it, and separates its thoughts and calls from its text
  kOfMaker,          // the request goes to the API of this maker, perhaps through a proxy
  kAtOwnAddress,     // the request goes to the provider's own address
  kToolCode,         // a reply that is only a `tool_code` block is a call nevertheless
  kOwnSystemPrompt,  // it can have one at the server, which any system message replaces
};

// How a request shows its server where a reusable beginning of the prompt ends.
enum class CacheMarks : uint8_t {
  kNone,          // the server finds equal beginnings itself
  kControl,       // Anthropic's `cache_control`
  kBreakpoints,   // OpenAI's `prompt_cache_breakpoint`, which no text of the assistant can have
  kUserMessages,  // the server can resume only where a message of the user begins
};

// The marks and keys that a provider's cache of prompts needs (node/llm/backends/cache_plan.h).
struct CacheRule {
  CacheMarks marks = CacheMarks::kNone;
  int minutes = 5;        // a marked beginning stays so long after its last use
  bool has_hour = false;  // a mark can request an hour instead, for a higher price
  // The member of the body, or the header, whose value leads requests to the same server.
  std::string_view key_field{}, key_header{};
  friend bool operator==(const CacheRule&, const CacheRule&) = default;
};

// The rules for requests to one model: documented by its provider, or learnt from rejections.
struct Requirements {
  std::set<Quirk> quirks{};
  std::map<std::string, std::string> fields{};  // new names of a body's members; empty: omitted
  std::vector<std::string> efforts{};           // the accepted reasoning efforts; empty: all
  std::optional<uint64_t> max_tokens{};
  uint64_t thinking_tokens = 0;  // added to each token limit that does not exceed it
  uint64_t context_tokens = 0;   // the minimum, with kSetsContext
  std::set<std::pair<std::string, bool>> omitted_efforts{};  // true: in requests with tools
  std::optional<CacheRule> cache{};
  std::map<std::string, double> tiers{};  // by a reported service tier: the factor of list prices

  bool Has(Quirk quirk) const { return quirks.contains(quirk); }
  CacheMarks cache_marks() const { return cache ? cache->marks : CacheMarks::kNone; }
  void Add(const Requirements& more) {
    quirks.insert(more.quirks.begin(), more.quirks.end());
    fields.insert(more.fields.begin(), more.fields.end());
    omitted_efforts.insert(more.omitted_efforts.begin(), more.omitted_efforts.end());
    if (!more.efforts.empty()) efforts = more.efforts;
    if (more.cache) cache = more.cache;
    for (const auto& [tier, factor] : more.tiers) tiers[tier] = factor;
    if (more.max_tokens && (!max_tokens || more.max_tokens < max_tokens)) {
      max_tokens = more.max_tokens;
    }
    thinking_tokens = std::max(thinking_tokens, more.thinking_tokens);
    context_tokens = std::max(context_tokens, more.context_tokens);
  }
  friend bool operator==(const Requirements&, const Requirements&) = default;
};

// In USD for a million tokens. Thoughts are part of the completion.
struct Prices {
  double prompt = 0, completion = 0, cached = 0, cache_write = 0;
  uint64_t above_tokens = 0;  // if set, they apply to all tokens of a call with a longer prompt
  int first_day = 0;          // as YYYYMMDD in UTC, if the provider has announced them
  friend bool operator==(const Prices&, const Prices&) = default;
};

// A further header of each request. The value of a `variable` can be a secret, so only the copy of
// the options that a backend receives has it.
struct ModelHeader {
  std::string name, value{}, variable{};
  friend bool operator==(const ModelHeader&, const ModelHeader&) = default;
};

// A model behind an HTTP server, in OpenAI's format or another one.
struct OpenAiBackend {
  std::string url;    // without the format's route; a query is kept
  std::string model;  // the server's name for the model
  std::optional<double> temperature;   // if the client sets none; of judgements, 0 by default
  std::optional<uint32_t> max_tokens;  // of answers: the default, and the maximum for clients
  bool max_completion_tokens = false;  // sends max_tokens under this newer name
  std::optional<int64_t> seed;         // if the client sets none
  std::string extra_body;              // a JSON object that is merged into each request
  // Of one request; failed requests are repeated. 0: the default, which limits only silence.
  uint32_t timeout_ms = kDefaultModelTimeoutMs;
  uint32_t concurrency = 1;
  // The environment variable or the file that contains the API key; at most one is set.
  std::string api_key_env, api_key_file;
  std::string api_key_header;  // contains only the key; empty: the format's own header
  StructuredOutput structured_output = StructuredOutput::kAuto;
  // The operator's prices, in USD per million tokens. They replace those of `list_prices`.
  std::optional<double> prompt_price, completion_price;
  std::string tls_authority;  // PEM file of a private server's authority; empty: the system's
  std::optional<double> cached_price{}, cache_write_price{};  // by default prompt_price
  std::string format = "openai";         // the setting `backend`
  std::string provider{};                // empty: the server is unknown
  Requirements requirements{};           // that the provider documents for this model
  bool images = true;                    // false: the model cannot see pictures
  uint32_t max_context_tokens = 65'536;  // for formats that set the context length
  std::vector<Prices> list_prices{};     // of those that apply to a call, the last one counts
  uint32_t retry_time_ms = 60'000;       // how long a call continues after temporary failures
  std::vector<ModelHeader> headers{};

  // No value if they are unknown.
  std::optional<Prices> PricesFor(uint64_t prompt_tokens,
                                  std::time_t now = std::time(nullptr)) const {
    std::tm utc{};
    gmtime_r(&now, &utc);
    const int today = (utc.tm_year + 1900) * 10'000 + (utc.tm_mon + 1) * 100 + utc.tm_mday;
    if (list_prices.empty() && !(prompt_price && completion_price)) return std::nullopt;
    Prices listed;
    for (const Prices& prices : list_prices) {
      const bool long_enough = prices.above_tokens == 0 || prompt_tokens > prices.above_tokens;
      if (long_enough && prices.first_day <= today) listed = prices;
    }
    return Prices{prompt_price.value_or(listed.prompt), completion_price.value_or(listed.completion),
                  cached_price.value_or(prompt_price.value_or(listed.cached)),
                  cache_write_price.value_or(prompt_price.value_or(listed.cache_write))};
  }
  friend bool operator==(const OpenAiBackend&, const OpenAiBackend&) = default;
};

// A coding agent that can reply as a model, with the login of its user's plan.
struct PlanAgent {
  std::string_view name, program;
  std::string_view example;  // of a model's name
  std::string_view login;    // the command that logs in
};
inline constexpr PlanAgent kPlanAgents[] = {
    {"claude-code", "claude", "sonnet", "claude auth login"},
    {"codex", "codex", "gpt-6.1-sol", "codex login"}};

// Null for an unknown name.
inline const PlanAgent* PlanAgentNamed(std::string_view name) {
  const PlanAgent* found = std::ranges::find(kPlanAgents, name, &PlanAgent::name);
  return found == std::end(kPlanAgents) ? nullptr : found;
}

// A program of the operator. The node starts one process for each call (node/llm/backends/exec/exec_wire.h).
struct ExecBackend {
  std::vector<std::string> command;  // program and arguments, without a shell
  std::string model;                 // reported if the program reports none; empty: the program
  uint32_t timeout_ms = kDefaultModelTimeoutMs;  // then the node kills the process
  size_t output_limit = kMaxModelReplyBytes;
  uint32_t concurrency = 1;
  bool images = false;  // whether the program reads messages with pictures
  bool verbatim = false;  // the node neither repairs the conversation nor cleans the reply
  std::string agent{};    // if set, the program is this one of kPlanAgents, and runs `model`
  friend bool operator==(const ExecBackend&, const ExecBackend&) = default;
};

// Replies from a file (deploy/examples/scripted.yaml), for demonstrations and tests.
struct ScriptedBackend {
  std::string file;  // .yaml, .yml or .jsonl
  friend bool operator==(const ScriptedBackend&, const ScriptedBackend&) = default;
};

using ModelBackend = std::variant<OpenAiBackend, ExecBackend, ScriptedBackend>;

enum class JudgeMethod : uint8_t {
  kAllAtOnce,   // one call scores all answers, so that the model can compare them
  kPerAnswer,   // one call for each answer, which starts when the answer arrives; for small models
  kLikelihood,  // scores how likely each answer is as the model's own reply; only for OpenAiBackend
};

// The name in node.yaml.
constexpr std::string_view JudgeMethodName(JudgeMethod method) {
  if (method == JudgeMethod::kPerAnswer) return "per_answer";
  return method == JudgeMethod::kLikelihood ? "likelihood" : "all_at_once";
}

struct JudgeConfig {
  ModelBackend backend;
  JudgeMethod method = JudgeMethod::kAllAtOnce;
  uint32_t extra_tokens = 4096;  // for the model's thoughts, in the token limit of its first reply
  std::string prompt_directory;  // templates that replace the built-in ones; empty: built-in
};

}  // namespace decentd
