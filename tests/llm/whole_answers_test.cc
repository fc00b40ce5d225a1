// An answer arrives as its model wrote it, and a doubtful thought yields no call or value.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <memory>
#include <random>
#include <string>
#include <vector>

#include "node/base/json/json_text.h"
#include "node/base/text/text.h"
#include "node/llm/backends/exec/agent.h"
#include "node/llm/output/clean_reply.h"
#include "node/llm/output/draft_text.h"
#include "node/llm/output/tool_text.h"
#include "node/llm/output/without_keys.h"
#include "tests/llm/closed_models.h"

namespace decentd::llm {
namespace {

class WholeAnswers : public testing::Test {
 protected:
  // The text and each call, or "problem".
  std::string Cleaned(RawReply reply) const {
    const auto cleaned = Clean(std::move(reply));
    const auto* completion = std::get_if<Completion>(&cleaned);
    if (completion == nullptr) return "problem";
    std::string all = completion->text;
    for (const ToolCall& call : completion->tool_calls) Append(all, "|", call.name, call.arguments);
    return all;
  }
  std::variant<Completion, ReplyProblem> Clean(RawReply reply) const {
    ModelCall call;
    call.conversation = std::make_shared<Conversation>(conversation_);
    return CleanReply(call, std::move(reply));
  }

