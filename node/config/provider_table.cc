// The table of providers. Sources with a version are Python packages. If a rule is missing or out
// of date, the node learns from the server's rejection.
#include "node/config/providers.h"

namespace decentd {

const std::vector<Provider>& Providers() {
  using enum Quirk;
  constexpr std::string_view kOpenAiTypes = "openai 3.57.0, types";
  constexpr std::string_view kAnthropicTypes = "anthropic 2.25.0, types";
  constexpr std::string_view kMistralTypes = "mistralai 3.12.0, ChatCompletionRequest";
  constexpr std::string_view kGroqTypes = "groq 1.7.0, CompletionCreateParams";
  constexpr std::string_view kProfiles = "pydantic-ai 2.82.0, profiles, providers and models";
  constexpr std::string_view kLiteLlm = "litellm 1.114.2, llms, types and the list of models";
  constexpr std::string_view kPrecaution = "a precaution without a source";
  constexpr std::string_view kGemini3Guide =
      "https://docs.cloud.google.com/vertex-ai/generative-ai/docs/start/gemini-3-prompting-guide";
  constexpr std::string_view kOpenAiCache = "openai 3.77.0, PromptCacheOptions";
  constexpr std::string_view kAnthropicCache =
      "https://platform.claude.com/docs/en/build-with-claude/prompt-caching";
  constexpr std::string_view kOpenRouterTypes = "openrouter 1.3.277, ChatRequest";
  constexpr std::string_view kTierPrices = "litellm 1.115.1, the list of models";
  // clang-format off
  // The prefixes are those of OpenRouter, gateways and Bedrock. A gateway can stand behind the
  // address of any of these providers.
  const ProviderRule closed = {
    {"gpt-*", "*openai/gpt-*", "azure/gpt-*", "chatgpt-*", "*openai/chatgpt-*",
     "o[1-9]", "o[1-9][-:]*", "*openai/o[1-9]*", "azure/o[1-9]*",
     "claude", "claude-*", "*anthropic[./]claude-*", "bedrock/claude-*", "vertex_ai/claude-*",
     "gemini", "gemini-*", "*google/gemini-*", "*gemini/gemini-*", "vertex_ai/gemini-*",
     "models/gemini-*", "grok-*", "*x-ai/grok-*", "xai/grok-*"},
    {{kClosed}}, kPrecaution, {"*gpt-oss*", "*gpt-neo*", "*gpt-j*", "*gpt-2*"}};
  const ProviderRule tool_code = {{"*gemini*"}, {{kToolCode}}, kPrecaution};
  const ProviderRule own_prompt = {{"*"}, {{kOwnSystemPrompt}}, kPrecaution};
  const auto makes = [&](std::vector<const char*> models) {
    return ProviderRule{std::move(models), {{kOfMaker}}, kPrecaution};
  };
  static const auto* const providers = new std::vector<Provider>{
    {"openai", "responses", "https://api.openai.com/v1",
     "OPENAI_BASE_URL", "OPENAI_API_KEY", "gpt-6-luna", {
      closed, tool_code, makes({"gpt-*", "chatgpt-*", "o[1-9]*"}),
      {{"*"}, {.fields = {{"max_tokens", "max_completion_tokens"}}}, kOpenAiTypes},
      {{"*"}, {{kObjectToolSchemas}}, kPrecaution},
      {{"*"}, {{kSchemaInPrefix}},
       "https://community.openai.com/t/prompt-caching-not-applied-when-schema-changes/967577/2"},
      {{"gpt-5.[6-9]*", "gpt-[6-9]*"},
       {.cache = CacheRule{.marks = CacheMarks::kBreakpoints, .minutes = 30}}, kOpenAiCache},
      {{"*"}, {.tiers = {{"flex", 0.5}, {"priority", 2}, {"ultrafast", 6}}}, kTierPrices},
      {{"gpt-4*", "o[1-9]*", "gpt-5-mini*"}, {.tiers = {{"priority", 1.75}}}, kTierPrices,
       {"*-nano*"}},
      {{"gpt-5.5*"}, {.tiers = {{"priority", 2.5}}}, kTierPrices},
      {{"gpt-6.2*"}, {.tiers = {{"ultrafast", 3}}}, kTierPrices},
      {{"*-pro", "*-pro-2*", "*-codex*", "*-cyber"}, {{kOnlyResponses}}, kOpenAiTypes},
      {{"gpt-[34]*", "chatgpt-*", "gpt-5-chat*"}, {{kNoEffort}}, kProfiles},
      {{"gpt-[34]*", "chatgpt-*", "o[1-9]*", "gpt-5", "gpt-5-*", "gpt-5.[12]*"},
       {{kNoPhase}}, kOpenAiTypes},
      {{"gpt-5.[1-4]*"}, {{kNoSamplingWithEffort}}, kProfiles},
      {{"o[1-9]*", "gpt-5", "gpt-5-*", "gpt-5.[5-9]*", "gpt-[6-9]*", "*-pro", "*-pro-2*",
        "*-codex*", "gpt-5.?-chat*"},
       {.fields = {{"temperature", ""}, {"top_p", ""}}}, kProfiles, {"gpt-5-chat*"}},
      {{"gpt-5", "gpt-5-*"}, {.efforts = {"minimal", "low", "medium", "high"}}, kProfiles},
      {{"gpt-5.1*"}, {.efforts = {"none", "low", "medium", "high"}}, kProfiles},
      {{"gpt-5.[2-9]*", "gpt-6*"},
       {.efforts = {"none", "low", "medium", "high", "xhigh"}}, kProfiles},
      {{"gpt-6*-astra*", "gpt-6.?-sol*"},
       {.efforts = {"low", "medium", "high", "xhigh", "max"}}, kProfiles},
      {{"o[1-9]*", "*-codex*"}, {.efforts = {"low", "medium", "high"}}, kProfiles},
      {{"gpt-5.?-chat*"}, {.efforts = {"medium"}}, kProfiles},
      {{"gpt-5.?-pro", "gpt-5.?-pro-*"}, {.efforts = {"medium", "high", "xhigh"}}, kProfiles},
      {{"gpt-5-pro", "gpt-5-pro-*"}, {.efforts = {"high"}}, kProfiles}}},

    {"anthropic", "anthropic", "https://api.anthropic.com",
     "ANTHROPIC_BASE_URL", "ANTHROPIC_API_KEY", "claude-sonnet-5-5", {
      closed, tool_code, makes({"claude*"}),
      {{"*"}, {.fields = {{"temperature", ""}, {"top_p", ""}}}, kAnthropicTypes, {"*-4-[56]*"}},
      {{"*"}, {.cache = CacheRule{.marks = CacheMarks::kControl, .has_hour = true}}, kAnthropicCache},
      {{"*"}, {.max_tokens = 128'000}, kProfiles},
      {{"*"}, {{kNoPrefill}}, kPrecaution, {"*-4-5*"}},
      {{"*-4-5*"}, {.efforts = {"low", "medium", "high"}, .max_tokens = 64'000}, kProfiles},
      {{"*-4-6*"}, {.efforts = {"low", "medium", "high", "max"}}, kProfiles},
      {{"*-opus-4-[678]*", "*-sonnet-4-6*"}, {{kAdaptiveThinking}},
       "https://docs.aws.amazon.com/bedrock/latest/userguide/claude-messages-adaptive-thinking.html"},
      {{"*-haiku-4*", "*-sonnet-4-5*"}, {{kNoEffort}}, kProfiles},
      {{"claude-*-5-[1-9]"}, {{kNoForcedCall}}, kProfiles, {"*-haiku-*"}}}},

    {"gemini", "openai", "https://generativelanguage.googleapis.com/v1beta/openai",
     "GEMINI_BASE_URL", "GEMINI_API_KEY", "gemini-flash-latest", {
      closed, tool_code, makes({"gemini*", "models/gemini*"}),
      {{"*gemini*"}, {{kThoughtSignature}},
       "https://docs.cloud.google.com/vertex-ai/generative-ai/docs/thought-signatures"},
      {{"*gemini-[3-9]*", "*gemini-*-latest"}, {{kDefaultTemperature}}, kGemini3Guide,
       {"*gemini-[12]*"}},
      {{"*"}, {{kPlainToolSchemas}}, kLiteLlm},
      {{"*"}, {{kSystemFirst}}, "https://github.com/microsoft/autogen/issues/6117"},
      {{"*"}, {.tiers = {{"flex", 0.5}, {"priority", 1.8}}}, kTierPrices},
      {{"*"}, {{kNoFormWithTools, kSchemaInPrefix}, {{"seed", ""}, {"prompt_cache_key", ""}},
               {"low", "medium", "high"}}, kPrecaution},
      {{"*gemma-[23]*"}, {{kNoSystemRole, kNoTools, kNoForm, kNoEffort}}, kPrecaution}}},

    {"deepseek", "openai", "https://api.deepseek.com",
     "DEEPSEEK_BASE_URL", "DEEPSEEK_API_KEY", "deepseek-flash", {
      {{"*"}, {{kReasoningField}, {}, {"low", "high", "max"}},
       "https://api-docs.deepseek.com/guides/thinking_mode"},
      {{"*"}, {{kNoSchema, kNoForcedCall}}, kProfiles},
      {{"deepseek-v4-pro"}, {{kNoImages}}, kLiteLlm}}},

    {"mistral", "openai", "https://api.mistral.ai/v1",
     "MISTRAL_BASE_URL", "MISTRAL_API_KEY", "mistral-small-latest", {
      {{"*"}, {.fields = {{"seed", "random_seed"}, {"stream_options", ""}}}, kMistralTypes},
      {{"*"}, {{kReplyAfterResults}, {}, {"none", "high"}}, kProfiles},
      {{"*"}, {{kNoEffort}}, kProfiles, {"mistral-small-*", "mistral-medium*", "magistral-*"}},
      {{"*"}, {{kSystemFirst, kNoPrefill, kNoGreedyTopP, kNoFormWithTools}}, kPrecaution}}},

    {"groq", "openai", "https://api.groq.com/openai/v1",
     "GROQ_API_BASE", "GROQ_API_KEY", "openai/gpt-oss-120b", {
      {{"*"}, {{}, {{"prompt_cache_key", ""}}, {"low", "medium", "high"}}, kGroqTypes},
      {{"*"}, {{kNoEffort}}, kGroqTypes, {"openai/gpt-oss*", "qwen/qwen3.8*"}},
      {{"openai/gpt-oss*"}, {{kNoImages}}, kLiteLlm},
      {{"*"}, {{kNoFormWithTools}}, kPrecaution},
      {{"*"}, {{kNoSchema}}, kPrecaution, {"openai/gpt-oss*"}}}},

    {"xai", "openai", "https://api.x.ai/v1", "XAI_BASE_URL", "XAI_API_KEY", "grok-4.7", {
      closed, makes({"grok-*"}),
      {{"*"}, {{}, {{"stop", ""}}, {"low", "medium", "high"}}, kProfiles},
      {{"*"}, {.cache = CacheRule{.key_header = "x-grok-conv-id"}},
       "https://docs.x.ai/developers/advanced-api-usage/prompt-caching/maximizing-cache-hits"},
      {{"grok-4.20*", "grok-code*"}, {{kNoEffort}}, kProfiles},
      {{"*"}, {{kNoSchemaBounds, kSchemaInPrefix}}, kPrecaution}}},

    {"openrouter", "openai", "https://openrouter.ai/api/v1",
     "OPENROUTER_BASE_URL", "OPENROUTER_API_KEY", "openai/gpt-oss-120b", {
      closed, tool_code,
      {{"*"}, {{kReportsCost}}, kProfiles},
      {{"*"}, {.cache = CacheRule{.key_field = "session_id"}}, kOpenRouterTypes},
      {{"anthropic/*"},
       {.cache = CacheRule{.marks = CacheMarks::kControl, .has_hour = true, .key_field = "session_id"}},
       kOpenRouterTypes},
      {{"openai/gpt-5.[6-9]*", "openai/gpt-[6-9]*"},
       {.cache = CacheRule{.marks = CacheMarks::kBreakpoints, .minutes = 30, .key_field = "session_id"}},
       kOpenRouterTypes},
      {{"anthropic/*"}, {{kNoSchemaBounds}}, kProfiles},
      {{"anthropic/*"}, {{kCompiledSchemas}}, kPrecaution},
      {{"google/gemini-[3-9]*"}, {{kDefaultTemperature}}, kGemini3Guide},
      {{"google/*", "*gemini*"}, {{kSystemFirst}}, "https://github.com/pipecat-ai/pipecat/issues/3362"},
      {{"anthropic/*", "openai/*", "google/*"}, {{kSchemaInPrefix}}, kPrecaution}}},

    {"ollama", "ollama", "http://127.0.0.1:11434", "OLLAMA_HOST", "", "llama3.2", {own_prompt}},
    {"llamacpp", "openai", "http://127.0.0.1:8080/v1", "LLAMACPP_BASE_URL", "", "default", {
      {{"*"}, {.cache = CacheRule{.marks = CacheMarks::kUserMessages}},
       "https://github.com/ggml-org/llama.cpp/pull/24176"}}},
    {"vllm", "openai", "http://127.0.0.1:8000/v1", "VLLM_BASE_URL", "", "Qwen/Qwen3-8B"},
    {"lmstudio", "openai", "http://127.0.0.1:1234/v1", "LMSTUDIO_BASE_URL", "", "qwen/qwen3-8b", {
      own_prompt}},
  };
  // clang-format on
  return *providers;
}

}  // namespace decentd
