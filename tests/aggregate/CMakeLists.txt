foreach(test paper_table rules geometric_median dropping contested certain_winner)
  decentd_test(aggregate_${test}_test SOURCES ${test}_test.cc DEPS core)
endforeach()
decentd_test(aggregate_oracle_test SLOW SOURCES oracle_test.cc DEPS core)

add_executable(golden_transcript golden_transcript.cc)
target_link_libraries(golden_transcript PRIVATE core)
add_dependencies(short_tests golden_transcript)
add_test(NAME aggregate_golden_test
         COMMAND golden_transcript --check ${CMAKE_CURRENT_SOURCE_DIR}/golden)
set_tests_properties(aggregate_golden_test PROPERTIES LABELS unit TIMEOUT 300)
# Run the target rewrite_golden after an intended change of the results.
add_custom_target(rewrite_golden
                  COMMAND golden_transcript --write ${CMAKE_CURRENT_SOURCE_DIR}/golden)

# Builds the sources with other compilers and optimisation levels. Not available with sanitizers,
# because these builds cannot link their libraries.
find_package(Python3 COMPONENTS Interpreter REQUIRED)
string(TOUPPER "${CMAKE_BUILD_TYPE}" build_type)
if(NOT CMAKE_CXX_FLAGS_${build_type} MATCHES "-fsanitize")
  set(sources)
  file(GLOB rules RELATIVE ${PROJECT_SOURCE_DIR} CONFIGURE_DEPENDS
       ${PROJECT_SOURCE_DIR}/node/core/aggregate/*.cc)
  foreach(source node/core/aggregate.cc ${rules})
    list(APPEND sources --source ${source})
  endforeach()
  # The libraries provide the roster. All objects of the aggregation come from the sources above.
  pkg_check_modules(same_bits REQUIRED absl_statusor absl_str_format libsodium libcrypto
                    libutf8proc re2)
  list(TRANSFORM same_bits_LDFLAGS PREPEND --link=)
  if(TARGET library_headers)
    list(PREPEND same_bits_LDFLAGS --link=$<TARGET_FILE:test_headers> --link=-Wl,--gc-sections)
  endif()
  add_test(NAME aggregate_same_bits_test
           COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/same_bits.py
                   --root ${PROJECT_SOURCE_DIR} --golden ${CMAKE_CURRENT_SOURCE_DIR}/golden
                   ${sources} --link $<TARGET_OBJECTS:golden_transcript>
                   --link $<TARGET_FILE:core> --link $<TARGET_FILE:crypto>
                   --link $<TARGET_FILE:process> --link $<TARGET_FILE:text> ${same_bits_LDFLAGS})
  set_tests_properties(aggregate_same_bits_test PROPERTIES LABELS unit TIMEOUT 900)
  decentd_release_tests(aggregate_same_bits_test)
endif()