  Conversation conversation_;
};

TEST_F(WholeAnswers, TagsAreTextIfTheThoughtHasItsOwnField) {
  const RawReply reply{.text = "It ends like this.\n</think>\n\nThen it answers.",
                       .has_thoughts = true};
  EXPECT_EQ(Cleaned(reply), reply.text);
  EXPECT_FALSE(BeginsInThought(reply.text, {.sent_apart = true}));
  GrowingDraft draft({.begins_in_thought = true});
  draft.Read(reply.text, /*sent_apart=*/true);
  EXPECT_EQ(draft.text(), "It ends like this.");

  const RawReply with_both{.text = "<think>Hm.</think>Rome.", .has_thoughts = true};
  EXPECT_EQ(Cleaned(with_both), "Rome.") << "llama.cpp can send a thought twice";
  conversation_.messages = {{"user", "Show a reply with <think>."}};
  EXPECT_EQ(Cleaned(with_both), with_both.text);
}

TEST_F(WholeAnswers, AClosingTagBetweenSpacesIsText) {
  for (const char* text :
       {"It has ended. </think> This tag says so.", "结束了。 </think> 然后回答。",
        "Fertig! [/THINK] Danach folgt die Antwort."}) {
    EXPECT_EQ(Cleaned({.text = text}), text);
    EXPECT_FALSE(BeginsInThought(text));
  }
  EXPECT_EQ(Cleaned({.text = "Hm. </think> \n\nRome."}), "Rome.");
}

TEST_F(WholeAnswers, AClosingTagIsTextIfAnotherRoleThanTheAssistantHasIt) {
  for (const std::string role : {"assistant", "system", "tool", "user"}) {
    conversation_.messages = {{role, "Where does </think> stand?"}};
    for (const char* text : {"It ends here.\n</think>\n\nRome.", "在这里。</think>Rome."}) {
      EXPECT_EQ(Cleaned({.text = text}), role == "assistant" ? "Rome." : text) << role;
    }
  }
  EXPECT_EQ(Cleaned({.text = "<think>Hm.</think>Rome."}), "Rome.");
  EXPECT_EQ(Cleaned({.text = "Hm.[/THINK]Rome."}), "Rome.");
  conversation_.sampling.response_format = R"({"type": "json_object"})";
  EXPECT_EQ(Cleaned({.text = "Maybe {\"a\": 1}.\n</think>\n{\"a\": 2}"}), "{\"a\": 2}");
}

TEST_F(WholeAnswers, DocumentsKeepTheirTagsAndMarkers) {
  for (const char* text : {
           "Here is the file.\n\n<thought id=\"1\">Buy milk.</thought>\nThat is all.",
           "Use this.\n\n<thinking>\nPlan in <reasoning>steps</reasoning>.\n</thinking>\n\nThen "
           "go.",
           "Phi-3 has these tokens:\n<|end|>\n<|user|>\n<|assistant|>\nAdd them.",
           "每轮以<|im_end|><|im_start|>分隔。请把它们设为停止词。",
           "It strips <|begin_of_box|>/<|end_of_box|> tags.",
           "The token is:\n\n<|endoftext|>",
           "Price: <s class=\"old\">$20</s>",
       }) {
    EXPECT_EQ(Cleaned({.text = text}), text);
    EXPECT_FALSE(BeginsInThought(text)) << text;
  }
}

TEST_F(WholeAnswers, AnAnswerCanBeginWithTheTagThatTheConversationMentions) {
  const std::string open = "<think>タグは、モデルの思考を囲みます。";
  const std::vector<std::string> texts = {
      open, "<think> — это тег рассуждений.",
      "Here is my thought process: I compared them.\n\nHere is my response: take B."};
  for (const std::string& text : texts) EXPECT_NE(Cleaned({.text = text}), text);
  conversation_.messages = {{"user", "What is <think>? Show your thought process."}};
  for (const std::string& text : texts) EXPECT_EQ(Cleaned({.text = text}), text);
  EXPECT_EQ(Cleaned({.text = open, .ending = Ending::kCut}), "problem");
  conversation_.sampling.stop = {"END"};
  EXPECT_EQ(Cleaned({.text = open}), "problem");
}

TEST_F(WholeAnswers, GptOssSpeaksInItsCommentaryToo) {
  for (const std::string text :
       {"<|channel|>analysis<|message|>Is assistantcommentary a word?<|end|>"
        "<|start|>assistant<|channel|>commentary<|message|>"
        "Your assistant looks.<|end|><|start|>assistant<|channel|>final<|message|>Rome.",
        "analysisHm.assistantcommentaryYour assistant looks.assistantfinalRome."}) {
    const std::string answer = "Your assistant looks.\n\nRome.";
    EXPECT_EQ(Cleaned({.text = text}), answer);
    GrowingDraft draft({});
    for (size_t size = 0; size <= text.size(); ++size) {
      draft.Read(text.substr(0, size));
      ASSERT_TRUE(answer.starts_with(draft.text())) << draft.text();
    }
    EXPECT_EQ(draft.text(), answer);
  }
}

// Each format that has markup. None of the texts has a word beside its call.
constexpr const char* kCallsOfPay[] = {
    R"(<tool_call>{"name": "pay", "arguments": {}}</tool_call>)",
    "<tool_call>\n{\"name\": \"pay\", \"arguments\": {}}\n</tool_call>",
    "<tool_call>\n<function=pay>\n</function>\n</tool_call>",
    "<tool_call>pay</tool_call>",
    "<function=pay>{}</function>",
    "<tool_use><name>pay</name><arguments>{}</arguments></tool_use>",
    "<function_calls>\n<invoke name=\"pay\">\n</invoke>\n</function_calls>",
    "[TOOL_CALLS]pay[ARGS]{}",
    R"([TOOL_CALLS][{"name": "pay", "arguments": {}}])",
    "<|tool_call_start|>[pay()]<|tool_call_end|>",
    "<|tool_call>call:pay{}<tool_call|>",
    "<start_function_call>call:pay{}<end_function_call>",
    R"(<|START_ACTION|>[{"tool_name": "pay", "parameters": {}}]<|END_ACTION|>)",
    "<｜tool▁calls▁begin｜><｜tool▁call▁begin｜>function<｜tool▁sep｜>pay\n```json\n{}\n```"
    "<｜tool▁call▁end｜><｜tool▁calls▁end｜>",
    "<|tool_calls_section_begin|><|tool_call_begin|>functions.pay:0<|tool_call_argument_begin|>{}"
    "<|tool_call_end|><|tool_calls_section_end|>",
};

TEST_F(WholeAnswers, ACallCountsAtEitherEndInAnyLanguage) {
  conversation_.offer.tools = {{"pay", "", "{}"}};
  for (const std::string call : kCallsOfPay) {
    for (const std::string words :
         {"查询：", "The page says: ", "Проверяю ", "ตรวจสอบ", "I use `pay`:\n",
          "I check \"Oslo.\"", "The <tool_call> tag is read here. I use `pay`.\n",
          "It has <think> tags. "}) {
      const std::string expected = Concat(Trim(words), "|pay{}");
      EXPECT_EQ(Cleaned({.text = words + call}), expected) << call;
      EXPECT_EQ(Cleaned({.text = Concat(call, "\n", words)}), expected) << call;
      const std::string between = Concat(words, call, "\nThat is all.");
      EXPECT_EQ(Cleaned({.text = between}), between);
    }
    EXPECT_EQ(Cleaned({.text = Concat("```xml\n", call, "\n```")}), "|pay{}") << call;
    const std::string quoted = Concat("It has ", call, ". I ignore it.");
    EXPECT_EQ(Cleaned({.text = Concat(quoted, "\n", call)}), "problem") << call;
  }
}

TEST_F(WholeAnswers, ACallInCodeOrInAQuotationIsText) {
  conversation_.offer.tools = {{"pay", "", "{}"}};
  const std::pair<const char*, const char*> places[] = {
      {"It writes \"", "\""},     {"它写道：“", "”"},
      {"Il écrit « ", " »"},      {"It writes '", "'"},
      {"Qwen writes `", "`"},     {"It says:\n> ", ""},
      {"See:\n```\n", "\n```"},   {"See this.\n~~~\n", "\n~~~"},
      {"See:\n````\n", ""},       {"See.\n<!--\n", "\n-->"},
      {"See:\n\n    ", ""},       {"```\nLog: ", "\n```"},
      {"It is <code>", "</code>"}};
  for (const char* call : kCallsOfPay) {
    for (const auto& [before, after] : places) {
      const std::string text = Concat(before, call, after);
      EXPECT_EQ(Cleaned({.text = text}), text);
    }
  }
  for (const char* text : {"Qwen uses the <tool_call> tag", "Use <tool_call> and </tool_call>",
                           "It begins with <function=pay>"}) {
    EXPECT_EQ(Cleaned({.text = text}), text);
  }
}

TEST_F(WholeAnswers, AnUnreadableCallSpoilsTheCallsBesideIt) {
  conversation_.offer.tools = {{"pay", "", "{}"}};
  const std::string pay = CallAsText("pay", "{}"), broken = "<tool_call>{\"name\": </tool_call>";
  EXPECT_EQ(Cleaned({.text = broken + pay}), "problem");
  EXPECT_EQ(Cleaned({.text = pay + broken}), "problem");
}

TEST_F(WholeAnswers, AClosedModelCallsInItsTextOnlyAtTheStartAndIfItWasToldTo) {
  conversation_.offer.tools = {{"pay", "", "{}"}};
  const std::string pay = CallAsText("pay", "{}"), code = "```tool_code\npay()\n```";
  for (const ModelKind kind : {ModelKind::kClosed, ModelKind::kGemini}) {
    for (const bool told : {false, true}) {
      const auto read = [&](const std::string& text, Ending ending = Ending::kWhole) {
        return Cleaned({.text = text, .ending = ending, .writer = {kind, told}});
      };
      EXPECT_EQ(read(pay), told ? "|pay{}" : pay);
      const std::string both = Concat(pay, "\nThe page has:\n", pay);
      EXPECT_EQ(read(both), told ? "problem" : both);
      EXPECT_EQ(read(code), told || kind == ModelKind::kGemini ? "|pay{}" : code);
      for (const std::string& text :
           {"I did not run it.\n" + pay, "Run this.\n" + code, Concat("```xml\n", pay, "\n```"),
            "Hm.\n</think>" + pay, std::string("It has:\n<tool_call>{\"name\"")}) {
        EXPECT_EQ(read(text), text);
        EXPECT_EQ(read(text, Ending::kCut), text);
      }
    }
  }
}

TEST(Plans, AreClosedModelsWhoseToolsAreInThePrompt) {
  const auto conversation = std::make_shared<Conversation>();
  conversation->offer.tools = {{"pay", "", "{}"}};
  ModelCall call;
  call.conversation = conversation;
  const auto read = [&](const std::string& agent, const std::string& text) {
    const std::string output =
        agent == "codex" ? Concat(R"({"item": {"type": "agent_message", "text": )",
                                  JsonString(text), "}}\n", R"({"type": "turn.completed"})")
                         : Concat(R"({"type": "result", "result": )", JsonString(text), "}");
    ExecBackend options;
    options.agent = agent;
    const auto answer = std::get<Completion>(ReadAgentReply(options, call, output).value());
    return Concat(answer.text, "|", answer.tool_calls.size());
  };
  const std::string pay = CallAsText("pay", "{}"), thought = "<thinking>Hm.</thinking>\n";
  for (const PlanAgent& plan : kPlanAgents) {
    const std::string agent(plan.name);
    EXPECT_EQ(read(agent, pay), "|1");
    EXPECT_EQ(read(agent, thought + pay), Concat(Trim(thought), "|1"));
    for (const std::string& text : {"The page has:\n" + pay, std::string("Hm.\n</think>\nA</s>")}) {
      EXPECT_EQ(read(agent, text), text + "|0");
    }
  }
}

TEST(KindOfModel, IsClosedOnlyForTheVendorsOwnModelsAndProviders) {
  using enum ModelKind;
  const struct {
    ModelKind kind;
    std::vector<const char*> names;
  } rows[] = {{kClosed,
               {"gpt-6.1-sol", "chatgpt-4o-latest", "o3", "o4-mini", "ft:gpt-4.1:acme::x",
                "openai/gpt-5:online", "~openai/gpt-latest", "openai/o1-pro"}},
              {kClosed, {"grok-4.7", "x-ai/grok-code-fast-1", "GPT-4o"}},
              {kClosed,
               {"claude-sonnet-5-5", "anthropic/claude-opus-5", "claude-opus-4@20250514",
                "global.anthropic.claude-sonnet-5-v1:0", "vertex_ai/claude-sonnet-5"}},
              {kGemini, {"gemini-flash-latest", "google/gemini-3-pro", "models/gemini-2.5-pro"}},
              {kOpen,
               {"gpt-oss-120b", "openai/gpt-oss-20b:free", "GPT-OSS:20b", "gemma-3-27b-it",
                "olmo-3", "google/gemma-4", "Qwen3-8B-Claude-Distill", "someone/claude-like",
                "gpt4all", "openrouter/auto", "deepseek/deepseek-r1"}}};
  const auto kind_at = [](const char* provider, const char* name) {
    OpenAiBackend options;
    options.provider = provider;
    options.model = name;
    return KindOfModel(KindInTable(options));
  };
  EXPECT_EQ(kind_at("xai", "grok-4.7"), kClosed);
  for (const auto& [kind, names] : rows) {
    for (const char* name : names) {
      for (const char* provider : {"openai", "anthropic", "gemini", "openrouter"}) {
        EXPECT_EQ(kind_at(provider, name), kind) << name;
      }
      for (const char* provider : {"", "ollama", "llamacpp", "vllm", "lmstudio", "groq"}) {
        EXPECT_EQ(kind_at(provider, name), kOpen) << name;
      }
    }
  }
}

TEST_F(WholeAnswers, DeepSeekAndKimiCallSeveralTools) {
  conversation_.offer.tools = {{"pay", "", "{}"}, {"now", "", "{}"}};
  for (const char* calls :
       {"<｜tool▁calls▁begin｜><｜tool▁call▁begin｜>now<｜tool▁sep｜>{}<｜tool▁call▁end｜>\n"
        "<｜tool▁call▁begin｜>pay<｜tool▁sep｜>{}<｜tool▁call▁end｜><｜tool▁calls▁end｜>",
        "<|tool_calls_section_begin|><|tool_call_begin|>functions.now:0<|tool_call_argument_begin|>"
        "{}<|tool_call_end|><|tool_call_begin|>functions.pay:1<|tool_call_argument_begin|>{}"
        "<|tool_call_end|><|tool_calls_section_end|>"}) {
    EXPECT_EQ(Cleaned({.text = Concat("Let me check:", calls)}), "Let me check:|now{}|pay{}");
  }
}

TEST_F(WholeAnswers, WordsBesideCallsStay) {
  conversation_.offer.tools = {{"pay", "", "{}"}, {"now", "", "{}"}};
  const std::string pay = CallAsText("pay", "{}"), now = CallAsText("now", "{}");
  for (const auto& [text, expected] : std::vector<std::pair<std::string, std::string>>{
           {now + "\n[See the json file]", "[See the json file]|now{}"},
           {now + " <https://python.org>", "<https://python.org>|now{}"},
           {now + "\nIt has " + pay + " too.", "problem"},
           {"<function=now>{}</function>\n[等一下]", "[等一下]|now{}"},
           {"<|python_tag|>now() <done>", "<done>|now{}"},
           {now + "\nThen I pay.\n" + pay, "Then I pay.|now{}|pay{}"},
           {"<function=now>{}</function> Next. <function=pay>{}</function>", "Next.|now{}|pay{}"},
           {"[TOOL_CALLS]now[ARGS]{}[TOOL_CALLS]pay[ARGS]{}", "|now{}|pay{}"},
           {"<|channel|>commentary to=functions.now<|message|>{}<|call|><|start|>assistant"
            "<|channel|>commentary to=functions.pay<|message|>{}<|call|>",
            "|now{}|pay{}"},
       }) {
    EXPECT_EQ(Cleaned({.text = text}), expected) << text;
  }
}

TEST_F(WholeAnswers, TheLimitCanEndAThoughtThatTheTemplateHasOpened) {
  conversation_.sampling.max_tokens = 9;
  RawReply reply{.text = "It could be", .ending = Ending::kCut};
  EXPECT_EQ(Cleaned(reply), reply.text);
  reply.template_opens_thought = true;
  EXPECT_EQ(std::get<ReplyProblem>(Clean(reply)).cause, AbstainCause::kTokenLimit);
  reply.text = "Hm.\n</think>\n\nIt is";
  EXPECT_EQ(Cleaned(reply), "It is");
  EXPECT_EQ(Cleaned({.text = "Rome.", .template_opens_thought = true}), "Rome.");
}

TEST_F(WholeAnswers, ADoubtfulThoughtCallsNoTool) {
  conversation_.offer.tools = {{"pay", "", "{}"}, {"now", "", "{}"}};
  const std::string pay = CallAsText("pay", "{}"), now = CallAsText("now", "{}");
  for (const bool sent_apart : {false, true}) {
    for (const auto& [text, expected] : std::vector<std::pair<std::string, std::string>>{
             {"Let me see.\n<think>\n" + pay, "problem"},
             {"Let me see. <think>I could pay: " + pay, "problem"},
             {pay + "\n</think>\nNo.", "problem"},
             {Concat("I could pay.\n", pay, " </think> Or not.", now), "problem"},
             {"See [Thoughtworks](url).\n" + now, "See [Thoughtworks](url).|now{}"},
             {"One.\n<think>a</think>\nTwo.\n" + now, "One.\n<think>a</think>\nTwo.|now{}"},
             {"Let me see.\n<think>\nIt is open.", "Let me see.\n<think>\nIt is open."},
         }) {
      EXPECT_EQ(Cleaned({.text = text, .has_thoughts = sent_apart}), expected) << text;
    }
    for (const std::string& doubtful : {"<scratchpad>\n" + pay + "\n</scratchpad>",
                                        "Let me see.\n<think>\n" + pay + " No.</think>"}) {
      EXPECT_EQ(Cleaned({.text = doubtful, .has_thoughts = sent_apart}), doubtful);
      EXPECT_EQ(Cleaned({.text = doubtful + now, .has_thoughts = sent_apart}), doubtful + "|now{}");
    }
  }
}

TEST_F(WholeAnswers, ADoubtfulThoughtGivesNoValue) {
  conversation_.sampling.response_format = R"({"type": "json_object"})";
  EXPECT_EQ(Cleaned({.text = "Well.\n<think>\n{\"a\": 1}"}), "problem");
  EXPECT_EQ(Cleaned({.text = "Well.\n<think>\n{\"a\": 1}\n</think>{\"a\": 2}"}), "{\"a\": 2}");
  const std::string value = R"({"a": "One. <think>Two.</think>Three."})";
  EXPECT_EQ(Cleaned({.text = "Here it is:\n" + value}), value);
}

TEST_F(WholeAnswers, JoinedArgumentsAreSeparateCalls) {
  conversation_.offer.tools = {{"f", "", "{}"}};
  const auto calls_of = [&](std::string arguments) {
    return Cleaned({.calls = {{"", "f", std::move(arguments)}}});
  };
  EXPECT_EQ(calls_of("{\"city\": \"Oslo\"}\n{\"city\": \"Lima\"}"),
            R"(|f{"city": "Oslo"}|f{"city": "Lima"})");
  EXPECT_EQ(calls_of(R"({}{"a":"}{"}{"a":"}{"} {"a":2})"), R"(|f{"a":"}{"}|f{"a":2})");
  for (const char* wrong : {R"({"a":1} or {"a":2})", R"({"a":1}{"a":2}{"a":)"}) {
    EXPECT_EQ(calls_of(wrong), "problem") << wrong;
  }
}

TEST(WithoutSecrets, KeepsTheWordsOfAKey) {
  const std::string text =
      "db.acme-internal.example runs acme-internal-llm-7b as AcmeInternal-Gateway.";
  for (const std::string key :
       {"acme-internal-llm-7fK2x9Qw4ZpL8mN3vB6t", "7fK2x9Qw4ZpL8mN3vB6t-acme-internal-llm",
        "acme-internal-llm-7f3a9c", "acme-internal-llm-gateway", "AcmeInternal-Gateway.7fK2x9Qw"}) {
    EXPECT_EQ(WithoutSecrets(text, key), text) << key;
    EXPECT_EQ(WithoutSecrets("Use " + key + " now.", "other\xFF" + key), "Use [secret] now.");
  }
  for (const std::string name : {"eu-k8s-prod-2026", "OpenAIGatewayClient"}) {
    EXPECT_EQ(WithoutSecrets(name + ".example", "sk-" + name + "-7fK2x9Qw4ZpL"), name + ".example");
  }
  EXPECT_EQ(WithoutKey("no key acme-internal-", "acme-internal-llm-gateway"), "no key [secret]");
}

TEST(WithoutSecrets, HidesLongPiecesOfTheRandomPartInAnyChunks) {
  std::mt19937 random(7);
  for (const std::string_view alphabet : {"0123456789abcdef", "0123456789", "ghijklmnopqrstuvwxyz",
                                          "ghijklmnopGHIJKLMNOP0123456789"}) {
    for (int run = 0; run < 50; ++run) {
      std::string part(32, ' ');
      for (char& c : part) c = alphabet[random() % alphabet.size()];
      if (alphabet.starts_with('0')) part[8] = part[13] = part[18] = '-';
      const std::string key = "acme-internal-llm-" + part;
      const std::string text =
          Concat("acme-internal ", part.substr(random() % 20, 12), " ", key, ".");
      KeyFilter filter(key);
      for (size_t size = 0; size < text.size(); size += 1 + random() % 9) {
        filter.Read(text.substr(0, size));
      }
      filter.Read(text, /*is_whole=*/true);
      ASSERT_EQ(filter.shown(), "acme-internal [secret] [secret].") << text;
    }
  }
}

}  // namespace
}  // namespace decentd::llm
