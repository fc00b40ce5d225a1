// A solo's text and thoughts, from the streams of all formats to the answer that the member signs.
#include <gtest/gtest.h>

#include <array>
#include <random>
#include <string>
#include <vector>

#include "node/base/text/text.h"
#include "node/llm/backends/http/api_key.h"
#include "node/llm/backends/http/http_call.h"
#include "node/llm/compose/formats.h"
#include "node/llm/output/without_keys.h"
#include "tests/llm/closed_models.h"
#include "tests/llm/http_server.h"

namespace decentd::llm {
namespace {

using nlohmann::json;

constexpr char kMemberKey[] = "sk-ant-api03-Zx81QpLm42WvTr77KyHb09";
constexpr char kRunArguments[] = R"({"command":"ls"})";

// What a model writes.
struct ModelOutput {
  std::string thoughts{}, commentary{}, text{};
  bool calls = false;
};

// One ModelOutput in a provider's format.
struct ServedReply {
  std::vector<json> chunks{};
  json whole{};
};

std::vector<std::string> RandomPieces(std::string_view text, std::mt19937& random) {
  std::vector<std::string> pieces;
  while (!text.empty()) {
    pieces.emplace_back(Utf8Prefix(text, 4 + random() % 9));
    text.remove_prefix(pieces.back().size());
  }
  return pieces;
}

ServedReply AsChat(const ModelOutput& output, std::mt19937& random) {
  ServedReply reply;
  const auto add = [&](const char* name, const json& value) {
    json choice;
    choice["delta"][name] = value;
    reply.chunks.push_back({{"choices", json::array({choice})}});
  };
  for (const auto& piece : RandomPieces(output.thoughts, random)) add("reasoning_content", piece);
  for (const auto& piece : RandomPieces(output.text, random)) add("content", piece);
  json message = {{"content", output.text}, {"reasoning_content", output.thoughts}};
  if (output.calls) {
    const json function = {{"name", "run"}, {"arguments", kRunArguments}};
    message["tool_calls"].push_back({{"index", 0}, {"function", function}});
    add("tool_calls", message["tool_calls"]);
  }
  add("role", "assistant");
  reply.chunks.back()["choices"][0]["finish_reason"] = "stop";
  reply.whole["choices"].push_back({{"message", message}, {"finish_reason", "stop"}});
  return reply;
}

ServedReply AsOllama(const ModelOutput& output, std::mt19937& random) {
  ServedReply reply;
  const auto add = [&](const char* name, const json& value) {
    reply.chunks.push_back({{"done", false}});
    reply.chunks.back()["message"][name] = value;
  };
  for (const auto& piece : RandomPieces(output.thoughts, random)) add("thinking", piece);
  for (const auto& piece : RandomPieces(output.text, random)) add("content", piece);
  json message = {{"content", output.text}, {"thinking", output.thoughts}};
  if (output.calls) {
    const json function = {{"name", "run"}, {"arguments", json::parse(kRunArguments)}};
    message["tool_calls"].push_back({{"function", function}});
    add("tool_calls", message["tool_calls"]);
  }
  reply.chunks.push_back({{"done", true}, {"done_reason", "stop"}});
  reply.whole = reply.chunks.back();
  reply.whole["message"] = message;
  return reply;
}

ServedReply AsMessage(const ModelOutput& output, std::mt19937& random) {
  ServedReply reply{.whole = {{"content", json::array()}}};
  reply.chunks.push_back({{"type", "message_start"}, {"message", reply.whole}});
  const auto add = [&](json block, const char* name, const std::string& text) {
    const size_t index = reply.whole["content"].size();
    reply.chunks.push_back({{"type", "content_block_start"}, {"content_block", block}});
    for (const auto& piece : RandomPieces(text, random)) {
      reply.chunks.push_back({{"type", "content_block_delta"}, {"index", index}});
      reply.chunks.back()["delta"][name] = piece;
    }
    block[name] = text;
    reply.whole["content"].push_back(block);
  };
  add({{"type", "thinking"}}, "thinking", output.thoughts);
  add({{"type", "text"}}, "text", output.text);
  if (output.calls) add({{"type", "tool_use"}, {"name", "run"}}, "partial_json", kRunArguments);
  reply.chunks.push_back({{"type", "message_delta"}});
  reply.chunks.back()["delta"]["stop_reason"] = reply.whole["stop_reason"] = "end_turn";
  return reply;
}

ServedReply AsResponse(const ModelOutput& output, std::mt19937& random) {
  ServedReply reply{.whole = {{"status", "in_progress"}, {"output", json::array()}}};
  reply.chunks.push_back({{"type", "response.created"}, {"response", reply.whole}});
  const auto add = [&](json item, const char* delta, const std::string& text) {
    reply.chunks.push_back({{"type", "response.output_item.added"}, {"item", item}});
    for (const auto& piece : RandomPieces(text, random)) {
      reply.chunks.push_back({{"type", Concat("response.", delta, ".delta")}, {"delta", piece}});
    }
    if (item["type"] == "message") item["content"].push_back({{"text", text}});
    reply.chunks.push_back({{"type", "response.output_item.done"}, {"item", item}});
    reply.whole["output"].push_back(item);
  };
  add({{"type", "reasoning"}}, "reasoning_summary_text", output.thoughts);
  add({{"type", "message"}, {"phase", "commentary"}}, "output_text", output.commentary);
  add({{"type", "message"}, {"phase", "final_answer"}}, "output_text", output.text);
  if (output.calls) {
    add({{"type", "function_call"}, {"name", "run"}, {"arguments", kRunArguments}}, "", "");
  }
  reply.whole["status"] = "completed";
  reply.chunks.push_back({{"type", "response.completed"}, {"response", reply.whole}});
  return reply;
}

std::string EventsOf(const std::vector<json>& chunks) {
  std::string events;
  for (const json& chunk : chunks) Append(events, "data: ", chunk.dump(), "\n\n");
  return events;
}

// Takes the steps of HttpCall, without a network and a clock.
class SoloStream : public testing::Test {
 protected:
  struct Shown {
    std::string text, thoughts, error;
  };

