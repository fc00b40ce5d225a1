// The output of a question. Standard output has only the result: the answer, a check's findings, or
// the report that a flag names. All else goes to standard error.
#pragma once

#include <optional>
#include <string>

#include "node/questions/client/client.h"
#include "node/questions/report/json.h"
#include "tools/decentctl/asking/display.h"
#include "tools/decentctl/asking/result_status.h"

namespace decentd {

// The facts about a command that its result does not show.
struct Presentation {
  Display display{};
  Gates gates{};
  bool shows_text = false;        // as in AskedTurn
  bool is_revision = false;       // the user has already read the first answer
  bool is_stored = false;         // `check` would mean this answer
  bool keeps_exact_file = false;  // --quiet adds no line break to the answer
  std::string repair{};           // the words of `ask` that follow up on a check's findings, if any
  std::optional<Json> value{};    // of an answer with a schema
};

// The answer, the warnings and the summary.
void PrintForPerson(const Context& context, const Presentation& how, const Answered& answered);

// In the form that the flags choose. Returns the exit status.
ExitCode PrintResult(const Context& context, const Presentation& how, const Answered& answered);

}  // namespace decentd
