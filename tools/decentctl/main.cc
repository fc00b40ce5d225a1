// decentctl: sets up nodes and rosters, asks the council, and verifies proofs.
#include "node/version.h"
#include "tools/decentctl/command_line.h"

int main(int argc, char** argv) {
  return decentd::RunCommandLine(argc, argv, decentd::VersionWithCommit());
}
