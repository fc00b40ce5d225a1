#include "node/base/json/bounded_json.h"

#include "node/base/json/reader.h"
#include "node/core/limits.h"

namespace decentd::llm {

bool IsBounded(const std::string& text) {
  return !absl::IsOutOfRange(CheckJson(text, {.max_depth = limits::kMaxResponseFormatDepth + 1,
                                              .max_names = limits::kMaxResponseFormatProperties}));
}

nlohmann::ordered_json BoundedObject(const std::string& text) {
  if (text.empty() || !IsBounded(text)) return nullptr;
  auto object = ParseJson<nlohmann::ordered_json>(text);
  return object.is_object() ? object : nullptr;
}

}  // namespace decentd::llm
