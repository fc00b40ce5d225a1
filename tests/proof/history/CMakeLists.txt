decentd_test(history_test
  SOURCES audit_test.cc formats_test.cc log_test.cc stock_test.cc tree_test.cc witness_test.cc
  DEPS runtime)
