#include "storage/rocksdb_purge.h"

#include <atomic>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <set>
#include <thread>
#include <vector>

#include "absl/status/statusor.h"
#include "node/base/process/write_file.h"
#include "storage/rocksdb_format.h"

namespace decentd {
namespace {

namespace fs = std::filesystem;

constexpr std::chrono::milliseconds kPauseForReaders{10};
constexpr char kFolderOfRepair[] = "lost";

// All tables, and the logs whose changes are in tables.
absl::StatusOr<std::set<fs::path>> FilesWithOldValues(rocksdb::DB& database,
                                                      const std::string& path) {
  uint64_t first_needed_log = 0;
  database.GetIntProperty(rocksdb::DB::Properties::kMinLogNumberToKeep, &first_needed_log);
  std::set<fs::path> names;
  std::error_code error;
  for (const fs::directory_entry& file : fs::directory_iterator(path, error)) {
    const fs::path name = file.path().filename();
    const bool is_old_log =
        name.extension() == ".log" && std::strtoull(name.c_str(), nullptr, 10) < first_needed_log;
    if (is_old_log || name.extension() == ".sst") names.insert(name);
  }
  if (error) return absl::ErrnoToStatus(error.value(), "cannot list " + path);
  return names;
}

// If a Get was a table's last reader, RocksDB keeps the file until its next compaction, or until
// deletions are enabled again. Before version 9, the default would override a running checkpoint.
void RemoveUnreadFiles(auto& database) {
  database.DisableFileDeletions().PermitUncheckedError();
  if constexpr (requires { database.EnableFileDeletions(false); }) {
    database.EnableFileDeletions(/*force=*/false).PermitUncheckedError();
  } else {
    database.EnableFileDeletions().PermitUncheckedError();
  }
}

// A table that is still being written becomes live later.
void KeepObsoleteFiles(rocksdb::DB& database, const std::string& path, std::set<fs::path>& names) {
  std::vector<rocksdb::LiveFileMetaData> tables;
  database.GetLiveFilesMetaData(&tables);
  for (const rocksdb::LiveFileMetaData& table : tables)
    names.erase(fs::path(table.name).filename());
  std::erase_if(names, [&](const fs::path& name) {
    std::error_code error;
    return !fs::exists(path / name, error) && !error;
  });
}

}  // namespace

absl::Status PurgeDatabase(rocksdb::DB& database, const std::string& path,
                           const std::stop_token& stop) {
  std::atomic<bool> cancelled = false;
  const std::stop_callback cancel(stop, [&] { cancelled = true; });
  rocksdb::CompactRangeOptions options;
  options.bottommost_level_compaction = rocksdb::BottommostLevelCompaction::kForceOptimized;
  options.canceled = &cancelled;
  rocksdb::Status status = database.Flush({});
  if (status.ok()) status = database.CompactRange(options, nullptr, nullptr);
  if (!status.ok() && !cancelled) return rocksdb_format::ToStatus(status, "compact", path);

  absl::StatusOr<std::set<fs::path>> old_files = FilesWithOldValues(database, path);
  if (!old_files.ok()) return old_files.status();
  for (; !cancelled; std::this_thread::sleep_for(kPauseForReaders)) {
    RemoveUnreadFiles(database);
    KeepObsoleteFiles(database, path, *old_files);
    if (!old_files->empty()) continue;
    std::error_code error;
    fs::remove_all(fs::path(path) / kFolderOfRepair, error);
    return error
               ? absl::ErrnoToStatus(error.value(), "cannot empty " + path + "/" + kFolderOfRepair)
               : SyncFolder(path);
  }
  return absl::CancelledError("the node is shutting down");
}

}  // namespace decentd
