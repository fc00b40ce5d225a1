#include <algorithm>
#include <utility>

#include "node/codec/peer_codec.h"
#include "node/codec/quiet_protobuf.h"

namespace decentd {
namespace {

using ProtoVote = types::v1::Vote;

template <class Message>
std::string Serialize(const Message& message) {
  const QuietProtobuf quiet;
  return message.SerializeAsString();
}

void SetDigest(const Digest& digest, std::string* out) { out->assign(digest.View()); }

bool IsKnown(const Usage& usage) {
  return usage.prompt_tokens || usage.completion_tokens || usage.cost_micro_usd || usage.elapsed_ms ||
         usage.cached_tokens || usage.discarded_prompt_tokens || usage.discarded_completion_tokens;
}

template <class Message>
void SetUsage(const Usage& usage, Message* out) {
  if (!IsKnown(usage)) return;
  types::v1::Usage* proto = out->mutable_usage();
  if (usage.prompt_tokens) proto->set_prompt_tokens(*usage.prompt_tokens);
  if (usage.completion_tokens) proto->set_completion_tokens(*usage.completion_tokens);
  if (usage.cost_micro_usd) proto->set_cost_micro_usd(*usage.cost_micro_usd);
  if (usage.elapsed_ms) proto->set_elapsed_ms(*usage.elapsed_ms);
  proto->set_cached_tokens(usage.cached_tokens);
  proto->set_discarded_prompt_tokens(usage.discarded_prompt_tokens);
  proto->set_discarded_completion_tokens(usage.discarded_completion_tokens);
}

void SetEntry(const SheetEntry& entry, types::v1::SheetEntry* out) {
  out->set_author(entry.author.value);
  for (uint32_t score : entry.scores) out->add_scores(score);
  out->set_declined(entry.declined);
  out->set_reason(entry.reason);
  out->set_partial(entry.partial);
  out->set_same_result(entry.same_result);
  out->set_claim(entry.claim);
  if (entry.overall) out->set_overall(*entry.overall);
  for (const FindingScore& score : entry.findings) {
    types::v1::FindingScore* proto = out->add_findings();
    proto->set_points(score.points);
    proto->set_claim(score.claim);
    proto->set_reason(score.reason);
    proto->set_misplaced(score.misplaced);
  }
}

types::v1::Phase ToProto(Phase phase) { return static_cast<types::v1::Phase>(phase); }

template <class Message>
void SetToolCalls(const std::vector<ToolCall>& calls, Message* out) {
  for (const ToolCall& call : calls) {
    types::v1::ToolCall* proto = out->add_tool_calls();
    proto->set_id(call.id);
    proto->set_name(call.name);
    proto->set_arguments(call.arguments);
  }
}

struct PayloadWriter {
  types::v1::Propose* out;
  void operator()(const Answer& answer) const {
    types::v1::Answer* proto = out->mutable_answer();
    proto->set_text(answer.text);
    proto->set_model(answer.model);
    proto->set_finish_reason(answer.finish_reason);
    SetUsage(answer.usage, proto);
    SetToolCalls(answer.tool_calls, proto);
    for (const MemberFinding& finding : answer.findings) {
      types::v1::Finding* one = proto->add_findings();
      one->set_severity(static_cast<uint32_t>(finding.severity));
      one->set_text(finding.text);
      one->set_file(finding.place.file);
      one->set_line(finding.place.line);
      one->set_quote(finding.place.quote);
    }
    proto->set_cut_findings(answer.cut_findings);
  }
  void operator()(const Sheet& sheet) const {
    types::v1::Sheet* proto = out->mutable_sheet();
    SetDigest(sheet.answers, proto->mutable_answers());
    for (const SheetEntry& entry : sheet.entries) SetEntry(entry, proto->add_entries());
    if (sheet.parent_winner) SetEntry(*sheet.parent_winner, proto->mutable_parent_winner());
    proto->set_scorer(sheet.scorer);
    SetUsage(sheet.usage, proto);
  }
  void operator()(const Abstain& abstain) const {
    out->mutable_abstain()->set_reason(static_cast<types::v1::AbstainReason>(abstain.reason));
    out->mutable_abstain()->set_detail(abstain.detail);
    const AbstainCause cause = IsSetupFault(abstain.cause) ? AbstainCause::kOther : abstain.cause;
    out->mutable_abstain()->set_cause(static_cast<types::v1::AbstainCause>(cause));
    SetUsage(abstain.usage, out->mutable_abstain());
    if (!abstain.cancellation) return;
    decentd::ToProto(*abstain.cancellation, out->mutable_abstain()->mutable_cancellation());
  }
};

void SetTool(const Tool& tool, types::v1::Tool* out) {
  out->set_name(tool.name);
  out->set_description(tool.description);
  out->set_parameters(tool.parameters);
  out->set_require_agreed(tool.require_agreed);
  out->set_always_judged(tool.always_judged);
  out->set_strict(tool.strict);
  out->set_guard(static_cast<types::v1::Guard>(tool.guard));
  for (const std::string& name : tool.prose_arguments) out->add_prose_arguments(name);
}

struct VoteWriter {
  ProtoVote* out;
  void Set(ProtoVote::Type type, const Slot& slot, uint32_t round, uint32_t value) const {
    out->set_type(type);
    out->set_phase(ToProto(slot.phase));
    out->set_slot(slot.author.value);
    out->set_binary_round(round);
    out->set_value(value);
  }
  void operator()(const vote::Enter& v) const { Set(ProtoVote::TYPE_ENTER, {v.phase, {}}, 0, 0); }
  void operator()(const vote::Echo& v) const {
    Set(ProtoVote::TYPE_ECHO, v.slot, 0, 0);
    SetDigest(v.digest, out->mutable_digest());
  }
  void operator()(const vote::Est& v) const { Set(ProtoVote::TYPE_EST, v.slot, v.round, v.value); }
  void operator()(const vote::Aux& v) const { Set(ProtoVote::TYPE_AUX, v.slot, v.round, v.values); }
  void operator()(const vote::Hint& v) const {
    Set(ProtoVote::TYPE_HINT, v.slot, v.round, v.value);
  }
  void operator()(const vote::Decided& v) const {
    Set(ProtoVote::TYPE_DECIDED, v.slot, 0, v.value);
  }
};

}  // namespace

std::string_view KindName(Kind kind) {
  switch (kind) {
    case Kind::kQuery:
      return "query";
    case Kind::kSponsor:
      return "sponsor";
    case Kind::kPropose:
      return "propose";
    case Kind::kVotes:
      return "votes";
    case Kind::kDecision:
      return "decision";
    case Kind::kHeartbeat:
      return "heartbeat";
  }
  return "unknown";
}

size_t MaxBodyBytes(Kind kind) {
  switch (kind) {
    case Kind::kQuery:
      return limits::kMaxQueryBytes;
    case Kind::kPropose:
      return limits::kMaxPayloadBytes;
    case Kind::kVotes:
      return limits::kMaxVotesBytes;
    case Kind::kDecision:
      return limits::kMaxDecisionBytes;
    case Kind::kSponsor:
    case Kind::kHeartbeat:
      return limits::kMaxSmallBodyBytes;
  }
  return 0;
}

std::string EncodeBody(const Query& value) {
  types::v1::Query proto;
  proto.mutable_client_key()->assign(value.client_key.View());
  for (const ChatMessage& message : value.messages) {
    types::v1::ChatMessage* m = proto.add_messages();
    m->set_role(message.role);
    m->set_content(message.content);
    SetToolCalls(message.tool_calls, m);
    m->set_tool_call_id(message.tool_call_id);
    m->set_cache_mark(message.cache_mark);
    m->set_phase(message.phase);
    for (const Image& image : message.images) {
      types::v1::Image* i = m->add_images();
      i->set_media_type(image.media_type);
      i->set_data(image.bytes);
      i->set_position(image.position);
    }
  }
  types::v1::Sampling* sampling = proto.mutable_sampling();
  const Sampling& s = value.sampling;
  if (s.max_tokens) sampling->set_max_tokens(*s.max_tokens);
  if (s.temperature) sampling->set_temperature(*s.temperature);
  if (s.top_p) sampling->set_top_p(*s.top_p);
  if (s.seed) sampling->set_seed(*s.seed);
  for (const std::string& stop : s.stop) sampling->add_stop(stop);
  sampling->set_response_format(s.response_format);
  sampling->set_reasoning_effort(s.reasoning_effort);
  sampling->set_cache_key(s.cache_key);
  proto.set_answer_soft_ms(value.answer_soft_ms);
  proto.set_answer_hard_ms(value.answer_hard_ms);
  proto.set_sheet_soft_ms(value.sheet_soft_ms);
  proto.set_sheet_hard_ms(value.sheet_hard_ms);
  proto.set_committee(value.committee);
  for (const std::string& name : value.members) proto.add_members(name);
  for (const Tool& tool : value.offer.tools) SetTool(tool, proto.add_tools());
  for (const Tool& tool : value.offer.other_tools) SetTool(tool, proto.add_other_tools());
  proto.set_tool_use(static_cast<types::v1::ToolUse>(value.offer.use));
  proto.set_one_tool_call(value.offer.one_call);
  for (const Answer& candidate : value.candidates) {
    types::v1::Answer* c = proto.add_candidates();
    c->set_text(candidate.text);
    SetToolCalls(candidate.tool_calls, c);
  }
  proto.set_review(value.review);
  proto.set_local(value.local);
  proto.set_wait_for_all(value.wait_for_all);
  proto.set_judges_optional(value.judges_optional);
  proto.set_policy(value.policy);
  proto.set_instruction_bytes(value.instruction_bytes);
  proto.set_judge_harm(value.judge_harm);
  if (value.parent) {
    SetDigest(value.parent->round.digest, proto.mutable_parent()->mutable_round_id());
    proto.mutable_parent()->set_winner(value.parent->winner);
    proto.mutable_parent()->set_shared(value.parent->shared);
    proto.mutable_parent()->set_prompt_version(value.parent->prompt_version);
  }
  proto.set_nonce(value.nonce);
  proto.set_expiry_unix_ms(value.expiry_unix_ms);
  return Serialize(proto);
}

std::string EncodeBody(const Sponsor& value) {
  types::v1::Sponsor proto;
  SetDigest(value.round.digest, proto.mutable_round_id());
  return Serialize(proto);
}

std::string EncodeBody(const Propose& value) {
  types::v1::Propose proto;
  SetDigest(value.round.digest, proto.mutable_round_id());
  proto.set_phase(ToProto(value.phase));
  std::visit(PayloadWriter{&proto}, value.payload);
  return Serialize(proto);
}

std::string EncodeBody(const Votes& value) {
  types::v1::Votes proto;
  SetDigest(value.round.digest, proto.mutable_round_id());
  proto.set_seq(value.seq);
  for (const Vote& vote : value.votes) std::visit(VoteWriter{proto.add_votes()}, vote);
  return Serialize(proto);
}

std::string EncodeBody(const Decision& value) {
  types::v1::Decision proto;
  SetDigest(value.round.digest, proto.mutable_round_id());
  proto.set_verdict(value.verdict);
  proto.set_closed_answers(static_cast<types::v1::Closed>(value.closed_answers));
  proto.set_closed_sheets(static_cast<types::v1::Closed>(value.closed_sheets));
  return Serialize(proto);
}

std::string EncodeBody(const Heartbeat& value) {
  types::v1::Heartbeat proto;
  proto.set_boot(value.boot);
  proto.set_counter(value.counter);
  return Serialize(proto);
}

void ToProto(const Envelope& envelope, types::v1::Envelope* out) {
  out->set_kind(static_cast<types::v1::Kind>(envelope.kind));
  out->set_author(envelope.author);
  out->set_body(envelope.body);
  out->set_signature(envelope.signature);
}

std::optional<Envelope> FromProto(const types::v1::Envelope& envelope) {
  return FromProto(types::v1::Envelope(envelope));
}

std::optional<Envelope> FromProto(types::v1::Envelope&& envelope) {
  const int kind = envelope.kind();
  if (kind < types::v1::KIND_QUERY || kind > types::v1::KIND_HEARTBEAT) return std::nullopt;
  return Envelope{static_cast<Kind>(kind), envelope.author(), std::move(*envelope.mutable_body()),
                  std::move(*envelope.mutable_signature())};
}

Cancellation SignCancellation(const Signer& client, const Digest& cluster_id, const RoundId& round) {
  return {client.public_key(), client.Sign(kCancelKind, cluster_id, round.digest.View())};
}

void ToProto(const Cancellation& cancellation, types::v1::Cancellation* out) {
  out->mutable_client_key()->assign(cancellation.client_key.View());
  out->set_signature(cancellation.signature);
}

std::optional<Cancellation> FromProto(const types::v1::Cancellation& cancellation) {
  const std::optional<PublicKey> key = PublicKey::FromBytes(cancellation.client_key());
  if (!key) return std::nullopt;
  return Cancellation{*key, cancellation.signature()};
}

Envelope SignQuery(const Signer& client, const Digest& cluster_id, const Query& query) {
  Envelope envelope{Kind::kQuery, kClientAuthor, EncodeBody(query), {}};
  envelope.signature = client.Sign(KindName(envelope.kind), cluster_id, envelope.body);
  return envelope;
}

}  // namespace decentd
