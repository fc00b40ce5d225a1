// The JSON that a client requests in place of text. Pure.
#pragma once

#include <string>

#include "node/llm/backend.h"

namespace decentd::llm {

bool RequestsJson(const Sampling& sampling);
bool RequestsLabels(const Sampling& sampling);

// Removes the words around the requested JSON from the model's answer. Models write drafts,
// examples and quotations beside it, so the last value that matches the schema counts. A value on
// lines of its own comes before one in a sentence. Returns the problem if there is no such value.
// Labels get the schema's spelling. Unless the answer is `cut`, a label alone counts too.
// If only labels are requested, a reply with rival values has no answer. A value beside the word of
// another label counts only if it repeats `doubted`, which keeps it from one attempt to the next.
// REQUIRES: RequestsJson(sampling).
std::string TakeRequestedJson(const Sampling& sampling, std::string& answer, bool cut = false,
                              std::string* doubted = nullptr);

}  // namespace decentd::llm
