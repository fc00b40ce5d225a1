find_package(Python3 COMPONENTS Interpreter REQUIRED)

function(decentd_lint name)
  add_test(NAME ${name} COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS lint
                       ENVIRONMENT "PYTHONDONTWRITEBYTECODE=1;DECENTD_HEAVY_TESTS=1")
endfunction()

foreach(check include_directions json_readers links)
  decentd_lint(${check} Python3::Interpreter tools/lint/${check}.py ${PROJECT_SOURCE_DIR})
endforeach()
foreach(check build_anywhere deps include_directions json_readers links linters model_names
              optimised_build passed precompiled receivers release_cases releases roster_versions
              site skips)
  decentd_lint(${check}_test Python3::Interpreter tests/lint/${check}_test.py)
endforeach()

foreach(check changed quick builds)
  decentd_lint(${check}_test Python3::Interpreter tests/lint/${check}_test.py ${CMAKE_BINARY_DIR})
endforeach()

decentd_lint(linters Python3::Interpreter tools/lint/run --without clang-tidy)
set(clang_tidy Python3::Interpreter tools/lint/run --only clang-tidy --build ${CMAKE_BINARY_DIR})
set(releases ${PROJECT_SOURCE_DIR}/tests/previous/releases)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${releases})
file(STRINGS ${releases} previous_release LIMIT_COUNT 1)
decentd_lint(clang_tidy ${clang_tidy} --since ${previous_release})
# A changed header can also cause a finding in an unchanged file.
decentd_lint(clang_tidy_all ${clang_tidy})
decentd_release_tests(clang_tidy_all)

# Old scripts, which tools/lint/run leaves out.
decentd_lint(shell_scripts sh -c
             "shellcheck -x deploy/quickstart deploy/compose deploy/package deploy/deps.sh \
              deploy/lib/*.sh deploy/models/*.sh tests/run tests/previous/build \
              tests/python_packages .ci/run")
# The shell's status for a missing program.
set_tests_properties(shell_scripts PROPERTIES SKIP_RETURN_CODE 127)

decentd_slow_tests(clang_tidy)
set_tests_properties(clang_tidy clang_tidy_all PROPERTIES COST 200)
