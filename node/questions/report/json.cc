#include "node/questions/report/json.h"

#include <span>
#include <type_traits>

#include "absl/strings/str_cat.h"
#include "node/proof/causes.h"
#include "node/questions/asking/council_models.h"

namespace decentd {
namespace {

template <class Enum>
struct Name {
  Enum value;
  const char* name;
};

constexpr Name<RoundSummary::State> kStates[] = {{RoundSummary::State::kRunning, "running"},
                                                 {RoundSummary::State::kDecided, "decided"},
                                                 {RoundSummary::State::kFailed, "failed"},
                                                 {RoundSummary::State::kUndecided, "undecided"}};
constexpr Name<RoundEvent::Type> kEvents[] = {
    {RoundEvent::Type::kAdmitted, "round.admitted"},
    {RoundEvent::Type::kAnswerReceived, "answer.received"},
    {RoundEvent::Type::kAnswerCertified, "answer.certified"},
    {RoundEvent::Type::kSheetReceived, "sheet.received"},
    {RoundEvent::Type::kSheetCertified, "sheet.certified"},
    {RoundEvent::Type::kPhaseStarted, "phase.started"},
    {RoundEvent::Type::kPhaseClosed, "phase.closed"},
    {RoundEvent::Type::kDecided, "round.decided"},
    {RoundEvent::Type::kCertified, "round.certified"},
    {RoundEvent::Type::kFailed, "round.failed"},
    {RoundEvent::Type::kGivenUp, "round.given_up"}};
constexpr Name<Phase> kPhases[] = {{Phase::kAnswer, "answer"}, {Phase::kSheet, "sheet"}};
constexpr Name<Closed> kClosed[] = {{Closed::kNone, "all_arrived"},
                                    {Closed::kSoft, "soft_deadline"},
                                    {Closed::kAbsent, "absence"},
                                    {Closed::kHard, "hard_deadline"}};

template <class Enum, size_t kSize>
std::string NameOf(Enum value, const Name<Enum> (&names)[kSize]) {
  for (const Name<Enum>& one : names) {
    if (one.value == value) return one.name;
  }
  return "unknown";
}

template <class T>
constexpr bool kIsRecent = std::is_same_v<T, RecentComparisons> || std::is_same_v<T, RecentAnswers>;

// FieldWriter and FieldReader have the same methods, so that one function per type lists its fields
// for both.
class FieldWriter {
 public:
  template <class T>
  void operator()(const char* name, const T& value) {
    json[name] = Write(value);
  }
  void Nested(const char* object, const char* name, const std::string& value) {
    json[object][name] = Write(value);
  }
  // Only written: follows from other fields.
  template <class T>
  void Derived(const char* name, const T& value) {
    json[name] = value;
  }
  void Time(const char* name, int64_t unix_ms) {
    json[name] = unix_ms == 0 ? Json() : Json(unix_ms);
  }
  template <class Enum, size_t kSize>
  void Named(const char* name, Enum value, const Name<Enum> (&names)[kSize]) {
    json[name] = NameOf(value, names);
  }

  Json json = Json::object();

 private:
  template <class T>
  static Json Write(const T& value) {
    if constexpr (std::is_same_v<T, std::string>) {
      return OrNull(value);
    } else if constexpr (std::is_same_v<T, NodeIndex>) {
      return value.value;
    } else if constexpr (std::is_same_v<T, AbstainCause>) {
      return OrNull(std::string(SetupFaultName(value)));
    } else if constexpr (std::is_same_v<T, RoundId> || std::is_same_v<T, Digest>) {
      return value.Hex();
    } else if constexpr (std::is_same_v<T, NodeSet>) {
      Json nodes = Json::array();
      value.ForEach([&](NodeIndex node) { nodes.push_back(node.value); });
      return nodes;
    } else if constexpr (std::is_same_v<T, std::optional<NodeIndex>>) {
      return value ? Json(value->value) : Json();
    } else if constexpr (std::is_same_v<T, std::optional<double>>) {
      return OrNull(value);
    } else if constexpr (std::is_same_v<T, std::vector<RosterStatus>> ||
                         std::is_same_v<T, std::vector<MemberPace>>) {
      Json list = Json::array();
      for (const auto& one : value) list.push_back(ToJson(one));
      return list;
    } else if constexpr (kIsRecent<T>) {
      return ToJson(value);
    } else if constexpr (std::is_same_v<T, std::vector<MemberPath>>) {
      Json list = Json::array();
      for (const auto& one : value) list.push_back({{"name", one.name}, {"through", one.through}});
      return list;
    } else if constexpr (std::is_same_v<T, std::vector<PublicKey>>) {
      Json list = Json::array();
      for (const PublicKey& key : value) list.push_back(key.Hex());
      return list;
    } else {
      return value;
    }
  }
};

// Throws nlohmann::json::exception for a value of another type.
class FieldReader {
 public:
  explicit FieldReader(const Json& json) : json_(json) {}

