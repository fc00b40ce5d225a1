// Runs git in a repository, and writes nothing to it.
#pragma once

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "absl/status/statusor.h"
#include "node/base/process/scratch_directory.h"

namespace decentd::review {

inline constexpr size_t kMaxGitOutputBytes = 256 << 20;

using Words = std::vector<std::string>;
Words Joined(Words first, const Words& second);
// Limits a command such as rev-list to the commits that are not in the history of `known`.
Words Beyond(const Words& command, const Words& known);

class Git {
 public:
  // Commands run in `folder`, or in the current one if it is empty.
  static absl::StatusOr<Git> Open(const std::string& folder);

  const std::string& root() const { return root_; }
  const std::string& prefix() const { return prefix_; }  // from the root to the folder: "src/"
  const std::string& common() const { return common_; }  // the .git of all its working trees

  absl::StatusOr<std::string> Run(const Words& words, std::string input = "") const;
  // The items of the output, which end with `end`.
  absl::StatusOr<Words> List(const Words& words, char end = '\0') const;
  // Empty after an error.
  std::string Output(const Words& words) const;
  Words Lines(const Words& words) const { return List(words, '\n').value_or(Words()); }

  // Other commands receive only the id, so a name cannot become an option.
  absl::StatusOr<std::string> Commit(const std::string& name) const;
  // Its id depends on the repository's hash function.
  std::string EmptyTree() const { return Output({"hash-object", "-t", "tree", "--stdin"}); }
  // The commits whose parents a shallow clone lacks.
  Words ShallowCommits() const;
  // The automatic merge, with markers for its conflicts. It exists only for this object. Empty if
  // git fails.
  std::string Merged(const std::string& first, const std::string& second);

  // The ids of the branches and tags that the repository at `url` has now. Asks for no password.
  absl::StatusOr<Words> RefsAt(const std::string& url) const;
  // Downloads those that this clone lacks. They exist only for this object.
  bool Borrow(const std::string& url, const Words& ids);
  // The commits among these ids, or behind their tags, that this clone has.
  Words PresentCommits(const Words& ids) const;

 private:
  std::string OpenSshCommand() const;
  Git ForNetwork() const;
  bool UseScratchObjects();
  // The tree of that merge, or empty. Before git 2.38, a merge needs an index and a working tree.
  std::string MergeInScratchRepository(const std::string& first, const std::string& second) const;

  std::string folder_, root_, prefix_, common_;
  Words environment_;  // arguments of env(1)
  std::chrono::seconds time_limit_ = std::chrono::minutes(5);
  std::shared_ptr<ScratchDirectory> objects_, askpass_;
};

}  // namespace decentd::review
