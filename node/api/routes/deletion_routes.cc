#include "node/api/routes/deletion_routes.h"

#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "node/api/error_reply.h"
#include "node/api/round_result.h"
#include "node/api/routes/operator_routes.h"
#include "node/questions/report/deletion_json.h"

namespace decentd {
namespace {

constexpr std::string_view kStartOfResponseId = "resp_";

// A key's budget reads the cost from the proof. Without it, the forecast stays.
void CountSpending(const ApiAccess& access) { access.budgets->EnterAll().IgnoreError(); }

HttpReply ReplyToDeletion(const absl::Status& status, const Call& call, const char* object) {
  if (status.ok()) {
    return {.body = Dump({{"id", call.argument}, {"object", object}, {"deleted", true}}) + "\n"};
  }
  if (!absl::IsFailedPrecondition(status)) return ErrorReply(FromStatus(status));
  return ErrorReply({.status = 409, .message = MessageOf(status), .code = "round_open"});
}

HttpReply DeleteRound(const ApiAccess& /*access*/, const DeletionActions& actions,
                      const Call& call) {
  const std::optional<Digest> id = Digest::FromHex(call.argument);
  if (id) return ReplyToDeletion(actions.remove_signed({*id}), call, "round");
  return ErrorReply({.message = "a round's id has 64 hexadecimal digits",
                     .param = "id",
                     .code = "invalid_value"});
}

// The named round comes last, so that a repetition still finds the other passes.
absl::Status RemovePasses(const DeletionActions& actions, const RoundId& round) {
  const absl::StatusOr<std::vector<RoundId>> passes = actions.passes_of(round);
  if (!passes.ok()) return passes.status();
  absl::Status status;
  for (const RoundId& pass : *passes) {
    if (status.ok() || absl::IsNotFound(status)) status = actions.remove_signed(pass);
  }
  return status;
}

HttpReply DeleteResponse(const ApiAccess& access, const DeletionActions& actions,
                         const Call& call) {
  const std::string_view id = call.argument;
  const std::optional<Digest> digest = id.starts_with(kStartOfResponseId)
                                           ? Digest::FromHex(id.substr(kStartOfResponseId.size()))
                                           : std::nullopt;
  absl::Status status = absl::NotFoundError("");
  if (digest) {
    const std::shared_ptr<const RoundId> aliased = access.aliases->Find({*digest});
    const RoundId reply = aliased ? *aliased : RoundId{*digest};
    const bool is_approval = access.council.GetRound(ApprovedId(reply)).ok();
    status = RemovePasses(actions, is_approval ? ApprovedId(reply) : reply);
  }
  if (!absl::IsNotFound(status)) return ReplyToDeletion(status, call, "response");
  return ErrorReply({.status = 404,
                     .message = "this node has no response with this id",
                     .param = "id",
                     .code = "response_not_found"});
}

}  // namespace

std::vector<Route> DeletionRoutes(const ApiAccess& access, const DeletionActions& actions,
                                  Workers& of_clients, Workers& of_operator) {
  const auto route = [&](const char* pattern, auto* reply) {
    const auto run = [&, reply](const Call& call) {
      const bool queued = of_clients.Run([&, reply, call] {
        CountSpending(access);
        call.exchange->Reply(reply(access, actions, call));
      });
      if (!queued) call.exchange->Reply(ErrorReply(TooManyWait()));
    };
    return Route{"DELETE", pattern, Access::kDelete, /*slow=*/false, run};
  };
  const auto step = std::bind_front(&OperatorRoute, std::ref(of_operator), "POST");
  return {route("/v1/rounds/{id}", &DeleteRound), route("/v1/responses/{id}", &DeleteResponse),
          step("/admin/rounds/select",
               [&](const Json& body) -> absl::StatusOr<Json> {
                 const absl::StatusOr<Selection> selection = actions.select(WishFromJson(body));
                 if (!selection.ok()) return selection.status();
                 return ToJson(*selection);
               }),
          step("/admin/rounds/delete",
               [&](const Json& body) -> absl::StatusOr<Json> {
                 CountSpending(access);
                 const absl::Status status =
                     actions.remove(RoundsToDeleteFromJson(body.at("rounds")));
                 if (!status.ok()) return status;
                 return Json::object();
               }),
          step("/admin/rounds/purge", [&](const Json& /*body*/) -> absl::StatusOr<Json> {
            if (absl::Status status = actions.purge(); !status.ok()) return status;
            return Json::object();
          })};
}

}  // namespace decentd
