// Reads passphrases from a file or the terminal. Other users can read the command line, so there is
// no option for a passphrase itself.
#pragma once

#include <memory>
#include <string>

#include "CLI/CLI.hpp"
#include "absl/status/statusor.h"
#include "crypto/ed25519_signer.h"

namespace decentd {

// Where the passphrase of a new key comes from.
struct NewPassphrase {
  std::string file;     // --passphrase-file
  bool prompt = false;  // --passphrase
};

// Adds --passphrase-file and --passphrase, which exclude each other.
void AddNewPassphraseOptions(CLI::App* command, NewPassphrase& options);

// Empty if no passphrase was requested. A typed passphrase must be typed twice.
absl::StatusOr<std::string> GetNewPassphrase(const NewPassphrase& options);

// Reads one line from the terminal without showing it. FAILED_PRECONDITION without a terminal.
absl::StatusOr<std::string> AskPassphrase(const std::string& prompt);

// The passphrase of an existing key: empty if the key is not encrypted, else from `file`, or from
// the terminal if `file` is empty.
absl::StatusOr<std::string> GetPassphraseOf(const std::string& key_path, const std::string& file);

// Loads a key with the passphrase of GetPassphraseOf.
absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadIdentity(const std::string& key_path,
                                                              const std::string& passphrase_file);

}  // namespace decentd
