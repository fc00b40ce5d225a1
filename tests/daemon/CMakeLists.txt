decentd_test(clock_offset_test SOURCES clock_offset_test.cc DEPS daemon)
decentd_test(model_config_test SOURCES model_config_test.cc DEPS daemon)
decentd_test(notices_test SOURCES draft_relay_test.cc handover_test.cc notices_test.cc DEPS daemon)
decentd_test(seats_test
  SOURCES roster_changes_test.cc seats_test.cc twin_test.cc
          ${PROJECT_SOURCE_DIR}/tests/sanitizers/grpc.cc
  DEPS daemon)
decentd_test(members_test SOURCES members_test.cc round_lines_test.cc round_search_test.cc DEPS daemon)
decentd_test(round_recovery_test
  SOURCES round_recovery_test.cc ${PROJECT_SOURCE_DIR}/tests/sanitizers/grpc.cc
  DEPS daemon runtime_world)

add_subdirectory(metrics)
