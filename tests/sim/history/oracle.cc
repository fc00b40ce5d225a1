#include "tests/sim/history/oracle.h"

#include <algorithm>
#include <bit>
#include <span>

#include "node/base/text/text.h"
#include "node/proof/history/log.h"
#include "node/runtime/database/keys.h"

namespace decentd::sim {
namespace {

// RFC 6962, section 2.1.
Digest TreeHash(std::span<const std::string> leaves) {
  if (leaves.empty()) return Sha256("");
  if (leaves.size() == 1) return Sha256('\0' + leaves[0]);
  const size_t left = std::bit_floor(leaves.size() - 1);
  return Sha256(
      Concat("\1", TreeHash(leaves.first(left)).View(), TreeHash(leaves.subspan(left)).View()));
}

}  // namespace

std::string Named(const history::Checkpoint& checkpoint) {
  return Concat(checkpoint.origin.owner.Hex().substr(0, 4), "/", checkpoint.origin.began_unix_ms,
                ":", checkpoint.size);
}

LogOracle::LogOracle(const Scheduler& scheduler, Result& result)
    : scheduler_(scheduler), result_(result) {
  Learn({});
}

void LogOracle::Fail(std::string claim, std::string text) {
  if (std::ranges::count(result_.violations, claim, &Violation::claim) > 0) return;
  result_.violations.push_back({std::move(claim), std::move(text), scheduler_.now_ms()});
}

void LogOracle::Learn(Leaves leaves) {
  while (by_root_.try_emplace(TreeHash(leaves), leaves).second && !leaves.empty())
    leaves.pop_back();
}

const LogOracle::Leaves& LogOracle::LeavesOf(const history::Checkpoint& checkpoint) {
  const Leaves& leaves = by_root_[checkpoint.root];
  if (leaves.size() != checkpoint.size) {
    Fail("a checkpoint names only durable leaves", Named(checkpoint) + " is in no store");
  }
  return leaves;
}

bool LogOracle::Extends(const history::Checkpoint& later, const history::Checkpoint& earlier) {
  const Leaves& start = LeavesOf(earlier);
  return later.origin == earlier.origin &&
         std::ranges::mismatch(start, LeavesOf(later)).in1 == start.end();
}

void LogOracle::OnDurable(const PublicKey& node, const WriteBatch& batch) {
  Leaves& log = logs_[node];
  bool changed = false;
  for (const WriteBatch::Operation& operation : batch.operations()) {
    if (!operation.key.starts_with(history::kLeafKeys)) continue;
    if (operation.type == WriteBatch::Operation::Type::kDelete) Reach("a log is pruned");
    if (operation.type != WriteBatch::Operation::Type::kPut) continue;
    log.resize(keys::FromBigEndian(operation.key.substr(history::kLeafKeys.size())));
    log.push_back(operation.value);
    changed = true;
  }
  if (changed) Learn(log);
}

void LogOracle::OnSigned(const PublicKey& node, const history::Checkpoint& checkpoint) {
  signers_[checkpoint].insert(node);
  history::Checkpoint& last =
      last_.try_emplace({node, checkpoint.origin.owner}, checkpoint).first->second;
  if (checkpoint.origin > last.origin) {
    Reach("a new origin is signed");
  } else if (!Extends(checkpoint, last)) {
    Fail("an honest node signs only what extends its last checkpoint of that member",
         Concat(node.Hex().substr(0, 4), " signs ", Named(checkpoint), " after ", Named(last)));
  }
  last = checkpoint;
}

void LogOracle::OnForgot(const PublicKey& node) {
  std::erase_if(
      last_, [&](const auto& one) { return one.first.first == node && one.first.second != node; });
}

void LogOracle::CheckForks(const Roster& roster, const std::set<PublicKey>& faulty) {
  const history::Checkpoint* previous = nullptr;  // the order is by origin, and then by size
  for (const auto& entry : signers_) {
    const history::Checkpoint& checkpoint = entry.first;
    const PublicKey& owner = checkpoint.origin.owner;
    const auto signers = std::ranges::count_if(roster.nodes(), [&](const RosterNode& node) {
      return node.key == owner || faulty.contains(node.key) || entry.second.contains(node.key);
    });
    if (signers < roster.quorum() || !roster.FindKey(owner)) continue;
    if (previous != nullptr && previous->origin == checkpoint.origin &&
        !Extends(checkpoint, *previous)) {
      Fail("within one roster, no two witnessed checkpoints of one log conflict",
           Named(*previous) + " and " + Named(checkpoint));
    }
    previous = &checkpoint;
  }
}

}  // namespace decentd::sim
