add_library(promise_search OBJECT drawn_round.cc played_round.cc promises.cc promises_test.cc)
target_link_libraries(promise_search PUBLIC report runtime GTest::gtest GTest::gtest_main)
decentd_test(promises_test SOURCES $<TARGET_OBJECTS:promise_search> DEPS report runtime)
set_target_properties(promises_test PROPERTIES LINKER_LANGUAGE CXX)

# Builds the search with one changed file, and expects it to break each of the promises. The linker
# prefers this file to the library's version.
function(decentd_promise_bug promises source right wrong)
  set(path ${PROJECT_SOURCE_DIR}/node/${source})
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} text)
  string(FIND "${text}" "${right}" found)
  if(found EQUAL -1)
    message(FATAL_ERROR "node/${source} lacks '${right}', which a planted bug replaces")
  endif()
  string(REPLACE "${right}" "${wrong}" text "${text}")
  list(GET promises 0 name)
  file(CONFIGURE OUTPUT ${name}.cc CONTENT "${text}" @ONLY)
  add_executable(promise_bug_${name} ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  target_compile_options(promise_bug_${name} PRIVATE -O0 -w)
  target_link_libraries(promise_bug_${name} PRIVATE promise_search -Wl,--allow-multiple-definition)
  # The search prints the promises in alphabetical order.
  list(SORT promises)
  list(TRANSFORM promises APPEND ": [0-9]+ met the premise, [1-9]")
  list(JOIN promises ".*\n" expected)
  add_test(NAME promise_bug_${name} COMMAND promise_bug_${name} --gtest_filter=*Drawn*)
  set_tests_properties(promise_bug_${name} PROPERTIES
    LABELS unit PASS_REGULAR_EXPRESSION "\n${expected}" ENVIRONMENT DECENTD_PROMISE_ROUNDS=60000)
  decentd_release_tests(promise_bug_${name})
endfunction()

decentd_promise_bug("accepted;most_workers" core/veto.cc "IsExempt(roster, input, winner))" "true)")
decentd_promise_bug(no_veto core/certain_winner.cc "return !query.review &&" "return false &&")
decentd_promise_bug(backed core/confidence.cc
                    "approvals.given - ReluctantJudges(roster, input, winner)" "approvals.given")
decentd_promise_bug("praised;confirmed" core/confidence.cc "position), missing)" "position))")
decentd_promise_bug(nearly_all core/confidence.cc "> 3 * asked" ">= 3 * asked")
decentd_promise_bug(plurality core/confidence.cc "is_shared && LeadsOther" "LeadsOther")
decentd_promise_bug(rejected core/confidence.cc
                    "approvals.refused >= approvals.decisive) return Basis" "approvals.refused) return Basis")
decentd_promise_bug("noticed_late;members_first" runtime/waiting.cc
                    "else if (wait.enough_sheets)" "else")
decentd_promise_bug(noticed core/aggregate/members_first.cc
                    "return for_a > for_b" "return for_a < for_b")
decentd_promise_bug(supermajority core/aggregate/members_first.cc "|| is_final ||" "||")
decentd_promise_bug(shared_call core/aggregate/members_first.cc "= lone_call ||" "=")
decentd_promise_bug(near_the_median core/aggregate.cc
                    "return GeometricMedianScores(table)" "return UnsafeMeanScores(table)")
decentd_promise_bug(agreed_call core/assurance.cc "MinProposers(roster)" "MinProposers(roster) - 1")
decentd_promise_bug(delivered_call core/aggregate/support.cc
                    "!standing.rejected && standing.approvals >= min_approvals" "!(standing.rejected = false)")
decentd_promise_bug(without_judges core/equal_answers.cc
                    "equal >= roster.min_equal_answers()" "equal >= 2")
decentd_promise_bug(contradicted questions/report/check_report.cc
                    "n.rejecting >= n.min_judges" "n.rejecting > 0")
decentd_promise_bug(merged core/second_pass.cc "{.needed = EnoughJudges(roster)}" "{.needed = 1}")
