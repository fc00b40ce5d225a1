// The parts of a finished round that a later request can refer to, without its large proof.
#pragma once

#include <string>

#include "crypto/digest.h"
#include "node/core/message.h"
#include "node/questions/asking/audience.h"

namespace decentd {

// One reply of a round, for an item_reference.
struct EarlierAnswer {
  ChatMessage message{};
  std::string declined_calls{};  // of a compaction, as NoteOfDeclinedCalls
  Audience receivers{};          // of a later question that refers to it
};

// A round that the notes of a reply name. node/api/reply_notes.h computes the digests.
struct NotedRound {
  Digest question{}, answer{};
  bool is_readable = false;  // by the client of the request
};

}  // namespace decentd
