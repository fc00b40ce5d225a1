decentd_test(council_test SOURCES inquiry_test.cc second_pass_test.cc DEPS council)
