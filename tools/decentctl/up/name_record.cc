#include "tools/decentctl/up/name_record.h"

#include <algorithm>

#include "node/config/files.h"
#include "node/core/check.h"
#include "node/questions/asking/model_names.h"
#include "tools/decentctl/stored/model_names.h"
#include "tools/decentctl/up/members.h"

namespace decentd::up {
namespace {

constexpr char kUnknownDigest[] = "-";

std::string SpareName(size_t number) {
  constexpr const char* kNames[] = {"erin", "frank", "grace", "heidi", "ivan", "judy"};
  return number < std::size(kNames) ? kNames[number] : Concat("member", number + 5);
}

// An address or a command can contain a secret. The council's own servers move with its ports.
std::string DigestOfSections(const Site& site, const NodeConfig& config) {
  if (!config.answer_model && !config.judge_model) return "";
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

std::string DigestOfModels(const Site& site, const NodeConfig& config) {
  NodeConfig in_both = config;
  if (RoleOfModels(config) == ModelRole::kWorker) {
    in_both.judge_model.emplace().backend = *config.answer_model;
  } else if (RoleOfModels(config) == ModelRole::kEvaluator) {
    in_both.answer_model = config.judge_model->backend;
  }
  return DigestOfSections(site, in_both);
}

NameRecord::NameRecord(std::string_view text) {
  for (const std::string_view line : Split(text, '\n')) {
    const std::vector<std::string_view> fields = Split(line, '\t');
    if (fields.size() != 3) continue;
    Add({std::string(fields[0]), std::string(fields[1]), std::string(fields[2])});
  }
}

std::string NameRecord::Text() const {
  std::string text = "# Each name of a member or a model stays with its server. Keep this file.\n";
  for (const auto& [digest, member, family] : entries_) {
    Append(text, digest, "\t", member, "\t", family, "\n");
  }
  return text;
}

void NameRecord::Add(const NamedModel& entry) {
  if (!entry.digest.empty() && std::ranges::count(entries_, entry) == 0) entries_.push_back(entry);
}

void NameRecord::Adopt(NamedModel present) {
  // The digest can be that of an edited node.yaml.
  const auto known = std::ranges::find(entries_, present.member, &NamedModel::member);
  if (known != entries_.end()) present.digest = known->digest;
  Add(present);
}

void NameRecord::Retire(const NamedModel& former) {
  if (IsLabel(former.family)) Add({former.digest, "", former.family});
  if (!former.member.empty()) Add({kUnknownDigest, former.member, ""});
}

void NameRecord::RenewDigest(const Site& site, const NodeConfig& config) {
  const std::string earlier = DigestOfSections(site, config), digest = DigestOfModels(site, config);
  for (NamedModel& entry : entries_) {
    if (entry.digest == earlier) entry.digest = digest;
  }
}

bool NameRecord::Gives(const std::string& member, const std::string& digest) const {
  return std::ranges::any_of(entries_, [&](const NamedModel& entry) {
    return entry.member == member && entry.digest == digest;
  });
}

std::set<std::string> NameRecord::NamesOfOthers(const std::string& digest) const {
  std::set<std::string> names;
  for (const NamedModel& entry : entries_) {
    if (entry.digest == digest) continue;
    names.insert(entry.member);
    names.merge(NamesOfModel(entry.family));
  }
  return names;
}

std::string NameRecord::MemberFor(const NodeToName& node, const std::set<std::string>& given,
                                  const std::vector<NodeToName>& nodes) const {
  for (const NamedModel& entry : entries_) {
    const bool is_free = !entry.member.empty() && !given.contains(entry.member);
    if (entry.digest == node.digest && is_free) return entry.member;
  }
  std::set<std::string> taken = NamesOfOthers(node.digest);
  // A witness receives no question, so it can have a former model's name.
  const bool fits = node.digest.empty() || !taken.contains(node.member);
  if (fits && !given.contains(node.member)) return node.member;
  for (const NodeToName& other : nodes) taken.insert(other.member);
  size_t number = 0;
  while (taken.contains(SpareName(number))) ++number;
  return SpareName(number);
}

std::string NameRecord::FamilyFor(const NodeToName& node) const {
  if (node.digest.empty()) return "";
  if (std::ranges::count(entries_, static_cast<const NamedModel&>(node)) > 0) return node.family;
  for (auto entry = entries_.rbegin(); entry != entries_.rend(); ++entry) {
    if (entry->digest == node.digest && entry->member == node.member) return entry->family;
  }
  if (!IsLabel(node.label)) return "";
  std::vector<std::string> families = {node.label};
  if (const size_t slash = node.label.find('/'); slash != node.label.npos && slash > 0) {
    families.push_back(Concat(node.label, "@", node.label.substr(0, slash)));
  }
  const std::set<std::string> taken = NamesOfOthers(node.digest);
  const auto is_taken = [&](const std::string& name) { return taken.contains(name); };
  for (const std::string& family : families) {
    if (IsLabel(family) && std::ranges::none_of(NamesOfModel(family), is_taken)) return family;
  }
  const std::string mark = "@" + node.digest.substr(0, kServerMarkDigits);
  return IsLabel(node.label + mark) ? node.label + mark : mark;
}

void NameRecord::Assign(std::vector<NodeToName>& nodes) {
  std::set<std::string> given;
  std::vector<NodeToName*> changed;
  for (NodeToName& node : nodes) {
    if (Gives(node.member, node.digest) && given.insert(node.member).second) {
      node.family = FamilyFor(node);
    } else {
      changed.push_back(&node);
    }
  }
  // A returning model has priority over the witness that has its name.
  std::ranges::stable_partition(changed, [](const auto* node) { return !node->digest.empty(); });
  for (NodeToName* node : changed) {
    node->member = MemberFor(*node, given, nodes);
    node->family = FamilyFor(*node);
    given.insert(node->member);
    Add(*node);
  }
  Require(given.size() == nodes.size(), "each node has a name of its own");
}

absl::StatusOr<NameRecord> LoadNameRecord(const Site& stored,
                                          const std::vector<RosterNode>& members) {
  const absl::StatusOr<std::string> text = ReadTextFile(NamesFile(stored));
  const bool migrates = absl::IsNotFound(text.status());
  if (!text.ok() && !migrates) return text.status();
  NameRecord record(text.value_or(""));
  for (size_t i = 0; i < members.size() || (migrates && Exists(stored.Config(i))); ++i) {
    const NodeConfig config = LoadNodeConfig(stored.Config(i)).value_or(LoadedNodeConfig{}).config;
    NamedModel present{DigestOfModels(stored, config), config.name};
    const bool is_member = i < members.size();
    if (is_member) {
      present = {present.digest, members[i].name, members[i].model_family};
    } else if (IsLabel(ModelLabel(config))) {
      present.family = ModelLabel(config);
    }
    std::vector<NamedModel> former;
    if (migrates) former = FormerModels(stored, i);
    for (const NamedModel& model : former) {
      if (is_member && model.family == present.family) present.digest = model.digest;
      if (!is_member && model.digest == present.digest) present.family = model.family;
    }
    if (!is_member || members[i].worker || members[i].evaluator) record.Adopt(present);
    for (const NamedModel& model : former) record.Retire(model);
    if (migrates) RetireCopies(stored, i, record);
    record.RenewDigest(stored, config);
  }
  return record;
}

}  // namespace decentd::up
