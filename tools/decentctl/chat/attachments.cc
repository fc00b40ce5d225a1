#include "tools/decentctl/chat/attachments.h"

#include <wordexp.h>

#include <utility>

#include "node/base/text/text.h"
#include "node/core/check.h"
#include "tools/decentctl/base/folder.h"

namespace decentd::chat {

std::vector<std::string> PathsIn(const std::string& words) {
  wordexp_t found{};
  if (up::Exists(words) || wordexp(words.c_str(), &found, WRDE_NOCMD) != 0) return {words};
  std::vector<std::string> paths(found.we_wordv, found.we_wordv + found.we_wordc);
  wordfree(&found);
  if (const std::string spaced = Join(paths, " "); paths.empty() || up::Exists(spaced))
    return {spaced};
  return paths;
}

absl::StatusOr<size_t> Attachments::Add(const Context& context, const std::string& path,
                                        const EncodingOption& encoding) {
  absl::StatusOr<Document> file = ReadUserFile(context, path, {encoding});
  if (!file.ok()) return file.status();
  if (!file->is_picture() && IsBlank(file->content)) return InvalidArgument(path, " is empty");
  std::erase_if(files_, [&](const File& earlier) { return earlier.path == path; });
  files_.push_back({path, *std::move(file)});
  return files_.back().document.content.size();
}

std::string Attachments::RemoveLast() {
  Require(!empty(), "a file is attached");
  std::string path = std::move(files_.back().path);
  files_.pop_back();
  return path;
}

std::vector<std::string> Attachments::Paths() const {
  std::vector<std::string> paths;
  paths.reserve(files_.size());
  for (const File& file : files_) paths.push_back(file.path);
  return paths;
}

void Attachments::AppendTo(ChatMessage& message) const {
  const std::vector<std::string> paths = Paths();
  for (const File& file : files_) {
    AppendDocument(file.document, NameForModels(file.path, paths), message);
  }
}

}  // namespace decentd::chat
