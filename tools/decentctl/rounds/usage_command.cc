// decentctl usage: a node's ledger, by asking member and by API key.
#include <cmath>
#include <string>

#include "node/base/json/members.h"
#include "node/config/spending_config.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/base/online_setup.h"
#include "tools/decentctl/base/terminal_text.h"
#include "tools/decentctl/online_commands.h"
#include "tools/decentctl/rounds/since_option.h"
#include "tools/decentctl/view/members_view.h"
#include "tools/decentctl/view/text_table.h"

namespace decentd {
namespace usage_command {
namespace {

struct Options : OnlineOptions {
  int64_t since_unix_ms = 0;
};

std::string Count(const Json& json, const char* name) {
  return Concat(CountAt(json, {name}).value_or(0));
}

std::string Usd(const Json& json, const char* name) {
  const Json& usd = ValueAt(json, {name});
  if (!usd.is_number()) return "-";
  return "$" + FormatMicroUsd(std::llround(usd.get<double>() * spending::kMicroUsdPerUsd));
}

std::string Table(const Json& rows, const char* who, size_t width) {
  constexpr auto kRight = TextTable::Align::kRight;
  TextTable table({{who},
                   {"calls", kRight},
                   {"tokens", kRight},
                   {"cost", kRight},
                   {"of it estimated", kRight},
                   {"refused", kRight}});
  for (const Json& row : rows) {
    std::string name = TextAt(row, {"name"});
    if (name.empty()) name = TextAt(row, {"id"});
    if (name.empty()) name = "(none)";
    table.Add({name, Count(row, "calls"), Count(row, "tokens"), Usd(row, "cost_usd"),
               Usd(ValueAt(row, {"estimated"}), "cost_usd"), Count(row, "refused")});
  }
  return table.Folded(0, width);
}

std::string LimitInWords(const Json& limit) {
  std::vector<std::string> parts;
  if (ValueAt(limit, {"max_cost_usd_per_day"}).is_number()) {
    parts.push_back(Usd(limit, "max_cost_usd_per_day"));
  }
  if (CountAt(limit, {"max_tokens_per_day"})) {
    parts.push_back(Count(limit, "max_tokens_per_day") + " tokens");
  }
  return parts.empty() ? "none" : Join(parts, " and ");
}

std::string Text(const Json& reply, const std::string& by_model, const Screen& screen) {
  const size_t width = screen.width;
  const auto since = static_cast<int64_t>(CountAt(reply, {"since_unix_ms"}).value_or(0));
  const bool shared = ValueAt(reply, {"shared_ledger"}) == true;
  std::string text = Concat(
      "Calls of ", shared ? "your nodes'" : "this node's", " models since ",
      absl::FormatTime("%Y-%m-%d", absl::FromUnixMillis(since), absl::UTCTimeZone()), " (UTC):");
  const Json &members = ItemsAt(reply, {"members"}), &keys = ItemsAt(reply, {"keys"});
  text += members.empty() ? " none\n" : "\n" + Table(members, "asked through node", width);
  text += by_model;
  if (!keys.empty()) {
    Append(text, "\nCalls of all members for your clients:\n", Table(keys, "API key", width));
  }
  const Json& today = ValueAt(reply, {"today"});
  const std::string total = LimitInWords(ValueAt(reply, {"limits"}));
  const std::string share = LimitInWords(ValueAt(reply, {"limits_per_member"}));
  Append(text, "\nToday: ", Usd(today, "cost_usd"), " and ", Count(today, "tokens"),
         " tokens. Models without prices count as $0.\nDaily limit");
  // The sums are common, but each node compares them with its own limits.
  if (shared) Append(text, " of the node at ", TextAt(reply, {"node"}));
  Append(text, ": ", total, ".");
  for (const Json& member : ItemsAt(reply, {"limits_by_name"})) {
    Append(text, " For ", PrintableLine(TextAt(member, {"name"})), ": ",
           LimitInWords(ValueAt(member, {"limits"})), ".");
  }
  if (share != total) Append(text, " For each other member: ", share, ".");
  return text + "\n";
}

// Nodes that share a ledger have one owner, who pays all their models. The ledger names no models,
// and a member's model can change, so the stored rounds provide them.
std::string ByModel(const Json& usage, const OnlineSetup& setup, const Screen& screen) {
  if (ValueAt(usage, {"shared_ledger"}) != true) return "";
  const auto since = static_cast<int64_t>(CountAt(usage, {"since_unix_ms"}).value_or(0));
  const auto members =
      AskOneOf<Json>(setup, [&](const CouncilClient& client) { return client.GetMembers(since); });
  const std::string table = members.ok() ? ModelCostsText(members->value, screen) : "";
  return table.empty()
             ? ""
             : "\nBy model, without stopped calls, late calls and deleted rounds:\n" + table;
}

ExitCode Run(const Context& context, const Options& options, const OnlineSetup& setup) {
  auto reply = AskOneOf<Json>(
      setup, [&](const CouncilClient& client) { return client.GetUsage(options.since_unix_ms); });
  if (!reply.ok()) return FailOfCouncil(reply.status(), context);
  reply->value["node"] = reply->url;
  const Json& usage = reply->value;
  context.out << (options.json
                      ? DumpJson(usage)
                      : Text(usage, ByModel(usage, setup, context.screen), context.screen));
  return ExitCode::kOk;
}

}  // namespace
}  // namespace usage_command

void AddUsageCommand(CLI::App& app, Context& context) {
  const auto [command, options] = AddOnlineCommand<usage_command::Options>(
      app, context, "usage", "Show calls, tokens and cost by asking member and by API key",
      usage_command::Run);
  AddSinceOption(command, options->since_unix_ms, absl::UTCTimeZone());
  command->get_option("--since")->description(
      "From the day (UTC) of this time, such as 7d or 2026-12-01 (default: today)");
  AddJsonFlag(command, options->json);
  SetExamples(command, {"decentctl usage", "decentctl usage --since 7d --json"});
}

}  // namespace decentd
