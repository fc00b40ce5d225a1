decentd_test(transport_unit_test SOURCES daemon_turns_test.cc outbox_test.cc link_policy_test.cc pieces_test.cc
             roster_report_test.cc DEPS transport)
    decentd_test(transport_links_test SOURCES
                     buffers_test.cc links_test.cc refusal_test.cc hostile_peer_test.cc two_rosters_test.cc
                     features_test.cc old_peer_test.cc ${PROJECT_SOURCE_DIR}/tests/sanitizers/grpc.cc DEPS transport)
decentd_test(transport_stalled_path_test SLOW
             SOURCES stalled_path_test.cc ${PROJECT_SOURCE_DIR}/tests/sanitizers/grpc.cc DEPS transport)
