// The files that a review reads, and their division into rounds.
#pragma once

#include <cstddef>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/statusor.h"
#include "node/text/diff.h"
#include "tools/decentctl/base/context.h"

namespace decentd::review {

// Bounds the cost of a mistake, such as a folder of dependencies that git does not ignore.
inline constexpr size_t kMaxChangeBytes = 4 << 20;

struct SkippedFile {
  std::string path{};
  std::string reason{};  // secret, ignored, binary, generated, or that of a gap

  // The other files are left out on purpose.
  bool is_gap() const {
    return reason == "too_large" || reason == "not_read" || reason == "partly_read" ||
           reason == "maybe_secret";
  }
};

struct Change {
  std::string title{};       // "the uncommitted work"
  std::string background{};  // the commits' messages and the project's rules
  std::vector<DiffFile> files{};
  std::vector<SkippedFile> skipped{};
};

// The reason for which no member receives the file, or empty.
std::string WhyLeftOut(const DiffFile& file);

// git misses some renames. A file that gains half of a deleted secret's lines continues it.
void FollowMovedSecrets(std::vector<DiffFile>& files);

// INVALID_ARGUMENT if the text is damaged, or is no diff.
absl::StatusOr<std::vector<DiffFile>> ReadChangedFiles(std::string_view diff);
absl::StatusOr<Change> ReadDocuments(const Context& context, const std::vector<std::string>& paths,
                                     const std::string& encoding);

// `range`: "A..B" since their common ancestor, or one commit. If it is empty, the uncommitted work,
// or else the branch. `folder`: reads only this one; if empty, the whole current repository.
absl::StatusOr<Change> ReadFromGit(const Context& context, const std::string& range,
                                   const std::string& folder);

// The last message of one round.
struct Part {
  std::string diff{};
  std::set<std::string> paths{};
};

// Each file is whole in the parts, or is added to `skipped`. Only a file above `part_bytes` is
// divided.
std::vector<Part> Divide(Change& change, size_t part_bytes);

}  // namespace decentd::review
