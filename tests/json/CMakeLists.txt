decentd_test(json_reader_test SOURCES reader_test.cc DEPS json)
