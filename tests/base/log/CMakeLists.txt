decentd_test(log_test SOURCES log_test.cc DEPS log)
