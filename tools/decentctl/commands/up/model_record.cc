#include "tools/decentctl/commands/up/model_record.h"

#include "node/config/files.h"

namespace decentd::up {
namespace {

// An address or a command can contain a secret. The council's own servers move with its ports.
std::string DigestOfModels(const Site& site, const NodeConfig& config) {
  std::string text = ModelLabel(config);
  for (const ModelBackend* model : {config.answer_model ? &*config.answer_model : nullptr,
                                    config.judge_model ? &config.judge_model->backend : nullptr}) {
    text += "\n";
    if (const auto* server = std::get_if<OpenAiBackend>(model)) {
      Append(text, server->model, "@", LocalModelOf(*server, site) ? "" : server->url);
    } else if (const auto* program = std::get_if<ExecBackend>(model)) {
      Append(text, program->model, "@", Join(program->command, " "));
    }
  }
  return Sha256(text).Hex();
}

}  // namespace

NamedModels NameModels(const Site& site, size_t node, const NodeConfig& planned,
                       const std::optional<std::string>& present, std::string name) {
  const std::string path = site.Config(node), file = site.Folder(node) / "models.applied";
  std::string record = ReadTextFile(file).value_or("");  // lines of "DIGEST<tab>NAME"
  const auto line = [](const std::string& digest, const std::string& name) {
    return Concat(digest, "\t", name, "\n");
  };
  const auto has = [&](const std::string& text) { return record.find(text) != record.npos; };
  // The operator or an earlier release has chosen this name.
  if (const auto stored = LoadNodeConfig(path);
      stored.ok() && present && !has(line("", *present))) {
    Site before = site;
    before.port_base = StoredPortBase(site);
    record += line(DigestOfModels(before, stored->config), *present);
  }
  const std::string digest = DigestOfModels(site, planned);
  if (present && has(line(digest, *present))) return {*present, {file, record}};
  if (const size_t known = record.rfind(digest + "\t"); known != record.npos) {
    const size_t start = known + digest.size() + 1;
    return {record.substr(start, record.find('\n', start) - start), {file, record}};
  }
  const std::string mark = "@" + digest.substr(0, 6), label = ModelLabel(planned);
  if (!label.empty() && has(line("", name))) name = IsLabel(label + mark) ? label + mark : mark;
  return {name, {file, record + line(digest, name)}};
}

}  // namespace decentd::up
