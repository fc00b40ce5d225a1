#include "node/questions/report/draft_events.h"

#include <algorithm>
#include <string_view>

#include "node/base/json/members.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"
#include "node/questions/report/json.h"

namespace decentd {
namespace {

// A solo's text is the answer itself, so each answer that a member can sign must fit.
size_t RoomOfDraft(NodeIndex node, bool is_solo, const ShownDrafts& shown) {
  size_t room = kMaxBytesOfAllDrafts;
  for (const auto& [other, draft] : shown) room -= other == node ? 0 : draft.text.size();
  return std::min(room, is_solo ? limits::kMaxPayloadBytes : kMaxDraftBytes);
}

// Returns whether all of `more` fits.
bool AppendWithin(size_t max_bytes, std::string_view more, std::string& text) {
  const std::string_view part = Utf8Prefix(more, max_bytes - std::min(max_bytes, text.size()));
  text += part;
  return part.size() == more.size();
}

}  // namespace

std::string NextDraftEvent(const RoundId& round, const Draft& draft, ShownDrafts& shown) {
  static const SoloState kOfCouncil;
  const Answer& answer = *draft.answer;
  const SoloState& solo = draft.solo ? *draft.solo : kOfCouncil;
  const std::string_view text =
      Utf8Prefix(answer.text, RoomOfDraft(draft.node, draft.solo != nullptr, shown));
  const bool truncated = text.size() < answer.text.size();
  const auto [place, is_first] = shown.try_emplace(draft.node);
  ShownDraft& known = place->second;
  const bool append =
      !is_first && text.starts_with(known.text) && solo.thoughts.starts_with(known.thoughts);
  if (!append) known = {};
  const std::string more_text(text.substr(known.text.size()));
  const std::string more_thoughts = solo.thoughts.substr(known.thoughts.size());
  const bool same_state = truncated == known.truncated && solo.error == known.error &&
                          solo.continues_if_stopped == known.continues_if_stopped;
  if (append && !draft.complete && more_text.empty() && more_thoughts.empty() && same_state) {
    return "";
  }

  Json event = {{"type", "draft"},
                {"round_id", round.Hex()},
                {"node", draft.node.value},
                {"append", append},
                {"text", more_text},
                {"complete", draft.complete},
                {"truncated", truncated},
                {"model", OrNull(answer.model)},
                {"tool_calls", answer.tool_calls.size()}};
  if (draft.solo) {
    event["thoughts"] = more_thoughts;
    event["error"] = OrNull(solo.error);
    event["continues_if_stopped"] = solo.continues_if_stopped;
  }
  known.text += more_text;
  known.thoughts += more_thoughts;
  known.truncated = truncated;
  known.error = solo.error;
  known.continues_if_stopped = solo.continues_if_stopped;
  return Concat("event: draft\ndata: ", DumpForStream(event), "\n\n");
}

bool ApplyDraftEvent(const Json& event, ShownDrafts& shown) {
  const uint64_t index = CountAt(event, {"node"}).value_or(limits::kMaxNodes);
  if (TextAt(event, {"type"}) != "draft" || index >= limits::kMaxNodes) return false;
  const auto is_set = [&](const char* name) { return ValueAt(event, {name}) == true; };
  const NodeIndex node{static_cast<uint16_t>(index)};
  const size_t room = RoomOfDraft(node, event.contains("thoughts"), shown);
  ShownDraft& draft = shown[node];
  if (!is_set("append")) draft = {};
  draft.truncated = !AppendWithin(room, TextAt(event, {"text"}), draft.text) || is_set("truncated");
  AppendWithin(kMaxThoughtBytes, TextAt(event, {"thoughts"}), draft.thoughts);
  draft.complete = is_set("complete");
  draft.tool_calls = CountAt(event, {"tool_calls"}).value_or(0);
  draft.error = OneLine(TextAt(event, {"error"}), limits::kMaxAbstainDetailBytes);
  draft.continues_if_stopped = is_set("continues_if_stopped");
  return true;
}

}  // namespace decentd
