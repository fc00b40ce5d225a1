#include "node/proof/history/page.h"

#include "node/base/text/text.h"
#include "node/core/bytes.h"

namespace decentd::history {

std::string Page::Encode() const {
  ByteWriter out;
  out.U64(before.size);
  out.String(JoinHashes(before.peaks));
  out.String(JoinHashes(proof));
  for (const Entry& entry : entries) {
    out.String(entry.leaf);
    out.I64(entry.finished_unix_ms);
  }
  return out.bytes();
}

std::optional<Page> Page::Verify(std::string_view bytes, const Checkpoint& checkpoint) {
  ByteReader in(bytes);
  const uint64_t first = in.U64();
  const std::optional<Hashes> peaks = SplitHashes(in.String()), proof = SplitHashes(in.String());
  if (!peaks || !proof) return std::nullopt;
  Page page{{first, *peaks}, {}, *proof};
  if (!page.before.valid()) return std::nullopt;
  Frontier tree = page.before;
  while (in.ok() && !in.AtEnd() && tree.size < checkpoint.size &&
         page.entries.size() < kMaxLeaves) {
    page.entries.push_back({std::string(in.String()), static_cast<int64_t>(in.U64())});
    tree.Append(LeafHash(page.entries.back().leaf));
  }
  // Short pages would let a node hold an auditor for millions of requests.
  const bool full = page.entries.size() == kMaxLeaves || tree.size == checkpoint.size;
  if (!in.AtEnd() || !full ||
      !VerifyConsistency(tree.size, tree.Root(), checkpoint.size, checkpoint.root, page.proof)) {
    return std::nullopt;
  }
  return page;
}

std::string SignedOfReply(const Origin& origin, std::string_view request, std::string_view reply) {
  return Concat(origin.Text(), "\n", request, "\n", Sha256(reply).View());
}

}  // namespace decentd::history
