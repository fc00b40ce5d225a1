#include "node/llm/backends/cache_plan.h"

#include <algorithm>
#include <random>
#include <set>
#include <string_view>
#include <utility>

#include "crypto/digest.h"
#include "node/base/text/text.h"
#include "node/llm/answering.h"

namespace decentd::llm {

// The end of a turn, or of a common beginning. Only such places get marks.
struct CachePlanner::Stop {
  TextPlace place;
  std::string_view role;
  uint64_t hash = 0;  // of the prompt up to here
  size_t bytes = 0;   // of the same
  bool is_hinted = false;
  bool can_be_marked = true;
};

// The parts of a prompt that earlier requests also had. Numbers are indices of its stops.
struct CachePlanner::Known {
  std::optional<size_t> seen{};    // the longest beginning that an earlier prompt had
  std::optional<size_t> stored{};  // the longest one that the provider should still have
  bool has_pauses = false;         // that only a cache of an hour survives
};

namespace {

constexpr size_t kMaxCacheMarks = 4;
constexpr size_t kMaxRecentBeginnings = 32'768;
constexpr int64_t kMinuteMs = 60'000, kCacheHourMs = 60 * kMinuteMs;
constexpr size_t kRoutingKeyDigits = 32;

uint64_t HashBeforeMessages(const ModelCall& call) {
  uint64_t hash = ExtendedHash(ExtendedHash(0, call.sponsor), call.system_prompt);
  hash = ExtendedHash(hash, call.note_on_day);
  for (const Tool& tool : call.conversation->offer.tools) {
    hash = ExtendedHash(ExtendedHash(hash, tool.name), tool.description);
    hash = ExtendedHash(hash, tool.parameters);
  }
  return ExtendedHash(hash, call.conversation->sampling.response_format);
}

// All turns of a conversation have the same value.
std::string NameOfConversation(const Conversation& asked) {
  if (!asked.sampling.cache_key.empty()) return "key " + asked.sampling.cache_key;
  uint64_t hash = 0;
  for (const ChatMessage& message : asked.messages) {
    hash = ExtendedHash(ExtendedByFrame(hash, message), message.content);
    if (message.role == "user") break;
  }
  return Concat("start ", hash);
}

// Without the secret, a reader of the key could test guesses of the text.
std::string RoutingKey(const ModelCall& call, std::string_view name) {
  static const auto* const secret = [] {
    std::random_device random;
    auto* text = new std::string;
    for (int i = 0; i < 8; ++i) Append(*text, random(), " ");
    return text;
  }();
  const std::string_view phase = call.judge ? "judge " : "answer ";
  return Sha256(Concat(*secret, phase, name)).Hex().substr(0, kRoutingKeyDigits);
}

// In a judge's prompt, turns of the client show its tools and its format.
bool IsInstruction(std::string_view role) { return role == "system" || role == "client"; }

}  // namespace

CachePlan CachePlan::Accepted(const Requirements& needs) const {
  if (needs.Has(Quirk::kNoCacheHints)) return {.is_reused = is_reused};
  CachePlan plan = *this;
  const bool cannot_divide =
      rule.marks == CacheMarks::kUserMessages && needs.Has(Quirk::kAlternatingRoles);
  if (needs.Has(Quirk::kNoCacheMarks) || cannot_divide) {
    plan.rule.marks = CacheMarks::kNone;
    plan.marks.clear();
  }
  plan.for_an_hour &= !plan.marks.empty() && !needs.Has(Quirk::kNoLongCache);
  return plan;
}

std::vector<CachePlanner::Stop> CachePlanner::StopsOf(const ModelCall& call,
                                                      const CacheRule& rule) {
  const std::vector<ChatMessage>& messages = call.conversation->messages;
  std::vector<Stop> stops;
  uint64_t hash = HashBeforeMessages(call);
  size_t bytes = 0;
  const auto extend = [&](std::string_view text) {
    hash = ExtendedHash(hash, text);
    bytes += text.size();
  };
  for (size_t i = 0; i < messages.size(); ++i) {
    const ChatMessage& message = messages[i];
    const std::string_view text = message.content;
    hash = ExtendedByFrame(hash, message);
    if (call.judge && i + 1 == messages.size()) {
      size_t begin = 0;
      for (const BlockEnd& end : call.judge->blocks) {
        extend(text.substr(begin, end.position - begin));
        begin = end.position;
        if (end.image != nullptr) hash = ExtendedHash(hash, end.image->bytes);
        if (!end.role.empty()) stops.push_back({{i, begin}, end.role, hash, bytes, end.cache_mark});
      }
      break;
    }
    extend(text);
    if (call.judge) continue;
    const bool has_block = !IsBlank(text) || !message.images.empty();
    const bool is_allowed = rule.marks != CacheMarks::kBreakpoints || message.role != "assistant";
    stops.push_back(
        {{i, text.size()}, message.role, hash, bytes, message.cache_mark, has_block && is_allowed});
  }
  return stops;
}

// The end of the part that later prompts repeat.
std::optional<size_t> CachePlanner::LastingEnd(const std::vector<Stop>& stops, bool grows) {
  std::optional<size_t> last_turn, last_hint;
  size_t last_reply = 0;
  for (size_t i = 0; i < stops.size(); ++i) {
    if (!IsInstruction(stops[i].role)) last_turn = i;
    if (stops[i].role == "assistant") last_reply = i;
    if (stops[i].is_hinted) last_hint = i;
  }
  if (!grows) return last_hint;
  if (!last_hint) return last_turn;
  // After a client's mark in the latest step, the rest changes with each request.
  const bool is_current = *last_hint >= last_reply && !IsInstruction(stops[*last_hint].role);
  return is_current ? last_hint : std::max(last_turn, last_hint);
}

std::vector<size_t> CachePlanner::ByImportance(const std::vector<Stop>& stops, const Known& known,
                                               std::optional<size_t> lasting_end, bool grows) {
  std::vector<size_t> wanted;
  if (known.stored) wanted.push_back(*known.stored);
  if (!lasting_end) return wanted;
  wanted.push_back(*lasting_end);
  // A client that has changed its history here, as by a summary, will probably do so again.
  if (known.seen && known.seen < lasting_end) wanted.push_back(*known.seen);
  std::vector<size_t> hints;
  std::optional<size_t> instructions, previous_step;
  for (size_t i = 0; i < *lasting_end; ++i) {
    if (stops[i].is_hinted) hints.push_back(i);
    if (IsInstruction(stops[i].role) && (i == 0 || instructions == i - 1)) instructions = i;
    if (stops[i + 1].role == "assistant") previous_step = i;
  }
  if (!hints.empty()) wanted.push_back(hints.front());
  if (grows && instructions) wanted.push_back(*instructions);  // other conversations share them
  if (previous_step) wanted.push_back(*previous_step);         // a restart forgets `known`
  wanted.insert(wanted.end(), hints.rbegin(), hints.rend());
  return wanted;
}

CachePlanner::Known CachePlanner::Recall(const std::vector<Stop>& stops, const CacheRule& rule,
                                         int64_t unix_ms) const {
  Known known;
  for (size_t i = 0; i < stops.size(); ++i) {
    const Use* use = FindUse(stops[i].hash);
    if (use == nullptr) continue;
    known.seen = i;
    if (!use->marked_unix_ms) continue;
    const int64_t age = unix_ms - *use->marked_unix_ms;
    const bool is_stored = age <= (use->for_an_hour ? kCacheHourMs : rule.minutes * kMinuteMs);
    if (is_stored) known.stored = i;
    // Old instructions alone do not show the pace of a new conversation.
    const bool is_main_part = 2 * stops[i].bytes >= stops.back().bytes;
    known.has_pauses = is_main_part && !IsInstruction(stops[i].role) && age <= kCacheHourMs &&
                       (use->for_an_hour || !is_stored);
  }
  return known;
}

const CachePlanner::Use* CachePlanner::FindUse(uint64_t hash) const {
  for (const auto* uses : {&recent_, &older_}) {
    if (const auto found = uses->find(hash); found != uses->end()) return &found->second;
  }
  return nullptr;
}

CachePlanner::Use& CachePlanner::TouchUse(uint64_t hash) {
  const Use* known = FindUse(hash);
  const Use use = known != nullptr ? *known : Use();
  if (recent_.size() >= kMaxRecentBeginnings) older_ = std::exchange(recent_, {});
  return recent_[hash] = use;
}

CachePlan CachePlanner::Plan(const ModelCall& call, const CacheRule& rule, OwnCacheMark own) {
  CachePlan plan{rule};
  if (call.likelihood_of || call.asked->review) return plan;
  const int64_t now = call.round_started_unix_ms;
  const bool grows = IsGrowing(*call.asked), is_alone = !IsLikelyContinued(*call.asked);
  std::vector<Stop> stops = StopsOf(call, rule);
  // A judge's prompt already has a hint there (judge_texts.h).
  if (is_alone && !call.judge && rule != CacheRule()) {
    if (const auto common = common_.Add(*call.asked, call.sponsor, now)) {
      const auto next = std::ranges::lower_bound(stops, common->end, {}, &Stop::place);
      if (next->place == common->end) {
        next->is_hinted = true;
      } else {
        stops.insert(next, {common->end, next->role, common->hash, 0, /*is_hinted=*/true});
      }
    }
  }
  const std::optional<size_t> lasting_end = LastingEnd(stops, grows);
  plan.is_reused = lasting_end.has_value();
  if (!rule.key_field.empty() || !rule.key_header.empty()) {
    const bool is_row = is_alone && lasting_end && call.asked->sampling.cache_key.empty();
    plan.key = RoutingKey(
        call, is_row ? Concat("row ", stops[*lasting_end].hash) : NameOfConversation(*call.asked));
  }
  if (rule.marks == CacheMarks::kNone) return plan;
  if (rule.marks == CacheMarks::kUserMessages) {
    // These marks change the prompt, so each later prompt must repeat all of them.
    for (size_t i = 0; call.judge && i <= lasting_end; ++i) plan.marks.push_back(stops[i].place);
    return plan;
  }

  const Known known = Recall(stops, rule, now);
  const size_t max_marks = own == OwnCacheMark::kNone ? kMaxCacheMarks : kMaxCacheMarks - 1;
  std::set<size_t> marked;
  for (size_t i : ByImportance(stops, known, lasting_end, grows)) {
    while (i > 0 && !stops[i].can_be_marked) --i;
    if (stops[i].can_be_marked && marked.size() < max_marks) marked.insert(i);
  }
  // The server rejects different lifetimes for one place.
  plan.for_an_hour = own == OwnCacheMark::kNone ? rule.has_hour && grows && known.has_pauses
                                                : own == OwnCacheMark::kHour;
  for (size_t i = 0; i < stops.size(); ++i) {
    Use& use = TouchUse(stops[i].hash);
    if (!marked.contains(i)) continue;
    use = {now, plan.for_an_hour};
    plan.marks.push_back(stops[i].place);
  }
  plan.is_reused |= !marked.empty();
  return plan;
}

}  // namespace decentd::llm
