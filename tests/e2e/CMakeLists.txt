# Real processes, controlled as by an operator. Each module is one ctest test with the label "e2e".

function(decentd_e2e_test module cost)
  file(GLOB file */test_${module}.py)
  cmake_path(GET file PARENT_PATH subject)
  decentd_module_test(e2e_${module} test_${module} LABEL e2e COST ${cost} FOLDER ${subject})
endfunction()

if(TARGET decentd AND TARGET decentctl)
  decentd_e2e_test(accounts 5)
  decentd_e2e_test(busy_models 20)
  decentd_e2e_test(byzantine 15)
  decentd_e2e_test(causes 5)
  decentd_e2e_test(clock 15)
  decentd_e2e_test(cost 10)
  decentd_e2e_test(crash 25)
  decentd_e2e_test(differences 1)
  decentd_e2e_test(drill 45)
  decentd_e2e_test(flood 40)
  decentd_e2e_test(full_disk 30)
  decentd_e2e_test(http 15)
  decentd_e2e_test(http_access 5)
  decentd_e2e_test(http_bounds 40)
  decentd_e2e_test(http_client_errors 30)
  decentd_e2e_test(http_description 30)
  decentd_e2e_test(judge 6)
  decentd_e2e_test(kill_loop 50)
  decentd_e2e_test(local_beside_release 10)
  decentd_e2e_test(local_solo 40)
  decentd_e2e_test(lost_database 30)
  decentd_e2e_test(operations_document 15)
  decentd_e2e_test(operator 5)
  decentd_e2e_test(pause 20)
  decentd_e2e_test(previous_version 25)
  decentd_e2e_test(quickstart 20)
  decentd_e2e_test(roster_change 25)
  decentd_e2e_test(round 5)
  decentd_e2e_test(same_day 45)
  decentd_e2e_test(service 12)
  decentd_e2e_test(small_model 30)
  decentd_e2e_test(thinking 140)
  decentd_e2e_test(tools 6)
  decentd_e2e_test(two_organisations 25)
  # All other modules have a medium cost.
  file(GLOB modules RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS */test_*.py)
  list(TRANSFORM modules REPLACE "^.*/test_(.*)\\.py$" "\\1")
  foreach(module ${modules})
    if(NOT TEST e2e_${module})
      decentd_e2e_test(${module} 20)
    endif()
  endforeach()
  set(slow limits limits_programs lost_database)
  list(TRANSFORM slow PREPEND e2e_)
  decentd_slow_tests(${slow})
  # The longest scenes: they wait for minutes, flood a node, or run a real model.
  set(longest alerts busy_models damaged_database drill each_step failing_machine flood founding full_disk http_bounds
              http_description kill_loop members_first paper paper_command paths pause real_servers restore
              returning sdk_fields small_model thinking two_organisations waiting)
  list(TRANSFORM longest PREPEND e2e_)
  decentd_release_tests(e2e_kubernetes ${longest})
  # These cases of a long module need no node.
  add_test(NAME openapi_document
           COMMAND ${Python3_EXECUTABLE} -B ../../harness/run_module.py test_http_description.Document
           WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}/api)
  set_tests_properties(openapi_document PROPERTIES LABELS lint TIMEOUT 120)
  # The pages show all score sheets, and a table waits only a second for one that it does not need.
  set_tests_properties(e2e_tutorial PROPERTIES RUN_SERIAL TRUE)
  decentd_release_tests(e2e_large_council)
  set_tests_properties(e2e_flood e2e_large_council PROPERTIES RUN_SERIAL TRUE)  # they need all cores
  include(ApprovalBugs.cmake)
  include(Scenes.cmake)
  set_tests_properties(e2e_previous_version e2e_roster_versions e2e_spending_beside_release
                       e2e_return_beside_release e2e_review_release e2e_check_beside_release
                       e2e_members_beside_release e2e_solo_beside_release e2e_tables_of_release
                       e2e_faulty_beside_release e2e_withheld_beside_release e2e_same_day
                       e2e_late_judges_beside_release e2e_local_beside_release e2e_interface
                       e2e_own_node e2e_deletion_beside_release PROPERTIES LABELS previous)
  set_property(TEST e2e_each_step APPEND PROPERTY LABELS previous)
endif()
