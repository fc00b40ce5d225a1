#include "tools/decentctl/up/own_limits.h"

#include <algorithm>
#include <utility>

#include "node/base/text/text.h"
#include "node/config/yaml_document.h"
#include "tools/decentctl/up/yaml_edit.h"

namespace decentd::up {
namespace {

struct OwnLimit {
  const char *section, *name, *old_name, *value;
};

// 64 rounds are the roster's limit for one node. The queue must hold the calls of all nodes'
// rounds, or members would abstain.
constexpr OwnLimit kOwnLimits[] = {
    {"http", "max_requests_per_minute", "requests_per_minute", "0"},
    {"http", "max_open_rounds", "rounds_in_flight", "64"},
    {"limits", "max_waiting_model_calls", "model_calls_waiting", "1024"},
};

absl::StatusOr<std::string> WithOwnLimit(const std::string& text, const std::string& file,
                                         const OwnLimit& limit) {
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  if (!document.ok()) return document.status();
  const auto found = std::ranges::find(document->keys, limit.section, &YamlValue::text);
  const YamlValue section =
      found == document->keys.end() ? YamlValue() : document->items[found - document->keys.begin()];
  if (section.keys.empty()) {
    return WithSection(text, file, limit.section,
                       Concat(limit.section, ":\n  ", limit.name, ": ", limit.value, "\n"));
  }
  const bool is_set = std::ranges::any_of(section.keys, [&](const YamlValue& key) {
    return key.text == limit.name || key.text == limit.old_name;
  });
  if (is_set) return text;
  return WithSetting(text, file, {limit.section}, limit.name, limit.value);
}

}  // namespace

absl::StatusOr<std::string> WithOwnLimits(std::string text, const std::string& file) {
  for (const OwnLimit& limit : kOwnLimits) {
    absl::StatusOr<std::string> edited = WithOwnLimit(text, file, limit);
    if (!edited.ok()) return edited;
    text = *std::move(edited);
  }
  return text;
}

}  // namespace decentd::up