  SoloStream() {
    memory_.knows_abilities = true;
    memory_.habits[Thinking::kDefault].doubted_answers = 0;
    conversation_->messages = {{"user", "Why?"}};
    conversation_->offer.tools = {{"run", "", "{}"}};
  }

  ModelCall Call(bool watched) {
    ModelCall call;
    call.conversation = call.asked = conversation_;
    call.solo = watched;
    call.firm = watched && firm_;
    if (!watched) return call;
    call.on_text = [this](const AnswerSoFar& so_far) {
      const SoloSoFar& solo = so_far.solo.value();
      shown_.push_back(
          {std::string(so_far.text), std::string(solo.thoughts), std::string(solo.error)});
    };
    return call;
  }

  Completion Answer(const std::string& body, bool watched) {
    return std::get<Completion>(Result(body, watched));
  }

  CallResult Result(const std::string& body, bool watched) {
    const ModelCall call = Call(watched);
    const WireFormat& format = *FindFormat(options_.format);
    const std::string secrets = SecretsInAnswers(kMemberKey, {});
    Attempts attempts(call, options_, FindFormat, memory_, "", secrets);
    attempts.Next();
    if (watched) {
      shown_ = {Shown()};
      StreamedDraft draft(format, call,
                          {.secrets = secrets,
                           .begins_in_thought = attempts.MayBeginInThought(),
                           .template_opens_thought = attempts.TemplateOpensThought(),
                           .writer = attempts.WriterOfReply()});
      Clock::time_point now;
      for (size_t at = 0, size = 0; at < body.size(); at += size) {
        size = 1 + random_() % 200;
        draft.Add(std::string_view(body).substr(at, size));
        draft.Show(now += std::chrono::milliseconds(random_() % 60));
      }
      draft.Show(draft.due().value_or(now));
      draft.Finish();
      attempts.KeepText(draft.shown());
    }
    HttpReply reply{200, {}, body};
    HideKey(kMemberKey, format, reply);
    return std::get<CallResult>(attempts.UnlessShown(attempts.Read(reply)));
  }

