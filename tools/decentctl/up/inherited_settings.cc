#include "tools/decentctl/up/inherited_settings.h"

#include <algorithm>
#include <filesystem>
#include <map>

#include "node/base/text/text.h"
#include "node/config/key_file.h"
#include "node/stored/settings.h"
#include "tools/decentctl/up/yaml_edit.h"

namespace decentd::up {
namespace {

// The values of one section as YAML, by their present names.
using SectionEntries = std::map<std::string, std::string>;

// Each node has its own listener, and InheritApiKeys sets the keys.
constexpr const char* kNotCopiedSettings[] = {"listen",   "tls_certificate", "tls_key",
                                              "insecure", "api_keys",        "api_keys_env"};

std::string ScalarOrList(const YamlValue& value) {
  if (value.type == YamlValue::Type::kScalar)
    return value.quoted ? YamlScalar(value.text) : value.text;
  std::vector<std::string> items;
  for (const YamlValue& item : value.items) items.push_back(YamlScalar(item.text));
  return Concat("[", Join(items, ", "), "]");
}

SectionEntries EntriesOfSection(const NodeYaml& node, const std::string& name) {
  YamlValue document = ParseYaml(node.text, node.path).value();
  ReadReport report(node.path);
  TranslateNodeSettings(document, report);
  const auto found = std::ranges::find(document.keys, name, &YamlValue::text);
  if (found == document.keys.end()) return {};
  const YamlValue& section = document.items[found - document.keys.begin()];
  SectionEntries entries;
  for (size_t i = 0; i < section.keys.size(); ++i) {
    if (section.items[i].type == YamlValue::Type::kNull) continue;
    entries[section.keys[i].text] = ScalarOrList(section.items[i]);
  }
  return entries;
}

SectionEntries InheritedEntries(const NodeYaml& joining, const std::vector<NodeYaml>& staying,
                                const std::string& section) {
  SectionEntries entries;
  for (const NodeYaml& node : staying) entries.merge(EntriesOfSection(node, section));
  for (const char* name : kNotCopiedSettings) entries.erase(name);
  entries.merge(EntriesOfSection(joining, section));
  return entries;
}

// The nodes share the operator's own file, so that one edit revokes a key.
void InheritApiKeys(const NodeYaml& joining, const NodeConfig& source, SectionEntries& http) {
  http.erase("api_keys");
  http.erase("api_keys_env");
  if (!source.http.api_keys_env.empty()) {
    http["api_keys_env"] = YamlScalar(source.http.api_keys_env);
    return;
  }
  std::filesystem::path file = source.http.api_keys_file;
  if (file.empty() || file == AccessFileOf(source)) file = AccessFileOf(joining.config);
  // A relative path survives a move of the home folder.
  file = std::filesystem::absolute(file).lexically_relative(
      std::filesystem::absolute(joining.path).parent_path());
  http["api_keys"] = YamlScalar(file.string());
}

std::string RenderEntries(const std::string& section, const SectionEntries& entries) {
  std::string text = section + ":\n";
  for (const auto& [name, value] : entries) Append(text, "  ", name, ": ", value, "\n");
  return text;
}

}  // namespace

const NodeYaml* SourceOfApiKeys(const std::vector<NodeYaml>& staying) {
  const auto needs_key = [](const NodeYaml& node) { return node.config.http.needs_key(); };
  const auto found = std::ranges::find_if(staying, needs_key);
  return found == staying.end() ? nullptr : &*found;
}

absl::StatusOr<std::string> WithInheritedSettings(const NodeYaml& joining,
                                                  const std::vector<NodeYaml>& staying) {
  std::map<std::string, SectionEntries> sections = {
      {"http", InheritedEntries(joining, staying, "http")},
      {"retention", InheritedEntries(joining, staying, "retention")}};
  if (const NodeYaml* source = SourceOfApiKeys(staying)) {
    InheritApiKeys(joining, source->config, sections["http"]);
  }
  absl::StatusOr<std::string> text = joining.text;
  for (const auto& [name, entries] : sections) {
    if (!text.ok() || entries == EntriesOfSection(joining, name)) continue;
    text = WithSection(*text, joining.path, name, RenderEntries(name, entries));
    if (text.ok() && name == "http")
      text = WithSection(*text, joining.path, kMergedHttpSection, "");
  }
  return text;
}

absl::StatusOr<std::string> WithHttpOf(const NodeYaml& source, const std::string& text,
                                       const std::string& file) {
  return WithSection(text, file, "http", RenderEntries("http", EntriesOfSection(source, "http")));
}

}  // namespace decentd::up
