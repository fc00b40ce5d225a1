// Four real Historians with their stores, and an auditor. Rounds have numbers, and real proofs.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "node/proof/history/audit.h"
#include "node/proof/verify.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "node/runtime/historian.h"
#include "storage/keyspace.h"
#include "storage/mem_store.h"
#include "tests/proof/history/samples.h"
#include "tests/proof/members_rounds.h"

namespace decentd::history {

using Reply = absl::StatusOr<std::string>;

struct RoundSpec {
  int number = 0;
  std::vector<int> nodes{0, 1, 2, 3};
  int64_t lifetime_ms = 1000, open_ms = 1;  // from the decision to the expiry, and to the record
  bool other_verdict = false, earlier_roster = false;
  bool record = true;     // otherwise only the leaf
  int64_t missed_ms = 0;  // the round is so old when these nodes store it
};

class AuditedCouncil {
 public:
  // Rounds 1 to 3 are witnessed. The backups end with round 2.
  AuditedCouncil() {
    options.rosters = {present_.roster(), earlier_.roster()};
    options.unix_ms = [this] { return now_.unix_ms; };
    options.wait = [this] { return Step(), ++waits_ < 5; };
    for (int node = 0; node < 4; ++node) {
      stores_[node] = std::make_unique<MemStore>();
      WriteBatch writes;
      seat_table::Put({earlier_.roster(), "", SeatRecord::State::kRetired}, &writes);
      seat_table::Put({present_.roster(), seat_table::KeyspaceOf(1)}, &writes);
      EXPECT_TRUE(stores_[node]->WriteSynced(writes).ok());
      Restart(node);
      options.sources.push_back([this, node](const std::string& path) { return Get(node, path); });
    }
    Decide({1});
    Decide({2});
    Settle();
    for (int node = 0; node < 4; ++node) backups_[node] = stores_[node]->Clone();
    Decide({3});
    Settle();
  }

  RoundId RoundNumber(int number) const { return testing::RoundOf(PlanOf({number})); }
  std::string ProofOf(const RoundSpec& spec) const {
    return testing::PlannedRound(spec.earlier_roster ? earlier_ : present_, PlanOf(spec)).Bytes();
  }

  // Stores what a replica stores.
  void Decide(const RoundSpec& spec) {
    const CheckedBundle proof = VerifyBundle(ProofOf(spec), nullptr).value();
    numbers_[proof.round] = spec.number;
    now_.unix_ms += 10;
    const int64_t decided = now_.unix_ms - spec.missed_ms;
    const Leaf leaf{Leaf::Type::kRound,         proof.roster.cluster_id(), proof.round, decided,
                    decided + spec.lifetime_ms, proof.verdict.Encode()};
    store::v1::RoundSummary summary;
    summary.set_started_unix_ms(decided - 1);
    summary.set_finished_unix_ms(decided + spec.open_ms);
    summary.set_expiry_unix_ms(leaf.expiry_unix_ms);
    const auto store = [&](Archive& archive, WriteBatch& writes) {
      writes.Put(keys::OfPart(keys::kQueued, leaf.Id()), leaf.Encode());
      if (spec.record) archive.AddRecord(leaf.round, summary, 0, proof.bytes, &writes);
    };
    Change(store, spec.nodes, spec.earlier_roster);
  }

  void Change(const std::function<void(Archive&, WriteBatch&)>& change,
              const std::vector<int>& nodes = {0, 1, 2, 3}, bool earlier_roster = false) {
    for (const int node : nodes) {
      Keyspace seat(*stores_[node], seat_table::KeyspaceOf(earlier_roster ? 0 : 1));
      Archive archive = Archive::Open(seat).value();
      WriteBatch writes;
      change(archive, writes);
      EXPECT_TRUE(seat.WriteSynced(writes).ok());
    }
  }
  void DeleteProof(int number, const std::vector<int>& nodes = {0, 1, 2, 3}) {
    const std::string key = keys::OfRound(keys::kBundle, RoundNumber(number));
    Change([&](Archive&, WriteBatch& writes) { writes.Delete(key); }, nodes);
  }
  // Five seconds later.
  void Retain(uint64_t rounds) {
    now_.unix_ms += 5000;
    Change([&](Archive& archive, WriteBatch& writes) {
      archive.Retain({.rounds = rounds}, now_.unix_ms, &writes);
    });
  }

  // With the stated retention.
  void RetainAfter(int64_t ms, const std::vector<int>& nodes = {0, 1, 2, 3}) {
    now_.unix_ms += ms;
    const Retention retention{
        .rounds = kept.rounds, .age_ms = static_cast<int64_t>(kept.age_ms), .bytes = kept.bytes};
    Change([&](Archive& archive,
               WriteBatch& writes) { archive.Retain(retention, now_.unix_ms, &writes); },
           nodes);
  }

  void Restart(int node, uint64_t max_leaves = 0) {
    now_.unix_ms += 100;
    for (auto& peer : historians_) {
      if (peer) peer->OnLink(present_.roster().cluster_id(), IndexOf(node));
    }
    historians_[node].emplace(Historian::Open(*stores_[node], IdentityOf(node),
                                              {kept.rounds, kept.age_ms, kept.bytes, max_leaves},
                                              now_)
                                  .value());
  }
  // The log keeps its origin, as if the operator had rebuilt it.
  void RestoreBackup(int node) {
    stores_[node] = backups_[node]->Clone();
    Restart(node);
  }
  void AcceptLostDatabase(int node) {
    Put(node, std::string(keys::kBinding), "another 1");
    Restart(node);
  }
  void Put(int node, const std::string& key, const std::string& value) {
    WriteBatch writes;
    writes.Put(key, value);
    EXPECT_TRUE(stores_[node]->WriteSynced(writes).ok());
  }

