decentd_test(council_test SOURCES inquiry_test.cc picture_tokens_test.cc second_pass_test.cc
             DEPS council)
