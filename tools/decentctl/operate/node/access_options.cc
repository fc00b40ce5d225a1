#include "tools/decentctl/operate/node/access_options.h"

#include <string>
#include <vector>

#include "absl/strings/str_replace.h"
#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "node/config/key_limits.h"
#include "node/config/units.h"

namespace decentd {
namespace {

// The value for the file, or an empty text for "never". Throws CLI::ValidationError.
std::string ExpiryOfOption(const std::string& text) {
  if (text == "never") return "";
  const int64_t now = absl::ToUnixMillis(absl::Now());
  std::optional<int64_t> time = ParseExpiry(text);
  if (const auto duration = ParseDuration(text); duration.ok()) {
    time = absl::ToUnixMillis(absl::FromUnixMillis(now) + absl::Milliseconds(*duration));
  }
  if (time && *time > now && ParseExpiry(FormatExpiry(*time))) return FormatExpiry(*time);
  throw CLI::ValidationError("--expires",
                             "expected a duration such as 30d, a future YYYY-MM-DD, or never");
}

}  // namespace

void AddKeySettingOptions(CLI::App* command, KeySettings& settings) {
  command
      ->add_option_function<std::string>(
          "--scope", [&settings](const std::string& scope) { settings["scope"] = scope; },
          "ask: ask, and read its own rounds (default of a new key). read: read everything except "
          "local rounds. metrics: read the metrics. all: ask, and read everything")
      ->check(CLI::IsMember(
          std::vector<std::string>(std::begin(kKeyScopeNames), std::end(kKeyScopeNames))));
  command
      ->add_option_function<std::string>(
          "--expires",
          [&settings](const std::string& text) { settings["expires"] = ExpiryOfOption(text); },
          "A duration such as 30d, the first invalid day in UTC such as 2030-01-31, or never")
      ->type_name("TIME");
  for (const NamedLimit& limit : kClientLimits) {
    const std::string flag = "--" + absl::StrReplaceAll(limit.name, {{"_", "-"}});
    const auto set = [&settings, &limit, flag](const std::string& given) {
      // In the file, 0 means no limit. A user who types it can mean the opposite.
      if (limit.min == 0 && ParseDecimal(given) == 0.0) {
        throw CLI::ValidationError(flag,
                                   "expected more than 0, or 'none' for no limit; to stop a key, "
                                   "run 'decentctl access rm'");
      }
      const std::string text = given == "none" ? "0" : given;
      if (!ParseDecimal(text) || !ParseApiKeys(WithKey("", {}, {{limit.name, text}}), flag).ok()) {
        throw CLI::ValidationError(
            flag, Concat("expected a number ", limit.min == 0 ? "up" : Concat("from ", limit.min),
                         " to ", limit.max));
      }
      settings[limit.name] = text;
    };
    const char* none = limit.min == 0 ? "; 'none' means no limit" : "";
    command
        ->add_option_function<std::string>(
            flag, set, Concat("Replaces http.", limit.name, " for this key", none))
        ->type_name("N");
  }
}

}  // namespace decentd
