# tests/fuzz/run builds the program with the preset "fuzz".
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(fuzz EXCLUDE_FROM_ALL ${sources})
target_link_libraries(fuzz PRIVATE api config llm secrets)
target_compile_definitions(fuzz PRIVATE
  SECRET_FORMS="${PROJECT_SOURCE_DIR}/tests/decentctl/hook_secrets.txt")
target_link_options(fuzz PRIVATE -fsanitize=fuzzer)

add_test(NAME fuzz COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run)
set_tests_properties(fuzz PROPERTIES LABELS fuzz TIMEOUT 2400 COST 900
                     ENVIRONMENT CMAKE_BUILD_PARALLEL_LEVEL=1)

# A benchmark: a fuzzer's inputs are too short to show quadratic time.
add_executable(secrets_growth EXCLUDE_FROM_ALL growth/secrets.cc)
target_link_libraries(secrets_growth PRIVATE secrets)
