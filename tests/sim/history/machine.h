// One member: a real replica for each of its rosters and a real Historian, all on one store. It
// paces the Historian like node/daemon/history_keeper.h. A faulty member has a Forger instead.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "node/runtime/database/seat_table.h"
#include "node/runtime/historian.h"
#include "storage/keyspace.h"
#include "tests/sim/history/forger.h"
#include "tests/sim/node.h"

namespace decentd::sim {

class Site;

class Machine final : private Node::Outside, private Store {
 public:
  // kForgets: runs the real code, but loses its log and its cosignatures once.
  enum class Role { kHonest, kForgets, kForges };

  Machine(Site& site, int id, Role role, Random random);

  // A term is the number of a roster.
  void Adopt(size_t term);
  void RetireIfIdle(size_t term);
  void Start();
  void Crash(int64_t down_ms);
  void Forget();  // like --accept-lost-database with a repaired database
  void SetClockBack(int64_t by_ms);
  void SetFull(bool full) { full_ = full; }

  void Ask(uint64_t number);
  void Forge(bool only_replay);
  void OnLink(size_t term, NodeIndex peer, bool up);
  void OnFrame(size_t term, NodeIndex from, const peer::v1::Frame& frame);
  void OnBulletin(size_t term, const std::string& bytes);
  absl::StatusOr<std::string> Reply(const std::string& path);  // to an auditor's GET

  Role role() const { return role_; }
  const Ed25519Identity& identity() const { return *identity_; }
  const PublicKey& key() const { return identity_->public_key(); }
  const std::string& binding() const { return binding_; }
  bool Serves(size_t term) const;
  std::optional<Historian::Standing> standing() const;
  std::vector<history::Leaf> Queued();

 private:
  struct Seat {
    SeatRecord record;
    std::unique_ptr<Keyspace> store{};
    std::unique_ptr<SeededModels> models{};
    std::unique_ptr<Node> node{};
    NodeSet linked{};
  };

  absl::Status WriteSynced(const WriteBatch& batch) override;
  absl::StatusOr<std::string> Get(std::string_view key) const override { return disk_.Get(key); }
  absl::Status Scan(
      std::string_view begin, std::string_view end, bool reverse,
      const std::function<bool(std::string_view, std::string_view)>& visit) const override {
    return disk_.Scan(begin, end, reverse, visit);
  }
  uint64_t ApproximateBytes() const override { return 0; }

  void OnSend(Node& node, std::optional<NodeIndex> to, const action::FramePtr& frame) override;
  void OnPublish(Node& node, const action::Publish& publish) override;

  size_t TermOf(const Node& node) const;
  void Save(WriteBatch writes);  // with the binding and the seats; never fails
  Now Clock() const { return seats_.begin()->second.node->Clock(); }
  void Wake(int64_t in_ms);
  void StepHistorian();
  bool SendBulletin(size_t term, NodeIndex peer, const std::string& bytes);

  Site& site_;
  const int id_;
  const Role role_;
  const Random random_;
  const std::unique_ptr<Ed25519Identity> identity_;
  std::string binding_ = "first 1\n";
  MemStore disk_;
  bool up_ = false, full_ = false;
  int64_t clock_back_ms_ = 0;
  std::map<size_t, Seat> seats_;  // by term
  std::optional<Historian> historian_;
  std::optional<Forger> forger_;
  // Inputs that arrive while the Historian cannot be opened.
  std::vector<std::pair<Digest, history::Bulletin>> inbox_;
  std::optional<int64_t> wake_ms_;
  std::map<size_t, std::string> last_sent_;  // by term
};

}  // namespace decentd::sim
