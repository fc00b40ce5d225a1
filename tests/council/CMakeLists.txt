decentd_test(council_test SOURCES check_test.cc inquiry_test.cc picture_tokens_test.cc second_pass_test.cc
             DEPS council)
