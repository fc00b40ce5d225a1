// The known providers of models, and their documented requirements (MODELS.md).
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/config/node_config.h"
#include "node/llm/model_options.h"

namespace decentd {

struct ProviderRule {
  std::vector<const char*> models;  // shell patterns
  Requirements needs;
  std::string_view source;
  std::vector<const char*> except{};
};

struct Provider {
  std::string name;
  std::string backend;  // its format
  std::string url;
  std::string url_env;                // the variable that replaces `url`
  std::string key_env;                // empty: a local server, which needs no key
  std::string example;                // of a model's name
  std::vector<ProviderRule> rules{};  // all that match apply; of several `efforts`, the last
};

const std::vector<Provider>& Providers();

// These functions return null for an unknown provider.
const Provider* ProviderNamed(std::string_view name);
const Provider* ProviderOfModel(std::string_view model);  // "anthropic/NAME"
const Provider* ProviderAt(std::string_view url);         // only hosted providers

// The address in the provider's variable, or its default. For a local server, the variable can also
// contain HOST, HOST:PORT or :PORT.
std::string ProviderUrl(const Provider& provider, const Environment& environment);

// Sets the values of the headers that name a variable. Errors contain no value.
absl::Status ResolveHeaders(std::vector<ModelHeader>& headers, const Environment& environment);

// `model`: without the provider's name.
Requirements RequirementsOf(const Provider& provider, const std::string& model);

}  // namespace decentd
