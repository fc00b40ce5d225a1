// The user's choice of a change, and the versions of the repository that it compares.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "tools/decentctl/review/change.h"
#include "tools/decentctl/review/git.h"

namespace decentd::review {

// Without one of the first five, all work since the branch has left its trunk.
struct Selection {
  std::string range{};  // "A..B" since their common ancestor, or one commit
  std::string base{};   // in place of the trunk
  bool staged = false, uncommitted = false;
  std::optional<std::string> pushed_to{};  // the remote, or empty; `input` has git's lines
  std::string push_url{};                  // of that remote, if git has given it
  Words paths{}, excluded{};               // git's pathspecs
  std::string folder{};  // reads only this one; if empty, the whole current repository
  std::string input{};   // standard input, if the selection needs it
};

// The commits that a push need not check, as arguments of rev-list.
struct PushedHistory {
  Words shared{};       // with some remote or the team, so members do not read them
  Words at_remote{};    // only these are no news to the remote, so all others are searched for keys
  std::string doubt{};  // advice, if the remote's references could not be read
};

struct Comparison {
  std::string title{};
  std::string base{};   // a commit, or the empty tree
  std::string tip{};    // a commit; empty for the index or the working tree
  bool staged = false;  // the index
  bool lacks_trunk = false;
  std::string wrong_base{};  // as in Change
  Words notes{};
  std::optional<PushedHistory> push{};
};

// One, or one for each pushed reference with new commits.
absl::StatusOr<std::vector<Comparison>> ComparisonsOf(const Reporter& reporter, Git& git,
                                                      const Selection& selection);

// For git, UTF-16, one NUL in a comment or a new attribute makes a program binary.
std::optional<std::string> TextInBinary(const std::string& path,
                                        const absl::StatusOr<std::string>& bytes);

// Adds the new keys that the remote would receive to `committed_keys`: those whose form is certain,
// and other ones that members cannot read, because their file is secret or the change no longer has
// them. In source code, the latter go to `doubtful_keys`. `pathspecs` begins with "--".
absl::Status FindCommittedKeys(const Git& git, const Comparison& sides, const Words& pathspecs,
                               Change& change);

absl::StatusOr<Change> ReadFromGit(const Reporter& reporter, Git& git, const Selection& selection);

}  // namespace decentd::review
