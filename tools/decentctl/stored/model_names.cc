#include "tools/decentctl/stored/model_names.h"

#include <string>
#include <string_view>

#include "node/base/text/text.h"
#include "node/config/files.h"
#include "tools/decentctl/up/members.h"

namespace decentd::up {

std::vector<NamedModel> FormerModels(const Site& site, size_t node) {
  std::vector<NamedModel> models;
  const std::string applied = ReadTextFile(site.Folder(node) / "models.applied").value_or("");
  for (const std::string_view line : Split(applied, '\n')) {
    const std::vector<std::string_view> fields = Split(line, '\t');
    if (fields.size() != 2 || fields[1].empty()) continue;
    models.push_back({.digest = std::string(fields[0]), .family = std::string(fields[1])});
  }
  return models;
}

void RetireCopies(const Site& site, size_t node, NameRecord& record) {
  const std::string path = site.Config(node);
  for (int copy = 1; Exists(Concat(path, ".", copy)); ++copy) {
    const auto old = LoadNodeConfig(Concat(path, ".", copy));
    if (!old.ok() || ModelLabel(old->config).empty()) continue;
    record.Retire({DigestOfModels(site, old->config), old->config.name, ModelLabel(old->config)});
  }
}

}  // namespace decentd::up
