decentd_test(http_test
             SOURCES connection_owner_test.cc http_server_test.cc query_test.cc server_tls_test.cc
             DEPS client http)
