// A request in any format that waits for its round: asks the council, follows the round, verifies
// its proof, and replies. If the client disconnects, the round continues, unless it has closed
// a stream.
#pragma once

#include <memory>

#include "crypto/signer.h"
#include "node/api/ask/api_access.h"
#include "node/api/client_format.h"
#include "node/base/http/http.h"

namespace decentd {

// On the exchange's thread. `client`: whose limits apply. `access` must outlive the server.
void RunChat(const ApiAccess& access, const PublicKey& client,
             std::shared_ptr<HttpExchange> exchange, const ClientFormat& format);

}  // namespace decentd
