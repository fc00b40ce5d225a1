if(NOT DECENTD_BUILD_TESTS)
  return()
endif()

set(sim_sources
  adversaries.cc
  bad_relays.cc
  budgets.cc
  cancellations.cc
  check_agreement.cc
  check_clocks.cc
  check_parts.cc
  check_paths.cc
  check_patience.cc
  check_sets.cc
  check_stores.cc
  check_winners.cc
  check_words.cc
  cluster.cc
  coverage.cc
  disk.cc
  divides.cc
  forged_certificates.cc
  hostile_bytes.cc
  hostile_parts.cc
  late_members.cc
  local_rounds.cc
  models.cc
  network.cc
  node.cc
  phase_clock.cc
  plan.cc
  plan_councils.cc
  plan_maker.cc
  plan_paths.cc
  provider.cc
  puppets.cc
  run_digest.cc
  signatures.cc
  swarm.cc
  transcript.cc
  words.cc
  world.cc)
decentd_library(sim SOURCES ${sim_sources} DEPS runtime)

decentd_library(sim_history DEPS sim
  SOURCES history/audits.cc history/forger.cc history/machine.cc history/oracle.cc history/run.cc
          history/site.cc)

decentd_library(sim_changes DEPS sim membership
  SOURCES changes/machine.cc changes/oracle.cc changes/run.cc changes/saboteur.cc changes/script.cc
          changes/seat.cc changes/site.cc)

add_library(sim_main OBJECT main.cc)
target_link_libraries(sim_main PUBLIC sim_changes sim_history CLI11::CLI11 nlohmann_json::nlohmann_json)
add_executable(simulate)
target_link_libraries(simulate PRIVATE sim_main)

add_executable(simulate_growth growth.cc)
target_link_libraries(simulate_growth PRIVATE sim CLI11::CLI11 nlohmann_json::nlohmann_json)
add_executable(simulate_soak soak.cc heap_account.cc)
target_link_libraries(simulate_soak PRIVATE sim CLI11::CLI11 nlohmann_json::nlohmann_json)

decentd_test(sim_delays_test SOURCES delays_test.cc DEPS sim)
decentd_test(sim_plans_test SOURCES plans_test.cc DEPS sim config)

add_test(NAME sim_short_swarm_test COMMAND simulate --seeds 70)
add_test(NAME sim_swarm_test COMMAND simulate --first-seed 71 --seeds 1930)
set_tests_properties(sim_short_swarm_test sim_swarm_test PROPERTIES LABELS sim TIMEOUT 1800 COST 100)

add_test(NAME sim_choice_test COMMAND simulate --focus choice --seeds 100)
add_test(NAME sim_cancel_test COMMAND simulate --focus cancel --seeds 100)
add_test(NAME sim_money_test COMMAND simulate --focus money --nodes 4 --seeds 160)
set_tests_properties(sim_choice_test sim_cancel_test sim_money_test PROPERTIES LABELS sim TIMEOUT 600)

decentd_test(sim_twin_test SOURCES twin_test.cc DEPS sim)
decentd_test(sim_deletion_test SOURCES deletion_test.cc DEPS sim)
add_test(NAME sim_local_test COMMAND simulate --liars "offers local rounds" --nodes 4 --seeds 10)
set_tests_properties(sim_local_test PROPERTIES LABELS sim TIMEOUT 600)

add_test(NAME sim_history_test COMMAND simulate --focus history --seeds 40)
add_test(NAME sim_history_crashes_test COMMAND simulate --focus history --each-write --seed 1)
set_tests_properties(sim_history_test sim_history_crashes_test PROPERTIES LABELS sim TIMEOUT 600)

add_test(NAME sim_changes_test COMMAND simulate --focus changes --seeds 1000)
set_tests_properties(sim_changes_test PROPERTIES LABELS sim TIMEOUT 1200)

