#include "node/api/routes/formats.h"

#include "node/api/anthropic/messages_format.h"
#include "node/api/ask/chat_run.h"
#include "node/api/ask/question.h"
#include "node/api/common_params.h"
#include "node/api/openai/openai_formats.h"
#include "node/api/routes/own_requests.h"
#include "node/questions/asking/choice.h"
#include "node/questions/asking/council_models.h"
#include "node/questions/asking/member_limit.h"
#include "node/questions/asking/policies/check.h"

namespace decentd {
namespace {

HttpReply LookUp(const ApiAccess& access, const FormatLookup& lookup, const Call& call,
                 const RequestAttempt& attempt) {
  const Roster roster = access.roster();
  const RequestContext context =
      ContextFor(access, roster, call.client, call.exchange->request(), attempt);
  const std::string& body = call.exchange->request().body;
  try {
    return {.body = Dump(lookup.reply(call.argument, body, context)) + "\n"};
  } catch (const Refused& refused) {
    return ErrorReply(refused.error, VendorOf(call.exchange->request()).error);
  }
}

bool CanAskModel(const Roster& roster, const std::optional<MemberList>& limit,
                 std::string_view model) {
  const auto [name, choice] = MeaningOfModel(roster, model);
  NewQuery query({}, Transcript::OfRequest({}));
  if (!SelectModel(roster, name, query) || !query.Choose(&roster, choice).ok()) return false;
  if (!limit) return CheckChoice(roster, query).ok();
  const uint32_t committee = query.committee;
  query.Limit(*limit);
  AskLoneMemberAsSolo(roster, query);
  if (!query.Address(&roster).ok() || !CheckChoice(roster, query).ok()) return false;
  if (query.policy == kCheckModelName) return CheckHasEnoughMembers(roster, query).ok();
  return committee <= LargestCommittee(roster.Chosen(query.asked()));
}

// All models if the path names none.
HttpReply ModelsReply(const Roster& roster, const std::optional<MemberList>& limit,
                      const Call& call) {
  const Vendor& vendor = VendorOf(call.exchange->request());
  if (call.argument.empty()) {
    std::vector<std::string> names = ModelNames(roster);
    std::erase_if(names,
                  [&](const auto& name) { return limit && !CanAskModel(roster, limit, name); });
    return {.body = Dump(vendor.models(names)) + "\n"};
  }
  if (CanAskModel(roster, limit, call.argument)) {
    return {.body = Dump(vendor.model(call.argument)) + "\n"};
  }
  return ErrorReply({.status = 404,
                     .message = "no such model; GET /v1/models lists the models",
                     .param = "model",
                     .code = "model_not_found"},
                    vendor.error);
}

}  // namespace

const std::vector<ClientFormat>& ClientFormats() {
  static const std::vector<ClientFormat> formats = {
      ChatCompletionsFormat(), ResponsesFormat(),  CompactionFormat(),
      MessagesFormat(),        JudgementsFormat(),
  };
  return formats;
}

const Vendor& VendorOf(const HttpRequest& request) {
  const Vendor* vendor = &OpenAiVendor();
  for (const ClientFormat& format : ClientFormats()) {
    if (request.path.starts_with(format.path)) return *format.vendor;
    if (request.headers.contains(format.vendor->known_header)) vendor = format.vendor;
  }
  return *vendor;
}

HttpReply UnreadReply(const HttpRequest& request, int status, const std::string& message) {
  ApiError error = TransportError(status, message);
  for (const ClientFormat& format : ClientFormats()) {
    if (status == 413 && request.path == format.path) error.message.insert(0, kPromptTooLong);
  }
  return ErrorReply(error, VendorOf(request).error);
}

std::vector<Route> FormatRoutes(const ApiAccess& access) {
  std::vector<Route> routes;
  for (const char* pattern : {"/v1/models", "/v1/models/{model}"}) {
    const auto list = [&](const Call& call) {
      call.exchange->Reply(
          ModelsReply(access.roster(), access.limits->LimitsOf(call.client).members, call));
    };
    routes.push_back({"GET", pattern, Access::kClient, /*slow=*/false, list});
  }
  for (const ClientFormat& format : ClientFormats()) {
    const auto ask = [&](const Call& call) { RunChat(access, call.client, call.exchange, format); };
    routes.push_back({"POST", format.path, Access::kAsk, /*slow=*/false, ask});
    for (const FormatLookup& lookup : format.lookups) {
      const auto find = [&](const Call& call) {
        access.pdfs->Run(call.exchange, [&access, &lookup, call](const RequestAttempt& attempt) {
          call.exchange->Reply(LookUp(access, lookup, call, attempt));
        });
      };
      routes.push_back({lookup.method, lookup.pattern, Access::kClient, /*slow=*/true, find});
    }
  }
  return routes;
}

}  // namespace decentd
