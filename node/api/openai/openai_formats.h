// OpenAI's two APIs, as the routes see them.
#pragma once

#include "node/api/client_format.h"

namespace decentd {

// Also the conventions of the node's own routes.
const Vendor& OpenAiVendor();

ClientFormat ChatCompletionsFormat();
ClientFormat ResponsesFormat();
ClientFormat CompactionFormat();

}  // namespace decentd