  std::string RandomWords(size_t max) {
    constexpr std::array kWords{"中文。", "Grüße",  "3 < 4", "[km]",           "\n\n",
                                "EN",     "sk-ant", "Zx81",  "sk-ant-api03-Z", "Zx81QpLm42WvT",
                                "It is.", "```",    "{}",    kMemberKey};
    std::string words = "So";
    for (size_t left = random_() % max; left > 0; --left) {
      Append(words, random_() % 3 > 0 ? " " : "", kWords[random_() % kWords.size()]);
    }
    return words + " ends.";
  }

  const std::shared_ptr<Conversation> conversation_ = std::make_shared<Conversation>();
  OpenAiBackend options_;
  ModelMemory memory_;
  bool firm_ = true;
  std::mt19937 random_{119};
  std::vector<Shown> shown_;
};

constexpr struct {
  const char* name;
  ServedReply (*serve)(const ModelOutput&, std::mt19937&);
} kServers[] = {
    {"openai", AsChat}, {"anthropic", AsMessage}, {"responses", AsResponse}, {"ollama", AsOllama}};

TEST_F(SoloStream, EachFormatStreamsTheSignedText) {
  conversation_->sampling.stop = {"END"};
  for (int run = 0; run < 160; ++run) {
    options_.format = kServers[run % 4].name;
    firm_ = random_() % 2 == 0;
    const std::string thoughts = RandomWords(9), text = RandomWords(30);
    ModelOutput output{thoughts, "", text, random_() % 3 == 0};
    if (random_() % 3 == 0) output.text += "END More.";
    if (random_() % 3 == 0) {
      output.text =
          Concat("<think>", std::exchange(output.thoughts, ""), "</think>\n", output.text);
      std::erase(output.text, '`');  // a closing tag within code ends no thought
    } else if (options_.format == "responses" && random_() % 2 == 0) {
      output.commentary = "我先看看。";
    }
    const ServedReply reply = kServers[run % 4].serve(output, random_);
    SCOPED_TRACE(Concat(run, " ", reply.whole.dump()));
    const Completion whole = Answer(reply.whole.dump(), /*watched=*/false);
    const Completion streamed = Answer(EventsOf(reply.chunks), /*watched=*/true);

    EXPECT_EQ(streamed.text, (output.commentary.empty() ? "" : "我先看看。\n\n") + whole.text);
    EXPECT_EQ(streamed.tool_calls.size(), output.calls ? 1U : 0U);
    ASSERT_EQ(shown_.back().text, streamed.text);
    for (size_t i = 1; i < shown_.size(); ++i) {
      ASSERT_TRUE(shown_[i].text.starts_with(shown_[i - 1].text)) << shown_[i].text;
      ASSERT_TRUE(shown_[i].thoughts.starts_with(shown_[i - 1].thoughts));
      ASSERT_TRUE(IsValidUtf8(shown_[i].text) && IsValidUtf8(shown_[i].thoughts));
    }
    EXPECT_TRUE(shown_.back().thoughts.ends_with(" ends."));
    EXPECT_EQ((streamed.text + shown_.back().thoughts).find("Zx81QpLm42Wv"), std::string::npos);
  }
}

TEST_F(SoloStream, ThePublicPrefixOfTheKeyStays) {
  const ModelOutput output{.text = Concat("KEY=sk-ant-api03-YOUR-KEY, not ", kMemberKey, ".")};
  EXPECT_EQ(Answer(EventsOf(AsChat(output, random_).chunks), /*watched=*/true).text,
            "KEY=sk-ant-api03-YOUR-KEY, not sk-ant-api03-[secret].");
}

TEST_F(SoloStream, ThoughtsAfterTheTextHideAKeyInPieces) {
  const ModelCall call = Call(/*watched=*/true);
  StreamedDraft draft(*FindFormat(options_.format), call, {SecretsInAnswers(kMemberKey, {})});
  Clock::time_point now;
  const auto send = [&](const char* field, std::string_view text) {
    const json choice = {{"index", 0}, {"delta", {{field, text}}}};
    draft.Add(Concat("data: ", json{{"choices", json::array({choice})}}.dump(), "\n\n"));
    draft.Show(now += std::chrono::seconds(1));
  };
  send("content", "I look. ");
  const std::string thought = Concat("It is ", kMemberKey, ".");
  for (size_t at = 0; at < thought.size(); at += 5)
    send("reasoning_content", thought.substr(at, 5));
  draft.Finish();
  EXPECT_EQ(shown_.back().thoughts, "It is sk-ant-api03-[secret].");
}

TEST_F(SoloStream, OnlyHeadersWithSecretNamesHideTheirParts) {
  const std::string address = "https://github.com/acme/tool", token = "Qp7Lm42WvTZx81Kd93Hs5";
  const std::string secrets =
      SecretsInAnswers("", {{"HTTP-Referer", address, "APP"}, {"X-Token", token, "TOKEN"}});
  EXPECT_EQ(WithoutKey("https://github.com/x " + token.substr(0, 14), secrets),
            "https://github.com/x [secret]");
}

TEST_F(SoloStream, ACallThatTheMaskWouldBreakIsAFailure) {
  const ModelCall call = Call(/*watched=*/false);
  const std::string digits(20, '1');
  Attempts attempts(call, options_, FindFormat, memory_, "", digits);
  attempts.Next();
  json whole = AsChat({.text = "I look.", .calls = true}, random_).whole;
  whole["choices"][0]["message"]["tool_calls"][0]["function"]["arguments"] =
      R"({"n":111111111111})";
  HttpReply reply{200, {}, whole.dump()};
  const auto result = std::get<CallResult>(attempts.UnlessShown(attempts.Read(reply)));
  EXPECT_TRUE(std::holds_alternative<CallFailure>(result));
}

TEST_F(SoloStream, CommentaryAloneIsTheAnswer) {
  options_.format = "responses";
  const ServedReply reply = AsResponse({.commentary = "It is far."}, random_);
  EXPECT_EQ(Answer(reply.whole.dump(), /*watched=*/false).text, "It is far.");
  EXPECT_EQ(Answer(EventsOf(reply.chunks), /*watched=*/true).text, "It is far.");
}

TEST_F(SoloStream, ASecondWholeObjectBeginsASecondCall) {
  const auto calls_of = [&](const std::vector<std::string>& parts) {
    ServedReply reply = AsChat({.text = "I look.", .calls = true}, random_);
    for (const std::string& part : parts) {
      json chunk = reply.chunks[reply.chunks.size() - 2];
      chunk["choices"][0]["delta"]["tool_calls"][0]["function"] = {{"arguments", part}};
      reply.chunks.insert(reply.chunks.end() - 1, chunk);
    }
    std::vector<std::string> calls;
    for (const ToolCall& call : Answer(EventsOf(reply.chunks), /*watched=*/true).tool_calls) {
      calls.push_back(call.name + call.arguments);
    }
    return calls;
  };
  const std::string first = Concat("run", kRunArguments);
  EXPECT_EQ(calls_of({R"({"a":)", "{}", "}"}), (std::vector<std::string>{first, R"(run{"a":{}})"}));
  EXPECT_EQ(calls_of({kRunArguments}), std::vector<std::string>{first}) << "a repetition";
}

TEST_F(SoloStream, AnAnswerWithoutThinkingSaysNothingAboutTheNextThought) {
  memory_.habits.clear();
  conversation_->sampling.reasoning_effort = "none";
  const std::string plain = EventsOf(AsChat({.text = "Paris."}, random_).chunks);
  Answer(plain, /*watched=*/true);
  Answer(plain, /*watched=*/true);
  EXPECT_EQ(shown_.back().text, "Paris.");
  conversation_->sampling.reasoning_effort = "";
  const ModelOutput output{.text = "The user wants a city, so I name one.\n</think>\n\nRome."};
  EXPECT_EQ(Answer(EventsOf(AsChat(output, random_).chunks), /*watched=*/true).text, "Rome.");
}

TEST_F(SoloStream, UsualAnswersSayNothingAboutAnotherSettingOfThinking) {
  const ModelOutput output{.text = "The user wants a city, so I name one.\n</think>\n\nRome."};
  for (const char* effort : {"none", "high"}) {
    conversation_->sampling.reasoning_effort = effort;
    EXPECT_EQ(Answer(EventsOf(AsChat(output, random_).chunks), /*watched=*/true).text, "Rome.");
    for (const Shown& shown : shown_) EXPECT_TRUE(std::string("Rome.").starts_with(shown.text));
  }
}

TEST_F(SoloStream, ACutReplyIsAThoughtIfTheTemplateHasOpenedTheLatestOne) {
  const auto cut = [&] {
    ServedReply reply = AsChat({.text = "The user wants"}, random_);
    reply.chunks.back()["choices"][0]["finish_reason"] = "length";
    return EventsOf(reply.chunks);
  };
  memory_.habits.clear();
  conversation_->sampling.max_tokens = 3;
  Answer(EventsOf(AsChat({.text = "A city.\n</think>\n\nRome."}, random_).chunks), true);
  for (const bool firm : {true, false}) {
    firm_ = firm;
    const auto failure = std::get<CallFailure>(Result(cut(), /*watched=*/true));
    EXPECT_EQ(failure.abstain.cause, AbstainCause::kTokenLimit);
    EXPECT_EQ(shown_.back().thoughts, "The user wants");
    for (const Shown& shown : shown_) EXPECT_EQ(shown.text, "");
  }
  conversation_->sampling.reasoning_effort = "none";
  EXPECT_EQ(Answer(cut(), /*watched=*/true).text, "The user wants") << "another setting";
  conversation_->sampling.reasoning_effort = "";
  Answer(EventsOf(AsChat({.text = "Rome."}, random_).chunks), /*watched=*/true);
  EXPECT_EQ(Answer(cut(), /*watched=*/true).text, "The user wants") << "after a plain answer";
}

TEST_F(SoloStream, AfterPlainAnswersOnlyAStreamShowsAnOpenedThought) {
  const auto answer_to = [&](const std::string& text, bool watched) {
    return Answer(EventsOf(AsChat({.text = text}, random_).chunks), watched).text;
  };
  const std::string reply = "The user wants a city, so I name one.\n</think>\n\nRome.";
  memory_.habits.clear();
  answer_to("Hello!", /*watched=*/false);
  EXPECT_EQ(answer_to(reply, /*watched=*/false), "Rome.");
  EXPECT_EQ(answer_to(reply, /*watched=*/true), "Rome.");
  for (int run = 0; run < 3; ++run) answer_to("Hello!", /*watched=*/false);
  const std::string streamed = answer_to(reply, /*watched=*/true);
  EXPECT_TRUE(streamed.starts_with("The user") && streamed.ends_with("\n\nRome.")) << streamed;
}

std::string RandomMarkup(std::mt19937& random) {
  constexpr std::array kParts{"Rome.",
                              "查询：",
                              "Так:",
                              " ",
                              "\n",
                              "\n\n",
                              "    ",
                              "`",
                              "\n```\n",
                              "\"",
                              "> ",
                              "<think>",
                              "</think>",
                              "<thinking>",
                              "</thinking>",
                              "<thought>",
                              "</thought>",
                              "[THINK]",
                              "[/THINK]",
                              "<answer>",
                              "</answer>",
                              "<|im_end|>",
                              "</s>",
                              "<|im_start|>assistant",
                              "assistant\n\n",
                              "<|channel|>final<|message|>",
                              "analysis",
                              "assistantfinal",
                              "<|begin_of_box|>4<|end_of_box|>",
                              "Here is my thought process:",
                              "Here is my response:",
                              R"(<tool_call>{"name": "run", "arguments": {}}</tool_call>)",
                              "<function=run></function>",
                              R"({"name": "run", "arguments": {}})",
                              "[run()]",
                              "[TOOL_CALLS]run[ARGS]{}",
                              "<tool_call>",
                              " to=functions.run json{}",
                              "\n```tool_code\nrun()\n```."};
  std::string text;
  for (size_t left = 1 + random() % 8; left > 0; --left) text += kParts[random() % kParts.size()];
  return text;
}

TEST_F(SoloStream, AClosedModelsTextArrivesAsWritten) {
  const struct {
    const char *provider, *model;
    std::string tag;  // of its thoughts
  } models[] = {{"openai", "gpt-6.1-sol", "think>"},
                {"xai", "grok-4.7", "think>"},
                {"anthropic", "claude-sonnet-5-5", "thinking>"},
                {"gemini", "gemini-pro-latest", "thought>"},
                {"openrouter", "anthropic/claude-opus-5:online", "thinking>"}};
  for (int run = 0; run < 900; ++run) {
    const auto& model = models[run % 5];
    const auto& server = kServers[run % 3];
    options_.provider = model.provider;
    options_.model = model.model;
    options_.requirements = KindInTable(options_);
    options_.format = server.name;
    firm_ = random_() % 2 == 0;
    std::string text = RandomMarkup(random_), thought;
    if (IsBlank(text)) continue;
    const std::optional<ThoughtTag> first = OpeningTag(text);
    conversation_->messages = {{"user", first ? Concat("Use ", first->marker->open) : "Why?"}};
    if (!first && random_() % 3 == 0) {
      thought = Concat("<", model.tag, "Hm.</", model.tag, "\n\n");
      text = "So " + text;
    }
    const std::string reply = thought + text;
    const ServedReply served = server.serve({.text = reply}, random_);
    for (const bool watched : {false, true}) {
      const Completion answer =
          Answer(watched ? EventsOf(served.chunks) : served.whole.dump(), watched);
      ASSERT_EQ(answer.text, text) << model.model << " " << server.name << " " << watched;
      ASSERT_TRUE(answer.tool_calls.empty()) << reply;
    }
    for (const Shown& shown : shown_) ASSERT_TRUE(text.starts_with(shown.text)) << reply;
  }
}

TEST_F(SoloStream, CallsAmongWordsArriveTogether) {
  const std::string backup = R"(<tool_call>{"name": "run", "arguments": {"c": "cp"}}</tool_call>)";
  const std::string remove = R"([TOOL_CALLS]run[ARGS]{"c": "rm"})";
  for (int run = 0; run < 80; ++run) {
    const auto& server = kServers[run % 4];
    options_.format = server.name;
    const auto result = [&](const ModelOutput& output) {
      return Result(EventsOf(server.serve(output, random_).chunks), /*watched=*/true);
    };
    const std::string start = Concat("I save it.\n", backup, "\nThen I remove it.\n");
    const Completion answer = std::get<Completion>(result({.text = start + remove}));
    EXPECT_EQ(answer.text, "I save it.\n\nThen I remove it.");
    ASSERT_EQ(answer.tool_calls.size(), 2U);
    EXPECT_EQ(answer.tool_calls[0].arguments, R"({"c": "cp"})");
    EXPECT_TRUE(std::holds_alternative<CallFailure>(result({.text = start, .calls = true})));
  }
}

TEST_F(SoloStream, AnUnstreamedReplyDoesNotDependOnEarlierReplies) {
  int changed = 0, with_calls = 0;
  const auto read = [&](ModelMemory& memory, const std::string& body) {
    ModelCall call = Call(/*watched=*/false);
    call.max_replies = 1;
    memory.knows_abilities = true;
    Attempts attempts(call, options_, FindFormat, memory);
    attempts.Next();
    const auto result = std::get<CallResult>(attempts.Read({200, {}, body}));
    const auto* answer = std::get_if<Completion>(&result);
    if (answer == nullptr) return std::string("no answer");
    with_calls += answer->tool_calls.empty() ? 0 : 1;
    return Concat(answer->text, "|", answer->tool_calls.size());
  };
  for (int run = 0; run < 2'000; ++run) {
    const auto& server = kServers[run % 4];
    options_.format = server.name;
    conversation_->messages = {{"user", random_() % 4 == 0 ? RandomMarkup(random_) : "Why?"}};
    const std::array<std::string, 3> texts{"Hello!", "Hm.\n</think>\n\n" + RandomMarkup(random_),
                                           RandomMarkup(random_) + "Rome."};
    const std::string& text = texts[random_() % texts.size()];
    if (run % 25 == 0) memory_ = ModelMemory();
    ModelMemory fresh;
    const std::string body = server.serve({.text = text}, random_).whole.dump();
    const std::string first = read(fresh, body);
    ASSERT_EQ(read(memory_, body), first) << text;
    changed += first.starts_with(text) ? 0 : 1;
  }
  EXPECT_GT(changed, 500);
  EXPECT_GT(with_calls, 50);
}

TEST(LoadedContext, EndsAfterFiveIdleMinutes) {
  using std::chrono::minutes;
  LoadedContext context;
  Clock::time_point now = Clock::now();
  context.OnStart(now);
  context.OnEnd(now += minutes(9));
  context.OnSuccess(65'536);
  context.OnStart(now += minutes(4));
  EXPECT_EQ(context.tokens(), 65'536U) << "a running request is no idle time";
  context.OnEnd(now);
  context.OnStart(now + minutes(5));
  EXPECT_EQ(context.tokens(), 0U);
}

TEST_F(SoloStream, ATagIsTextAfterAThoughtInItsOwnField) {
  const ModelOutput output{.thoughts = "A tag.", .text = "请用 </think> 分割回复。"};
  for (int run = 0; run < 2; ++run) {
    EXPECT_EQ(Answer(EventsOf(AsChat(output, random_).chunks), /*watched=*/true).text, output.text);
  }
}

TEST_F(SoloStream, ThoughtsAreBoundedAndARepetitionNamesItsCause) {
  const ModelCall call = Call(/*watched=*/true);
  StreamedDraft draft(*FindFormat("openai"), call, {.error = "earlier"});
  json chunk;
  chunk["choices"][0]["delta"]["reasoning"] = std::string(2 * kMaxThoughtBytes, 'x');
  draft.Add(EventsOf({chunk, chunk}));
  draft.Show(Clock::time_point());
  ASSERT_EQ(shown_.size(), 1U);
  EXPECT_EQ(shown_.back().thoughts.size(), kMaxThoughtBytes);
  EXPECT_EQ(shown_.back().error, "");
  draft.Withdraw("broken");
  EXPECT_EQ(shown_.back().thoughts, "");
  EXPECT_EQ(shown_.back().error, "broken");
}

TEST(LongStream, OnlyTheDefaultTimeoutYieldsToTheDeadline) {
  using std::chrono::minutes;
  const auto post_with = [](uint32_t timeout_ms) {
    OpenAiBackend options;
    options.timeout_ms = timeout_ms;
    HttpPost::Options post = PostOptions(options, *FindFormat("openai"), "");
    LetStreamContinue(minutes(13), post);
    return post;
  };
  const HttpPost::Options usual = post_with(0), own = post_with(kDefaultModelTimeoutMs);
  EXPECT_TRUE(usual.timeout == minutes(13) && usual.max_silence == minutes(10));
  EXPECT_TRUE(own.timeout == minutes(10) && own.max_silence == minutes(0));
}

TEST(LongStream, TokensRenewThePatienceButPingsDoNot) {
  InitialiseCurl();
  for (const bool has_tokens : {true, false}) {
    const std::string event =
        has_tokens ? "data: {\"choices\":[]}\n\n" : ": waiting\n\ndata: {\"type\": \"ping\"}\n\n";
    HttpServer server([&](const auto&, int) {
      return HttpServer::Response{.body = "", .headers = "", .stays_open = true, .ping = event};
    });
    const std::unique_ptr<CURLM, decltype(&curl_multi_cleanup)> multi(curl_multi_init(),
                                                                      curl_multi_cleanup);
    int packets = 0;
    HttpPost::Options options;
    options.url = server.url();
    options.format = FindFormat("openai");
    options.max_reply_bytes = kMaxModelReplyBytes;
    options.max_silence = std::chrono::minutes(1);
    options.on_data = [&](std::string_view) { ++packets; };
    HttpPost post(multi.get(), options, "{}", nullptr);
    const Clock::time_point first = post.end_of_patience();
    for (int running = 1; running > 0 && packets < 2;) {
      curl_multi_poll(multi.get(), nullptr, 0, 10, nullptr);
      curl_multi_perform(multi.get(), &running);
    }
    ASSERT_GE(packets, 2);
    EXPECT_EQ(post.end_of_patience() > first, has_tokens);
  }
}

}  // namespace
}  // namespace decentd::llm
