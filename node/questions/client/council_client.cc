#include "node/questions/client/council_client.h"

#include <algorithm>
#include <map>

#include "absl/strings/escaping.h"
#include "absl/strings/str_cat.h"
#include "absl/time/clock.h"
#include "node/base/json/members.h"
#include "node/base/json/reader.h"
#include "node/base/text/text.h"
#include "node/base/text/url.h"
#include "node/codec/peer_codec.h"
#include "node/core/limits.h"
#include "node/council/error_codes.h"
#include "node/proof/tool_policy.h"
#include "node/questions/asking/asker_signature.h"
#include "node/questions/report/json.h"
#include "node/questions/report/proposal_json.h"

namespace decentd {
namespace {

constexpr absl::Duration kBundleTimeout = absl::Seconds(60);
constexpr size_t kPage = 100;
constexpr size_t kMaxEventBytes = 1 << 20;
constexpr char kAssuranceRequired[] = "assurance_required";
constexpr char kWithDrafts[] = "?drafts=true";

std::string PathOf(const RoundId& round, const char* rest = "") {
  return absl::StrCat("/v1/rounds/", round.Hex(), rest);
}

absl::StatusOr<std::string> BodyOf(const absl::StatusOr<HttpResponse>& response) {
  if (!response.ok()) return response.status();
  if (response->status / 100 != 2) return ErrorOf(*response);
  return response->body;
}

absl::StatusOr<Json> JsonOf(const absl::StatusOr<HttpResponse>& response) {
  const absl::StatusOr<std::string> body = BodyOf(response);
  if (!body.ok()) return body.status();
  Json json = ParseJson<Json>(*body);
  if (json.is_object()) return json;
  return absl::InternalError("the reply is not JSON; is this the address of a decentd node?");
}

template <class T>
absl::StatusOr<std::vector<T>> ListOf(const absl::StatusOr<Json>& json,
                                      absl::StatusOr<T> (*read)(const Json&) = FromJson<T>) {
  if (!json.ok()) return json.status();
  std::vector<T> list;
  for (const Json& one : json->value("data", Json::array())) {
    absl::StatusOr<T> value = read(one);
    if (!value.ok()) return value.status();
    list.push_back(*std::move(value));
  }
  return list;
}

std::string ParametersOf(const RoundFilter& filter) {
  std::string query = filter.fold ? "&fold=true" : "";
  if (filter.since_unix_ms != 0) Append(query, "&since_unix_ms=", filter.since_unix_ms);
  for (const auto& [name, text] : {std::pair{"&search=", filter.search}, {"&run=", filter.run},
                                   {"&id_prefix=", filter.id_prefix}}) {
    if (!text.empty()) Append(query, name, PercentEncoded(text, IsPlainInUrl));
  }
  return query;
}

FoldedRun FoldedRunOf(const Json& run) {
  const Json& usd = ValueAt(run, {"cost_usd"});
  const double micro_usd = usd.is_number() ? std::round(usd.get<double>() * 1e6) : 0;
  return {TextAt(run, {"id"}),
          TextAt(run, {"kind"}),
          CountAt(run, {"rounds"}).value_or(0),
          TextAt(run, {"question"}),
          static_cast<uint32_t>(CountAt(run, {"turns"}).value_or(0)),
          CountAt(Json(micro_usd), {}).value_or(0),
          ValueAt(run, {"cost_known"}) != true};
}

// Splits a stream of server-sent events into their data.
class EventReader {
 public:
  EventReader(const std::function<void(const RoundEvent&)>& on_event,
              const std::function<void(const ShownDrafts&)>& on_drafts)
      : on_event_(on_event), on_drafts_(on_drafts) {}

  void Read(std::string_view data) {
    text_.append(data);
    size_t begin = 0;
    for (size_t end; (end = text_.find('\n', begin)) != std::string::npos; begin = end + 1) {
      Line(std::string_view(text_).substr(begin, end - begin));
    }
    text_.erase(0, begin);
    if (text_.size() > kMaxEventBytes) text_.clear();
  }
  bool complete() const { return complete_; }

 private:
  void Line(std::string_view line) {
    constexpr std::string_view kData = "data: ";
    if (!line.starts_with(kData)) return;
    const Json json = ParseJson<Json>(line.substr(kData.size()));
    if (on_drafts_ && ApplyDraftEvent(json, drafts_)) return on_drafts_(drafts_);
    const absl::StatusOr<RoundEvent> event = FromJson<RoundEvent>(json);
    if (!event.ok()) return;
    complete_ = event->last();
    on_event_(*event);
  }

