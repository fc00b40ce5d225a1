decentd_test(client_test SOURCES council_client_test.cc node_address_test.cc operator_client_test.cc
             DEPS api client codec crypto)
