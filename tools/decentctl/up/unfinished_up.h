// Remembers the models of a first `up` until its council exists. After a failure, a bare `up` would
// otherwise download and start the default model, although the user wants other ones.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "absl/status/status.h"
#include "tools/decentctl/base/context.h"

namespace decentd::up {

// The note is a temporary file, because a failed `up` writes nothing to the home folder. It has no
// URLs, which can contain passwords. If the note cannot be written, it is simply missing.
class UnfinishedUp {
 public:
  explicit UnfinishedUp(const std::filesystem::path& council);

  void Note(const std::vector<std::string>& models) const;
  void Clear() const;

  // Call it before the default models are used. If there is a note, this names its models, and asks
  // a person at the terminal. An error if the person declines.
  absl::Status ConfirmDefault(const Context& context) const;

 private:
  std::string file_;
};

}  // namespace decentd::up
