# All commands are in a library, so that tests can call them.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
list(REMOVE_ITEM sources main.cc)
list(FILTER sources EXCLUDE REGEX "^secrets/")
add_subdirectory(secrets)
# Tables can have many rows, so their code is always optimised. It comes first in the program, because
# the linker keeps the first copy of each template.
set(of_tables ${sources})
list(FILTER of_tables INCLUDE REGEX "^(table|batch|commands/(batch|evaluate))/")
list(REMOVE_ITEM sources ${of_tables})
add_library(decentctl_tables OBJECT ${of_tables})
target_link_libraries(decentctl_tables PRIVATE api client evaluation CLI11::CLI11)
decentd_library(decentctl_online SOURCES ${sources} $<TARGET_OBJECTS:decentctl_tables>)
target_compile_definitions(decentctl_online PRIVATE DECENTD_VERSION="${PROJECT_VERSION}")
target_link_libraries(decentctl_online PUBLIC
  api client codec config core crypto daemon_models documents evaluation help_pages history llm process proof runtime secrets storage tool_cluster
  CLI11::CLI11 OpenSSL::Crypto PkgConfig::utf8proc nlohmann_json::nlohmann_json
  absl::cleanup absl::status absl::statusor absl::strings absl::str_format absl::time)
# A few units, so that an edit compiles only a part of the program. Other sources are in "shared".
set(unit_asking "asking|review|commands/(ask|review|rounds)")
set(unit_hook "hook|commands/(hook|doctor|drill)")
set(unit_setup "commands/(node|roster|up)")
set_target_properties(decentctl_online PROPERTIES UNITY_BUILD_MODE GROUP)
set_source_files_properties(${sources} PROPERTIES UNITY_GROUP shared)
foreach(unit asking hook setup)
  set(members ${sources})
  list(FILTER members INCLUDE REGEX "^(${unit_${unit}})/")
  set_source_files_properties(${members} PROPERTIES UNITY_GROUP ${unit})
endforeach()
if(md4c_FOUND)
  target_link_libraries(decentctl_online PUBLIC PkgConfig::md4c)
endif()

# The page that `decentctl verify --page` writes.
set(dashboard ${PROJECT_SOURCE_DIR}/tools/dashboard)
set(verify_page ${PROJECT_BINARY_DIR}/verify.html)
file(GLOB_RECURSE modules CONFIGURE_DEPENDS ${dashboard}/*.js)
add_custom_command(
  OUTPUT ${verify_page}
  COMMAND ${CMAKE_COMMAND} -DDASHBOARD=${dashboard} -DOUT=${verify_page}
          -P ${PROJECT_SOURCE_DIR}/cmake/VerifyPage.cmake
  DEPENDS ${modules} ${dashboard}/style.css ${dashboard}/verify.html.in
          ${PROJECT_SOURCE_DIR}/cmake/VerifyPage.cmake
  VERBATIM)
decentd_embed(decentctl_online FUNCTION VerifyPage
              SOURCE ${CMAKE_CURRENT_BINARY_DIR}/verify_page.cc FILES verify.html=${verify_page})
decentd_embed(decentctl_online FUNCTION EvaluationPage
              SOURCE ${CMAKE_CURRENT_BINARY_DIR}/evaluation_page.cc
              FILES page.html=${CMAKE_CURRENT_SOURCE_DIR}/commands/evaluate/page.html)
decentd_embed(decentctl_online FUNCTION SampleQuestions
              SOURCE ${CMAKE_CURRENT_BINARY_DIR}/sample_questions.cc
              FILES questions.jsonl=${PROJECT_SOURCE_DIR}/deploy/examples/questions.jsonl)

add_executable(decentctl main.cc)
target_link_libraries(decentctl PRIVATE decentctl_tables decentctl_online version)
