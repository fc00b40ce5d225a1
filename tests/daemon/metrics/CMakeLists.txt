decentd_test(metrics_test SOURCES metrics_test.cc DEPS metrics)
