// `ask --merge-from`.
#pragma once

#include "tools/decentctl/asking/query_options.h"

namespace decentd {

// Fetches the round, and turns the request into its revision. Errors go to the context.
ExitCode ReviseStoredRound(const Context& context, const AskOptions& options, OnlineSetup& setup,
                           InquiryRequest& request);

}  // namespace decentd
