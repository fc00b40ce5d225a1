#include "node/runtime/database/binding.h"

#include <sodium.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <optional>
#include <sstream>

#include "node/base/process/write_file.h"
#include "node/runtime/database/archive.h"
#include "node/runtime/database/keys.h"
#include "node/runtime/database/seat_table.h"
#include "node/runtime/database/texts.h"
#include "storage/keyspace.h"

namespace decentd {
namespace {

constexpr std::string_view kWayOut =
    "Voting with it could contradict what this key signed before. Restore the right database, or "
    "start once with --accept-lost-database: the node then does not vote in rounds that may have "
    "been open before. Or create a new key (decentctl init) and replace the old key in the roster.";

// No database has this id.
constexpr std::string_view kIdOfLostDatabase = "00000000000000000000000000000000";

struct Tie {
  std::string id;  // 32 hexadecimal digits
  uint64_t starts = 0;
  std::string Text() const { return id + " " + std::to_string(starts) + "\n"; }
};

std::optional<Tie> ParseTie(const std::string& text) {
  std::istringstream in(text);
  Tie tie;
  if (!(in >> tie.id >> tie.starts) || tie.id.size() != 32) return std::nullopt;
  return tie;
}

std::string RandomId() {
  unsigned char bytes[16];
  randombytes_buf(bytes, sizeof bytes);
  char hex[33];
  sodium_bin2hex(hex, sizeof hex, bytes, sizeof bytes);
  return hex;
}

absl::Status FileError(const std::string& what, const std::string& file) {
  return absl::UnavailableError("cannot " + what + " " + file + ": " + std::strerror(errno));
}

// Each error is one of the machine, and not of the configuration.
absl::Status WriteFile(const std::string& file, const Tie& tie) {
  const absl::Status status = ReplaceFile(file, tie.Text());
  return status.ok() ? status : absl::UnavailableError(status.message());
}

absl::Status WriteStore(Store& store, const Tie& tie, WriteBatch writes) {
  writes.Put(std::string(keys::kBinding), tie.Text());
  return store.WriteSynced(writes);
}

// Writes the database first. After a crash between the two writes its counter is ahead, which Bind
// accepts.
absl::StatusOr<uint64_t> WriteBoth(Store& store, const std::string& file, const Tie& tie,
                                   WriteBatch writes) {
  if (absl::Status status = WriteStore(store, tie, std::move(writes)); !status.ok()) return status;
  if (absl::Status status = WriteFile(file, tie); !status.ok()) return status;
  return tie.starts;
}

absl::Status ReadStore(const Store& store, std::optional<Tie>* tie) {
  const absl::StatusOr<std::string> stored = store.Get(keys::kBinding);
  if (stored.ok()) {
    *tie = ParseTie(*stored);
  } else if (!absl::IsNotFound(stored.status())) {
    return stored.status();
  }
  return absl::OkStatus();
}

// Reading a pipe or a device might never end.
bool IsSpecialFile(const std::string& file) {
  std::error_code ignored;
  return std::filesystem::is_other(file, ignored);
}

// Empty if the file is not readable.
Tie TieInFile(const std::string& file) {
  if (IsSpecialFile(file)) return {};
  std::ifstream in(file);
  std::ostringstream text;
  text << in.rdbuf();
  return ParseTie(text.str()).value_or(Tie{});
}

// Gives up the open rounds of one roster and raises its watermark: the node may have voted in
// rounds that an old copy does not contain. No peer has the votes of a twin, so it needs no watermark.
absl::StatusOr<WriteBatch> GiveUpRounds(Store& store, const std::string& prefix,
                                        int64_t watermark_unix_ms) {
  const Keyspace keyspace(store, prefix);
  absl::StatusOr<Archive> archive = Archive::Open(keyspace);
  if (!archive.ok()) return archive.status();
  WriteBatch writes;
  if (absl::Status counted = archive->parts().Recount(&writes); !counted.ok()) return counted;
  if (!prefix.starts_with(keys::kTwin)) archive->RaiseWatermark(watermark_unix_ms, &writes);
  std::optional<RoundId> last;
  absl::Status status = keyspace.Scan(keys::kJournal, PrefixEnd(keys::kJournal), false,
                                      [&](std::string_view key, std::string_view) {
                                        const auto round = keys::RoundOf(key);
                                        if (round && round != last) {
                                          archive->AddTombstone(*round, watermark_unix_ms, &writes);
                                          last = round;
                                        }
                                        return true;
                                      });
  if (!status.ok()) return status;
  writes.DeleteRange(std::string(keys::kJournal), PrefixEnd(keys::kJournal));
  writes.Delete(std::string(keys::kHalted));
  return keyspace.InWhole(writes);
}

}  // namespace

WriteBatch CopyMark(int64_t unix_ms) {
  WriteBatch mark;
  mark.Put(std::string(keys::kNotANodes),
           "is a copy that was made of another at " + TimeText(unix_ms));
  return mark;
}

WriteBatch RepairMark(int64_t unix_ms) {
  WriteBatch mark;
  mark.Put(std::string(keys::kNotANodes), "was repaired at " + TimeText(unix_ms) +
                                              " and may lack what this key signed");
  return mark;
}

absl::StatusOr<uint64_t> Bind(Store& store, const std::string& file) {
  std::optional<Tie> of_store, of_file;
  if (absl::Status status = ReadStore(store, &of_store); !status.ok()) return status;
  if (IsSpecialFile(file)) {
    return absl::FailedPreconditionError(file + " is not a regular file. " + std::string(kWayOut));
  }
  if (std::ifstream in(file); in) {
    std::ostringstream text;
    text << in.rdbuf();
    of_file = ParseTie(text.str());
    if (!of_file) {
      return absl::FailedPreconditionError(file + " is damaged. " + std::string(kWayOut));
    }
  } else if (errno != ENOENT) {
    return FileError("read", file);
  }

  const auto refuse = [](const std::string& why) {
    return absl::FailedPreconditionError(why + " " + std::string(kWayOut));
  };
  if (const auto why = store.Get(keys::kNotANodes); why.ok()) {
    return refuse("This database " + *why + ".");
  } else if (!absl::IsNotFound(why.status())) {
    return why.status();
  }
  if (!of_store && !of_file) {
    return WriteBoth(store, file, {RandomId(), 1}, {});
  }
  if (!of_store) return refuse("This key has voted with a database before, and this one is new.");
  if (!of_file) {
    // The first start may have crashed before it wrote the file. It had signed nothing.
    if (of_store->starts != 1) {
      return refuse("This database belongs to another key directory: " + file + " is missing.");
    }
  } else if (of_file->id != of_store->id) {
    return refuse("This database belongs to another key directory.");
  } else if (of_store->starts < of_file->starts) {
    return refuse("This database is an old copy: it counts " + std::to_string(of_store->starts) +
                  " starts, and the key " + std::to_string(of_file->starts) + ".");
  }
  return WriteBoth(store, file, {of_store->id, of_store->starts + 1}, {});
}

absl::StatusOr<uint64_t> AcceptLostDatabase(Store& store, const std::string& file,
                                            int64_t watermark_unix_ms, int64_t lost_until_unix_ms) {
  const auto keyspaces = seat_table::KeyspacesWithTwins(store);
  if (!keyspaces.ok()) return keyspaces.status();
  WriteBatch writes;
  for (const std::string& keyspace : *keyspaces) {
    absl::StatusOr<WriteBatch> given_up = GiveUpRounds(store, keyspace, watermark_unix_ms);
    if (!given_up.ok()) return given_up.status();
    writes.Append(*std::move(given_up));
  }
  writes.Delete(std::string(keys::kNotANodes));
  const absl::StatusOr<int64_t> earlier_loss = WatermarkAfterLoss(store, 0);
  if (!earlier_loss.ok()) return earlier_loss.status();
  const auto lost_until = static_cast<uint64_t>(std::max(lost_until_unix_ms, *earlier_loss));
  if (lost_until > 0) writes.Put(std::string(keys::kLostUntil), keys::BigEndian(lost_until));
  // The counter must not restart, because peers ignore heartbeats of earlier starts. Both stored
  // counters can come from a backup, so the clock continues them.
  std::optional<Tie> of_store;
  if (absl::Status read = ReadStore(store, &of_store); !read.ok()) return read;
  const uint64_t starts = std::max({of_store ? of_store->starts : 0, TieInFile(file).starts, lost_until}) + 1;
  return WriteBoth(store, file, {RandomId(), starts}, std::move(writes));
}

absl::Status MarkLostDatabase(const std::string& file) {
  return WriteFile(file, {std::string(kIdOfLostDatabase), TieInFile(file).starts});
}

bool HasLostDatabaseMark(const std::string& file) { return TieInFile(file).id == kIdOfLostDatabase; }

absl::StatusOr<int64_t> WatermarkAfterLoss(const Store& store, uint64_t longest_lifetime_ms) {
  const absl::StatusOr<std::string> lost_until = store.Get(keys::kLostUntil);
  if (absl::IsNotFound(lost_until.status())) return 0;
  if (!lost_until.ok()) return lost_until.status();
  return static_cast<int64_t>(keys::FromBigEndian(*lost_until) + longest_lifetime_ms);
}

}  // namespace decentd
