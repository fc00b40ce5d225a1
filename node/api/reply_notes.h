// The summary as Markdown at the end of a reply, for chat programs that show nothing else. The
// suffix "-notes" of a model's name requests it. Pure, thread-safe.
//
// A winner can write notes of its own. The real ones always come last, outside all of its blocks.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "node/api/client_format.h"
#include "node/api/earlier_answer.h"
#include "node/api/round_result.h"
#include "node/questions/report/round_report.h"

namespace decentd {

// Returns `text` unchanged if a program reads the reply: a call, JSON, or a conversation's summary.
std::string WithNotes(std::string text, const RoundReport& report);

NotedRound NotedRoundOf(const RoundResult& result);

// Removes one complete block of notes from the end, if its mark has the digest of the text and the
// notes. A winner can compute such a mark, so the text before the notes must also be the signed
// answer of the stored round that they name. Clients trim texts and change line breaks, so white
// space does not count. The memory for this is bounded, whatever the size of the text.
//
// If the client may not read that round, the messages `before` the text must end with its question.
// Otherwise, a client could test guesses of another one's answer.
std::string_view WithoutNotes(std::string_view text, std::span<const ChatMessage> before,
                              const RequestContext& context);

}  // namespace decentd
