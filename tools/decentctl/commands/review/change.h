// The files that a review reads, and those that it leaves out.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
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
  std::string reason{};  // API.md lists them

  // The other files are left out on purpose.
  bool is_gap() const {
    return reason == "too_large" || reason == "not_read" || reason == "partly_read" ||
           reason == "maybe_secret";
  }
  friend bool operator==(const SkippedFile&, const SkippedFile&) = default;
};

// One version of a changed file, with all its known lines.
struct ChangedFile : DiffFile {
  // If `lines` is the whole file: the old numbers of the context in the changed functions.
  std::optional<std::set<uint32_t>> in_functions{};
  std::string masked{};  // a digest of the lines in which marks have replaced keys, or empty
};

struct Change {
  std::string title{};               // "the uncommitted work"
  std::vector<ChangedFile> files{};  // a path can have several versions, such as the staged one
  std::vector<SkippedFile> skipped{};
  std::vector<std::string> notes{};  // for the user
  bool from_git = false;
  std::string wrong_base{};  // if the true base is missing: the consequence and the remedy
  std::string messages{};    // of the commits
  std::map<std::string, std::string> rules{};  // AGENTS.md by its folder: "" or "src/"

  // Moves all versions of the file to `skipped`.
  void Skip(const std::string& path, const std::string& reason);
};

inline bool IsChange(const DiffLine& line) { return line.mark == '+' || line.mark == '-'; }

// The reason for which no member receives the file, or empty.
std::string WhyLeftOut(const DiffFile& file);

// git misses some renames. A file that gains half of a deleted secret's lines continues it.
void FollowMovedSecrets(std::vector<ChangedFile>& files);

// INVALID_ARGUMENT if the text is damaged, or is no diff.
absl::StatusOr<std::vector<ChangedFile>> ReadChangedFiles(std::string_view diff);
absl::StatusOr<Change> ReadDocuments(const Context& context, const std::vector<std::string>& paths,
                                     const std::string& encoding);

// Skips the files that no member receives. Converts all other texts to UTF-8, and masks their keys.
// `encoding`: of the files that are not in UTF-8, or empty.
absl::Status MakeSendable(Change& change, const std::string& encoding);

}  // namespace decentd::review
