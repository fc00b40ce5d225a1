// decentctl members: each model's record over all stored rounds.
#include <string>

#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/rounds/since_option.h"
#include "tools/decentctl/view/members_view.h"

namespace decentd {
namespace {

struct MembersOptions : OnlineOptions {
  int64_t since_unix_ms = 0;
  bool details = false;
};

ExitCode ShowMembersRecord(const Context& context, const MembersOptions& options,
                           const OnlineSetup& setup) {
  using Document = nlohmann::ordered_json;
  auto reply = AskOneOf<Document>(
      setup, [&](const CouncilClient& client) { return client.GetMembers(options.since_unix_ms); });
  if (!reply.ok()) return FailOfCouncil(reply.status(), context);
  reply->value["node"] = reply->url;
  context.out << (options.json ? DumpJson(reply->value)
                               : MembersText(reply->value, options.details, context.screen,
                                             context.invocation));
  return ExitCode::kOk;
}

}  // namespace

void AddMembersCommand(CLI::App& app, Context& context) {
  const auto [command, options] = AddOnlineCommand<MembersOptions>(
      app, context, "members", "Compare the models, and name one that the others often outvote",
      ShowMembersRecord);
  AddSinceOption(command, options->since_unix_ms);
  command->add_flag("--details", options->details, "Show all columns, and what each one means");
  AddJsonFlag(command, options->json);
  SetExamples(command, {"decentctl members", "decentctl members --since 7d",
                        "decentctl members --node 127.0.0.1:8400 --json"});
}

}  // namespace decentd
