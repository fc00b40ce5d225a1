// The facts about a model that decide whether markup in its text counts. Pure.
#pragma once

#include <cstdint>

#include "node/llm/model_options.h"

namespace decentd::llm {

// The servers of closed models separate thoughts and calls from the text. Any markup that remains
// is the subject of the answer, or a quotation, except for a gateway's thought at the start.
enum class ModelKind : uint8_t { kOpen, kClosed, kGemini };

// The way of a closed model's text to the node. Only a gateway adds thoughts to this text.
enum class TextRoute : uint8_t {
  kGateway,  // another party's API
  kProxy,    // the maker's API at another address, which can be a gateway too
  kDirect,   // the maker's own server
};

// The model that has written a reply.
struct Writer {
  ModelKind kind = ModelKind::kOpen;
  bool tools_in_prompt = false;  // the node has asked it to write its calls as text
  TextRoute route = TextRoute::kGateway;

  bool is_closed() const { return kind != ModelKind::kOpen; }
};

// `documented`: from the table of providers.
ModelKind KindOfModel(const Requirements& documented);
TextRoute RouteOfText(const Requirements& documented);

}  // namespace decentd::llm
