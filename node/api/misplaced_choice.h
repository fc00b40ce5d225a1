// Finds a field that is meant as a choice of members or as a safeguard, but has another name or
// place. If a reader ignored it, all members would receive the question, or the client would lack
// its protection. HTTP and MCP share this rule. Pure.
#pragma once

#include <optional>
#include <string>

#include "node/questions/report/json.h"

namespace decentd {

struct MisplacedChoice {
  std::string path;   // printable, such as "extra_body.members"
  const char* meant;  // such as "members", "model" or "guard"
};

// The first such field of `request`, which has the right ones at its top level. A name like `model`
// counts only if the request has no model. Messages, schemas and metadata are the client's data,
// and can have any names.
std::optional<MisplacedChoice> FindMisplacedChoice(const Json& request);

// The same for fields outside the request, such as the parameters of its URL.
std::optional<MisplacedChoice> FindChoiceBeside(const Json& request, const Json& fields);

}  // namespace decentd
