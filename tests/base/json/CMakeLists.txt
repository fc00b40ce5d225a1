decentd_test(json_reader_test SOURCES reader_test.cc schema_test.cc DEPS json)

add_executable(schema_suite EXCLUDE_FROM_ALL schema_suite.cc)
target_link_libraries(schema_suite PRIVATE json)
