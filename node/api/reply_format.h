// How an API shows a round: as one JSON object, or as a stream of events.
#pragma once

#include <string>
#include <string_view>

#include "node/api/error_reply.h"
#include "node/api/round_result.h"
#include "node/base/text/text.h"
#include "node/questions/report/json.h"

namespace decentd {

// The events of one stream, in this order: Accepted, each Progress, each Text, then Decided or
// Failed. Waiting can stand between them. They are never comments, because some clients ignore
// comments.
class StreamFormat {
 public:
  virtual ~StreamFormat() = default;
  virtual std::string Accepted(const RoundId& id) = 0;
  virtual std::string Waiting() = 0;
  // Further text in the API's channel for reasoning.
  virtual std::string Progress(const std::string& text) = 0;
  // Further text of the answer, before the round has ended.
  virtual std::string Text(std::string_view more) = 0;
  // REQUIRES: the message begins with all of that text, and is then no refusal.
  virtual std::string Decided(const RoundResult& result) = 0;
  virtual std::string Failed(const ApiError& error) = 0;
};

// The progress of each stream begins with these words.
inline constexpr std::string_view kProgressStart = "The council is asking ";

// A server-sent event with the name of its member "type".
inline std::string TypedEvent(const char* type, const Json& members) {
  Json event = {{"type", type}};
  event.update(members);
  return Concat("event: ", type, "\ndata: ", DumpForStream(event), "\n\n");
}

}  // namespace decentd
