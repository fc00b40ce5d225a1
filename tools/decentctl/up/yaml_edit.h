// Changes a YAML text at the positions that the parser reports, so comments and the operator's
// layout remain. Pure. `file` is the text's name in errors.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"

namespace decentd::up {

// Replaces or appends a top-level section.
absl::StatusOr<std::string> WithSection(const std::string& text, const std::string& file,
                                        std::string_view name, std::string_view section);

// Replaces each value that equals a key of `replacements`.
absl::StatusOr<std::string> WithValues(const std::string& text, const std::string& file,
                                       const std::map<std::string, std::string>& replacements);

// Sets `key` in the map at `path`, or removes it without a value. The map must have other keys.
absl::StatusOr<std::string> WithSetting(const std::string& text, const std::string& file,
                                        const std::vector<std::string>& path,
                                        const std::string& key,
                                        const std::optional<std::string>& value);

// Sets `key` in a top-level section, which can be empty or missing.
absl::StatusOr<std::string> WithSettingOfSection(const std::string& text, const std::string& file,
                                                 const std::string& section, const std::string& key,
                                                 const std::string& value);

// Adds items to the list `key` of a top-level section, which must have other keys.
absl::StatusOr<std::string> WithItems(const std::string& text, const std::string& file,
                                      const std::string& section, const std::string& key,
                                      std::vector<std::string> items);

}  // namespace decentd::up
