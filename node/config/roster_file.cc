#include "node/config/roster_file.h"

#include <algorithm>
#include <array>
#include <limits>
#include <map>
#include <set>

#include "node/base/text/host_port.h"
#include "node/base/text/text.h"
#include "node/config/card.h"
#include "node/config/files.h"
#include "node/config/roster_line.h"
#include "node/config/units.h"
#include "node/config/yaml_document.h"
#include "node/config/yaml_reader.h"

namespace decentd {
namespace {

constexpr uint64_t kMaxWait = 24ull * 60 * 60 * 1000;  // one day

// Reads the nodes, and checks that their names, keys and addresses are distinct.
class NodesReader {
 public:
  explicit NodesReader(ReadReport& report) : report_(report) {}

  RosterNode Read(const YamlValue& value, size_t index) {
    RosterNode node;
    if (value.type != YamlValue::Type::kMap) {
      report_.Problem(value, "expected a node: name, key, addresses and roles");
      return node;
    }
    MapReader reader(&value, Concat("nodes[", index, "]"), report_);
    reader.String("name", node.name, Need::kRequired);
    CheckText(reader, "name", CheckNodeName(node.name));
    Distinct(reader.ValueOf("name"), "name", node.name);
    ReadKey(reader, node);
    ReadAddresses(reader, node);
    ReadRoles(reader, node);
    reader.String("owner", node.owner, Need::kOptional);
    CheckText(reader, "owner", CheckLabel(node.owner));
    reader.String("family", node.model_family, Need::kOptional);
    CheckText(reader, "family", CheckLabel(node.model_family));
    reader.Finish();
    return node;
  }

 private:
  static void CheckText(MapReader& reader, std::string_view key, const absl::Status& status) {
    const YamlValue* value = reader.ValueOf(key);
    if (!status.ok() && value != nullptr && value->type == YamlValue::Type::kScalar &&
        !value->text.empty()) {
      reader.ProblemAt(key, MessageOf(status));
    }
  }

  void ReadKey(MapReader& reader, RosterNode& node) {
    std::string hex;
    reader.String("key", hex, Need::kRequired);
    if (hex.empty()) return;
    if (const std::optional<PublicKey> key = PublicKey::FromHex(hex)) {
      node.key = *key;
      Distinct(reader.ValueOf("key"), "key", key->Hex());
    } else {
      reader.ProblemAt("key", Concat("expected a public key of 64 hexadecimal digits, found ",
                                     hex.size(), " characters"));
    }
  }

  void ReadAddresses(MapReader& reader, RosterNode& node) {
    const YamlValue* list = reader.ValueOf("addresses");
    if (list != nullptr && list->type == YamlValue::Type::kList && list->items.empty()) {
      return reader.AnyStrings("addresses", node.addresses);  // the node only dials out
    }
    reader.Strings("addresses", node.addresses, Need::kRequired);
    if (list == nullptr || node.addresses.size() != list->items.size()) return;
    for (const YamlValue& item : list->items) {
      const absl::StatusOr<HostPort> address = ParseHostPort(item.text);
      if (!address.ok()) {
        report_.Problem(item,
                        Concat(reader.PathOf("addresses"), ": ", MessageOf(address.status())));
      } else {
        Distinct(&item, "address", FormatHostPort(*address));
      }
    }
  }

  void ReadRoles(MapReader& reader, RosterNode& node) {
    std::vector<std::string> roles;
    reader.Strings("roles", roles, Need::kRequired);
    if (roles.empty()) return;
    node.worker = node.evaluator = false;
    if (roles == std::vector<std::string>{"witness"}) return;
    for (const YamlValue& item : reader.ValueOf("roles")->items) {
      bool* role = item.text == "worker"      ? &node.worker
                   : item.text == "evaluator" ? &node.evaluator
                                              : nullptr;
      if (role == nullptr) {
        report_.Problem(item, Concat(reader.PathOf("roles"),
                                     ": expected worker or evaluator, found '", item.text,
                                     "'; a node without a model has the single role witness"));
      } else if (*role) {
        report_.Problem(item, Concat(reader.PathOf("roles"), ": duplicate role ", item.text));
      } else {
        *role = true;
      }
    }
  }

