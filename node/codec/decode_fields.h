// The strict parser, and readers of the fields that Queries share with the messages of nodes.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "node/codec/peer_codec.h"
#include "node/codec/quiet_protobuf.h"

namespace decentd::fields {

// Whether all fields are known, and their number is within `fields_left`. This runs before the
// parser, which keeps unknown fields, and allocates memory for each field.
bool HasKnownFields(std::string_view bytes, const google::protobuf::Descriptor& type,
                    size_t& fields_left);

// Accepts only the encoding that SPEC.md, section 2, defines. Protobuf's parsers disagree
// about all other encodings. Text that is not UTF-8 fails to parse.
template <class Message>
bool Parse(std::string_view body, Message* message) {
  if (body.size() > limits::kMaxQueryBytes) return false;
  size_t fields_left = limits::kMaxFields;
  if (!HasKnownFields(body, *Message::descriptor(), fields_left)) return false;
  const QuietProtobuf quiet;
  return message->ParseFromArray(body.data(), static_cast<int>(body.size())) &&
         message->SerializeAsString() == body;
}

using ProtoCalls = google::protobuf::RepeatedPtrField<types::v1::ToolCall>;

Usage ReadUsage(const types::v1::Usage& proto);
bool IsToolName(std::string_view name);

// These move the texts out of `proto`.
std::optional<std::vector<ToolCall>> ReadToolCalls(ProtoCalls* proto);
std::optional<Answer> ReadAnswer(types::v1::Answer* proto);

}  // namespace decentd::fields
