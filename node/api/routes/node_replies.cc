#include "node/api/routes/node_replies.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/api/error_reply.h"
#include "node/questions/asking/stopped_role.h"
#include "node/questions/report/json.h"

namespace decentd {
namespace {

HttpReply ToReply(const Json& json, int status = 200) {
  HttpReply reply;
  reply.status = status;
  reply.body = absl::StrCat(Dump(json), "\n");
  return reply;
}

// A node of the roster. `link`: null for this node itself, and if there is no link.
Json NodeJson(const Roster& roster, NodeIndex index, const PeerInfo* link, const NodeStatus& status) {
  const RosterNode& node = roster.node(index);
  const bool self = node.name == status.name;
  Json json = ToJson(link != nullptr ? *link : PeerInfo{});
  json["object"] = "node";
  json["name"] = node.name;
  json["index"] = index.value;
  json["self"] = self;
  json["cluster_id"] = roster.cluster_id().Hex();
  json["roster_epoch"] = roster.epoch();
  json["owner"] = OrNull(node.owner);
  json["model_family"] = OrNull(node.model_family);
  json["worker"] = node.worker;
  json["evaluator"] = node.evaluator;
  json["up"] = self || (link != nullptr && link->linked) ||
               std::ranges::count(status.paths, node.name, &MemberPath::name) > 0;
  if (self) {
    json["version"] = status.version;
    json["answer_provider"] = OrNull(status.answer_provider);
    json["judge_provider"] = OrNull(status.judge_provider);
  }
  if (link == nullptr) json["state"] = self ? "self" : "unknown";
  return json;
}

Json ListJson(Json data) { return {{"object", "list"}, {"data", std::move(data)}}; }

Json PanelJson(const Roster& roster, Phase phase) {
  return {{"size", roster.panel_size(phase)},
          {"faulty", roster.panel_faulty(phase)},
          {"gate", roster.gate(phase)},
          {"minimum", roster.minimum(phase)}};
}

Json DeadlinesJson(const PhaseDeadlines& deadlines) {
  return {{"soft_ms", deadlines.soft_ms}, {"hard_ms", deadlines.hard_ms}};
}

}  // namespace

HttpReply ReadyReply(const NodeStatus& status, bool tell, const Roster* roster) {
  std::string reason;
  if (!status.voting) {
    reason = absl::StrCat("the node does not vote: ", status.not_voting_because);
  } else if (status.reachable < status.n - status.f) {
    reason = absl::StrCat("no quorum: ", status.reachable, " of ", status.n, " nodes reachable, ",
                          status.n - status.f, " needed");
  } else if (roster != nullptr) {
    reason = StoppedRoles(status, *roster);
  }
  Json json = {{"status", reason.empty() ? "ready" : "not_ready"}};
  if (!reason.empty() && tell) json["reason"] = reason;
  return ToReply(json, reason.empty() ? 200 : 503);
}

HttpReply NodesReply(const NodeStatus& status, const std::vector<PeerInfo>& peers,
                     const Roster& roster, const ClientLimits& of_caller,
                     const std::string& signed_challenge) {
  std::map<NodeIndex, const PeerInfo*> links;
  for (const PeerInfo& peer : peers) {
    if (peer.epoch == roster.epoch()) links[peer.index] = &peer;
  }
  Json data = Json::array();
  for (uint16_t i = 0; i < roster.n(); ++i) {
    const auto link = links.find(NodeIndex{i});
    data.push_back(
        NodeJson(roster, NodeIndex{i}, link == links.end() ? nullptr : link->second, status));
  }
  Json json = ListJson(std::move(data));
  json["node"] = ToJson(status);
  json["key_members"] = of_caller.members ? Json::array() : Json();
  for (const auto& [name, model] : of_caller.members.value_or(MemberList())) {
    json["key_members"].push_back({{"name", name}, {"model", model.value_or("")}});
  }
  json["signed_challenge"] = OrNull(signed_challenge);
  json["guard"] = of_caller.tool_policy.guard;
  json["guard_allows_missing_judges"] = of_caller.guard_allows_missing_judges;
  return ToReply(json);
}

HttpReply PeersReply(const std::vector<PeerInfo>& peers) {
  Json data = Json::array();
  for (const PeerInfo& peer : peers) data.push_back(ToJson(peer));
  return ToReply(ListJson(std::move(data)));
}

HttpReply EvidenceReply(Council& council) {
  const absl::StatusOr<std::vector<StoredEvidence>> evidence = council.ListEvidence();
  if (!evidence.ok()) return ErrorReply(FromStatus(evidence.status()));
  Json data = Json::array();
  for (const StoredEvidence& one : *evidence) {
    data.push_back(ToJson(one));
    data.back()["bytes"] = one.bytes.size();
  }
  return ToReply(ListJson(std::move(data)));
}

HttpReply OneEvidenceReply(Council& council, const std::string& id) {
  absl::StatusOr<std::vector<StoredEvidence>> evidence = council.ListEvidence();
  if (!evidence.ok()) return ErrorReply(FromStatus(evidence.status()));
  for (StoredEvidence& one : *evidence) {
    if (one.id != id) continue;
    return {.body = std::move(one.bytes), .content_type = "application/octet-stream"};
  }
  return ErrorReply({.status = 404,
                     .message = "no such evidence; GET /v1/evidence lists it",
                     .code = "evidence_not_found"});
}

HttpReply RosterReply(const NodeStatus& status, const Roster& roster) {
  Json nodes = Json::array();
  for (uint16_t i = 0; i < roster.n(); ++i) {
    const RosterNode& one = roster.node(NodeIndex{i});
    nodes.push_back({{"name", one.name},
                     {"index", i},
                     {"public_key", one.key.Hex()},
                     {"worker", one.worker},
                     {"evaluator", one.evaluator},
                     {"owner", OrNull(one.owner)},
                     {"model_family", OrNull(one.model_family)},
                     {"addresses", one.addresses}});
  }
  Json adopted = Json::array();
  for (const RosterStatus& one : status.rosters) adopted.push_back(ToJson(one));
  const RosterParameters& parameters = roster.parameters();
  return ToReply({{"object", "roster"},
                  {"cluster_id", roster.cluster_id().Hex()},
                  {"epoch", roster.epoch()},
                  {"n", roster.n()},
                  {"f", roster.f()},
                  {"quorum", roster.quorum()},
                  {"rule", RuleName(parameters.rule)},
                  {"majority", parameters.majority},
                  {"faulty_members", roster.faulty_members()},
                  {"max_conversation_bytes", roster.max_query_bytes()},
                  {"criteria", parameters.criteria},
                  {"answer", DeadlinesJson(parameters.answer)},
                  {"sheet", DeadlinesJson(parameters.sheet)},
                  {"panels",
                   {{"answer", PanelJson(roster, Phase::kAnswer)},
                    {"sheet", PanelJson(roster, Phase::kSheet)}}},
                  {"nodes", std::move(nodes)},
                  {"rosters", std::move(adopted)}});
}

}  // namespace decentd
