#include "node/base/process/own_program.h"

#include <sys/auxv.h>

#include <cerrno>
#include <system_error>

#include "node/base/text/text.h"

namespace decentd {

absl::StatusOr<std::filesystem::path> OwnProgram() {
  // The archive's launcher executes the loader itself, so the kernel loads no second one, and
  // /proc/self/exe names the loader. The launcher passes its own path as the program's name.
  const char* path = getauxval(AT_BASE) == 0 ? program_invocation_name : "/proc/self/exe";
  std::error_code error;
  std::filesystem::path program = std::filesystem::canonical(path, error);
  if (!error) return program;
  return absl::NotFoundError(Concat("cannot find this program at ", path, ": ", error.message()));
}

}  // namespace decentd
