// Translates the settings of release 31b3fe3 to the present ones. It does so at each load, and only
// in memory, because a file can be read-only, as in a ConfigMap. Thread-safe.
#pragma once

#include <string>
#include <vector>

#include "node/config/yaml_reader.h"

namespace decentd {

// Its entries become those of `http`. A program that writes them there removes this section.
inline constexpr char kMergedHttpSection[] = "gateway";

// The results of a translation that node.yaml cannot express.
struct SettingsTranslation {
  // The file restricts its clients in a way that only API keys can replace.
  bool needs_key = false;
  std::vector<std::string> warnings{};  // at least one for each old name in the file
};

// Rewrites the document of node.yaml, so that it contains only present names.
SettingsTranslation TranslateNodeSettings(YamlValue& document, ReadReport& report);

// The present name of a setting in the file of API keys. Adds a warning once for each old name.
std::string TranslateKeySetting(const std::string& name, std::vector<std::string>& warnings);

// Reads `tls` of client.yaml, and gives its scheme to each of the addresses that has none.
void TranslateClientTls(MapReader& reader, std::vector<std::string>& nodes,
                        std::vector<std::string>& warnings);

}  // namespace decentd
