decentd_library(storage
  SOURCES directory_lock.cc keyspace.cc mem_store.cc rocksdb_copy.cc rocksdb_format.cc rocksdb_options.cc rocksdb_store.cc
          rocksdb_peek.cc rocksdb_purge.cc sync_record.cc table_format.cc torn_write.cc wal_rollback.cc write_batch.cc
  DEPS absl::status absl::statusor absl::strings absl::str_format absl::cleanup ${DECENTD_ROCKSDB})
target_link_libraries(storage PRIVATE process)
