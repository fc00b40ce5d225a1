// Recognises the calls that need no round, and those that switch the hook off. Pure.
#pragma once

#include <string>
#include <vector>

#include "tools/decentctl/hook/event.h"
#include "tools/decentctl/hook/project.h"

namespace decentd::hook {

// Whether each program, option and file of a shell's call is known to be only read.
bool OnlyReads(const Event& event, const Project& project);

// The files of a call that only creates or changes unprotected files. Otherwise empty.
std::vector<std::string> OrdinaryEdits(const Event& event, const Project& project);

// Whether a command names `decentctl hook allow`, `pause`, `install` or `uninstall`.
bool ControlsHook(const Event& event);

}  // namespace decentd::hook
