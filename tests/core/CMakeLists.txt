foreach(test roster verdict binary_agreement binary_agreement_random)
  decentd_test(${test}_test SOURCES ${test}_test.cc DEPS core)
endforeach()
# These tests need signed messages from the codec.
foreach(test broadcast set_agreement round admission)
  decentd_test(${test}_test SOURCES ${test}_test.cc DEPS codec)
endforeach()
decentd_test(core_mistakes_test SOURCES mistakes_test.cc DEPS codec)
decentd_test(binary_agreement_oracle_test SLOW SOURCES binary_agreement_oracle_test.cc DEPS core)
decentd_test(set_agreement_oracle_test SLOW
             SOURCES set_agreement_oracle_test.cc ../sim/signatures.cc DEPS codec)
