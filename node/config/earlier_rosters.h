// Replaces a node's roster file, and keeps the earlier rosters in the folder FILE.earlier, because
// their proofs need them. Each write is atomic, and each function can be repeated after a crash.
#pragma once

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "node/core/roster.h"

namespace decentd {

// The paths of the earlier rosters of this file, sorted by name.
std::vector<std::string> EarlierRosterFiles(const std::string& file);
// Adds one to them.
absl::Status KeepEarlierRoster(const std::string& file, const Roster& roster);

// A hook whose command names no judges asks those of the roster in this file.
std::string RosterFileOfHooks(const std::string& file);
// Writes that file, unless it exists.
absl::Status KeepRosterForHooks(const std::string& file, const Roster& roster);

// Keeps `old`, and then writes `next`. A file with `next` or a later epoch stays unchanged. A third
// roster in the file, such as a draft, is kept as FILE.replaced.
absl::Status AdvanceRosterFile(const std::string& file, const Roster& old, const Roster& next);

// Changes the addresses of one member, if the file has it. If the operator has given them another
// layout, rewrites the file, and keeps the old text as FILE.replaced.
absl::Status WriteAddresses(const std::string& file, const PublicKey& member,
                            const std::vector<std::string>& addresses);

}  // namespace decentd
