// The state folders of `batch` and `evaluate`. They contain the user's text and can be anywhere, so
// `down` needs a list of them.
#pragma once

#include <set>
#include <string>

namespace decentd {

// Ignores errors, because a table needs no home folder. REQUIRES: the folder exists.
void NoteTableState(const std::string& folder);

// The absolute paths of the noted folders that still exist.
std::set<std::string> NotedTableStates();

}  // namespace decentd