  void Distinct(const YamlValue* at, std::string_view what, const std::string& text) {
    if (at == nullptr || text.empty()) return;
    const auto [earlier, fresh] = seen_.emplace(std::pair(std::string(what), text), at->line);
    if (fresh) return;
    report_.Problem(*at, Concat("duplicate ", what, " ", text, ", also in line ", earlier->second,
                                "; each node needs its own"));
  }

  ReadReport& report_;
  std::map<std::pair<std::string, std::string>, int> seen_;
};

void ReadDeadlines(MapReader& parameters, std::string_view phase, PhaseDeadlines& out) {
  MapReader reader = parameters.Map(phase, Need::kRequired);
  reader.Duration("soft", out.soft_ms, 1, kMaxWait, Need::kRequired);
  reader.Duration("hard", out.hard_ms, 1, kMaxWait, Need::kRequired);
  reader.Duration("min_soft", out.min_soft_ms, 1, kMaxWait, Need::kRequired);
  reader.Duration("min_hard", out.min_hard_ms, 1, kMaxWait, Need::kRequired);
  reader.Finish();
  if (reader.value() == nullptr || !reader.report().ok()) return;
  if (out.hard_ms <= out.soft_ms) {
    reader.ProblemAt("hard",
                     Concat("must be longer than soft (", FormatDuration(out.soft_ms), ")"));
  }
  if (out.soft_ms < out.min_soft_ms) {
    reader.ProblemAt("soft",
                     Concat("must not be below min_soft (", FormatDuration(out.min_soft_ms), ")"));
  }
  if (out.hard_ms < out.min_hard_ms) {
    reader.ProblemAt("hard",
                     Concat("must not be below min_hard (", FormatDuration(out.min_hard_ms), ")"));
  }
}

// -1 is the default of SPEC.md.
void ReadFaulty(MapReader& reader, std::string_view key, int& out) {
  std::optional<int64_t> number;
  reader.OptionalNumber(key, number, 0, limits::kMaxNodes, "default");
  if (number) out = static_cast<int>(*number);
}

RosterParameters ReadParameters(MapReader& reader, int version) {
  RosterParameters p;
  if (const auto rule = reader.Word("rule", RuleNames(), RuleName(p.rule), Need::kRequired)) {
    p.rule = *RuleFromName(*rule);
  }
  p.version = version < 3 ? 1 : version;
  RaiseVersion({}, p);  // for the rule alone: the other values are not read yet
  reader.Number("min_call_score", p.min_call_score, 1, 20, Need::kOptional);
  reader.Bool("majority", p.majority, Need::kOptional);
  reader.Strings("criteria", p.criteria, Need::kRequired);
  ReadDeadlines(reader, "answer", p.answer);
  ReadDeadlines(reader, "sheet", p.sheet);
  reader.Duration("absent_after", p.absent_after_ms, 1, kMaxWait, Need::kRequired);
  reader.Duration("patience_min", p.patience_min_ms, 1, kMaxWait, Need::kOptional);
  reader.Number("patience_factor", p.patience_factor, 0, 1'000, Need::kOptional);
  reader.Duration("hint_base", p.hint_base_ms, 1, kMaxWait, Need::kRequired);
  reader.Duration("longest_lifetime", p.longest_lifetime_ms, 1, limits::kMaxLifetimeMs,
                  Need::kRequired);
  reader.Number("rounds_per_sponsor", p.rounds_per_sponsor, 1, 1'000'000, Need::kRequired);
  ReadFaulty(reader, "faulty_workers", p.faulty_workers);
  ReadFaulty(reader, "faulty_evaluators", p.faulty_evaluators);
  reader.Bool("drop_same_owner", p.drop_same_owner, Need::kOptional);
  reader.Bool("drop_same_family", p.drop_same_family, Need::kOptional);
  reader.Finish();
  return p;
}

std::string RenderDeadlines(std::string_view name, const PhaseDeadlines& d) {
  return Concat("  ", name, ": {soft: ", FormatDuration(d.soft_ms),
                ", hard: ", FormatDuration(d.hard_ms),
                ", min_soft: ", FormatDuration(d.min_soft_ms),
                ", min_hard: ", FormatDuration(d.min_hard_ms), "}\n");
}

std::string RenderFaulty(std::string_view key, int value) {
  if (value < 0) return Concat("  # ", key, ": 1\n");
  return Concat("  ", key, ": ", value, "\n");
}

std::string RenderList(const std::vector<std::string>& items, std::string_view separator) {
  std::string text;
  for (const std::string& item : items) {
    Append(text, text.empty() ? "" : separator, YamlScalar(item));
  }
  return text;
}

absl::StatusOr<Roster> ReadRoster(const YamlValue& document, std::string_view file) {
  ReadReport report{std::string(file)};
  MapReader reader(&document, "", report);
  int version = 0;
  uint32_t epoch = 0;
  reader.Number("version", version, 1, kNewestRosterVersion, Need::kRequired);
  reader.Number("epoch", epoch, 1, std::numeric_limits<uint32_t>::max(), Need::kRequired);
  std::vector<RosterNode> nodes;
  NodesReader nodes_reader(report);
  const YamlValue* list = reader.List("nodes", "nodes", Need::kRequired);
  for (size_t i = 0; list != nullptr && i < list->items.size(); ++i) {
    nodes.push_back(nodes_reader.Read(list->items[i], i));
  }
  MapReader parameters_reader = reader.Map("parameters", Need::kRequired);
  const RosterParameters parameters = ReadParameters(parameters_reader, version);
  reader.Finish();
  if (report.ok()) {
    const std::string of_nodes = Roster::Problem(nodes, NewRosterParameters());
    const std::string problem = Roster::Problem(nodes, parameters);
    if (!of_nodes.empty()) {
      reader.ProblemAt("nodes", of_nodes);
    } else if (!problem.empty()) {
      reader.ProblemAt("parameters", problem);
    }
  }
  const absl::Status status = report.ToStatus();
  if (!status.ok()) return status;
  return Roster(epoch, std::move(nodes), parameters);
}

// Creates a missing entry.
YamlValue& EntryOf(YamlValue& map, std::string_view name) {
  const auto found = std::ranges::find(map.keys, name, &YamlValue::text);
  if (found != map.keys.end()) return map.items[found - map.keys.begin()];
  if (map.type != YamlValue::Type::kMap) map.items.clear();
  map.type = YamlValue::Type::kMap;
  map.keys.emplace_back().type = YamlValue::Type::kScalar;
  map.keys.back().text = name;
  return map.items.emplace_back();
}

}  // namespace

std::string RenderRosterNode(const RosterNode& node) {
  std::vector<std::string> roles;
  if (node.worker) roles.push_back("worker");
  if (node.evaluator) roles.push_back("evaluator");
  if (roles.empty()) roles.push_back("witness");
  std::string text = Concat("  - name: ", YamlScalar(node.name), "\n    key: \"", node.key.Hex(),
                            "\"\n    addresses: [", RenderList(node.addresses, ", "),
                            "]\n    roles: [", RenderList(roles, ", "), "]\n");
  if (!node.owner.empty()) Append(text, "    owner: ", YamlScalar(node.owner), "\n");
  if (!node.model_family.empty()) Append(text, "    family: ", YamlScalar(node.model_family), "\n");
  return text;
}

absl::StatusOr<Roster> ParseRoster(std::string_view text, std::string_view file) {
  // A line in a comment or in a member's label must not overrule the file.
  const bool lists_nodes = text.starts_with("nodes:") || ContainsAny(text, {"\nnodes:", "\"nodes\""});
  if (!lists_nodes && ContainsAny(text, {kRosterLineStart})) return ParseRosterLine(text);
  const absl::StatusOr<YamlValue> document = ParseYaml(text, file);
  return document.ok() ? ReadRoster(*document, file) : document.status();
}

absl::StatusOr<Roster> WithRules(const Roster& roster, const std::vector<std::string>& rules) {
  absl::StatusOr<YamlValue> document = ParseYaml(RenderRoster(roster), "--set");
  if (!document.ok()) return document.status();
  for (const std::string& rule : rules) {
    const size_t sign = rule.find('=');
    if (sign == rule.npos) {
      return InvalidArgument("--set: expected RULE=VALUE, found '", OneLine(rule, 80), "'");
    }
    const absl::StatusOr<YamlValue> value = ParseYaml("value: " + rule.substr(sign + 1), "--set");
    if (!value.ok()) return value.status();
    const std::string_view path = Trim(std::string_view(rule).substr(0, sign));
    YamlValue* entry = path == "version" ? &*document : &EntryOf(*document, "parameters");
    for (const std::string_view name : Split(path, '.')) entry = &EntryOf(*entry, name);
    *entry = value->items.front();
  }
  return ReadRoster(*document, "--set");
}

absl::StatusOr<Roster> MakeRoster(uint32_t epoch, std::vector<RosterNode> nodes,
                                  RosterParameters parameters) {
  const std::string problem = Roster::Problem(nodes, parameters);
  if (!problem.empty()) return absl::InvalidArgumentError(problem);
  std::map<std::string, std::string> users;
  for (const RosterNode& node : nodes) {
    for (const std::string& address : node.addresses) {
      const absl::StatusOr<HostPort> parsed = ParseHostPort(address);
      if (!parsed.ok()) return parsed.status();
      const auto [user, fresh] = users.emplace(FormatHostPort(*parsed), node.name);
      if (fresh) continue;
      return InvalidArgument("the nodes ", user->second, " and ", node.name,
                             " have the same address ", address, "; each node needs its own");
    }
  }
  if (users.empty() && nodes.size() > 1) {
    return InvalidArgument(
        "no member has an address, so the nodes cannot connect; add the card of a machine with an "
        "open port, for example from 'decentctl init --witness --name NAME --address HOST:PORT'");
  }
  return Roster(epoch, std::move(nodes), std::move(parameters));
}

absl::StatusOr<Roster> LoadRoster(const std::string& path) {
  const absl::StatusOr<std::string> text = ReadTextFile(path);
  if (!text.ok()) return text.status();
  return ParseRoster(*text, path);
}

std::string RenderRoster(const Roster& roster) {
  const RosterParameters& p = roster.parameters();
  std::string nodes;
  for (const RosterNode& node : roster.nodes()) Append(nodes, RenderRosterNode(node));
  return Concat(
      R"(# The nodes of one decentd cluster. Each node needs the same file. The cluster id is a hash
# of everything except the addresses. 'decentctl roster add' and 'remove' increment the epoch. After
# a change by hand, increment it yourself, and copy the file to each node.
version: )",
      p.version, "\nepoch: ", roster.epoch(), "\n\nnodes:\n", nodes, R"(
parameters:
  # How the winner follows from the score sheets: members_first, or geometric_median as in the paper.
  rule: )",
      RuleName(p.rule),
      p.Allows(Feature::kMajority) ? Concat("\n  # A judge approves a tool call with at least this score, of 20 points."
                          "\n  # A lower score for a text is an objection."
                          "\n  min_call_score: ",
                          p.min_call_score,
                          "\n  # Whether an honest majority suffices, so that three models withstand one."
                          "\n  majority: ",
                          p.majority ? "true" : "false")
                 : "",
      R"(
  # Evaluators score each criterion from 0 to 20 points.
  criteria:
    - )",
      RenderList(p.criteria, "\n    - "), R"(
  # A phase ends after soft if enough replies have arrived, and after hard in any case. A query can
  # request other times, but at least min_soft and min_hard. Set soft above the models' timeout.
)",
      RenderDeadlines("answer", p.answer), RenderDeadlines("sheet", p.sheet),
      R"(  # The council does not wait for a node that has been disconnected for this long.
  absent_after: )",
      FormatDuration(p.absent_after_ms), R"(
  # When enough replies have arrived, nodes wait for each missing member that has been delivering.
  # The maximum is patience_min, or patience_factor times the duration so far if this is longer.
  patience_min: )",
      FormatDuration(p.patience_min_ms), "\n  patience_factor: ", p.patience_factor, R"(
  # The first delay in a binary agreement that needs a fourth round. Use the latency of the links.
  hint_base: )",
      FormatDuration(p.hint_base_ms), R"(
  # The maximum time until a query expires.
  longest_lifetime: )",
      FormatDuration(p.longest_lifetime_ms), R"(
  # The maximum number of open rounds for each node that starts them.
  rounds_per_sponsor: )",
      p.rounds_per_sponsor, R"(
  # The number of faulty workers and evaluators to tolerate. Default: the maximum.
)",
      RenderFaulty("faulty_workers", p.faulty_workers),
      RenderFaulty("faulty_evaluators", p.faulty_evaluators),
      R"(  # Whether to ignore scores for answers of the evaluator's own owner or model family.
  drop_same_owner: )",
      p.drop_same_owner ? "true" : "false", "\n  drop_same_family: ",
      p.drop_same_family ? "true" : "false", "\n");
}

}  // namespace decentd
