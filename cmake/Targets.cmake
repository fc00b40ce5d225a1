# decentd_library(name SOURCES ... DEPS ...): a static library with the project's include root.
# Without SOURCES, it has all sources of the current folder and its subfolders.
function(decentd_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS" ${ARGN})
  if(NOT ARG_SOURCES)
    file(GLOB_RECURSE ARG_SOURCES RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
  endif()
  add_library(${name} STATIC ${ARG_SOURCES})
  target_include_directories(${name} PUBLIC ${PROJECT_SOURCE_DIR})
  target_link_libraries(${name} PUBLIC ${ARG_DEPS})
endfunction()

# tests/run --all builds these two targets. The first is enough for the tests of the real programs.
add_custom_target(test_programs)
add_custom_target(short_tests)

# decentd_slow_tests(name ...): tests/run --changed leaves out these tests of the current folder.
function(decentd_slow_tests)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS slow)
endfunction()

# decentd_release_tests(name ...): only tests/run --release runs them, and builds their programs.
function(decentd_release_tests)
  set_property(TEST ${ARGN} APPEND PROPERTY LABELS slow release)
endfunction()

# decentd_test(name [SLOW] SOURCES ... DEPS ...): a GoogleTest binary run by ctest as one test, label
# "unit". Only tests/run --release builds and runs a SLOW one.
function(decentd_test name)
  cmake_parse_arguments(ARG "SLOW" "" "SOURCES;DEPS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} GTest::gmock GTest::gtest GTest::gtest_main)
  # Only the exhaustive comparisons with oracles run for longer than optimising them takes.
  if(name MATCHES "oracle")
    decentd_optimise_less(${name})
  else()
    decentd_do_not_optimise(${name})
    if(TARGET test_headers)
      decentd_use_precompiled(test_headers ${name})
    endif()
  endif()
  # Memory is capped, except where sanitizers need their large address space.
  if(CMAKE_BUILD_TYPE STREQUAL "Release")
    set(cap prlimit --data=4294967296)
  endif()
  add_test(NAME ${name} COMMAND ${cap} $<TARGET_FILE:${name}>)
  # First of all, for they are quick to say what is wrong.
  set_tests_properties(${name} PROPERTIES LABELS unit TIMEOUT 600 COST 1000)
  if(ARG_SLOW)
    decentd_release_tests(${name})
  else()
    add_dependencies(short_tests ${name})
  endif()
endfunction()
