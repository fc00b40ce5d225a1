#include "node/api/routes/operator_routes.h"

#include <algorithm>
#include <functional>
#include <string>
#include <utility>

#include "absl/strings/str_cat.h"
#include "node/api/error_reply.h"
#include "node/questions/report/json.h"
#include "node/questions/report/proposal_json.h"
#include "node/base/json/reader.h"

namespace decentd {
namespace {

HttpReply Reply(const absl::StatusOr<Json>& result) {
  if (result.ok()) return {.body = Dump(*result) + "\n"};
  ApiError error = FromStatus(result.status());
  // These are the operator's mistakes, not temporary states of the node.
  if (absl::IsFailedPrecondition(result.status()) || absl::IsAlreadyExists(result.status())) {
    const bool exists = absl::IsAlreadyExists(result.status());
    error = {.status = 409,
             .message = error.message,
             .code = exists ? "already_exists" : "failed_precondition"};
  }
  if (absl::IsNotFound(result.status())) error.code = "not_found";
  return ErrorReply(error);
}

HttpReply Perform(const OperatorAction& action, const std::string& text) {
  const Json body = text.empty() ? Json::object() : ParseJson<Json>(text);
  if (!body.is_object()) return ErrorReply({.message = "the body must be a JSON object"});
  try {
    return Reply(action(body));
  } catch (const Json::exception& error) {  // a field is missing or has another type
    return ErrorReply({.message = error.what(), .code = "invalid_value"});
  }
}

absl::StatusOr<Json> EmptyObject(const absl::Status& status) {
  if (!status.ok()) return status;
  return Json::object();
}

absl::StatusOr<Json> ReloadJson(const absl::StatusOr<std::vector<std::string>>& settings) {
  if (!settings.ok()) return settings.status();
  return Json{{"needs_restart", *settings}};
}

template <class Value>
absl::StatusOr<Json> RosterJson(const absl::StatusOr<Value>& roster) {
  if (!roster.ok()) return roster.status();
  return ToJson(*roster);
}

absl::StatusOr<Json> OpenRoundsOfKey(const ApiAccess& access, const std::string& digest) {
  const std::optional<PublicKey> key = PublicKey::FromHex(digest);
  if (!key) return absl::InvalidArgumentError("expected the SHA-256 of an API key");
  const size_t open = std::max<uint64_t>(access.council.Status().rounds_open, 1);
  const auto rounds = access.council.ListRounds(open, std::nullopt);  // the open ones come first
  if (!rounds.ok()) return rounds.status();
  Json list = Json::array();
  for (const RoundSummary& round : *rounds) {
    if (round.state != RoundSummary::State::kRunning || round.cancelled) continue;
    if (!access.owners->Owns(*key, round.id)) continue;
    list.push_back({{"id", round.id.Hex()}, {"cancellable", round.asker == access.key->public_key()}});
  }
  return Json{{"object", "list"}, {"data", list}};
}

absl::StatusOr<Json> RecoveryStepJson(const OperatorActions& actions, const Json& body) {
  const std::string cursor = body.value("cursor", "");
  const absl::StatusOr<RecoveryStep> step =
      body.contains("folder")
          ? actions.recover_from_folder(body.at("folder").get<std::string>(), cursor)
          : actions.recover_rounds(body.at("peer").get<std::string>(), cursor);
  if (!step.ok()) return step.status();
  return Json{{"recovered", step->recovered},
              {"rejected", step->rejected},
              {"rejection", step->rejection},
              {"cursor", step->cursor}};
}

}  // namespace

Route OperatorRoute(Workers& worker, const char* method, const char* pattern, OperatorAction action) {
  const auto run = [&worker, action = std::move(action)](const Call& call) {
    const bool queued = worker.Run([exchange = call.exchange, action] {
      exchange->Reply(Perform(action, exchange->request().body));
    });
    if (!queued) call.exchange->Reply(ErrorReply(TooManyWait()));
  };
  return Route{method, pattern, Access::kOperator, /*slow=*/false, run};
}

Route OpenRoundsOfKeyRoute(const ApiAccess& access) {
  return {"GET", "/admin/keys/{digest}/rounds", Access::kOperator, /*slow=*/true,
          [&access](const Call& call) {
            call.exchange->Reply(Reply(OpenRoundsOfKey(access, call.argument)));
          }};
}

std::vector<Route> OperatorRoutes(const OperatorActions& actions, Workers& worker,
                                  Workers& recoveries) {
  const auto route = std::bind_front(&OperatorRoute, std::ref(worker));
  return {
      route("PUT", "/admin/log-level", [&actions](const Json& body) -> absl::StatusOr<Json> {
        const auto level = body.at("level").get<std::string>();
        const absl::StatusOr<std::string> before = actions.set_log_level(level);
        if (!before.ok()) return before.status();
        return Json{{"level", level}, {"previous_level", *before}};
      }),
      route("POST", "/admin/backup", [&actions](const Json& body) -> absl::StatusOr<Json> {
        const auto directory = body.at("directory").get<std::string>();
        const absl::StatusOr<uint64_t> bytes = actions.backup(directory);
        if (!bytes.ok()) return bytes.status();
        return Json{{"directory", directory}, {"bytes", *bytes}};
      }),
      route("POST", "/admin/compact", [&actions](const Json&) -> absl::StatusOr<Json> {
        const absl::StatusOr<Compaction> done = actions.compact();
        if (!done.ok()) return done.status();
        return Json{{"bytes_before", done->bytes_before},
                    {"bytes_after", done->bytes_after},
                    {"unexpired_rounds", done->unexpired_rounds},
                    {"retention_error", done->retention_error}};
      }),
      OperatorRoute(recoveries, "POST", "/admin/rounds/recover",
                    std::bind_front(&RecoveryStepJson, std::cref(actions))),
      route("POST", "/admin/roster/adopt", [&actions](const Json& body) {
        return RosterJson(actions.adopt_roster(body.at("roster").get<std::string>()));
      }),
      route("POST", "/admin/roster/retire", [&actions](const Json& body) {
        return RosterJson(
            actions.retire_roster(body.value("now", false), body.value("anyway", false)));
      }),
      route("POST", "/admin/roster/propose", [&actions](const Json& body) {
        return RosterJson(actions.propose_roster(body.at("line").get<std::string>(),
                                                 body.at("base").get<std::string>()));
      }),
      route("POST", "/admin/roster/withdraw",
            [&actions](const Json&) { return EmptyObject(actions.withdraw_proposal()); }),
      route("POST", "/admin/roster/approve", [&actions](const Json& body) {
        return RosterJson(actions.approve_roster(body.at("id").get<std::string>()));
      }),
      route("PUT", "/admin/roster/addresses", [&actions](const Json& body) {
        return EmptyObject(
            actions.set_addresses(body.at("addresses").get<std::vector<std::string>>()));
      }),
      // Not on the operator's worker, because the removal of a key must not wait for a backup.
      {"POST", "/admin/reload", Access::kOperator, /*slow=*/true,
       [&actions](const Call& call) { call.exchange->Reply(Reply(ReloadJson(actions.reload()))); }},
      {"GET", "/v1/roster/proposals", Access::kClient, /*slow=*/true, [&actions](const Call& call) {
         Json list = Json::array();
         if (actions.proposals) {
           for (const RosterProposal& one : actions.proposals()) list.push_back(ToJson(one));
         }
         call.exchange->Reply(Reply(Json{{"object", "list"}, {"data", list}}));
       }},
  };
}

}  // namespace decentd