  template <class T>
  void operator()(const char* name, T& value) {
    if (const Json* found = Find(name)) Read(*found, value);
  }
  void Nested(const char* object, const char* name, std::string& value) {
    if (const Json* found = Find(object)) {
      FieldReader inner(*found);
      inner(name, value);
    }
  }
  template <class T>
  void Derived(const char*, const T&) {}
  void Time(const char* name, int64_t& unix_ms) { (*this)(name, unix_ms); }
  template <class Enum, size_t kSize>
  void Named(const char* name, Enum& value, const Name<Enum> (&names)[kSize]) {
    std::string text;
    (*this)(name, text);
    value = Enum{};
    for (const Name<Enum>& one : names) {
      if (text == one.name) value = one.value;
    }
  }

 private:
  const Json* Find(const char* name) const {
    const auto found = json_.find(name);
    return found == json_.end() || found->is_null() ? nullptr : &*found;
  }

  template <class T>
  static void Read(const Json& json, T& value) {
    if constexpr (std::is_same_v<T, NodeIndex>) {
      value = NodeIndex{json.get<uint16_t>()};
    } else if constexpr (std::is_same_v<T, AbstainCause>) {
      value = SetupFaultNamed(json.get<std::string>());
    } else if constexpr (std::is_same_v<T, Digest>) {
      value = Digest::FromHex(json.get<std::string>()).value_or(Digest{});
    } else if constexpr (std::is_same_v<T, RoundId>) {
      Read(json, value.digest);
    } else if constexpr (std::is_same_v<T, NodeSet>) {
      for (const Json& node : json) {
        const auto index = node.get<uint16_t>();
        if (index < limits::kMaxNodes) value.Add(NodeIndex{index});
      }
    } else if constexpr (std::is_same_v<T, std::optional<NodeIndex>>) {
      value = NodeIndex{json.get<uint16_t>()};
    } else if constexpr (std::is_same_v<T, std::optional<double>>) {
      value = json.get<double>();
    } else if constexpr (std::is_same_v<T, std::vector<RosterStatus>> ||
                         std::is_same_v<T, std::vector<MemberPace>>) {
      for (const Json& one : json) {
        auto item = FromJson<typename T::value_type>(one);
        if (item.ok()) value.push_back(*std::move(item));
      }
    } else if constexpr (kIsRecent<T>) {
      value = FromJson<T>(json).value_or(T{});
    } else if constexpr (std::is_same_v<T, std::vector<MemberPath>>) {
      for (const Json& one : json) {
        value.push_back({one.at("name").get<std::string>(),
                         one.at("through").get<std::vector<std::string>>()});
      }
    } else if constexpr (std::is_same_v<T, std::vector<PublicKey>>) {
      for (const Json& key : json) {
        value.push_back(PublicKey::FromHex(key.get<std::string>()).value_or(PublicKey{}));
      }
    } else {
      value = json.get<T>();
    }
  }

