decentd_test(text_test
  SOURCES encoding_test.cc host_port_test.cc text_test.cc url_test.cc
  DEPS text url)