# For CI, and for tests/run without options. The quick build's simulator is slow, so they have few seeds.
add_test(NAME sim_brief_swarm_test COMMAND simulate --first-seed 201 --seeds 30)
add_test(NAME sim_brief_choice_test COMMAND simulate --focus choice --first-seed 201 --seeds 10)
add_test(NAME sim_brief_cancel_test COMMAND simulate --focus cancel --first-seed 201 --seeds 10)
add_test(NAME sim_brief_money_test COMMAND simulate --focus money --nodes 4 --first-seed 201 --seeds 15)
add_test(NAME sim_brief_history_test COMMAND simulate --focus history --first-seed 201 --seeds 4)
add_test(NAME sim_brief_changes_test COMMAND simulate --focus changes --first-seed 201 --seeds 12)
foreach(focus swarm choice cancel money history changes)
  set_tests_properties(sim_brief_${focus}_test PROPERTIES LABELS sim TIMEOUT 600 COST 100)
endforeach()

# A faulty sponsor begins a round after all other rounds have ended.
add_test(NAME sim_late_round_test COMMAND simulate --seed 24793 --nodes 4 --focus parts)
set_tests_properties(sim_late_round_test PROPERTIES LABELS sim TIMEOUT 300)

# A node with one link receives the Query, but not its Sponsor.
foreach(seed 8318 12274 27493)
  add_test(NAME sim_lost_sponsor_${seed} COMMAND simulate --seed ${seed} --focus paths)
  set_tests_properties(sim_lost_sponsor_${seed} PROPERTIES LABELS sim TIMEOUT 300)
endforeach()

# Few, for a round costs as the cube of n; tests/sim/run --large runs more.
add_test(NAME sim_large_test COMMAND simulate --nodes 31 --first-seed 3 --seeds 3)
add_test(NAME sim_largest_test COMMAND simulate --nodes 64 --first-seed 6 --seeds 1
                                       --liars two-faced)
set_tests_properties(sim_large_test sim_largest_test PROPERTIES LABELS sim TIMEOUT 1200 COST 60)

# That it measures at all; tests/sim/run --growth takes the sizes that count.
add_test(NAME sim_growth_test COMMAND simulate_growth --sizes 4,7)
add_test(NAME sim_soak_test COMMAND simulate_soak --rounds 2000 --liar coalition)
set_tests_properties(sim_growth_test sim_soak_test PROPERTIES LABELS sim TIMEOUT 600 COST 40)

find_package(Python3 COMPONENTS Interpreter REQUIRED)
decentd_library(sim_unoptimised SOURCES ${sim_sources} DEPS runtime)
target_compile_options(sim_unoptimised PRIVATE -O0)
add_executable(simulate_unoptimised main.cc)
target_compile_options(simulate_unoptimised PRIVATE -O0)
target_link_libraries(simulate_unoptimised PRIVATE sim_unoptimised sim_changes sim_history CLI11::CLI11
                      nlohmann_json::nlohmann_json)
add_test(NAME sim_same_run_test
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/same_run_test.py
                 $<TARGET_FILE:simulate> $<TARGET_FILE:simulate_unoptimised>)
set_tests_properties(sim_same_run_test PROPERTIES LABELS sim TIMEOUT 600)

# Short runs to read (golden_runs.h), the same text whatever the compiler makes of them.
set(golden ${CMAKE_CURRENT_SOURCE_DIR}/golden)
foreach(suffix "" _unoptimised)
  add_executable(golden_runs${suffix} golden.cc golden_runs.cc)
  target_link_libraries(golden_runs${suffix} PRIVATE sim${suffix})
  add_test(NAME sim_golden${suffix}_test COMMAND golden_runs${suffix} --check ${golden})
  set_tests_properties(sim_golden${suffix}_test PROPERTIES LABELS sim TIMEOUT 300)
endforeach()
target_compile_options(golden_runs_unoptimised PRIVATE -O0)
# cmake --build ... --target rewrite_golden_runs, when a change of the runs is meant.
add_custom_target(rewrite_golden_runs COMMAND golden_runs --write ${golden})

add_test(NAME sim_bugs_apply_test
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/bugs_apply_test.py)
set_tests_properties(sim_bugs_apply_test PROPERTIES LABELS "unit;sim")

add_dependencies(short_tests simulate golden_runs)
decentd_release_tests(sim_swarm_test sim_large_test sim_largest_test sim_growth_test sim_soak_test
                      sim_same_run_test sim_golden_unoptimised_test sim_history_crashes_test
                      sim_choice_test sim_cancel_test sim_money_test sim_history_test
                      sim_changes_test)

add_subdirectory(explore)

include(Bugs.cmake)
