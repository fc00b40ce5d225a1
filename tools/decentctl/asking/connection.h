// Connects the settings of decentctl to the client library.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "absl/status/statusor.h"
#include "absl/time/time.h"
#include "node/questions/client/nodes_client.h"
#include "tools/decentctl/base/online_setup.h"

namespace decentd {

inline constexpr char kDefaultTimeout[] = "30m";

// Without a client.yaml, the key is a temporary one.
absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadClientKey(const OnlineSetup& setup);

// Calls LoadClientKey until it has succeeded, so a person types a passphrase only once.
using KeyLoader = std::function<absl::StatusOr<const Signer*>()>;
KeyLoader KeyLoaderOf(const OnlineSetup& setup);

// `setup` must outlive the result. Reviews, hooks and agents bring their own context, so only a
// person's questions have a `day`.
NodesClient ClientOf(const OnlineOptions& options, const OnlineSetup& setup, UtcOffset day = {},
                     KeyLoader key = nullptr);
UtcOffset UtcOffsetOfUser();

// For the value of --timeout. The error names this option.
absl::StatusOr<absl::Time> DeadlineAfter(const std::string& timeout);

}  // namespace decentd
