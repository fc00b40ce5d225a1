// Stores each part of the large Queries once (SPEC.md, section 12). A part has a count of the
// rounds and parts that name it, and is deleted with the last of them. The caller puts all changes
// into the write that begins or discards the round, so a crash cannot separate them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "node/core/ids.h"
#include "node/runtime/database/part_tree.h"
#include "storage/store.h"

namespace decentd {

// Not thread-safe. The caller applies all `writes` in their order, now or later.
class PartStore {
 public:
  // The store must outlive the result.
  static absl::StatusOr<PartStore> Open(const Store& store);

  struct Added {
    Digest root;
    std::vector<std::string> fresh{};  // parts that the store did not have
  };
  // Keeps the body of the round's Query until Release.
  Added Add(const RoundId& round, std::string_view body, WriteBatch* writes);
  // Has no effect on a round without parts.
  void Release(const RoundId& round, WriteBatch* writes);
  // For a database that may have lost entries. Deletes incomplete trees, on which later rounds
  // would rely, and counts the rest again. REQUIRES: the first call after Open.
  absl::Status Recount(WriteBatch* writes);

  uint64_t bytes() const { return bytes_; }

 private:
  explicit PartStore(const Store& store) : store_(&store) {}

  void Hold(const Digest& digest, const parts::Tree& tree, Added& added, WriteBatch* writes);
  void Drop(const Digest& digest, WriteBatch* writes);
  absl::StatusOr<std::string> Get(const std::string& key) const;
  void Set(const std::string& key, std::optional<std::string> value, WriteBatch* writes);
  void BeginChange();
  void EndChange(WriteBatch* writes);
  std::string State() const;

  const Store* store_;
  uint64_t changes_ = 0, bytes_ = 0;
  // Entries that the store may not show yet. No value: deleted.
  std::map<std::string, std::optional<std::string>> unwritten_;
};

// These functions only read the store, so any thread may call them.
namespace parts {

std::optional<std::string> Read(const Store& store, const Digest& digest);
// Both return DATA_LOSS if an entry is missing.
absl::StatusOr<Digest> ReadRoot(const Store& store, const RoundId& round);
absl::StatusOr<std::string> ReadBody(const Store& store, const Digest& root);

}  // namespace parts
}  // namespace decentd
