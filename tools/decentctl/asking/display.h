// How much a command that asks shows, and to whom.
#pragma once

#include <string>

#include "tools/decentctl/base/context.h"

namespace decentd {

// The flags that shape the output.
struct Display {
  bool quiet = false, json = false;
  bool short_report = false,
       details = false;  // standard output has the summary, or the full report
  bool in_chat = false;  // the person stays in the program, and cannot add options
};

// False if a script or a job in the background runs the command.
bool IsRunByPerson(const Display& display);
// Whether the command is in the foreground of standard error's terminal. Unlike IsRunByPerson, it
// holds with a pipe or --quiet too.
bool IsPersonPresent();
// False without a question if no person is present.
bool PersonAgrees(const Context& context, const std::string& question);

}  // namespace decentd