  // Appends the new leaves, and exchanges the cosignatures.
  void Settle() {
    for (auto& historian : historians_) {
      EXPECT_TRUE(historian->Serve("checkpoint", "fresh=true", now_).ok());
    }
    for (int i = 0; i < 2; ++i) Step();
  }

  Reply Get(int node, const std::string& path) {
    const std::vector<std::string_view> parts = Split(path, '/');
    if (parts.at(2) == "rounds") {
      const RoundId round{Digest::FromHex(parts.at(3)).value()};
      const Keyspace present(*stores_[node], seat_table::KeyspaceOf(1));
      const Reply proof = archive::ReadBundle(present, round);
      return proof.ok() ? proof : archive::ReadBundle(*stores_[node], round);
    }
    const std::vector<std::string_view> request = Split(parts.at(3), '?');
    return historians_[node]->Serve(request[0], request.size() > 1 ? request[1] : "", now_);
  }
  // A reply of /v1/history with the node's signature.
  std::string Signed(int node, const std::string& path, const std::string& body) const {
    const Origin origin = historians_[node]->standing().checkpoint.origin;
    const std::string text = SignedOfReply(origin, Split(path, '/').at(3), body);
    return body + IdentityOf(node).Sign(kReplyKind, {}, text);
  }
  // Replaces the source's replies to paths that contain `part`.
  void Intercept(int source, const std::string& part, const Source& reply) {
    options.sources[source] = [=, usual = options.sources[source]](const std::string& path) {
      return path.find(part) == std::string::npos ? usual(path) : reply(path);
    };
  }

  AuditReport RunAudit() {
    waits_ = 0;
    options.nonce += "n";
    return Audit(options);
  }
  void Save() { Save(RunAudit()); }
  void Save(const AuditReport& report) {
    options.saved = report.to_save;
    options.stocks.clear();
    EXPECT_TRUE(AppendStocks(SavedText(report.to_save, report.stocks_to_save), options.stocks));
  }

  // All fields that are set. Logs appear as digits, and "4:01" is round 4 in the logs 0 and 1.
  std::string Describe(const AuditReport& report) const {
    std::string text = Concat("rounds=", report.rounds);
    const auto field = [&](const char* name, const std::string& value) {
      if (!value.empty()) Append(text, " ", name, "=", value);
    };
    const auto logs = [&](const char* name, auto AuditedLog::*member, bool value) {
      std::string digits;
      for (size_t i = 0; i < report.logs.size(); ++i) {
        if (static_cast<bool>(report.logs[i].*member) == value) Append(digits, i);
      }
      field(name, digits);
    };
    const auto rounds = [&](const char* name, const std::vector<AuditedRound>& found) {
      std::multiset<std::string> sorted;
      for (const AuditedRound& one : found) {
        std::string entry = Concat(numbers_.at(one.round), ":");
        one.logs.ForEach([&](NodeIndex node) { Append(entry, node.value); });
        sorted.insert(entry);
      }
      field(name, Join(sorted, ","));
    };
    logs("unread", &AuditedLog::read, false);
    logs("unwitnessed", &AuditedLog::witnessed, false);
    logs("pruned", &AuditedLog::skipped, true);
    logs("lost_leaves", &AuditedLog::lost_leaves, true);
    logs("rewritten", &AuditedLog::rewritten, true);
    logs("rewritten_before", &AuditedLog::rewritten_before, true);
    logs("reset", &AuditedLog::reset, true);
    logs("reset_since", &AuditedLog::reset_since, true);
    field("discarded", report.discarded > 0 ? Concat(report.discarded) : "");
    field("unfetched", report.unfetched > 0 ? Concat(report.unfetched) : "");
    rounds("missing", report.missing);
    rounds("uncertified", report.uncertified);
    rounds("unconfirmed", report.unconfirmed);
    rounds("disputed", report.disputed);
    field("saved", report.saved_logs > 0 ? Concat(report.saved_logs_verified) : "");
    for (size_t i = 0; i < report.errors.size(); ++i) {
      if (report.errors[i].ok()) continue;
      Append(text, " ", i, ":", absl::StatusCodeToString(report.errors[i].code()));
    }
    return text + (report.Tampered() ? " TAMPERED" : "") +
           (report.CoversSaved() ? "" : " UNCOVERED");
  }

  AuditOptions options;
  StatedRetention kept;  // from a node's next restart
  bool linked = true;

 private:
  testing::RoundPlan PlanOf(const RoundSpec& spec) const {
    testing::RoundPlan plan{present_.MakeQuery(Concat(spec.number))};
    if (spec.other_verdict) plan.failing = {0};
    return plan;
  }

  void Step() {
    now_.monotonic_ms += 1000;
    const Roster& roster = present_.roster();
    const auto send = [&](NodeIndex peer, const std::string& bytes) {
      historians_[peer.value]->OnBulletin(roster.cluster_id(),
                                          Bulletin::Read(bytes, roster).value());
      return true;
    };
    for (int node = 0; node < 4; ++node) {
      const NodeSet peers = linked ? NodesOf({0, 1, 2, 3}) - NodesOf({node}) : NodeSet();
      EXPECT_TRUE(historians_[node]->Step({{&roster, peers, send}}, now_).ok());
    }
  }

  const testing::TestCluster present_{4}, earlier_{5};
  Now now_{0, 1'700'000'040'000};
  std::unique_ptr<MemStore> stores_[4], backups_[4];
  std::optional<Historian> historians_[4];
  std::map<RoundId, int> numbers_;
  int waits_ = 0;
};

}  // namespace decentd::history
