// The tools that a request in one of OpenAI's formats offers. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/api/offer_builder.h"
#include "node/api/openai/tool_forms.h"

namespace decentd {

// The methods throw Refused.
class ToolReader {
 public:
  enum class Api : uint8_t { kChat, kResponses };  // the second has namespaces and built-in tools

  // Reads the body's `tools`.
  ToolReader(const Param& body, Api api);

  // Tools that an item of the conversation adds or defines again. Returns their names for models.
  std::vector<std::string> AddFromItem(const Param& list);

  // Applies `tool_choice` and `parallel_tool_calls`. Without `may_call`, the models only see the
  // tools.
  ToolOffer Finish(bool may_call = true);

  const ToolForms& forms() const { return forms_; }

 private:
  std::vector<std::string> AddList(const Param& list, bool replaces);
  // Returns the function's name, or an empty text if the tool is ignored.
  std::string Add(const Param& source, const std::string& name_space, std::string_view about_group,
                  bool replaces);

  Param body_;
  Api api_;
  OfferBuilder offer_;
  ToolForms forms_;
};

}  // namespace decentd
