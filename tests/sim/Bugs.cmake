# Programs with a deliberate bug. Each has its own objects of the changed module, with a patched copy
# in one file's place. The linker prefers them to the library, so nothing that is shipped knows of it.

# All bugs of a module share these objects. A file with a bug is a unit of its own.
function(add_objects_for_bugs module directory)
  get_target_property(sources ${module} SOURCES)
  list(TRANSFORM sources PREPEND ${directory}/)
  add_library(${module}_for_bugs OBJECT EXCLUDE_FROM_ALL ${sources})
  target_link_libraries(${module}_for_bugs PRIVATE ${module})
  # The module's own build reports warnings. At this level, GCC 12 has false ones for std::variant.
  target_compile_options(${module}_for_bugs PRIVATE -w)
endfunction()

find_program(PATCH_PROGRAM patch REQUIRED)
function(add_program_with_bug program patch main)
  file(STRINGS ${patch} changed REGEX "^\\+\\+\\+ b/")
  string(REGEX REPLACE "^.* b/([^ \t]*).*$" "${PROJECT_SOURCE_DIR}/\\1" changed "${changed}")
  set(copy ${CMAKE_CURRENT_BINARY_DIR}/bugs/${program}.cc)
  add_custom_command(OUTPUT ${copy}
                     COMMAND ${PATCH_PROGRAM} -s --fuzz=0 -o ${copy} ${changed} ${patch}
                     DEPENDS ${patch} ${changed} VERBATIM)
  string(REGEX MATCH "^.*/node/(proof/history|[a-z]+)" directory ${changed})
  get_filename_component(module ${directory} NAME)  # a library is called as its directory
  if(changed MATCHES "/node/core/aggregate")
    set(module aggregate)
  endif()
  if(NOT TARGET ${module}_for_bugs)
    add_objects_for_bugs(${module} ${directory})
  endif()
  set_source_files_properties(${changed} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  file(RELATIVE_PATH replaced ${PROJECT_SOURCE_DIR} ${changed})
  add_executable(${program} EXCLUDE_FROM_ALL ${copy}
                 "$<FILTER:$<TARGET_OBJECTS:${module}_for_bugs>,EXCLUDE,/${replaced}>")
  target_compile_options(${program} PRIVATE -w)  # a bug may leave something unused
  # mold can also load the module's library, although no symbol is missing. The first copy wins.
  target_link_libraries(${program} PRIVATE ${main} -Wl,--allow-multiple-definition)
endfunction()

# A simulator for each, on request only.
file(GLOB bugs CONFIGURE_DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/bugs/*.patch)
foreach(patch ${bugs})
  get_filename_component(name ${patch} NAME_WE)
  add_program_with_bug(simulate_bug_${name} ${patch} sim_main)
endforeach()

# An explorer for each of what it explores, on request only.
foreach(patch ${bugs})
  file(STRINGS ${patch} explored
       REGEX "^\\+\\+\\+ b/node/core/(binary_agreement|broadcast|set_agreement)\\.cc")
  if(explored)
    get_filename_component(name ${patch} NAME_WE)
    add_program_with_bug(explore_bug_${name} ${patch} explore_main)
  endif()
endforeach()

# explorer_finds_test(bug FINDS words OPTIONS ...): the explorer finds the bug by these words.
function(explorer_finds_test bug)
  cmake_parse_arguments(ARG "" "FINDS" "OPTIONS" ${ARGN})
  set_target_properties(explore_bug_${bug} PROPERTIES EXCLUDE_FROM_ALL FALSE)
  add_test(NAME explorer_finds_${bug} COMMAND explore_bug_${bug} ${ARG_OPTIONS})
  set_tests_properties(explorer_finds_${bug} PROPERTIES LABELS sim TIMEOUT 1200
                       PASS_REGULAR_EXPRESSION "FOUND: .*${ARG_FINDS}")
  decentd_release_tests(explorer_finds_${bug})
endfunction()
# The two deadlocks that hardly any random run meets (docs/internals/SPEC.md, section 14, items 1 and 2).
set(deadlock "wait for ever, although everything was delivered")
explorer_finds_test(relay_stops_at_decision FINDS "${deadlock}" OPTIONS --rounds 2)
explorer_finds_test(relay_stops_when_round_is_left FINDS "${deadlock}"
                    OPTIONS --rounds 3 --estimates 011)
# And what is around the binary agreements.
explorer_finds_test(echo_twice FINDS "says ECHO twice" OPTIONS --set)
explorer_finds_test(echo_quorum_one_less FINDS "fewer than q echoes" OPTIONS --set)
explorer_finds_test(gate_removed FINDS "closes the phase below its gate" OPTIONS --set --panel 2)
