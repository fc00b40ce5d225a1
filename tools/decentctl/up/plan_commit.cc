// Writes the keys and files of a plan.
#include <unistd.h>

#include <cerrno>
#include <string>
#include <utility>

#include "absl/strings/escaping.h"
#include "crypto/keyfile.h"
#include "node/config/files.h"
#include "tools/decentctl/up/plan.h"

namespace decentd::up {
namespace {

// An existing passphrase remains, because a backup of an earlier key can need it.
absl::StatusOr<std::string> PassphraseIn(const fs::path& file, const LockedFolder& folder) {
  if (file.empty()) return "";
  if (!Exists(file)) {
    std::string random(32, '\0');
    if (getentropy(random.data(), random.size()) != 0) {
      return absl::ErrnoToStatus(errno, "cannot create a passphrase");
    }
    absl::Status status = folder.Commit({{file, absl::BytesToHexString(random), /*secret=*/true}});
    if (status.ok()) status = folder.ApplyPending();
    if (!status.ok()) return status;
  }
  return ReadSecretFile(file);
}

}  // namespace

absl::Status CommitPlan(const Plan& plan, const LockedFolder& folder) {
  for (const PlannedKey& key : plan.keys) {
    absl::StatusOr<std::string> passphrase = PassphraseIn(key.passphrase_file, folder);
    absl::Status status = passphrase.status();
    if (status.ok()) status = MakeFolders(key.path.parent_path());
    if (status.ok()) status = ReplaceKeyFile(key.path, *key.identity, *std::move(passphrase));
    if (!status.ok()) return status;
  }
  return folder.Commit(plan.files);
}

}  // namespace decentd::up