  const std::function<void(const RoundEvent&)>& on_event_;
  const std::function<void(const ShownDrafts&)>& on_drafts_;
  ShownDrafts drafts_;
  std::string text_;  // without a line end yet
  bool complete_ = false;
};

constexpr char kMissingNodes[] = "missing_nodes";

}  // namespace

absl::Status ErrorOf(const HttpResponse& response) {
  const Json body = ParseJson<Json>(response.body);
  std::string message = absl::StrCat("HTTP status ", response.status), name;
  if (const Json* error = body.is_object() && body.contains("error") ? &body["error"] : nullptr;
      error != nullptr && error->is_object()) {
    if (const auto found = error->find("message"); found != error->end() && found->is_string()) {
      message = found->get<std::string>();
    }
    if (const auto found = error->find("code"); found != error->end() && found->is_string()) {
      name = found->get<std::string>();
    }
  }
  const auto code = [&] {
    switch (response.status) {
      case 400:
      case 413:
        return absl::StatusCode::kInvalidArgument;
      case 401:
        return absl::StatusCode::kUnauthenticated;
      case 403:
        return absl::StatusCode::kPermissionDenied;
      case 404:
        return absl::StatusCode::kNotFound;
      case 409:
      case 410:
        return name == "already_exists" ? absl::StatusCode::kAlreadyExists
                                        : absl::StatusCode::kFailedPrecondition;
      case 429:
        return absl::StatusCode::kResourceExhausted;
      case 503:
        if (name == "node_not_voting" || name == "member_unavailable") {
          return absl::StatusCode::kFailedPrecondition;
        }
        if (name == kNoQuorum) return absl::StatusCode::kAborted;
        if (name == kNodeUnavailable) return absl::StatusCode::kResourceExhausted;
        return absl::StatusCode::kUnavailable;
      case 408:
      case 502:
      case 504:
        return absl::StatusCode::kUnavailable;
      default:
        return absl::StatusCode::kInternal;
    }
  };
  absl::Status status(code(), message);
  if (name == kAssuranceRequired || name == "member_not_permitted") {
    status.SetPayload(kAssuranceRequired, {});
  }
  if (name == kNoQuorum || name == "member_unavailable") status.SetPayload(kMissingNodes, {});
  if (name == kBudgetReserved) status.SetPayload(kBudgetReserved, {});
  return status;
}

bool WaitsForBudget(const absl::Status& status) {
  return status.GetPayload(kBudgetReserved).has_value();
}

bool MissesNodes(const absl::Status& status) {
  return status.GetPayload(kMissingNodes).has_value();
}

bool DemandsAssurance(const absl::Status& status) {
  return status.GetPayload(kAssuranceRequired).has_value();
}

CouncilClient CouncilClient::AsAsker(const Signer& asker, const RoundId& round) const {
  if (options_.api_key.empty()) return *this;
  HttpClientOptions options = options_;
  options.headers.push_back(
      Concat(kAskerSignatureHeader, ": ", SignAsAsker(asker, round, Sha256(options.api_key))));
  return {address_, std::move(options)};
}

absl::StatusOr<RoundId> CouncilClient::Submit(const Envelope& query,
                                              std::vector<std::string>* warnings,
                                              bool for_drafts,
                                              std::function<bool()> cancelled, bool waits) const {
  std::string path = absl::StrCat("/v1/queries", for_drafts ? kWithDrafts : "");
  if (waits) absl::StrAppend(&path, for_drafts ? "&" : "?", "waits=true");
  types::v1::Envelope body;
  ToProto(query, &body);
  const absl::StatusOr<Json> json = JsonOf(Perform(address_, options_,
                                                   {.method = "POST",
                                                    .path = path,
                                                    .body = body.SerializeAsString(),
                                                    .content_type = "application/octet-stream",
                                                    .cancelled = std::move(cancelled)}));
  if (!json.ok()) return json.status();
  for (const Json& warning : json->value("warnings", Json::array())) {
    const auto message = warning.find("message");
    if (warnings != nullptr && message != warning.end() && message->is_string()) {
      warnings->push_back(message->get<std::string>());
    }
  }
  const RoundId expected{Sha256(query.body)};
  if (json->value("id", "") == expected.Hex()) return expected;
  return absl::InternalError("the node returned another round than the query's");
}

absl::StatusOr<RoundSummary> CouncilClient::Cancel(const RoundId& round,
                                                   const std::string& signature) const {
  const Json body = {{"signature", OrNull(absl::BytesToHexString(signature))}};
  const absl::StatusOr<Json> json = JsonOf(Perform(
      address_, options_, {.method = "POST", .path = PathOf(round, "/cancel"), .body = Dump(body)}));
  if (!json.ok()) return json.status();
  return FromJson<RoundSummary>(*json);
}

absl::StatusOr<RoundSummary> CouncilClient::GetRound(const RoundId& round, bool holds_call) const {
  const std::string path = PathOf(round) + (holds_call ? "?hold=true" : "");
  const absl::StatusOr<Json> json = JsonOf(Perform(address_, options_, {.path = path}));
  if (!json.ok()) return json.status();
  return FromJson<RoundSummary>(*json);
}

absl::StatusOr<std::vector<RoundSummary>> CouncilClient::ListRounds(size_t limit) const {
  absl::StatusOr<FoundRounds> found = FindRounds({.limit = limit});
  if (!found.ok()) return found.status();
  return std::move(found->rounds);
}

absl::StatusOr<FoundRounds> CouncilClient::FindRounds(const RoundFilter& filter) const {
  FoundRounds found;
  for (auto after = filter.after; found.rounds.size() < filter.limit; after = found.rounds.back().id) {
    HttpCall call{.path = Concat("/v1/rounds?limit=", std::min(filter.limit - found.rounds.size(), kPage),
                                 after ? "&after=" + after->Hex() : "", ParametersOf(filter))};
    if (!filter.search.empty()) call.timeout = kBundleTimeout;
    const absl::StatusOr<Json> json = JsonOf(Perform(address_, options_, call));
    if (!json.ok()) return json.status();
    const Json& page = ItemsAt(*json, {"data"});
    for (const Json& one : page) {
      const absl::StatusOr<RoundSummary> round = FromJson<RoundSummary>(one);
      if (!round.ok()) return round.status();
      found.rounds.push_back(*round);
      if (const Json* run = MemberAt(one, {"run"})) found.runs[round->id] = FoldedRunOf(*run);
    }
    found.complete &= ValueAt(*json, {"complete"}) != false;
    if (page.empty() || ValueAt(*json, {"has_more"}) != true) break;
  }
  return found;
}

absl::StatusOr<std::string> CouncilClient::Get(const std::string& path) const {
  return BodyOf(Perform(
      address_, options_,
      {.path = path, .timeout = kBundleTimeout, .max_reply_bytes = limits::kMaxBundleBytes}));
}

absl::StatusOr<std::string> CouncilClient::GetBundle(const RoundId& round) const {
  return Get(PathOf(round, "/bundle"));
}

absl::StatusOr<std::vector<CostEstimate>> CouncilClient::GetEstimates(
    size_t question_bytes, bool only_judge, const std::vector<std::string>& members) const {
  const std::string path = absl::StrCat("/v1/estimates?question_bytes=", question_bytes,
                                        only_judge ? "&only_judge=true" : "",
                                        members.empty() ? "" : "&members=", Join(members, ","));
  const absl::StatusOr<Json> reply = JsonOf(Perform(address_, options_, {.path = path}));
  auto estimates = ListOf<CostEstimate>(reply);
  if (!estimates.ok()) return estimates;
  if (estimates->empty()) return absl::InternalError("the node returned no estimate");
  estimates->front().includes_thinking = ValueAt(*reply, {"includes_thinking"}) == true;
  for (const Json& member : ItemsAt(*reply, {"members"})) {
    const auto number = [&](const char* name) {
      const Json& value = ValueAt(member, {name});
      return value.is_number() ? std::optional(value.get<double>()) : std::nullopt;
    };
    estimates->front().members[TextAt(member, {"agent"})] = {number("total_tokens"),
                                                             number("cost_usd")};
  }
  return estimates;
}

absl::StatusOr<Json> CouncilClient::GetUsage(int64_t since_unix_ms) const {
  std::string path = "/v1/usage";
  if (since_unix_ms != 0) Append(path, "?since_unix_ms=", since_unix_ms);
  return JsonOf(Perform(address_, options_, {.path = path, .timeout = kBundleTimeout}));
}

absl::StatusOr<Json> CouncilClient::GetMembers(int64_t since_unix_ms) const {
  const std::string path = Concat("/v1/members?since_unix_ms=", since_unix_ms);
  return JsonOf(Perform(address_, options_, {.path = path, .timeout = kBundleTimeout}));
}

absl::StatusOr<NodeStatus> CouncilClient::GetStatus() const {
  const absl::StatusOr<Json> json = JsonOf(Perform(address_, options_, {.path = "/v1/nodes"}));
  if (!json.ok()) return json.status();
  return FromJson<NodeStatus>(json->value("node", Json::object()));
}

absl::StatusOr<std::pair<NodeStatus, std::string>> CouncilClient::Challenge(
    const Digest& challenge) const {
  const absl::StatusOr<Json> json =
      JsonOf(Perform(address_, options_, {.path = "/v1/nodes?challenge=" + challenge.Hex()}));
  if (!json.ok()) return json.status();
  absl::StatusOr<NodeStatus> status = FromJson<NodeStatus>(json->value("node", Json::object()));
  if (!status.ok()) return status.status();
  return std::pair(*std::move(status), TextAt(*json, {"signed_challenge"}));
}

absl::StatusOr<std::vector<PublicKey>> CouncilClient::ListKeys() const {
  absl::StatusOr<Json> json = JsonOf(Perform(address_, options_, {.path = "/v1/roster"}));
  if (!json.ok()) return json.status();
  std::vector<PublicKey> keys;
  for (Json& node : (*json)["nodes"]) {
    if (!node.is_object() || !node["public_key"].is_string()) continue;
    keys.push_back(PublicKey::FromHex(node["public_key"].get<std::string>()).value_or(PublicKey{}));
  }
  return keys;
}

absl::Status CouncilClient::AddGuard(ToolOffer& offer) const {
  absl::StatusOr<Json> json = JsonOf(Perform(address_, options_, {.path = "/v1/nodes"}));
  if (!json.ok()) return json.status();
  ToolPolicy policy;
  for (const Json& tool : (*json)["guard"]) {
    if (tool.is_string()) policy.guard.push_back(tool.get<std::string>());
  }
  const bool lenient = (*json)["guard_allows_missing_judges"] == true;
  ApplyToolPolicy(policy, offer, lenient ? Guard::kPresentJudges : Guard::kAllJudges);
  return absl::OkStatus();
}

absl::StatusOr<std::optional<MemberList>> CouncilClient::GetMembersOfKey() const {
  std::optional<MemberList> members;
  if (options_.api_key.empty()) return members;
  absl::StatusOr<Json> json = JsonOf(Perform(address_, options_, {.path = "/v1/nodes"}));
  if (!json.ok()) return json.status();
  if (!(*json)["key_members"].is_array()) return members;
  members.emplace();
  for (const Json& one : (*json)["key_members"]) {
    members->push_back({TextAt(one, {"name"}), TextAt(one, {"model"})});
  }
  return members;
}

absl::StatusOr<std::vector<PeerInfo>> CouncilClient::ListPeers() const {
  return ListOf<PeerInfo>(JsonOf(Perform(address_, options_, {.path = "/v1/peers"})));
}

absl::StatusOr<std::vector<RosterProposal>> CouncilClient::ListProposals() const {
  return ListOf(JsonOf(Perform(address_, options_, {.path = "/v1/roster/proposals"})),
                ProposalFromJson);
}

absl::StatusOr<std::vector<StoredEvidence>> CouncilClient::ListEvidence() const {
  return ListOf<StoredEvidence>(JsonOf(Perform(address_, options_, {.path = "/v1/evidence"})));
}

absl::StatusOr<std::string> CouncilClient::GetEvidence(const std::string& id) const {
  return BodyOf(Perform(address_, options_,
                        {.path = "/v1/evidence/" + id, .max_reply_bytes = limits::kMaxBundleBytes}));
}

absl::Status CouncilClient::Watch(const RoundId& round, uint64_t after_seq, absl::Time deadline,
                                  const std::function<void(const RoundEvent&)>& on_event,
                                  const std::function<bool()>& cancelled,
                                  const std::function<void(const ShownDrafts&)>& on_drafts) const {
  EventReader events(on_event, on_drafts);
  const auto response =
      Perform(address_, options_,
              {.path = PathOf(round, "/events") + (on_drafts ? kWithDrafts : ""),
               .headers = {absl::StrCat("Last-Event-ID: ", after_seq)},
               .timeout = deadline - absl::Now(),
               .on_data = [&](std::string_view data) { events.Read(data); },
               .cancelled = cancelled});
  if (!response.ok()) return response.status();
  if (response->status / 100 != 2) return ErrorOf(*response);
  // 204: the client already has the last event.
  if (events.complete() || response->status == 204) return absl::OkStatus();
  return absl::UnavailableError("the node ended the stream before the round was over");
}

bool IsUnreachable(const absl::Status& status) {
  return absl::IsUnavailable(status) || absl::IsDeadlineExceeded(status);
}

std::string JoinReasons(const std::vector<std::pair<std::string, absl::Status>>& reasons) {
  std::vector<std::string> messages;
  std::map<std::string, std::vector<std::string>> addresses;  // by message
  for (const auto& [address, status] : reasons) {
    const std::string message(status.message());
    if (!addresses.contains(message)) messages.push_back(message);
    addresses[message].push_back(address);
  }
  std::string text;
  for (const std::string& message : messages) {
    absl::StrAppend(&text, text.empty() ? "" : "; ", Join(addresses[message], ", "), ": ", message);
  }
  return text;
}

}  // namespace decentd
