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
#include "node/base/text/diff.h"
#include "tools/decentctl/base/reporter.h"
#include "tools/decentctl/base/user_text.h"
#include "tools/decentctl/secrets/literal_keys.h"

namespace decentd::review {

// Bounds the cost of a mistake, such as a folder of dependencies that git does not ignore.
inline constexpr size_t kMaxChangeBytes = 4 << 20;
// Of the changed lines in a file of data, such as a fixture. More would fill a part of their own.
inline constexpr size_t kMaxDataBytes = 100'000;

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

// The lines at which a member would report a token or a private key.
struct KeyPlace {
  size_t first = 0, last = 0;    // indexes of the file's lines
  std::set<std::string> keys{};  // a private key has one for each line
};

// The new keys in one file of a commit, or in its message.
struct CommittedKeys {
  std::string id{};  // for --dismiss; independent of the commit, so that it survives a rebase
  std::string commit{};
  bool is_root = false;
  bool is_shared = false;  // another remote or branch has it, so the user cannot rewrite it
  std::string path{};      // empty for the message
  std::set<std::string> keys{};
  uint32_t line = 0;       // of one of them
  bool is_unread = false;  // in a secret file or large data, so no finding decides about them
};

// One version of a changed file, with all its known lines.
struct ChangedFile : DiffFile {
  // If `lines` is the whole file: the old numbers of the context in the changed functions.
  std::optional<std::set<uint32_t>> in_functions{};
  bool is_tracked_secret = false;      // such as a committed .env
  bool has_marks = false;              // in the place of keys
  std::string version{};               // a digest of the file after the change, before it is masked
  std::vector<KeyPlace> key_places{};  // of the added keys whose form is certain

  // The ids of findings are stored, so they see only the marks of TokenKeys, whose forms are fixed.
  std::string masked{};                           // a digest of the lines with such marks, or empty
  std::map<size_t, std::string> lines_for_ids{};  // by their index, where they differ from `lines`
};

struct Change {
  std::string title{};               // "the uncommitted work"
  std::vector<ChangedFile> files{};  // a path can have several versions, such as the staged one
  std::vector<SkippedFile> skipped{};
  std::vector<std::string> notes{};  // for the user
  bool from_git = false;
  std::string wrong_base{};  // if the true base is missing: the consequence and the remedy
  std::vector<CommittedKeys> committed_keys{};
  std::map<std::string, std::set<std::string>> dismissed_keys{};  // by their path
  std::set<std::string> doubtful_keys{};                          // their places, for a warning
  std::string doubt_about_remote{};                               // as in PushedHistory
  std::string messages{};                                         // of the commits
  std::map<std::string, std::string> rules{};  // AGENTS.md by its folder: "" or "src/"

  // Moves all versions of the file to `skipped`.
  void Skip(const std::string& path, const std::string& reason);
};

inline bool IsChange(const DiffLine& line) { return line.mark == '+' || line.mark == '-'; }

// The reason for which no member receives the file, or empty.
std::string WhyLeftOut(const DiffFile& file);

// By its name: a program, a script or their documentation.
bool IsSourceCode(const std::string& path);
// Settings in the syntax of a program.
bool IsSettingsAsCode(const std::string& path);

// Whether a change of this size can make the file one that WhyLeftOut calls "data".
bool IsLargeData(const std::string& path, size_t changed_bytes);

// Whether the lines lack the beginning of the file, or a part within it.
bool IsExcerpt(const DiffFile& file);
key_forms::TextOrigin OriginOf(const DiffFile& file);

// The keys in the lines that the change adds.
std::set<std::string> AddedKeys(const DiffFile& file);
// Of these, the private keys and the tokens of known issuers.
std::set<std::string> AddedCertainKeys(const DiffFile& file);
std::vector<KeyPlace> PlacesOfCertainKeys(const DiffFile& file);

// git misses some renames. A file that gains half of a deleted secret's lines continues it.
void FollowMovedSecrets(std::vector<ChangedFile>& files);

// INVALID_ARGUMENT if the text is damaged, or is no diff.
absl::StatusOr<std::vector<ChangedFile>> ReadChangedFiles(std::string_view diff);
absl::StatusOr<Change> ReadDocuments(const Reporter& reporter,
                                     const std::vector<std::string>& paths,
                                     const EncodingOption& encoding);

// Skips the files that no member receives. Converts all other texts to UTF-8, and masks their keys.
// `encoding` applies only to the files that are not in UTF-8.
void MakeSendable(Change& change, const EncodingOption& encoding);

}  // namespace decentd::review
