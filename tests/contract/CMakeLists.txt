decentd_test(store_contract_test
  SOURCES store_contract_test.cc ${PROJECT_SOURCE_DIR}/tests/sanitizers/rocksdb.cc
  DEPS storage)
decentd_test(rocksdb_store_test
  SOURCES rocksdb_copy_test.cc rocksdb_fault_test.cc rocksdb_files_test.cc rocksdb_store_test.cc
          ${PROJECT_SOURCE_DIR}/tests/sanitizers/rocksdb.cc
  DEPS storage)
