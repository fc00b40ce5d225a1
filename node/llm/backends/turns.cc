#include "node/llm/backends/turns.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "absl/strings/str_replace.h"
#include "node/base/text/text.h"
#include "node/llm/output/tool_text.h"

namespace decentd::llm {
namespace {

using Turns = std::vector<PromptTurn>;

// "call00001"
std::string ShortId(size_t number) {
  const std::string digits = std::to_string(number);
  return Concat("call", std::string(5 - std::min<size_t>(5, digits.size()), '0'), digits);
}

PromptTurn TextTurn(const char* role, std::string text) {
  return {role, {PromptBlock{std::move(text)}}};
}

std::vector<PromptBlock> BlocksOf(const ChatMessage& message, std::vector<BlockEnd> ends) {
  for (const Image& image : message.images) ends.push_back({image.position, &image});
  ends.push_back({message.content.size()});
  std::vector<PromptBlock> blocks;
  size_t begin = 0;
  for (const BlockEnd& end : ends) {
    const size_t position = std::clamp(end.position, begin, message.content.size());
    if (position > begin || blocks.empty())
      blocks.push_back({message.content.substr(begin, position - begin)});
    begin = position;
    if (end.image != nullptr) blocks.push_back({"", end.image});
    blocks.back().cache_mark |= end.cache_mark;
  }
  return blocks;
}

// With the marks of the plan, and no others.
std::vector<PromptBlock> MarkedBlocks(const ModelCall& call, size_t index, const CachePlan& cache) {
  const std::vector<ChatMessage>& messages = call.conversation->messages;
  std::vector<BlockEnd> ends;
  if (call.judge && index + 1 == messages.size()) ends = call.judge->blocks;
  for (BlockEnd& end : ends) end.cache_mark = false;
  bool marks_end = false;
  for (const TextPlace& mark :
       std::ranges::equal_range(cache.marks, index, {}, &TextPlace::message)) {
    if (mark.position == messages[index].content.size()) {
      marks_end = true;
    } else {
      ends.insert(std::ranges::upper_bound(ends, mark.position, {}, &BlockEnd::position),
                  {mark.position, nullptr, /*cache_mark=*/true});
    }
  }
  std::vector<PromptBlock> blocks = BlocksOf(messages[index], std::move(ends));
  blocks.back().cache_mark |= marks_end;
  return blocks;
}

// A signed answer has no phase. Without one, GPT can read its remark beside a call as its final
// answer, and end the task early.
std::string PhaseOf(const ChatMessage& message, const Requirements& needs) {
  if (needs.Has(Quirk::kNoPhase)) return "";
  const bool is_beside_call =
      !message.content.empty() && !message.tool_calls.empty() && !needs.Has(Quirk::kNoTools);
  return message.phase.empty() && is_beside_call ? "commentary" : message.phase;
}

Turns ConversationTurns(const ModelCall& call, const Requirements& needs, const CachePlan& cache) {
  const bool plain_names = needs.Has(Quirk::kPlainToolNames) && !needs.Has(Quirk::kNoTools);
  const std::vector<ChatMessage>& messages = call.conversation->messages;
  Turns turns;
  if (!call.system_prompt.empty()) turns.push_back(TextTurn("system", call.system_prompt));
  std::map<std::string, std::deque<ToolCall>> open;  // some servers repeat an id
  size_t number = 0;
  for (size_t i = 0; i < messages.size(); ++i) {
    const ChatMessage& message = messages[i];
    PromptTurn turn{message.role, MarkedBlocks(call, i, cache), message.tool_calls};
    turn.may_be_divided = message.cache_mark;
    turn.phase = PhaseOf(message, needs);
    for (const ToolCall& each : turn.calls) open[each.id].clear();
    for (ToolCall& each : turn.calls) {
      if (plain_names) each.name = PlainToolName(each.name);
      const std::string old_id = std::exchange(each.id, ShortId(++number));
      open[old_id].push_back({each.id, each.name, ""});
    }
    if (turn.role == "tool") {
      std::deque<ToolCall>& left = open[message.tool_call_id];
      turn.result_of = left.empty() ? ToolCall{ShortId(0), "", ""} : left.front();
      if (left.size() > 1) left.pop_front();
    }
    turns.push_back(std::move(turn));
  }
  return turns;
}

void AppendTurn(PromptTurn more, PromptTurn& turn) {
  std::string& first = more.blocks[0].text;
  if (!turn.blocks.back().text.empty() && !first.empty()) first.insert(0, "\n\n");
  std::ranges::move(more.blocks, std::back_inserter(turn.blocks));
  turn.may_be_divided = more.may_be_divided;
}

void HideImages(const std::vector<ChatMessage>& asked, bool keeps_new, Turns& turns) {
  std::set<const Image*> kept;
  for (size_t i = LastStep(asked); keeps_new && i < asked.size(); ++i) {
    for (const Image& image : asked[i].images) kept.insert(&image);
  }
  for (PromptTurn& turn : turns) {
    for (PromptBlock& block : turn.blocks) {
      if (block.image == nullptr || kept.contains(block.image)) continue;
      block.image = nullptr;
      block.text = keeps_new ? "[An earlier picture is left out.]" : kMissingPart;
    }
  }
}

void CloseCalls(const std::vector<ToolCall>& calls, Turns& turns) {
  for (const ToolCall& call : calls) {
    turns.push_back(TextTurn("tool", "[This call has no result.]"));
    turns.back().result_of = {call.id, call.name, ""};
  }
}

// Providers reject a call without a result, which an interrupted agent leaves behind.
void AddMissingResults(Turns& turns) {
  std::vector<ToolCall> open;
  for (PromptTurn& turn : std::exchange(turns, {})) {
    std::erase_if(open, [&](const ToolCall& call) { return call.id == turn.result_of.id; });
    if (turn.role != "tool") CloseCalls(std::exchange(open, turn.calls), turns);
    turns.push_back(std::move(turn));
  }
  CloseCalls(open, turns);
}

// Most chat templates omit the ids, so the model relates results to calls by their order.
void SortResults(Turns& turns) {
  const auto is_result = [](const PromptTurn& turn) { return turn.role == "tool"; };
  for (auto end = turns.begin(); end != turns.end();) {
    const auto begin = std::find_if(end, turns.end(), is_result);
    end = std::find_if_not(begin, turns.end(), is_result);
    std::stable_sort(begin, end, [](const PromptTurn& a, const PromptTurn& b) {
      return a.result_of.id < b.result_of.id;
    });
  }
}

void WriteCallsAsText(PromptTurn& turn) {
  for (const ToolCall& call : std::exchange(turn.calls, {})) {
    std::string& text = turn.blocks[0].text;
    Append(text, text.empty() ? "" : "\n", CallAsText(call.name, call.arguments));
  }
  if (turn.role != "tool") return;
  turn.role = "user";
  for (PromptBlock& block : turn.blocks) {  // a result cannot end its own element
    absl::StrReplaceAll({{"</tool_response", "</ tool_response"}}, &block.text);
  }
  turn.blocks[0].text.insert(0, "<tool_response>\n");
  turn.blocks.push_back({"\n</tool_response>"});
}

void AddSystemText(const std::string& text, Turns& turns) {
  if (text.empty()) return;
  if (turns[0].role != "system") turns.insert(turns.begin(), TextTurn("system", ""));
  AppendTurn(TextTurn("system", text), turns[0]);
}

void MoveSystemText(Turns& turns) {
  const auto is_system = [](const PromptTurn& turn) { return turn.role == "system"; };
  PromptTurn joined = TextTurn("user", "");
  for (PromptTurn& turn : turns) {
    if (is_system(turn)) AppendTurn({"", std::move(turn.blocks)}, joined);
  }
  if (std::erase_if(turns, is_system) == 0) return;
  const auto user = std::ranges::find(turns, "user", &PromptTurn::role);
  if (user == turns.end()) return turns.push_back(std::move(joined));
  AppendTurn(std::move(*user), joined);
  *user = std::move(joined);
}

// The pictures follow the last result of their step, because no message may separate results.
void MoveToolImages(Turns& turns) {
  std::vector<PromptBlock> pictures;
  const auto flush = [&] {
    if (!pictures.empty()) turns.push_back({"user", std::exchange(pictures, {})});
  };
  for (PromptTurn& turn : std::exchange(turns, {})) {
    if (turn.role != "tool") flush();
    for (PromptBlock& block : turn.blocks) {
      if (turn.role != "tool" || block.image == nullptr) continue;
      pictures.push_back({Concat("[This picture is a result of ", turn.result_of.id,
                                 ", not a message of the user.]")});
      pictures.push_back(std::exchange(block, {"[The picture follows.]"}));
    }
    turns.push_back(std::move(turn));
  }
  flush();
}

void OrderRoles(const Requirements& needs, Turns& turns) {
  const bool alternate = needs.Has(Quirk::kAlternatingRoles);
  bool opened = false;
  for (PromptTurn& turn : std::exchange(turns, {})) {
    if (turn.role == "system" ? opened && needs.Has(Quirk::kSystemFirst) : !opened && alternate) {
      turn.role = "user";
    }
    opened |= turn.role != "system";
    const std::string before = turns.empty() ? "" : turns.back().role;
    if (before == "tool" && turn.role == "user" && needs.Has(Quirk::kReplyAfterResults)) {
      turns.push_back(TextTurn("assistant", "I have the results."));
    }
    const bool joins =
        alternate || before == "system" || (!turns.empty() && turns.back().may_be_divided);
    if (joins && before == turn.role && before != "tool" && turns.back().calls.empty() &&
        turn.calls.empty()) {
      AppendTurn(std::move(turn), turns.back());
    } else {
      turns.push_back(std::move(turn));
    }
  }
  if (needs.Has(Quirk::kNoPrefill) && (!opened || turns.back().role == "assistant")) {
    turns.push_back(TextTurn("user", "Continue."));
  }
}

// Each mark becomes the border between two messages.
void DivideAtMarks(Turns& turns) {
  for (PromptTurn& turn : std::exchange(turns, {})) {
    std::vector<PromptBlock> blocks = std::exchange(turn.blocks, {});
    bool begins = true;
    for (PromptBlock& block : blocks) {
      if (begins) turns.push_back(turn);
      begins = std::exchange(block.cache_mark, false);
      turns.back().blocks.push_back(std::move(block));
    }
  }
}

}  // namespace

std::vector<PromptTurn> MakeTurns(const ModelCall& call, const std::string& instructions,
                                  const Requirements& needs, const CachePlan& cache) {
  Turns turns = ConversationTurns(call, needs, cache);
  if (turns.empty()) return turns;
  if (needs.Has(Quirk::kNoImages) || needs.Has(Quirk::kOnlyNewImages))
    HideImages(call.asked->messages, !needs.Has(Quirk::kNoImages), turns);
  if (needs.Has(Quirk::kVerbatim)) {
    MoveToolImages(turns);
    return turns;
  }
  AddMissingResults(turns);
  SortResults(turns);
  AddSystemText(instructions, turns);
  const bool keeps_own_prompt = turns[0].role != "system" && needs.Has(Quirk::kOwnSystemPrompt);
  AddSystemText(call.note_on_day, turns);
  if (keeps_own_prompt && !call.note_on_day.empty()) MoveSystemText(turns);
  if (needs.Has(Quirk::kNoTools)) std::ranges::for_each(turns, WriteCallsAsText);
  if (needs.Has(Quirk::kNoToolImages)) MoveToolImages(turns);
  if (needs.Has(Quirk::kNoSystemRole)) MoveSystemText(turns);
  OrderRoles(needs, turns);
  if (cache.rule.marks == CacheMarks::kUserMessages) {
    DivideAtMarks(turns);
  } else if (!cache.marks.empty()) {
    for (PromptTurn& turn : turns) turn.keeps_blocks = turn.blocks.size() > 1;
  }
  return turns;
}

}  // namespace decentd::llm
