#include "node/runtime/database/database_check.h"

#include <optional>
#include <set>
#include <utility>

#include "node/codec/record_codec.h"
#include "node/codec/verifier.h"
#include "node/proof/verify.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/journal.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "storage/keyspace.h"

namespace decentd {
namespace {

class DatabaseCheck {
 public:
  DatabaseCheck(const Store& store, const Roster& roster,
                const std::function<void(uint64_t)>& progress, DatabaseReport& report)
      : store_(store),
        verifier_(roster, Ed25519Scheme()),
        progress_(progress),
        report_(report) {}

  absl::Status Run() {
    for (const auto& part : {&DatabaseCheck::Rounds, &DatabaseCheck::Journals,
                             &DatabaseCheck::EvidenceRecords}) {
      if (absl::Status status = (this->*part)(); !status.ok()) return status;
    }
    if (const auto why = store_.Get(keys::kHalted); why.ok()) report_.halted = *why;
    return absl::OkStatus();
  }

 private:
  void Problem(const std::string& what, const absl::Status& status) {
    report_.problems.push_back(what + ": " + std::string(status.message()));
  }
  template <class Visit>
  absl::Status Each(std::string_view prefix, const Visit& visit) {
    return store_.Scan(prefix, PrefixEnd(prefix), false,
                       [&](std::string_view key, std::string_view value) {
                         if (++records_ % 100 == 0 && progress_) progress_(records_);
                         visit(key, value);
                         return true;
                       });
  }

  // Verifies each proof with its own roster, which may be an older one.
  absl::Status Rounds() {
    const bool is_twin = verifier_.roster().only_voter().has_value();
    return Each(keys::kSummary, [&](std::string_view key, std::string_view value) {
      const std::optional<RoundId> round = keys::RoundOf(key);
      store::v1::RoundSummary summary;
      if (!round || !summary.ParseFromArray(value.data(), static_cast<int>(value.size()))) {
        report_.problems.push_back("the summary of a finished round does not decode");
        return;
      }
      const std::string name = "round " + round->Hex();
      const absl::StatusOr<std::string> bundle = archive::ReadBundle(store_, *round);
      if (!bundle.ok()) return Problem(name, bundle.status());
      const absl::StatusOr<CheckedBundle> checked =
          is_twin ? VerifyBundleOrLocal(*bundle, nullptr) : VerifyBundle(*bundle, nullptr);
      if (!checked.ok()) return Problem(name, checked.status());
      if (checked->round != *round || checked->query.local != is_twin) {
        report_.problems.push_back(name + ": the stored proof belongs to another round");
        return;
      }
      ++report_.rounds;
    });
  }

  absl::Status Journals() {
    std::set<RoundId> open, damaged;
    const absl::Status status =
        Each(keys::kJournal, [&](std::string_view key, std::string_view value) {
          const std::optional<RoundId> round = keys::RoundOf(key);
          if (!round) {
            report_.problems.push_back("the key of a journal record names no round");
            return;
          }
          open.insert(*round);
          store::v1::JournalRecord record;
          const bool parsed = record.ParseFromArray(value.data(), static_cast<int>(value.size()));
          absl::Status read = parsed ? journal::RestoreQuery(store_, *round, &record).status()
                                     : absl::DataLossError("a journal record does not decode");
          if (read.ok()) read = journal::Decode(record, *round, verifier_).status();
          if (!read.ok() && damaged.insert(*round).second) {
            Problem("the journal of open round " + round->Hex(), read);
          }
        });
    report_.open_rounds += open.size() - damaged.size();
    return status;
  }

  absl::Status EvidenceRecords() {
    return Each(keys::kEvidence, [&](std::string_view, std::string_view value) {
      if (const auto record = DecodeEvidence(value); !record.ok()) {
        Problem("a piece of evidence", record.status());
      } else {
        ++report_.evidence;
      }
    });
  }

  const Store& store_;
  const Verifier verifier_;
  const std::function<void(uint64_t)>& progress_;
  uint64_t records_ = 0;
  DatabaseReport& report_;
};

absl::Status CheckTwin(Store& store, const SeatRecord& record,
                       const std::function<void(uint64_t)>& progress, DatabaseReport& report) {
  const Keyspace keyspace(store, seat_table::TwinKeyspaceOf(record.keyspace));
  const absl::StatusOr<std::string> stored = keyspace.Get(keys::kVoter);
  if (!stored.ok()) return absl::IsNotFound(stored.status()) ? absl::OkStatus() : stored.status();
  const uint64_t voter = keys::FromBigEndian(*stored);
  if (voter >= record.roster.nodes().size()) {
    report.problems.emplace_back("the record of the local rounds names no node of their roster");
    return absl::OkStatus();
  }
  const Roster twin = record.roster.Twin(NodeIndex{static_cast<uint16_t>(voter)});
  return DatabaseCheck(keyspace, twin, progress, report).Run();
}

}  // namespace

absl::StatusOr<DatabaseReport> CheckDatabase(Store& store, const Roster& roster,
                                             const std::function<void(uint64_t)>& progress) {
  const absl::StatusOr<std::vector<SeatRecord>> adopted = seat_table::Read(store);
  if (!adopted.ok()) return adopted.status();
  DatabaseReport report;
  if (const auto why = store.Get(keys::kNotANodes); why.ok()) report.not_a_nodes = *why;
  if (adopted->empty()) {
    const absl::Status status = DatabaseCheck(store, roster, progress, report).Run();
    if (!status.ok()) return status;
  }
  for (const SeatRecord& record : *adopted) {
    const Keyspace keyspace(store, record.keyspace);
    absl::Status status = DatabaseCheck(keyspace, record.roster, progress, report).Run();
    if (status.ok()) status = CheckTwin(store, record, progress, report);
    if (!status.ok()) return status;
  }
  return report;
}

}  // namespace decentd
