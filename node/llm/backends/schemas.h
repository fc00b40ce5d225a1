// JSON schemas for servers that accept only some keywords. Pure. REQUIRES: bounded JSON.
#pragma once

#include "nlohmann/json.hpp"

namespace decentd::llm {

// Removes bounds, patterns and formats.
void DropBounds(nlohmann::ordered_json& schema);

// Whether each object lists all of its members, and the schema has only types, constants and anyOf.
bool IsClosedSchema(nlohmann::ordered_json schema);

// The next functions move the keywords that they remove into the descriptions.

// The top of the schema becomes an object without alternatives, and each list gets `items`.
void MakeObjectSchema(nlohmann::ordered_json& schema);

// Keeps the keywords of OpenAPI 3.0, and replaces references by their targets.
void MakePlainSchema(nlohmann::ordered_json& schema);

// Keeps only types, members and choices. REQUIRES: a plain schema.
void MakeBareSchema(nlohmann::ordered_json& schema);

}  // namespace decentd::llm
