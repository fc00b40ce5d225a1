// Collects the parts of one large Query from this node's store and from one peer (SPEC.md,
// section 10). Parts stay in memory until the Query is complete, so a peer that withholds one uses
// no disk space. Not thread-safe.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "node/runtime/database/part_tree.h"
#include "storage/store.h"

namespace decentd {

class PartAssembly {
 public:
  // The store must outlive this object.
  PartAssembly(const Store& store, const Digest& root) : store_(store), root_(root) {}

  void Add(const Digest& digest, std::string part);
  // As parts::Join. Also returns no value if the parts need more memory than any Query.
  // Adds its cost to `work`, in bytes that could be read or hashed in the same time.
  std::optional<parts::Joined> Join(size_t& work);

 private:
  const Store& store_;
  const Digest root_;
  std::map<Digest, std::string> held_;
  size_t bytes_ = 0;
};

}  // namespace decentd
