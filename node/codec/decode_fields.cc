#include "node/codec/decode_fields.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/io/coded_stream.h>

#include <algorithm>
#include <utility>

namespace decentd::fields {
namespace {

bool IsLineWithin(const std::string& text, size_t max_bytes) {
  return text.size() <= max_bytes &&
         std::ranges::none_of(text, [](unsigned char c) { return c < ' '; });
}

bool IsFinding(const types::v1::Finding& one) {
  return one.severity() <= static_cast<uint32_t>(Severity::kCritical) && !one.text().empty() &&
         IsLineWithin(one.text(), limits::kMaxFindingBytes) &&
         IsLineWithin(one.file(), limits::kMaxFindingFileBytes) &&
         IsLineWithin(one.quote(), limits::kMaxFindingQuoteBytes) &&
         (one.line() > 0 || (one.file().empty() && one.quote().empty()));
}

}  // namespace

bool HasKnownFields(std::string_view bytes, const google::protobuf::Descriptor& type,
                    size_t& fields_left) {
  using Field = google::protobuf::FieldDescriptor;
  constexpr uint32_t kVarint = 0, kFixed64 = 1, kWithLength = 2;
  const int size = static_cast<int>(bytes.size());
  google::protobuf::io::CodedInputStream in(reinterpret_cast<const uint8_t*>(bytes.data()), size);
  while (in.CurrentPosition() < size) {
    const uint32_t tag = in.ReadTag();
    const Field* field = type.FindFieldByNumber(static_cast<int>(tag >> 3));
    if (field == nullptr || fields_left-- == 0) return false;
    const google::protobuf::Descriptor* nested = field->message_type();
    const bool with_length =
        nested != nullptr || field->is_repeated() || field->cpp_type() == Field::CPPTYPE_STRING;
    const uint32_t wire = with_length                           ? kWithLength
                          : field->type() == Field::TYPE_DOUBLE ? kFixed64
                                                                : kVarint;
    uint64_t value = 0;
    if ((tag & 7) != wire) return false;
    if (!(wire == kFixed64 ? in.ReadLittleEndian64(&value) : in.ReadVarint64(&value))) return false;
    if (!with_length) continue;
    const std::string_view content = bytes.substr(in.CurrentPosition(), value);
    if (content.size() != value || !in.Skip(static_cast<int>(value))) return false;
    if (nested != nullptr && !HasKnownFields(content, *nested, fields_left)) return false;
  }
  return true;
}

Usage ReadUsage(const types::v1::Usage& proto) {
  Usage usage;
  if (proto.has_prompt_tokens()) usage.prompt_tokens = proto.prompt_tokens();
  if (proto.has_completion_tokens()) usage.completion_tokens = proto.completion_tokens();
  if (proto.has_cost_micro_usd()) usage.cost_micro_usd = proto.cost_micro_usd();
  if (proto.has_elapsed_ms()) usage.elapsed_ms = proto.elapsed_ms();
  usage.cached_tokens = proto.cached_tokens();
  usage.discarded_prompt_tokens = proto.discarded_prompt_tokens();
  usage.discarded_completion_tokens = proto.discarded_completion_tokens();
  return usage;
}

bool IsToolName(std::string_view name) {
  return !name.empty() && name.size() <= limits::kMaxToolNameBytes &&
         std::all_of(name.begin(), name.end(), [](char c) { return c > ' ' && c <= '~'; });
}

std::optional<std::vector<ToolCall>> ReadToolCalls(ProtoCalls* proto) {
  std::vector<ToolCall> calls;
  if (static_cast<size_t>(proto->size()) > limits::kMaxToolCalls) return std::nullopt;
  for (types::v1::ToolCall& call : *proto) {
    if (!IsToolName(call.name()) || call.arguments().empty()) return std::nullopt;
    if (call.id().size() > limits::kMaxToolCallIdBytes) return std::nullopt;
    calls.push_back({std::move(*call.mutable_id()), std::move(*call.mutable_name()),
                     std::move(*call.mutable_arguments())});
  }
  return calls;
}

std::optional<Answer> ReadAnswer(types::v1::Answer* proto) {
  std::optional<std::vector<ToolCall>> calls = ReadToolCalls(proto->mutable_tool_calls());
  if (!calls) return std::nullopt;
  for (const ToolCall& call : *calls) {
    if (!call.id.empty()) return std::nullopt;
  }
  // An author with neither text nor calls abstains.
  if (proto->text().empty() && calls->empty()) return std::nullopt;
  if (proto->model().size() > limits::kMaxModelNameBytes) return std::nullopt;
  if (proto->finish_reason().size() > limits::kMaxModelNameBytes) return std::nullopt;
  if (static_cast<size_t>(proto->findings_size()) > limits::kMaxFindings) return std::nullopt;
  std::vector<MemberFinding> findings;
  for (const types::v1::Finding& one : proto->findings()) {
    if (!IsFinding(one)) return std::nullopt;
    findings.push_back(
        {static_cast<Severity>(one.severity()), one.text(), {one.file(), one.line(), one.quote()}});
  }
  return Answer{std::move(*proto->mutable_text()),
                std::move(*proto->mutable_model()),
                std::move(*proto->mutable_finish_reason()),
                ReadUsage(proto->usage()),
                *std::move(calls),
                std::move(findings),
                proto->cut_findings()};
}

}  // namespace decentd::fields
