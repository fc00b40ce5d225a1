// The facts about a model that decide whether markup in its text counts. Pure.
#pragma once

#include <cstdint>
#include <string_view>

namespace decentd::llm {

// The servers of closed models separate thoughts and calls from the text. Any markup that remains
// is the subject of the answer, or a quotation.
enum class ModelKind : uint8_t { kOther, kGpt, kClaude, kGemini };

// The model that has written a reply.
struct Writer {
  ModelKind kind = ModelKind::kOther;
  bool tools_in_prompt = false;  // the node has asked it to write its calls as text

  bool is_closed() const { return kind != ModelKind::kOther; }
};

// `provider`: its name in the table of providers, or empty.
ModelKind KindOfModel(std::string_view provider, std::string_view model);

}  // namespace decentd::llm
