#include "tools/decentctl/asking/connection.h"

#include <chrono>
#include <ctime>
#include <utility>

#include "absl/time/clock.h"
#include "node/base/text/text.h"
#include "tools/decentctl/base/passphrase.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd {
namespace {

absl::StatusOr<std::unique_ptr<Ed25519Identity>> KeyOfConfig(
    const std::optional<ClientConfig>& config) {
  if (config) return LoadIdentity(config->key, config->passphrase_file);
  return NewEd25519Signer();
}

}  // namespace

absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadClientKey(const OnlineSetup& setup) {
  return KeyOfConfig(setup.config);
}

KeyLoader KeyLoaderOf(const OnlineSetup& setup) {
  const auto loaded = std::make_shared<std::unique_ptr<Ed25519Identity>>();
  return [loaded, config = setup.config]() -> absl::StatusOr<const Signer*> {
    if (*loaded == nullptr) {
      auto key = KeyOfConfig(config);
      if (!key.ok()) return key.status();
      *loaded = *std::move(key);
    }
    return loaded->get();
  };
}

NodesClient ClientOf(const OnlineOptions& options, const OnlineSetup& setup, UtcOffset day,
                     KeyLoader key) {
  return NodesClient(
      {.nodes = setup.clients,
       .trusted = setup.trusted(),
       .roster_of = [&setup](const RoundId& round) { return setup.TrustedFor(round); },
       .load_key = key ? std::move(key) : KeyLoaderOf(setup),
       .submit_to_all = !options.nodes.empty(),
       .utc_offset = day});
}

UtcOffset UtcOffsetOfUser() {
  // Unlike Abseil, the C library also reads a TZ such as "CET-1".
  const std::time_t now = std::time(nullptr);
  std::tm local{};
  if (localtime_r(&now, &local) == nullptr) return std::nullopt;
  return std::chrono::minutes(local.tm_gmtoff / 60);
}

absl::StatusOr<absl::Time> DeadlineAfter(const std::string& timeout) {
  const absl::StatusOr<absl::Duration> duration = ParseTimeout(timeout);
  if (!duration.ok()) return InvalidArgument("--timeout: ", MessageOf(duration.status()));
  return absl::Now() + *duration;
}

}  // namespace decentd
