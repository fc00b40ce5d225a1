// Receipts as JSON, alone or inside a reply of the HTTP API (SPEC.md). Pure, thread-safe.
#pragma once

#include <string_view>

#include "absl/status/statusor.h"
#include "node/proof/receipt.h"
#include "node/questions/report/json.h"

namespace decentd {

// The object "receipt": the receipt and its attachments in base64.
Json ReceiptJson(const CheckedBundle& bundle);

// VerifyReceipt for that object, or for a whole reply that contains it. For a reply, the last check
// is "reply": it must deliver exactly the signed text, calls or candidate.
absl::StatusOr<CheckedReceipt> VerifyReceiptJson(std::string_view text, const Roster* trusted);

}  // namespace decentd
