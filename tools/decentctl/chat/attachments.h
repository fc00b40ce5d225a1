#pragma once

#include <string>
#include <vector>

#include "node/questions/documents/document.h"
#include "tools/decentctl/asking/question_files.h"
#include "tools/decentctl/base/context.h"

namespace decentd::chat {

// One path as it is, or else the paths that a shell would find, as after dragging a file here.
std::vector<std::string> PathsIn(const std::string& words);

// The files that go with a chat's next message, in the order in which they were attached.
class Attachments {
 public:
  // Reads the file now, in place of an earlier copy. Returns its size.
  absl::StatusOr<size_t> Add(const Context& context, const std::string& path,
                             const EncodingOption& encoding);
  // Returns its path. REQUIRES: !empty().
  std::string RemoveLast();
  void Clear() { files_.clear(); }

  bool empty() const { return files_.empty(); }
  std::vector<std::string> Paths() const;
  void AppendTo(ChatMessage& message) const;

 private:
  struct File {
    std::string path;
    Document document;
  };

  std::vector<File> files_;
};

}  // namespace decentd::chat
