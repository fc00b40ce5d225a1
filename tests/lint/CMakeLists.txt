find_package(Python3 COMPONENTS Interpreter REQUIRED)

function(decentd_lint name)
  add_test(NAME ${name} COMMAND ${ARGN} WORKING_DIRECTORY ${PROJECT_SOURCE_DIR})
  set_tests_properties(${name} PROPERTIES LABELS lint ENVIRONMENT PYTHONDONTWRITEBYTECODE=1)
endfunction()

foreach(check include_directions json_readers links)
  decentd_lint(${check} Python3::Interpreter tools/lint/${check}.py ${PROJECT_SOURCE_DIR})
endforeach()
foreach(check build_anywhere deps include_directions json_readers links linters model_names
              precompiled site skips)
  decentd_lint(${check}_test Python3::Interpreter tests/lint/${check}_test.py)
endforeach()

foreach(check changed quick)
  decentd_lint(${check}_test Python3::Interpreter tests/lint/${check}_test.py ${CMAKE_BINARY_DIR})
endforeach()

decentd_lint(linters Python3::Interpreter tools/lint/run --without clang-tidy)
decentd_lint(clang_tidy Python3::Interpreter tools/lint/run --only clang-tidy
             --build ${CMAKE_BINARY_DIR})
set_tests_properties(clang_tidy PROPERTIES LABELS "lint;slow" COST 200)

# Old scripts, which tools/lint/run leaves out.
decentd_lint(shell_scripts sh -c
             "shellcheck -x deploy/quickstart deploy/compose deploy/package deploy/deps.sh \
              deploy/lib/*.sh deploy/models/*.sh tests/run tests/previous/build \
              tests/python_packages .ci/run")
# The shell's status for a missing program.
set_tests_properties(shell_scripts PROPERTIES SKIP_RETURN_CODE 127)

# deploy/quickstart does this on machines without the packages for tests.
add_test(NAME configures_without_tests
         COMMAND ${CMAKE_COMMAND} -S ${PROJECT_SOURCE_DIR} -B ${CMAKE_BINARY_DIR}/without_tests
                 -G ${CMAKE_GENERATOR} --fresh -DDECENTD_BUILD_TESTS=OFF -DDECENTD_BUILD_BENCH=OFF
                 -DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON)
set_tests_properties(configures_without_tests PROPERTIES LABELS lint)
