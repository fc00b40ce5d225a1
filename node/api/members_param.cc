#include "node/api/members_param.h"

#include <utility>
#include <vector>

#include "node/api/misplaced_choice.h"
#include "node/base/http/query.h"
#include "node/base/text/text.h"
#include "node/core/limits.h"

namespace decentd {
namespace {

const char* CodeOfChoiceError(absl::StatusCode code) {
  switch (code) {
    case absl::StatusCode::kNotFound:
      return "member_not_found";
    case absl::StatusCode::kFailedPrecondition:
      return "member_changed";
    case absl::StatusCode::kPermissionDenied:
      return "members_not_allowed";
    case absl::StatusCode::kUnavailable:
      return "member_unavailable";
    default:
      return "invalid_members";
  }
}

}  // namespace

Choice ReadChoice(const Param& members) {
  if (!members) return Choice::Absent();
  if (members.Peek().is_string()) return ParseChoice(members.Text());
  const std::vector<Param> items = members.Items();
  if (items.empty() || items.size() > limits::kMaxNodes) {
    members.Refuse(Concat("must have 1 to ", limits::kMaxNodes, " names; omit it to ask all"),
                   "invalid_members");
  }
  MemberList choice;
  for (const Param& item : items) {
    if (item.Peek().is_object()) {
      choice.push_back({item["name"].Name(), item["model"].String()});
    } else {
      choice.push_back({item.Name()});
    }
  }
  return Choice::Of(std::move(choice));
}

std::optional<ApiError> MisplacedChoiceError(const Json& body, std::string_view url_query) {
  std::optional<MisplacedChoice> found = FindMisplacedChoice(body);
  const char* place = "";
  for (const auto& [name, value] : QueryParameters(url_query)) {
    if (found) break;
    found = FindChoiceBeside(body, Json::object({{name, value}}));
    place = " in the URL";
  }
  if (!found) return std::nullopt;
  return ApiError{.message = Concat("'", found->path, "'", place,
                                    " has no effect, so no model was asked; write '", found->meant,
                                    body.is_null() ? "' into the signed query"
                                                   : "' at the top level of the request's body"),
                  .param = found->meant,
                  .code = "unsupported_parameter"};
}

void ApplyChoice(const Roster& roster, const OwnNodes& own, const Choice& choice, NewQuery& query) {
  absl::Status status = own.CheckNames(roster, choice);
  if (status.ok()) status = query.Choose(&roster, choice);
  if (!status.ok()) throw Refused{ChoiceError(status)};
}

ApiError ChoiceError(const absl::Status& status) {
  ApiError error = absl::IsUnavailable(status) ? ServerError(503, "", "") : ApiError{};
  error.message = MessageOf(status);
  error.param = "members";
  error.code = CodeOfChoiceError(status.code());
  if (IsOutsideLimit(status)) {
    error.status = 403;
    error.code = "member_not_permitted";
  } else if (absl::IsPermissionDenied(status)) {
    error.message +=
        ". A stored conversation keeps its receivers until 'members' names all members";
  }
  return error;
}

}  // namespace decentd
