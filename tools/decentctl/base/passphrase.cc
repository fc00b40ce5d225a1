#include "tools/decentctl/base/passphrase.h"

#include <fcntl.h>
#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <unistd.h>

#include <utility>

#include "crypto/keyfile.h"
#include "crypto/secret_bytes.h"
#include "node/config/files.h"

namespace decentd {
namespace {

constexpr size_t kMaxPassphraseBytes = 1024;

}  // namespace

void AddNewPassphraseOptions(CLI::App* command, NewPassphrase& options) {
  CLI::Option* file = command->add_option(
      "--passphrase-file", options.file,
      "File with a passphrase that encrypts the key, mode 0600");
  command->add_flag("--passphrase", options.prompt, "Prompt for a passphrase that encrypts the key")
      ->excludes(file);
}

absl::StatusOr<std::string> AskPassphrase(const std::string& prompt) {
  const int terminal = open("/dev/tty", O_RDWR | O_CLOEXEC | O_NOCTTY);
  if (terminal < 0) {  // OpenSSL would read standard input
    return absl::FailedPreconditionError(
        "cannot prompt for a passphrase without a terminal; use --passphrase-file");
  }
  close(terminal);
  char line[kMaxPassphraseBytes + 1];
  // OpenSSL writes a zero byte after the given length.
  const bool read =
      EVP_read_pw_string(line, kMaxPassphraseBytes, prompt.c_str(), /*verify=*/0) == 0;
  std::string passphrase = read ? line : "";
  OPENSSL_cleanse(line, sizeof line);
  if (!read) {
    return absl::InvalidArgumentError("no passphrase was entered, or it has more than " +
                                      std::to_string(kMaxPassphraseBytes) + " bytes");
  }
  return passphrase;
}

absl::StatusOr<std::string> GetNewPassphrase(const NewPassphrase& options) {
  if (!options.file.empty()) return ReadSecretFile(options.file);
  if (!options.prompt) return "";
  absl::StatusOr<std::string> first = AskPassphrase("New passphrase: ");
  if (!first.ok()) return first;
  if (first->empty()) {
    return absl::InvalidArgumentError(
        "the passphrase is empty; type one, or remove --passphrase to create a key without one");
  }
  absl::StatusOr<std::string> second = AskPassphrase("Repeat the passphrase: ");
  const bool same = second.ok() && *first == *second;
  if (second.ok()) WipeString(*second);
  if (same) return first;
  WipeString(*first);
  return second.ok() ? absl::InvalidArgumentError("the two passphrases differ; try again")
                     : second.status();
}

absl::StatusOr<std::string> GetPassphraseOf(const std::string& key_path, const std::string& file) {
  const absl::StatusOr<KeyFileInfo> info = ReadKeyFileInfo(key_path);
  if (!info.ok()) return info.status();
  if (!info->encrypted) return "";
  if (!file.empty()) return ReadSecretFile(file);
  return AskPassphrase("Passphrase of " + key_path + ": ");
}

absl::StatusOr<std::unique_ptr<Ed25519Identity>> LoadIdentity(const std::string& key_path,
                                                              const std::string& passphrase_file) {
  absl::StatusOr<std::string> passphrase = GetPassphraseOf(key_path, passphrase_file);
  if (!passphrase.ok()) return passphrase.status();
  return LoadKeyFile(key_path, std::move(*passphrase));
}

}  // namespace decentd
