decentd_test(http_test SOURCES http_server_test.cc query_test.cc server_tls_test.cc
             DEPS client http)
