#include "node/api/openai/openai_formats.h"

#include <string>
#include <utility>
#include <vector>

#include "node/api/openai/chat_request.h"
#include "node/api/openai/responses.h"

namespace decentd {
namespace {

Json OpenAiModel(const std::string& name) {
  return {{"id", name}, {"object", "model"}, {"created", 0}, {"owned_by", "decentd"}};
}

Json OpenAiModels(const std::vector<std::string>& names) {
  Json data = Json::array();
  for (const std::string& name : names) data.push_back(OpenAiModel(name));
  return {{"object", "list"}, {"data", std::move(data)}};
}

}  // namespace

const Vendor& OpenAiVendor() {
  static constexpr Vendor kVendor{"", "", ErrorJson, OpenAiModel, OpenAiModels};
  return kVendor;
}

ClientFormat ChatCompletionsFormat() {
  return {&OpenAiVendor(), "/v1/chat/completions", ReadChatRequest};
}

ClientFormat ResponsesFormat() {
  return {&OpenAiVendor(),
          "/v1/responses",
          ReadResponsesRequest,
          {{"GET", "/v1/responses/{id}", StoredResponse}}};
}

ClientFormat CompactionFormat() {
  return {&OpenAiVendor(), "/v1/responses/compact", ReadCompactRequest};
}

}  // namespace decentd
