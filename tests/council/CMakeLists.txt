decentd_test(council_test SOURCES inquiry_test.cc DEPS council)
