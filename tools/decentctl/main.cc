// decentctl: sets up nodes and rosters, asks the council, and verifies proofs.
#include <exception>
#include <iostream>

#include "node/version.h"
#include "tools/decentctl/command_line.h"
#include "tools/decentctl/base/exit_codes.h"

int main(int argc, char** argv) {
  try {
    return decentd::RunCommandLine(argc, argv, decentd::VersionWithCommit());
  } catch (const std::exception& error) {
    std::cerr << "decentctl: error: internal error: " << error.what() << std::endl;
    return static_cast<int>(decentd::ExitCode::kError);
  }
}
