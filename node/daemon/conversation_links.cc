#include "node/daemon/conversation_links.h"

#include <algorithm>
#include <cstdlib>
#include <variant>

#include "absl/strings/ascii.h"
#include "node/base/text/text.h"
#include "node/core/second_pass.h"
#include "node/proof/delivery.h"
#include "node/proof/disposition.h"
#include "node/questions/asking/conversation_digests.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

// A request starts its next round as soon as it has the proof, unless it waits for a budget.
constexpr int64_t kMaxPauseBetweenPassesMs = 30'000;

}  // namespace

ConversationLinks::Reply ConversationLinks::ReplyOf(const std::string& text,
                                                    const std::vector<ToolCall>& calls) {
  std::string visible = text;
  std::erase_if(visible, absl::ascii_isspace);
  Reply reply{visible.empty() ? Digest{} : Sha256(visible)};
  for (const ToolCall& call : calls) Append(reply.calls, call.name, "\n");
  return reply;
}

// A client without tools continues from a note or a text that stands for the calls.
bool ConversationLinks::Reply::Repeats(const Reply& answer) const {
  if (stopped) return false;
  if (answer.calls.empty()) return calls.empty() && text == answer.text;
  return calls.empty() || calls == answer.calls;
}

void ConversationLinks::Add(const RoundId& round, const Query& query, const CheckedBundle* proof,
                            Times times) {
  const ConversationDigests digests = DigestsOf(AskedMessages(query));
  Round added{.id = round,
              .times = times,
              .is_merge = query.policy == kMergeModelName,
              .is_automatic = query.policy == kAutoModelName,
              .has_committee = query.committee != 0};
  for (const EarlierStep& step : digests.steps) {
    std::string text;
    std::vector<ToolCall> calls;
    for (const ChatMessage& message : step.reply) {
      text += message.content;
      calls.insert(calls.end(), message.tool_calls.begin(), message.tool_calls.end());
    }
    const Reply reply = IsStoppedReply(step) ? Reply{.stopped = true} : ReplyOf(text, calls);
    added.steps.push_back({step.asked, reply});
  }
  if (IsCheck(query)) added.steps.push_back({digests.asked, ReplyOf(query.parent->winner, {})});
  if (IsMergePass(query)) added.parent = query.parent->round;
  if (proof != nullptr && proof->aggregate) {
    const Delivery delivery = DeliveryOf(*proof);
    added.withholds_call = delivery.ending == Delivery::Ending::kWithheld;
    added.answers = {ReplyOf(delivery.shown().text, delivery.shown().tool_calls)};
    for (const auto& [author, propose] : proof->answers) {
      const auto* answer = std::get_if<Answer>(&propose.payload);
      if (answer != nullptr) added.answers.push_back(ReplyOf(answer->text, answer->tool_calls));
    }
  }
  std::vector<Round>& equal = rounds_[digests.asked];
  const auto start_of = [](const Round& one) { return one.times.started_unix_ms; };
  equal.insert(std::ranges::upper_bound(equal, times.started_unix_ms, {}, start_of),
               std::move(added));
}

// REQUIRES: both have the same messages, and no such round lies between them.
bool ConversationLinks::IsFurtherPass(const Round& earlier, const Round& later) {
  const int64_t pause = later.times.started_unix_ms - earlier.times.finished_unix_ms;
  const bool asks_all =
      earlier.is_automatic && earlier.has_committee && later.is_automatic && !later.has_committee;
  return std::abs(pause) <= kMaxPauseBetweenPassesMs &&
         (asks_all || earlier.withholds_call || earlier.answers.empty());
}

// Equal rounds can belong to different conversations, so only the latest earlier one counts. A
// client can send a reply that no round has. Then only a round without answers can be meant.
const ConversationLinks::Round* ConversationLinks::SourceOf(const Step& step,
                                                            const Round& follower) const {
  const auto asked = rounds_.find(step.asked);
  if (asked == rounds_.end()) return nullptr;
  const auto is_repeated = [&](const Reply& answer) { return step.reply.Repeats(answer); };
  const Round *answered = nullptr, *latest = nullptr;
  for (const Round& round : asked->second) {
    if (round.id == follower.id) continue;
    const bool is_earlier = round.times.started_unix_ms <= follower.times.started_unix_ms;
    // A later round counts if it is the only source, because the clock can have gone back.
    if ((is_earlier || answered == nullptr) && std::ranges::any_of(round.answers, is_repeated)) {
      answered = &round;
    }
    if (is_earlier) latest = &round;
  }
  if (answered != nullptr || latest == nullptr) return answered;
  return step.reply.stopped || latest->answers.empty() ? latest : nullptr;
}

// The node can lack the last turns, so an earlier one can be the predecessor.
std::optional<RoundId> ConversationLinks::PredecessorOf(const Round& round) const {
  if (round.parent) return round.parent;
  for (auto step = round.steps.rbegin(); step != round.steps.rend(); ++step) {
    if (const Round* source = SourceOf(*step, round)) return source->id;
  }
  return std::nullopt;
}

std::set<RoundId> ConversationLinks::ConversationOf(const RoundId& round) const {
  Links links;
  std::set<RoundId> linked;
  for (const auto& [digest, asked] : rounds_) {
    for (const Round& one : asked) {
      const std::optional<RoundId> predecessor = PredecessorOf(one);
      if (!predecessor) continue;
      links.emplace_back(*predecessor, one.id);
      linked.insert({*predecessor, one.id});
    }
  }
  for (const auto& [digest, asked] : rounds_) {
    for (size_t i = 1; i < asked.size(); ++i) {
      // A user asks a failed or stopped question again, unless its conversation has continued.
      const Round& earlier = asked[i - 1];
      const bool is_repeated =
          earlier.answers.empty() ? !linked.contains(earlier.id) : IsFurtherPass(earlier, asked[i]);
      if (is_repeated) links.emplace_back(earlier.id, asked[i].id);
    }
  }
  return ReachedFrom(round, links);
}

std::set<RoundId> ConversationLinks::PassesOf(const RoundId& round) const {
  Links links;
  for (const auto& [digest, asked] : rounds_) {
    for (size_t i = 0; i < asked.size(); ++i) {
      // A revision of another request's round is a response of its own.
      const auto first = std::ranges::find(asked, asked[i].parent.value_or(RoundId{}), &Round::id);
      if (first != asked.end() && first->is_merge) links.emplace_back(first->id, asked[i].id);
      if (i > 0 && IsFurtherPass(asked[i - 1], asked[i])) {
        links.emplace_back(asked[i - 1].id, asked[i].id);
      }
    }
  }
  return ReachedFrom(round, links);
}

std::set<RoundId> ConversationLinks::ReachedFrom(const RoundId& round, const Links& links) {
  std::multimap<RoundId, RoundId> neighbours;
  for (const auto& [one, other] : links) neighbours.insert({{one, other}, {other, one}});
  std::set<RoundId> reached = {round};
  for (std::vector<RoundId> next = {round}; !next.empty();) {
    const auto [first, last] = neighbours.equal_range(next.back());
    next.pop_back();
    for (auto link = first; link != last; ++link) {
      if (reached.insert(link->second).second) next.push_back(link->second);
    }
  }
  return reached;
}

}  // namespace decentd
