# Tests of decentd_bench. They do not check its timings.
if(NOT TARGET decentd_bench)
  return()
endif()
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)

add_test(NAME e2e_bench COMMAND ${Python3_EXECUTABLE} -m unittest -v bench_test
         WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
set_tests_properties(e2e_bench PROPERTIES
  LABELS bench TIMEOUT 600
  ENVIRONMENT "DECENTD_BENCH=$<TARGET_FILE:decentd_bench>;DECENTD_BIN=$<TARGET_FILE_DIR:decentd>;PYTHONDONTWRITEBYTECODE=1")
add_test(NAME bench_members COMMAND decentd_bench_members --rounds 100
         --max-seconds 60 --max-search-seconds 60 --max-delay 100 --max-deletion 100)
add_test(NAME bench_audit COMMAND decentd_bench_audit --rounds 100 --max-seconds 300)
set_tests_properties(bench_members bench_audit PROPERTIES LABELS bench TIMEOUT 600)
decentd_release_tests(e2e_bench bench_members bench_audit)

decentd_test(bench_words_test
  SOURCES
    delay_test.cc
    faulty_test.cc
    percentile_test.cc
    ${PROJECT_SOURCE_DIR}/tools/bench/delay.cc
    ${PROJECT_SOURCE_DIR}/tools/bench/faulty.cc
    ${PROJECT_SOURCE_DIR}/tools/bench/percentile.cc
  DEPS absl::statusor absl::strings absl::time)
decentd_test(leader_council_test SLOW SOURCES leader_council_test.cc DEPS bench_virtual)
