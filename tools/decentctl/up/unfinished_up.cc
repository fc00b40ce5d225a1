#include "tools/decentctl/up/unfinished_up.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <optional>

#include "crypto/digest.h"
#include "node/base/process/write_file.h"
#include "node/base/text/text.h"
#include "node/config/client_config.h"
#include "node/config/files.h"
#include "tools/decentctl/base/terminal_text.h"

namespace decentd::up {

UnfinishedUp::UnfinishedUp(const std::filesystem::path& council) {
  std::error_code error;
  std::filesystem::path folder = ProcessEnvironment()("XDG_RUNTIME_DIR").value_or("");
  if (folder.empty()) folder = std::filesystem::temp_directory_path(error);
  const std::string id = Sha256(council.string()).Hex().substr(0, 16);
  if (!error) file_ = folder / Concat("decentctl-up-", geteuid(), "-", id);
}

void UnfinishedUp::Note(const std::vector<std::string>& models) const {
  std::vector<std::string> names;
  for (const std::string& model : models) {
    names.push_back(OneLine(model.substr(0, std::min(model.find('@'), model.find("://"))), 100));
  }
  Clear();
  CreateFile(file_, Join(names, ", "), 0600).IgnoreError();
}

void UnfinishedUp::Clear() const { unlink(file_.c_str()); }

absl::Status UnfinishedUp::ConfirmDefault(const Context& context) const {
  // Other users can write to the folder for temporary files.
  struct stat note {};
  if (lstat(file_.c_str(), &note) != 0 || !S_ISREG(note.st_mode) || note.st_uid != geteuid()) {
    return absl::OkStatus();
  }
  context.Warn(Concat(
      "the last 'up' has not started its models: ", PrintableLine(ReadTextFile(file_).value_or("")),
      ". To use them, repeat that command with its list"));
  // A job in the background would stop at the question.
  const bool may_ask = tcgetpgrp(STDERR_FILENO) == getpgrp();
  const char* question = "Start a small local model instead, and download it if it is missing?";
  if (may_ask && !context.Confirms(question).value_or(true)) {
    return InvalidArgument("no council was started; name your models: decentctl up MODEL...");
  }
  Clear();
  return absl::OkStatus();
}

}  // namespace decentd::up
