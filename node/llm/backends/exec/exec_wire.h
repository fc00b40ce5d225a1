// Input and output of model programs. Pure functions.
//
// The node starts the program for each call. The program reads one JSON object from standard input,
// and writes one JSON object to standard output:
//
//   {"type": "answer", "round": "<64 hexadecimal digits>",
//    "messages": [{"role": "user", "content": "..."}],
//    "sampling": {"max_tokens": 512, "temperature": 0.7, "top_p": 1, "seed": 7, "stop": ["..."],
//                 "response_format": {...}}}             only fields that are set
//   -> {"text": "..."}                                   and optionally "model",
//      "finish_reason", "usage": {"prompt_tokens": 1, "completion_tokens": 2, "cost_micro_usd": 3}
//
// "sampling" can also have "reasoning_effort" and "prompt_cache_key", and "usage" "cached_tokens".
// With the setting `images`, a message with pictures has a list of parts as in OpenAI's API.
// With the setting `verbatim`, "text" and "finish_reason" count as they are (PROVIDERS.md).
//
// If the client offers functions, the object also has "tools", "tool_choice" and
// "parallel_tool_calls" as in OpenAI's API. The reply can then have
// "tool_calls": [{"name": "...", "arguments": {...}}].
//
//   {"type": "judge", "round": "...", "messages": [...], "sampling": {...},
//    "question": "...", "answers": [{"id": "KQZT", "text": "..."}], "criteria": ["..."],
//    "schema": {...}, "schema_with_reasons": {...}}
//   -> {"scores": {"KQZT": [17, 12, ...], ...}}          a number from 0 to 20 for each criterion
//      in their order, or {"KQZT": {"criterion": 17, ...}}; or {"text": "..."} with a model's reply
//
// Beside "scores", the reply can have "reasons": {"KQZT": "..."} and "results": {"KQZT": "..."}. A
// result is the answer's final result in a few words. The ids are random. A program can write the
// positions "A1", "A2" instead. In a "text", positions count only if it is one JSON object and the
// prompt contains no scores for "A1". Both schemas describe a "text".
//
// The "messages" for a judge contain the whole prompt, for programs that forward them to a model.
// The "answers" are the same texts in the same order. After an error, the program can write
// {"error": "..."}, or exit with another status than 0. Then the end of its standard error is the
// reason.
#pragma once

#include <string>
#include <string_view>

#include "node/llm/backend.h"

namespace decentd::llm {

std::string ExecRequest(const ModelCall& call, bool images = false, bool verbatim = false);

// `model` is the default for replies without a model.
CallResult ParseExecReply(std::string_view output, const ModelCall& call, const std::string& model,
                          bool verbatim = false);

}  // namespace decentd::llm
