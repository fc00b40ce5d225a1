#include "node/runtime/database/used_roster.h"

#include <cstddef>
#include <filesystem>
#include <string_view>
#include <system_error>
#include <vector>

#include "absl/status/status.h"
#include "node/runtime/database/keys.h"
#include "storage/rocksdb_peek.h"

namespace decentd {
namespace {

// So many keys with this prefix show a use. The keys of the first roster have no further prefix.
struct SignOfUse {
  std::string prefix;
  size_t keys;
};

std::vector<SignOfUse> SignsOfUse() {
  std::vector<SignOfUse> signs{{std::string(keys::kSeat), 2}};
  for (const std::string_view keyspace : {std::string_view(), keys::kTwin}) {
    for (const std::string_view kind : {keys::kJournal, keys::kSummary, keys::kTombstone}) {
      signs.push_back({std::string(keyspace).append(kind), 1});
    }
  }
  return signs;
}

}  // namespace

absl::StatusOr<bool> HasUsedRoster(const Store& store) {
  for (const SignOfUse& sign : SignsOfUse()) {
    size_t found = 0;
    const auto count = [&](std::string_view, std::string_view) { return ++found < sign.keys; };
    const absl::Status status = store.Scan(sign.prefix, PrefixEnd(sign.prefix), false, count);
    if (!status.ok()) return status;
    if (found == sign.keys) return true;
  }
  return false;
}

absl::StatusOr<bool> PeekHasUsedRoster(const std::string& data_directory) {
  constexpr int kAttempts = 3;  // a running node can delete a file between two reads
  std::error_code error;
  if (!std::filesystem::exists(std::filesystem::path(data_directory) / "CURRENT", error) &&
      !error) {
    return false;
  }
  for (const SignOfUse& sign : SignsOfUse()) {
    absl::StatusOr<WriteBatch> found;
    for (int i = 0; i < kAttempts && !found.ok(); ++i) {
      found = PeekRocksDb(data_directory, sign.prefix, sign.keys);
    }
    if (!found.ok()) return found.status();
    if (found->operations().size() == sign.keys) return true;
  }
  return false;
}

}  // namespace decentd
