// The replies of a node to an auditor (SPEC.md, "History"). Pure, thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/proof/history/note.h"
#include "node/proof/history/tree.h"

namespace decentd::history {

// Consecutive leaves, with the proof that they are part of a checkpoint.
struct Page {
  static constexpr uint64_t kMaxLeaves = 4096;
  static constexpr int64_t kNoProof = 0, kUncertified = -1;  // the second: open, or abandoned
  struct Entry {
    std::string leaf;
    int64_t finished_unix_ms = kNoProof;  // of the round's stored proof, or one of the two above
  };

  Frontier before;  // the tree of all earlier leaves
  std::vector<Entry> entries;
  Hashes proof;  // of consistency, from the tree that ends with the last entry

  std::string Encode() const;
  // No value unless the page belongs to the checkpoint, and is full or reaches its end.
  static std::optional<Page> Verify(std::string_view bytes, const Checkpoint& checkpoint);
};

// A wrong reply accuses the owner of the log, so the owner signs the reply, with the signature's
// kind kReplyKind. The request contains the auditor's nonce.
inline constexpr std::string_view kReplyKind = "audit";
std::string SignedOfReply(const Origin& origin, std::string_view request, std::string_view reply);

}  // namespace decentd::history
