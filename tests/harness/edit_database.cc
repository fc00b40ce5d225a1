// Edits the database of a stopped node as a dishonest operator would, for test_history.py.
//
// Usage: edit_database DIRECTORY ACTION...
//   ROUND        deletes the round with this id, but not its leaf
//   ROUND=OTHER  replaces the round's proof with that of another round
//   new-log      deletes the log, and all cosigned checkpoints of the peers
//   same-log     the same, but the node rebuilds the log under its old origin
//   print        writes all keys and values to standard output, and changes nothing
#include <iostream>
#include <optional>
#include <string>
#include <string_view>

#include "node/proof/history/log.h"
#include "node/runtime/database/keys.h"
#include "storage/rocksdb_store.h"

namespace decentd {
namespace {

absl::Status DeleteRound(Store& store, const Digest& round) {
  WriteBatch writes;
  const absl::Status status =
      store.Scan("", "", false, [&](std::string_view key, std::string_view) {
        if (!key.starts_with(keys::kHistory) && key.find(round.View()) != std::string_view::npos) {
          writes.Delete(std::string(key));
        }
        return true;
      });
  if (!status.ok()) return status;
  return writes.empty() ? absl::NotFoundError("no such round") : store.WriteSynced(writes);
}

absl::Status ReplaceProof(Store& store, const Digest& round, const Digest& other) {
  const absl::StatusOr<std::string> proof = store.Get(keys::OfRound(keys::kBundle, {other}));
  if (!proof.ok()) return proof.status();
  WriteBatch writes;
  writes.Put(keys::OfRound(keys::kBundle, {round}), *proof);
  return store.WriteSynced(writes);
}

absl::Status DeleteLog(Store& store) {
  WriteBatch writes;
  writes.DeleteRange(std::string(keys::kHistory), PrefixEnd(keys::kHistory));
  return store.WriteSynced(writes);
}

// The head begins with the origin.
absl::Status EmptyLog(Store& store) {
  const absl::StatusOr<std::string> head = store.Get(history::kHeadKey);
  if (!head.ok()) return head.status();
  ByteReader in(*head);
  const history::Origin origin{{in.ReadDigest().bytes}, in.U64(), in.U32()};
  if (absl::Status status = DeleteLog(store); !status.ok()) return status;
  return history::Log::Open(store, origin.owner, origin.database,
                            static_cast<int64_t>(origin.began_unix_ms))
      .status();
}

absl::Status Edit(Store& store, std::string_view action) {
  if (action == "print") {
    return store.Scan("", "", false, [](std::string_view key, std::string_view value) {
      return static_cast<bool>(std::cout << key << value);
    });
  }
  if (action == "new-log") return DeleteLog(store);
  if (action == "same-log") return EmptyLog(store);
  const size_t equals = action.find('=');
  const std::optional<Digest> round = Digest::FromHex(action.substr(0, equals));
  if (round && equals == std::string_view::npos) return DeleteRound(store, *round);
  const std::optional<Digest> other = Digest::FromHex(action.substr(equals + 1));
  if (round && other) return ReplaceProof(store, *round, *other);
  return absl::InvalidArgumentError("unknown action");
}

}  // namespace
}  // namespace decentd

int main(int argc, char** argv) {
  if (argc < 3) {
    std::cerr << "usage: edit_database DIRECTORY ACTION...\n";
    return 64;
  }
  decentd::RocksDbOptions options;
  options.path = argv[1];
  const auto store = decentd::OpenRocksDbStore(options);
  absl::Status status = store.status();
  for (int i = 2; i < argc && status.ok(); ++i) status = decentd::Edit(**store, argv[i]);
  if (!status.ok()) std::cerr << status << "\n";
  return status.ok() ? 0 : 1;
}
