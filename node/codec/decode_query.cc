// Reads and checks the Query that a client signs.
#include <algorithm>
#include <set>
#include <utility>

#include "node/codec/decode_fields.h"
#include "node/codec/peer_codec.h"
#include "node/core/review.h"

namespace decentd {
namespace {

// NaN is never within the range, because comparisons with NaN are false.
bool IsWithin(double value, double low, double high) { return value >= low && value <= high; }

std::optional<Sampling> ReadSampling(types::v1::Sampling* proto) {
  Sampling sampling;
  if (proto->has_max_tokens()) {
    if (proto->max_tokens() == 0) return std::nullopt;
    sampling.max_tokens = proto->max_tokens();
  }
  if (proto->has_temperature()) {
    if (!IsWithin(proto->temperature(), 0, 2)) return std::nullopt;
    sampling.temperature = proto->temperature();
  }
  if (proto->has_top_p()) {
    if (!IsWithin(proto->top_p(), 0, 1) || proto->top_p() == 0) return std::nullopt;
    sampling.top_p = proto->top_p();
  }
  if (proto->has_seed()) sampling.seed = proto->seed();
  if (static_cast<size_t>(proto->stop_size()) > limits::kMaxStopStrings) return std::nullopt;
  for (std::string& stop : *proto->mutable_stop()) {
    if (stop.empty()) return std::nullopt;
    sampling.stop.push_back(std::move(stop));
  }
  sampling.response_format = std::move(*proto->mutable_response_format());
  sampling.reasoning_effort = proto->reasoning_effort();
  if (!sampling.reasoning_effort.empty() &&
      std::ranges::count(kReasoningEfforts, sampling.reasoning_effort) == 0) {
    return std::nullopt;
  }
  if (proto->cache_key().size() > limits::kMaxModelNameBytes) return std::nullopt;
  sampling.cache_key = proto->cache_key();
  return sampling;
}

bool AreDeadlines(uint32_t soft, uint32_t hard) {
  if (soft > limits::kMaxDeadlineMs || hard > limits::kMaxDeadlineMs) return false;
  return soft == 0 || hard == 0 || hard > soft;
}

// A picture stands between two characters of the text, or at one of its ends.
std::optional<std::vector<Image>> ReadImages(types::v1::ChatMessage* proto) {
  std::vector<Image> images;
  const std::string& text = proto->content();
  for (types::v1::Image& image : *proto->mutable_images()) {
    const uint32_t at = image.position();
    if (std::ranges::count(kImageTypes, image.media_type()) == 0 || image.data().empty() ||
        at > text.size() || (text[at] & 0xC0) == 0x80 ||
        (!images.empty() && at < images.back().position)) {
      return std::nullopt;
    }
    images.push_back({image.media_type(), std::move(*image.mutable_data()), at});
  }
  return images;
}

// Only assistants call tools, and only tools have the id of a call.
std::optional<ChatMessage> ReadMessage(types::v1::ChatMessage* proto) {
  const std::string& role = proto->role();
  if (role != "system" && role != "user" && role != "assistant" && role != "tool") {
    return std::nullopt;
  }
  std::optional<std::vector<ToolCall>> calls = fields::ReadToolCalls(proto->mutable_tool_calls());
  if (!calls || (!calls->empty() && role != "assistant")) return std::nullopt;
  for (const ToolCall& call : *calls) {
    if (call.id.empty()) return std::nullopt;
  }
  if (proto->tool_call_id().empty() != (role != "tool")) return std::nullopt;
  if (proto->tool_call_id().size() > limits::kMaxToolCallIdBytes) return std::nullopt;
  std::optional<std::vector<Image>> images = ReadImages(proto);
  if (!images || (!images->empty() && role != "user" && role != "tool")) return std::nullopt;
  const std::string& phase = proto->phase();
  if (!phase.empty() && (role != "assistant" || std::ranges::count(kMessagePhases, phase) == 0)) {
    return std::nullopt;
  }
  return ChatMessage{std::move(*proto->mutable_role()),
                     std::move(*proto->mutable_content()),
                     *std::move(calls),
                     std::move(*proto->mutable_tool_call_id()),
                     proto->cache_mark(),
                     *std::move(images),
                     phase};
}

bool HasPolicy(const Tool& tool) {
  return tool.require_agreed || !tool.prose_arguments.empty() || tool.always_judged ||
         tool.guard != Guard::kNone;
}

std::optional<ToolOffer> ReadOffer(types::v1::Query* proto) {
  ToolOffer offer;
  std::set<std::string> names;
  for (auto [from, to] : {std::pair(proto->mutable_tools(), &offer.tools),
                          std::pair(proto->mutable_other_tools(), &offer.other_tools)}) {
    for (types::v1::Tool& tool : *from) {
      if (!fields::IsToolName(tool.name()) || !names.insert(tool.name()).second ||
          names.size() > limits::kMaxTools) {
        return std::nullopt;
      }
      const std::vector<std::string> prose(tool.prose_arguments().begin(),
                                           tool.prose_arguments().end());
      if (prose.size() > limits::kMaxProseArguments) return std::nullopt;
      if (!types::v1::Guard_IsValid(tool.guard())) return std::nullopt;
      to->push_back({std::move(*tool.mutable_name()), std::move(*tool.mutable_description()),
                     std::move(*tool.mutable_parameters()), tool.require_agreed(), prose,
                     tool.always_judged(), tool.strict(), static_cast<Guard>(tool.guard())});
    }
  }
  if (std::ranges::any_of(offer.other_tools, HasPolicy)) return std::nullopt;
  const int use = proto->tool_use();
  if (use < types::v1::TOOL_USE_AUTO || use > types::v1::TOOL_USE_REQUIRED) return std::nullopt;
  offer.use = static_cast<ToolUse>(use);
  offer.one_call = proto->one_tool_call();
  if (offer.tools.empty() && (offer.use != ToolUse::kAuto || offer.one_call || !names.empty())) {
    return std::nullopt;
  }
  return offer;
}

// A second pass appends one user message to a question, is judged, and can call no tool.
bool IsSecondPass(const Query& query) {
  const std::vector<ChatMessage>& messages = query.messages;
  if (messages.size() < 2 || messages.back().role != "user") return false;
  const std::string& asking = messages[messages.size() - 2].role;
  return (asking == "user" || asking == "tool") && !query.parent->winner.empty() &&
         query.candidates.empty() && !query.judges_optional &&
         (query.offer.tools.empty() || query.offer.use == ToolUse::kNone);
}

}  // namespace

std::optional<Query> DecodeQuery(std::string_view body) {
  types::v1::Query proto;
  if (!fields::Parse(body, &proto)) return std::nullopt;
  Query query;
  const std::optional<PublicKey> key = PublicKey::FromBytes(proto.client_key());
  if (!key) return std::nullopt;
  query.client_key = *key;
  const int count = proto.messages_size();
  if (count < 1 || static_cast<size_t>(count) > limits::kMaxQueryMessages) return std::nullopt;
  for (types::v1::ChatMessage& message : *proto.mutable_messages()) {
    std::optional<ChatMessage> read = ReadMessage(&message);
    if (!read) return std::nullopt;
    query.messages.push_back(*std::move(read));
  }
  const ChatMessage& last = query.messages.back();
  const bool empty = last.content.empty() && last.images.empty();
  if (last.role != "tool" && (last.role != "user" || empty)) return std::nullopt;
  std::optional<ToolOffer> offer = ReadOffer(&proto);
  if (!offer) return std::nullopt;
  query.offer = *std::move(offer);
  if (static_cast<size_t>(proto.candidates_size()) > limits::kMaxCandidates) return std::nullopt;
  for (types::v1::Answer& candidate : *proto.mutable_candidates()) {
    std::optional<Answer> read = fields::ReadAnswer(&candidate);
    if (!read || !read->model.empty() || !read->finish_reason.empty() || candidate.has_usage()) {
      return std::nullopt;
    }
    if (!read->findings.empty() || read->cut_findings > 0) return std::nullopt;
    query.candidates.push_back(*std::move(read));
  }
  std::optional<Sampling> sampling = ReadSampling(proto.mutable_sampling());
  if (!sampling) return std::nullopt;
  query.sampling = std::move(*sampling);
  if (!AreDeadlines(proto.answer_soft_ms(), proto.answer_hard_ms()) ||
      !AreDeadlines(proto.sheet_soft_ms(), proto.sheet_hard_ms())) {
    return std::nullopt;
  }
  query.answer_soft_ms = proto.answer_soft_ms();
  query.answer_hard_ms = proto.answer_hard_ms();
  query.sheet_soft_ms = proto.sheet_soft_ms();
  query.sheet_hard_ms = proto.sheet_hard_ms();
  if (proto.committee() > limits::kMaxNodes) return std::nullopt;
  query.committee = proto.committee();
  if (static_cast<size_t>(proto.members_size()) > limits::kMaxNodes) return std::nullopt;
  for (const std::string& name : proto.members()) {
    if (!query.members.empty() && name <= query.members.back()) return std::nullopt;
    query.members.push_back(name);
  }
  if (proto.nonce().size() != limits::kNonceBytes) return std::nullopt;
  query.nonce = proto.nonce();
  if (proto.expiry_unix_ms() <= 0) return std::nullopt;
  query.expiry_unix_ms = proto.expiry_unix_ms();
  query.wait_for_all = proto.wait_for_all();
  query.judges_optional = proto.judges_optional();
  if (proto.policy().size() > limits::kMaxModelNameBytes) return std::nullopt;
  query.policy = proto.policy();
  query.instruction_bytes = proto.instruction_bytes();
  query.judge_harm = proto.judge_harm();
  if (proto.has_parent()) {
    const std::optional<Digest> round = Digest::FromBytes(proto.parent().round_id());
    if (!round) return std::nullopt;
    query.parent = Parent{RoundId{*round}, proto.parent().winner(), proto.parent().shared(),
                          proto.parent().prompt_version()};
    if (!IsSecondPass(query)) return std::nullopt;
  }
  query.local = proto.local();
  query.review = proto.review();
  if (query.review && !CanBeReview(query)) return std::nullopt;
  return query;
}

}  // namespace decentd
