# tests/fuzz/run builds the program with the preset "fuzz".
file(GLOB sources CONFIGURE_DEPENDS *.cc)
add_executable(fuzz EXCLUDE_FROM_ALL ${sources})
target_link_libraries(fuzz PRIVATE api config llm)
target_link_options(fuzz PRIVATE -fsanitize=fuzzer)

add_test(NAME fuzz COMMAND ${CMAKE_CURRENT_SOURCE_DIR}/run)
set_tests_properties(fuzz PROPERTIES LABELS fuzz TIMEOUT 2400 COST 900
                     ENVIRONMENT CMAKE_BUILD_PARALLEL_LEVEL=1)
