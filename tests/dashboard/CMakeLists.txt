# Tests of the dashboard in a browser, with the label "browser". They are skipped without Chromium or
# Playwright (tests/python_packages).
find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)

function(decentd_dashboard_test module)
  add_test(NAME dashboard_${module}
           COMMAND ${Python3_EXECUTABLE} ${PROJECT_SOURCE_DIR}/tests/e2e/run_module.py
                   --own-network test_${module}
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR})
  set_tests_properties(dashboard_${module} PROPERTIES
    LABELS browser TIMEOUT 900 COST 40 SKIP_RETURN_CODE 77
    ENVIRONMENT "DECENTD_BIN=${CMAKE_BINARY_DIR};PYTHONDONTWRITEBYTECODE=1;PYTHONPATH=${CMAKE_CURRENT_SOURCE_DIR}")
endfunction()

foreach(module cause_texts golden pages_played pages_reading pages_broken_way)
  decentd_dashboard_test(${module})
endforeach()
if(TARGET decentd AND TARGET decentctl)
  foreach(module proof forged encodings aggregate pages pages_live pages_robust random_rounds
                 pages_explained pages_panels receipt_files evaluation_page version_4 front_ends second_pass
                 guarded_rounds chat chat_markdown chat_recovery
                 members_page)
    decentd_dashboard_test(${module})
  endforeach()
endif()
