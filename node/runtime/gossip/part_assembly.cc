#include "node/runtime/gossip/part_assembly.h"

#include <utility>

#include "node/core/limits.h"
#include "node/runtime/database/part_store.h"

namespace decentd {

void PartAssembly::Add(const Digest& digest, std::string part) {
  const size_t size = part.size();
  if (held_.emplace(digest, std::move(part)).second) bytes_ += size;
}

std::optional<parts::Joined> PartAssembly::Join(size_t& work) {
  constexpr size_t kLookupCost = 64, kReadCost = 512, kCopiesForOneRead = 16;
  std::optional<parts::Joined> joined = parts::Join(root_, [&](const Digest& digest) {
    const auto found = held_.find(digest);
    if (found != held_.end()) {
      work += kLookupCost + found->second.size() / kCopiesForOneRead;
      return std::optional(found->second);
    }
    std::optional<std::string> part = parts::Read(store_, digest);
    work += kReadCost + (part ? part->size() : 0);
    if (part) Add(digest, *part);
    return part;
  });
  constexpr size_t kMaxBytes = limits::kMaxQueryBytes + parts::kMaxInTree * (Digest::kSize + 1);
  if (bytes_ > kMaxBytes || held_.size() > parts::kMaxInTree) return std::nullopt;
  return joined;
}

}  // namespace decentd
