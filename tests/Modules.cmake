# Registers the modules of Python that test the real programs.
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)

set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS release_cases.txt)
file(STRINGS release_cases.txt DECENTD_RELEASE_CASES REGEX "^test_")
list(TRANSFORM DECENTD_RELEASE_CASES REPLACE " .*" "")

# decentd_module_test(name module LABEL ... COST ... FOLDER ... [ENVIRONMENT ...]): the test `name` is the
# module's brief run (harness/brief.py). NAME_rest has what that leaves out, and only --release runs it.
# COST: seconds on an idle machine. ctest starts expensive tests first, so that the last ones are short.
function(decentd_module_test name module)
  cmake_parse_arguments(ARG "" "LABEL;COST;FOLDER" "ENVIRONMENT" ${ARGN})
  set(run ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/harness/run_module.py --own-network)
  add_test(NAME ${name} COMMAND ${run} --brief ${module} WORKING_DIRECTORY ${ARG_FOLDER})
  file(STRINGS ${ARG_FOLDER}/${module}.py has_samples REGEX "^from brief import")
  set(cases ${DECENTD_RELEASE_CASES})
  list(FILTER cases INCLUDE REGEX "^${module}[.]")
  if(has_samples)
    set(cases ${module})
  endif()
  set(rest)
  if(cases)
    set(rest ${name}_rest)
    add_test(NAME ${rest} COMMAND ${run} ${cases} WORKING_DIRECTORY ${ARG_FOLDER})
  endif()
  set_tests_properties(${name} ${rest} PROPERTIES COST ${ARG_COST}
    LABELS ${ARG_LABEL} TIMEOUT 900 SKIP_RETURN_CODE 77
    ENVIRONMENT "DECENTD_BIN=${CMAKE_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1;${ARG_ENVIRONMENT}")
  decentd_release_tests(${rest})
endfunction()
