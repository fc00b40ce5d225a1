// The mailbox of the driver. Frames of peers are verified on the caller's thread before they are
// queued.
#include "node/runtime/driver.h"

namespace decentd {
namespace {

// Limit of the queued inputs of one peer. Messages beyond it are dropped and requested again later,
// so a flood only affects the peer's own link.
constexpr size_t kMaxQueuedBytes = 32u << 20;
constexpr size_t kInputOverhead = 256;
constexpr uint64_t kWorkPerQueryByte = 4;  // of an honest fetch: reading, joining and verifying

}  // namespace

void Driver::Push(std::optional<NodeIndex> from, std::vector<Input> inputs, size_t bytes) {
  if (inputs.empty()) return;
  bool first = false;
  {
    std::lock_guard lock(mutex_);
    if (stopping_) return;
    const size_t each = bytes / inputs.size() + kInputOverhead;
    if (from) {
      size_t& queued = mailbox_bytes_[*from];
      if (queued + each * inputs.size() > kMaxQueuedBytes) return;
      queued += each * inputs.size();
    }
    first = mailbox_.empty();
    for (Input& in : inputs) mailbox_.push_back({from, std::move(in), each});
  }
  if (first) wakes_.notify_one();  // otherwise the thread already knows that there are inputs
}

// Without `from`: the limit must not drop these inputs.
void Driver::OnLinkUp(NodeIndex peer) { Push(std::nullopt, {input::LinkUp{peer}}, 0); }

void Driver::OnLinkDown(NodeIndex peer) {
  reader_.Forget(peer);
  Push(std::nullopt, {input::LinkDown{peer}}, 0);
}

// A small frame can make this node assemble and verify a large Query from its stored parts. Beyond
// the peer's allowance, such frames are dropped, and requested again if they were needed.
void Driver::OnFrame(NodeIndex peer, peer::v1::Frame frame) {
  if (frame.has_query_offer() || frame.has_parts() || frame.has_record()) {
    const std::lock_guard lock(mutex_);
    if (!assembly_[peer].HasAny(Clock().monotonic_ms)) return;
  }
  FrameReader::Result read = reader_.Read(peer, std::move(frame));
  if (read.work > 0) {
    const std::lock_guard lock(mutex_);
    assembly_[peer].Use(read.work, Clock().monotonic_ms);
  }
  Push(peer, std::move(read.inputs), read.bytes);
}

// Work that leads to a round is returned, so the allowance slows neither an agent with a long
// conversation nor a node that catches up.
void Driver::RewardAssembly(uint64_t query_bytes) {
  for (auto& [peer, allowance] : assembly_) allowance.Return(kWorkPerQueryByte * query_bytes);
}

}  // namespace decentd
