// Keeps a server's key out of its replies, and explains a rejected one. Pure.
#pragma once

#include <string>
#include <vector>

#include "node/llm/backends/http/http_reply.h"
#include "node/llm/backends/wire_format.h"
#include "node/llm/model_options.h"

namespace decentd::llm {

// The key, or an empty text if the key is so short that it can be a word of an answer.
std::string UniqueKey(const std::string& key);

// Servers can repeat a wrong key in their errors, also as a part of a URL.
void HideKey(const std::string& key, const WireFormat& format, HttpReply& reply);
// The same for the values of variables, without a scheme such as "Bearer".
void HideHeaders(const std::vector<ModelHeader>& headers, const WireFormat& format,
                 HttpReply& reply);

// Peers and clients read errors, so they do not get the path of a file.
std::string KeySource(const OpenAiBackend& options);

// Follows the error of a server that has rejected the key.
std::string KeyAdvice(const OpenAiBackend& options, const std::string& key);

// Whether the key comes from the usual variable of a hosted provider, such as OPENAI_API_KEY.
bool UsesKeyOfProvider(const OpenAiBackend& options);

}  // namespace decentd::llm