  const Json& json_;
};

template <class Io>
void Fields(Io& io, RoundSummary& round) {
  io("id", round.id);
  io.Derived("object", "round");
  io.Named("status", round.state, kStates);
  io.Time("started_unix_ms", round.started_unix_ms);
  io.Time("finished_unix_ms", round.finished_unix_ms);
  io("question", round.question);
  io("sponsor", round.sponsor);
  io("outcome", round.outcome);
  io("ending", round.ending);
  io("winner_index", round.winner);
  io.Nested("confidence", "level", round.confidence);
  io("answers", round.answers);
  io("sheets", round.sheets);
  io("workers", round.workers);
  io("evaluators", round.evaluators);
  io("waiting_for", round.waiting_for);
  io("local", round.local);
  io("cancelled", round.cancelled);
  io("queued", round.queued);
  io("disputed", round.disputed);
  io("expired", round.expired);
  io.Nested("obstacle", "code", round.obstacle.code);
  io.Nested("obstacle", "message", round.obstacle.message);
  io("bundle_bytes", round.bundle_bytes);
  io("cluster_id", round.cluster_id);
  io("roster_epoch", round.epoch);
}

template <class Io>
void Fields(Io& io, RoundEvent& event) {
  io("seq", event.seq);
  io("unix_ms", event.unix_ms);
  io.Named("type", event.type, kEvents);
  io("node", event.node);
  const bool closed = event.type == RoundEvent::Type::kPhaseClosed;
  if (closed || event.type == RoundEvent::Type::kPhaseStarted) {
    io.Named("phase", event.phase, kPhases);
  }
  if (closed) io.Named("closed", event.closed, kClosed);
  io("abstained", event.abstained);
  io("detail", event.detail);
}

template <class Io>
void Fields(Io& io, RosterStatus& roster) {
  io("cluster_id", roster.cluster_id);
  io("epoch", roster.epoch);
  io("version", roster.version);
  io("state", roster.state);
  io("since_unix_ms", roster.since_unix_ms);
  io("n", roster.n);
  io("quorum", roster.quorum);
  io.Derived("needed", roster.n - limits::Faulty(roster.n));
  io("reached", roster.reached);
  io("missing", roster.missing);
  io("rounds_open", roster.rounds_open);
}

template <class Io>
void Fields(Io& io, RecentComparisons& recent) {
  io("compared", recent.compared);
  io("outvoted", recent.outvoted);
  io("named", recent.named);
  io("latest_round", recent.latest_round);
}

template <class Io>
void Fields(Io& io, RecentAnswers& recent) {
  io("answers", recent.answers);
  io("withheld", recent.withheld);
  io("mostly_withheld", recent.mostly_withheld);
}

template <class Io>
void Fields(Io& io, MemberPace& member) {
  io("name", member.name);
  io("answer_ms", member.answer_ms);
  io("sheet_ms", member.sheet_ms);
  io("missed_answers", member.missed_answers);
  io("missed_sheets", member.missed_sheets);
  io("patience_ms", member.patience_ms);
  io("not_voting_because", member.not_voting_because);
  io("answer_error", member.answer_error);
  io("judge_error", member.judge_error);
  io("answer_cause", member.answer_cause);
  io("judge_cause", member.judge_cause);
  io("over_budget", member.over_budget);
  io("budget_notice", member.budget_notice);
  io("recent", member.recent);
}

template <class Io>
void Fields(Io& io, NodeStatus& status) {
  io("name", status.name);
  io("index", status.index);
  io("version", status.version);
  io("answer_provider", status.answer_provider);
  io("judge_provider", status.judge_provider);
  io("shared", status.shared);
  io("own_peers", status.own_peers);
  io("cluster_id", status.cluster_id);
  io("roster_epoch", status.epoch);
  io("n", status.n);
  io("f", status.f);
  io("quorum", status.quorum);
  io.Derived("needed", status.n - status.f);
  io("reachable", status.reachable);
  io("voting", status.voting);
  io("not_voting_because", status.not_voting_because);
  io("clock_offset_ms", status.clock_offset_ms);
  io("rounds_open", status.rounds_open);
  io.Time("oldest_open_unix_ms", status.oldest_open_unix_ms);
  io("waiting_for", status.waiting_for);
  io("rounds_stored", status.rounds_stored);
  io("store_bytes", status.store_bytes);
  io("signatures_verified", status.signatures_verified);
  io("synced_writes", status.synced_writes);
  io("bytes_written", status.bytes_written);
  io("evidence", status.evidence);
  io("started_unix_ms", status.started_unix_ms);
  io("rosters", status.rosters);
  io("members", status.members);
  io("paths", status.paths);
  io("hubs", status.hubs);
  io("recent", status.recent);
}

template <class Io>
void Fields(Io& io, PeerInfo& peer) {
  io("name", peer.name);
  io("index", peer.index);
  io("roster_epoch", peer.epoch);
  io("linked", peer.linked);
  io("state", peer.state);
  io("detail", peer.detail);
  io("address", peer.address);
  io("version", peer.version);
  io("answer_provider", peer.answer_provider);
  io("judge_provider", peer.judge_provider);
  io("round_trip_ms", peer.round_trip_ms);
  io("clock_offset_ms", peer.clock_offset_ms);
  io.Time("last_seen_unix_ms", peer.last_seen_unix_ms);
  io("bytes_sent", peer.bytes_sent);
  io("bytes_received", peer.bytes_received);
  io("frames_sent", peer.frames_sent);
  io("frames_received", peer.frames_received);
  io("frames_dropped", peer.frames_dropped);
  io("losses", peer.losses);
  io("faults", peer.faults);
  io("reported_epoch", peer.reported_epoch);
  io("reports_unknown_key", peer.reports_unknown_key);
}

template <class Io>
void Fields(Io& io, StoredEvidence& evidence) {
  io("id", evidence.id);
  io.Derived("object", "evidence");
  io("author_index", evidence.author);
  io("kind", evidence.kind);
  io("round_id", evidence.round);
  io("unix_ms", evidence.unix_ms);
  if constexpr (std::is_same_v<Io, FieldReader>) io("bytes", evidence.listed_size);
}

template <class Io>
void Fields(Io& io, CostEstimate& estimate) {
  io.Derived("model", ModelNameOf(estimate.committee));
  io("committee", estimate.committee);
  io("total_tokens", estimate.cost.total_tokens);
  io("cost_usd", estimate.cost.usd);
}

template <class T>
Json Written(T value) {  // a copy, because Fields serves both directions
  FieldWriter writer;
  Fields(writer, value);
  return std::move(writer.json);
}

}  // namespace

Json ToJson(const RoundSummary& round) { return Written(round); }
Json ToJson(const NodeStatus& status) { return Written(status); }
Json ToJson(const RosterStatus& roster) { return Written(roster); }
Json ToJson(const MemberPace& member) { return Written(member); }
Json ToJson(const RecentComparisons& recent) { return Written(recent); }
Json ToJson(const RecentAnswers& recent) { return Written(recent); }
Json ToJson(const PeerInfo& peer) { return Written(peer); }
Json ToJson(const CostEstimate& estimate) { return Written(estimate); }
Json ToJson(const StoredEvidence& evidence) {
  return Written(StoredEvidence{evidence.id, evidence.author, evidence.kind, evidence.round,
                                evidence.unix_ms, ""});
}

Json ToJson(const RoundEvent& event) {
  Json json = Written(event);
  for (auto field = json.begin(); field != json.end();) {
    field = field->is_null() || *field == false ? json.erase(field) : std::next(field);
  }
  return json;
}

template <class T>
absl::StatusOr<T> FromJson(const Json& json) {
  T value;
  FieldReader reader(json);
  try {
    Fields(reader, value);
  } catch (const Json::exception& error) {
    return absl::InternalError(
        absl::StrCat("the node's reply differs from docs/reference/API.md: ", error.what()));
  }
  return value;
}

template absl::StatusOr<RoundSummary> FromJson(const Json& json);
template absl::StatusOr<RoundEvent> FromJson(const Json& json);
template absl::StatusOr<NodeStatus> FromJson(const Json& json);
template absl::StatusOr<RosterStatus> FromJson(const Json& json);
template absl::StatusOr<RecentComparisons> FromJson(const Json& json);
template absl::StatusOr<RecentAnswers> FromJson(const Json& json);
template absl::StatusOr<PeerInfo> FromJson(const Json& json);
template absl::StatusOr<CostEstimate> FromJson(const Json& json);
template absl::StatusOr<StoredEvidence> FromJson(const Json& json);

std::string EventName(RoundEvent::Type type) { return NameOf(type, kEvents); }
std::string StateName(RoundSummary::State state) { return NameOf(state, kStates); }
std::string ClosedName(Closed closed) { return NameOf(closed, kClosed); }

}  // namespace decentd
