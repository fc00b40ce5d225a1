#include "node/config/model_name.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <map>
#include <string_view>
#include <system_error>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/ascii.h"
#include "node/base/text/host_port.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/config/files.h"
#include "node/config/providers.h"
#include "node/core/roster.h"

namespace decentd {
namespace {

std::string ModelNamesFile(const NodeConfig& config) {
  return RelativeTo(config.identity_key, "model.names");
}

// A model with the host of its server. An empty field is unknown, and matches each value.
struct ServedModel {
  std::string name{}, host{};
  bool operator==(const ServedModel&) const = default;
};

// The meaning of a family.
struct MeantModels {
  ServedModel named{};  // answers, or judges on a node that does not answer
  ServedModel judge{};
  bool operator==(const MeantModels&) const = default;
};
using FamilyRecord = std::map<std::string, MeantModels>;

// NOT_FOUND without the file. A line of an earlier release has only the family and the name.
absl::StatusOr<FamilyRecord> ReadFamilyRecord(const NodeConfig& config) {
  const absl::StatusOr<std::string> text = ReadTextFile(ModelNamesFile(config));
  if (!text.ok()) return text.status();
  FamilyRecord record;
  for (const std::string_view line : Split(*text, '\n')) {
    const std::vector<std::string_view> pieces = Split(line, '\t');
    if (pieces.size() < 2) continue;
    std::vector<std::string> fields(pieces.begin(), pieces.end());
    fields.resize(5);
    record[fields[0]] = {{fields[1], fields[2]}, {fields[3], fields[4]}};
  }
  return record;
}

absl::Status WriteFamilyRecord(const NodeConfig& config, const FamilyRecord& record) {
  std::string text =
      "# Each name in the roster, with its model and host, and those of the judge.\n";
  for (const auto& [family, meant] : record) {
    const std::array fields = {family, meant.named.name, meant.named.host, meant.judge.name,
                               meant.judge.host};
    Append(text, Join(fields, "\t"), "\n");
  }
  return ReplaceFile(ModelNamesFile(config), text);
}

std::string LabelOfBackend(const ModelBackend& model) {
  if (const auto* server = std::get_if<OpenAiBackend>(&model)) {
    return server->provider.empty() ? server->model : Concat(server->provider, "/", server->model);
  }
  const auto* program = std::get_if<ExecBackend>(&model);
  if (program == nullptr) return "scripted";
  return program->agent.empty() ? program->command.front()
                                : Concat(program->agent, "/", program->model);
}

ServedModel ServedModelOf(const ModelBackend& model) {
  const std::string label = LabelOfBackend(model);
  ServedModel served{OneLine(label, label.size()), "localhost"};
  if (const auto* server = std::get_if<OpenAiBackend>(&model)) {
    const std::string host = ParseUrl(server->url).value_or(Url{}).host;
    if (!IsLoopback(host) && host != "[::1]") served.host = host;
  }
  return served;
}

MeantModels PresentModels(const NodeConfig& config) {
  MeantModels present;
  if (config.judge_model) present.judge = ServedModelOf(config.judge_model->backend);
  present.named = config.answer_model ? ServedModelOf(*config.answer_model) : present.judge;
  return present;
}

// The template of node.yaml has an example, which the operator has yet to replace.
bool IsExampleModel(const ServedModel& model) { return model.name == "default"; }

std::string WithoutDefaultTag(std::string_view name) {
  std::string lower = LowerCase(name);
  if (lower.ends_with(":latest")) lower.erase(lower.rfind(':'));
  return lower;
}

// One of the two names can omit the provider.
bool IsSameModelName(std::string_view one, std::string_view other) {
  const std::string a = "/" + WithoutDefaultTag(one), b = "/" + WithoutDefaultTag(other);
  return a.ends_with(b) || b.ends_with(a);
}

// A family such as "ollama/qwen3" can be the operator's label for "ollama/qwen3:8b", and `up` marks
// a name with "@SERVER".
bool NamesAnotherModel(std::string_view family, std::string_view model) {
  if (ProviderOfModel(family) == nullptr || ProviderOfModel(model) == nullptr) return false;
  const std::string_view unmarked = family.substr(0, family.rfind('@'));
  return !ContainsAny(LowerCase(model), {WithoutDefaultTag(unmarked.substr(family.find('/') + 1))});
}

// `up` has no cards, and renames a changed model itself.
bool HasNodeCard(const NodeConfig& config) {
  std::error_code ignored;
  return std::filesystem::exists(RelativeTo(config.identity_key, "node.card"), ignored);
}

// The operator pastes the advice into a shell.
std::string FamilyArgument(const std::string& model) {
  const bool is_plain = std::ranges::all_of(model, [](char c) {
    return absl::ascii_isalnum(c) || std::string_view("/._:@-").find(c) != std::string_view::npos;
  });
  return is_plain && IsLabel(model) && !model.starts_with('-') ? model : "NAME";
}

bool IsOtherModel(const ServedModel& meant, const ServedModel& present) {
  if (meant.name.empty() || present.name.empty()) return false;
  return !IsSameModelName(meant.name, present.name) ||
         (!meant.host.empty() && meant.host != present.host);
}

MeantModels MeaningOf(const NodeConfig& config, const FamilyRecord& record,
                      const std::string& family) {
  const std::string model = PresentModels(config).named.name;
  const auto found = record.find(family);
  MeantModels meant = found == record.end() ? MeantModels{} : found->second;
  // The operator can have proposed the name before editing node.yaml.
  if (IsSameModelName(family, model) && !IsSameModelName(family, meant.named.name)) return {};
  if (meant.named.name.empty() && HasNodeCard(config) && NamesAnotherModel(family, model)) {
    meant.named.name = family;
  }
  return meant;
}

std::string ModelInWords(const ServedModel& model) {
  return model.host.empty() ? model.name : Concat(model.name, " at ", model.host);
}

// `keeps_details`: as in RecordModelName.
absl::Status GiveModelName(const NodeConfig& config, const std::string& family,
                           bool keeps_details) {
  const ServedModel model = PresentModels(config).named;
  if (family.empty() || model.name.empty()) return absl::OkStatus();
  const absl::StatusOr<FamilyRecord> stored = ReadFamilyRecord(config);
  if (!stored.ok() && !absl::IsNotFound(stored.status())) return stored.status();
  FamilyRecord record = stored.value_or(FamilyRecord());
  if (keeps_details && IsSameModelName(record[family].named.name, model.name)) {
    return absl::OkStatus();
  }
  record[family] = {.named = {IsExampleModel(model) ? "" : model.name}};
  return WriteFamilyRecord(config, record);
}

}  // namespace

std::string ModelLabel(const NodeConfig& config) {
  if (!config.answer_model && !config.judge_model) return "";
  return LabelOfBackend(config.answer_model ? *config.answer_model : config.judge_model->backend);
}

absl::Status RecordModelName(const NodeConfig& config, const std::string& family) {
  return GiveModelName(config, family, /*keeps_details=*/true);
}

absl::Status ConfirmModelName(const NodeConfig& config, const std::string& family) {
  return GiveModelName(config, family, /*keeps_details=*/false);
}

absl::Status RecordModelsInUse(const NodeConfig& config, const std::string& family) {
  absl::StatusOr<FamilyRecord> record = ReadFamilyRecord(config);
  const MeantModels present = PresentModels(config);
  if (!record.ok() || family.empty() || present.named.name.empty() ||
      IsExampleModel(present.named) || !FindChangedModels(config, family).warning.empty()) {
    return absl::OkStatus();
  }
  MeantModels meant = MeaningOf(config, *record, family);
  if (meant.named.host.empty()) meant.named = present.named;
  if (meant.judge.host.empty()) meant.judge = present.judge;
  if (std::exchange((*record)[family], meant) == meant) return absl::OkStatus();
  return WriteFamilyRecord(config, *record);
}

ChangedModels FindChangedModels(const NodeConfig& config, const std::string& family) {
  const MeantModels present = PresentModels(config);
  if (family.empty() || present.named.name.empty()) return {};
  constexpr char kEffect[] =
      "so the node abstains from follow-ups, checks and questions to chosen members";
  const absl::StatusOr<FamilyRecord> record = ReadFamilyRecord(config);
  if (!record.ok() && !absl::IsNotFound(record.status())) {
    return {true, true, Concat(MessageOf(record.status()), ", ", kEffect)};
  }
  const MeantModels meant = MeaningOf(config, record.value_or(FamilyRecord()), family);
  const bool is_named_other = IsOtherModel(meant.named, present.named);
  if (!is_named_other && !IsOtherModel(meant.judge, present.judge)) return {};
  const std::string change =
      is_named_other
          ? Concat(ModelInWords(meant.named), ", but node.yaml has ", ModelInWords(present.named))
          : Concat("the judge ", ModelInWords(meant.judge), ", but node.yaml has ",
                   ModelInWords(present.judge));
  return {is_named_other, true,
          Concat("in the roster, ", family, " means ", change, ", ", kEffect,
                 is_named_other ? "" : " as a judge",
                 ". Unless you have proposed a new name already, run 'decentctl roster propose "
                 "--family ",
                 FamilyArgument(present.named.name),
                 "'. If the former name still fits, pass that one, and restart the node")};
}

}  // namespace decentd
