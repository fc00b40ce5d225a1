add_library(agreed_property OBJECT agreed_property_test.cc)
target_link_libraries(agreed_property PUBLIC core GTest::gtest GTest::gtest_main)

decentd_test(selection_test
  SOURCES equal_answers_test.cc guarded_duels_test.cc tool_calls_test.cc version3_test.cc
          analysis_test.cc grading_test.cc
  DEPS agreed_property evaluation proof nlohmann_json::nlohmann_json)

decentd_test(members_first_test SOURCES claim_test.cc members_first_test.cc DEPS llm)

decentd_test(final_result_test SOURCES final_result_test.cc DEPS core)

decentd_test(review_test SOURCES review_material_test.cc review_test.cc DEPS llm)

decentd_test(confidence_test SOURCES confidence_test.cc DEPS core)

decentd_test(veto_test SOURCES veto_test.cc DEPS core)

decentd_test(naming_test SOURCES comparison_test.cc recent_rounds_test.cc DEPS report)

decentd_test(verdicts_test
  SOURCES older_rosters_test.cc shared_fields_test.cc verdicts_test.cc
  DEPS core)

# Builds the property test with one changed file. The linker prefers it to the library's version.
function(decentd_agreed_bug name source right wrong)
  set(path ${PROJECT_SOURCE_DIR}/node/core/${source})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} text)
  string(REPLACE "${right}" "${wrong}" text "${text}")
  file(CONFIGURE OUTPUT ${name}.cc CONTENT "${text}" @ONLY)
  add_executable(agreed_bug_${name} ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_compile_options(agreed_bug_${name} PRIVATE -O0 -w)
  target_link_libraries(agreed_bug_${name} PRIVATE agreed_property -Wl,--allow-multiple-definition)
  add_test(NAME agreed_bug_${name} COMMAND agreed_bug_${name})
  set_tests_properties(agreed_bug_${name} PROPERTIES
    LABELS unit PASS_REGULAR_EXPRESSION "no honest member proposed")
  decentd_release_tests(agreed_bug_${name})
endfunction()

decentd_agreed_bug(f_members assurance.cc "MinProposers(roster)" "MinProposers(roster) - 1")
decentd_agreed_bug(f_of_committee assurance.cc
                   "aggregate::MinProposers(roster)" "roster.panel_faulty(Phase::kAnswer) + 1")
decentd_agreed_bug(last_call_only assurance.cc "std::min(out.level, level)" "level")
decentd_agreed_bug(copies_are_members aggregate/support.cc "++copies[call]" "0")
decentd_agreed_bug(name_ignored equal_answers.cc "call.name + " "")

add_subdirectory(promises)
