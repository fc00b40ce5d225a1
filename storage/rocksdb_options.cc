#include "storage/rocksdb_options.h"

#include <algorithm>
#include <array>
#include <cstdarg>
#include <cstdio>
#include <memory>
#include <utility>
#include <vector>

#include "rocksdb/cache.h"
#include "rocksdb/convenience.h"
#include "rocksdb/env.h"
#include "rocksdb/filter_policy.h"
#include "rocksdb/table.h"
#include "rocksdb/utilities/table_properties_collectors.h"

namespace decentd {
namespace {

constexpr size_t kMiB = 1 << 20;

rocksdb::CompressionType Best(std::initializer_list<rocksdb::CompressionType> wanted) {
  const std::vector<rocksdb::CompressionType> linked = rocksdb::GetSupportedCompressions();
  for (const auto type : wanted) {
    if (std::find(linked.begin(), linked.end(), type) != linked.end()) return type;
  }
  return rocksdb::kNoCompression;
}

// Replaces RocksDB's own log file. If the disk is full, writing to that file aborts the process in
// builds with assertions, such as Debian's.
class WarningLogger final : public rocksdb::Logger {
 public:
  explicit WarningLogger(std::function<void(const std::string&)> warn)
      : Logger(rocksdb::InfoLogLevel::WARN_LEVEL), warn_(std::move(warn)) {}

  using rocksdb::Logger::Logv;
  // RocksDB calls this function only for lines of the given level or above.
  void Logv(const char* format, va_list arguments) override {
    if (!warn_) return;
    std::array<char, 1024> line{};
    std::vsnprintf(line.data(), line.size(), format, arguments);
    warn_(line.data());
  }

 private:
  const std::function<void(const std::string&)> warn_;
};

}  // namespace

rocksdb::Options TunedRocksDbOptions(rocksdb::Env* environment,
                                     const std::function<void(const std::string&)>& warn) {
  rocksdb::Options options;
  options.env = environment;
  options.info_log = std::make_shared<WarningLogger>(warn);
  // The store reopens the database after a failure. RocksDB's own recovery would interfere.
  options.max_bgerror_resume_count = 0;

  // An incomplete record at the end of a log was never acknowledged and is dropped. Any other
  // damage is an error. The modes that continue after damage would silently lose this node's
  // earlier statements. The SyncRecord detects damage that looks like an incomplete record.
  // RocksDB's track_and_verify_wals_in_manifest does not cover the log that is being written.
  options.wal_recovery_mode = rocksdb::WALRecoveryMode::kTolerateCorruptedTailRecords;
  options.paranoid_checks = true;
  // All data is in the synced log, so a flush would only slow the shutdown.
  options.avoid_flush_during_shutdown = true;

  // Memory: at most two write buffers and the cache, which includes indexes and filters.
  options.write_buffer_size = 8 * kMiB;
  options.max_write_buffer_number = 2;
  options.max_open_files = 64;
  // One shard. Each of the default 64 would hold one file, and reads would reopen files constantly.
  options.table_cache_numshardbits = 0;
  options.max_background_jobs = 2;
  options.max_file_opening_threads = 1;
  options.allow_mmap_reads = false;
  options.allow_mmap_writes = false;

  // The files are small compared with the disk. A node stores a few GiB, and a compaction
  // temporarily needs space for another copy of its input.
  options.target_file_size_base = 16 * kMiB;
  options.max_bytes_for_level_base = 64 * kMiB;
  options.level_compaction_dynamic_level_bytes = true;
  options.max_manifest_file_size = 4 * kMiB;
  // After a crash, only a scan of the directory finds each obsolete file, and Purge waits for them.
  options.delete_obsolete_files_period_micros = 0;
  options.stats_dump_period_sec = 0;
  options.stats_persist_period_sec = 0;
  options.skip_stats_update_on_db_open = true;

  // Bundles and journals contain text and digests. Compression shrinks text to a third.
  options.compression = Best({rocksdb::kLZ4Compression, rocksdb::kSnappyCompression});
  options.bottommost_compression = Best({rocksdb::kZSTD, options.compression});

  // When a round ends, the keys of its journal are deleted one by one. Files with many deletions
  // are compacted early, so that scans stay fast.
  options.table_properties_collector_factories.push_back(
      rocksdb::NewCompactOnDeletionCollectorFactory(1024, 512));

  rocksdb::BlockBasedTableOptions table;
  // Debian 12's RocksDB 7.8 must be able to read the tables. RocksDB 9 writes format 6 by default.
  table.format_version = 5;
  table.checksum = rocksdb::kXXH3;
  // One shard, because the filter of a file with small keys would fill one of the default 16.
  table.block_cache = rocksdb::NewLRUCache(8 * kMiB, /*num_shard_bits=*/0);
  table.cache_index_and_filter_blocks = true;
  table.block_size = 16 * 1024;
  table.filter_policy.reset(rocksdb::NewBloomFilterPolicy(10));
  options.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return options;
}

}  // namespace decentd
