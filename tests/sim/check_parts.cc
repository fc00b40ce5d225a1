// Claims about the parts of large Queries on the disks of honest nodes.
#include <map>
#include <memory>
#include <set>
#include <string>

#include "node/runtime/database/part_tree.h"
#include "node/runtime/database/split_record.h"
#include "tests/sim/checkers.h"
#include "tests/sim/journal_records.h"

namespace decentd::sim {
namespace {

// Reads the disk after each write that changes parts, which is each state that a crash can leave.
// It uses neither the counts nor the limits of the store.
class StoredParts final : public Checker {
 public:
  StoredParts(const World& world, std::vector<Violation>* violations)
      : Checker("a node stores exactly the parts of its open and kept rounds (SPEC 12)", world,
                violations) {}

  void OnStart(const Node& node) override { Look(node); }
  void OnWritten(const Node& node, const WriteBatch& batch) override {
    for (const WriteBatch::Operation& operation : batch.operations()) {
      if (operation.key.starts_with(keys::kPart) || operation.key.starts_with(keys::kTombstone)) {
        return Look(node);
      }
    }
  }

 private:
  using Entries = std::map<std::string, std::string>;

  static Entries All(const Node& node, std::string_view prefix) {
    Entries entries;
    const auto add = [&](auto key, auto value) { return entries.emplace(key, value).second; };
    node.disk().Scan(prefix, PrefixEnd(prefix), false, add).IgnoreError();
    return entries;
  }

  static std::string Body(const Entries& stored, const Digest& digest, std::set<Digest>& used) {
    const auto part = stored.find(keys::OfPart(keys::kPart, digest));
    if (part == stored.end()) return "";
    used.insert(digest);
    std::string body = part->second.front() == 0 ? part->second.substr(1) : "";
    for (const Digest& child : parts::Children(part->second)) body += Body(stored, child, used);
    return body;
  }

  void Look(const Node& node) {
    const Entries stored = All(node, keys::kPart);
    const std::string name = "node " + std::to_string(node.self().value);
    std::set<Digest> used;
    const auto needs = [&](const RoundId& round, const Digest& root) {
      if (Sha256(Body(stored, root, used)) != round.digest) {
        Fail(name + " lacks a part of round " + Short(round));
      }
    };
    for (const auto& [key, record] : All(node, keys::kBundle)) {
      if (const auto root = split_record::RootOf(record)) needs(*keys::RoundOf(key), *root);
    }
    for (const auto& [key, root] : All(node, keys::kRoot)) {
      const RoundId round = *keys::RoundOf(key);
      if (node.disk().Get(keys::OfRecord(round, 0)).ok()) needs(round, *Digest::FromBytes(root));
    }
    if (used.size() < stored.size()) Fail(name + " stores a part that no round needs");
  }
};

}  // namespace

void AddPartCheckers(const World& world, std::vector<Violation>* violations, Checkers* out) {
  if (!world.plan().parameters.Allows(Feature::kLargeQueries)) return;
  out->push_back(std::make_unique<StoredParts>(world, violations));
}

}  // namespace decentd::sim
