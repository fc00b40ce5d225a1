# All commands are in a library, so that tests can call them.
add_subdirectory(cluster)
add_subdirectory(secrets)
add_subdirectory(tables/grading)
set(libraries
  api client codec config core crypto daemon_models documents evaluation help_pages history llm process proof runtime secrets storage tool_cluster
  CLI11::CLI11 OpenSSL::Crypto PkgConfig::utf8proc nlohmann_json::nlohmann_json ${EDIT_LIBRARY}
  absl::cleanup absl::status absl::statusor absl::strings absl::str_format absl::time)
if(md4c_FOUND)
  list(APPEND libraries PkgConfig::md4c)
endif()
add_library(decentctl_online STATIC)
target_link_libraries(decentctl_online PUBLIC ${libraries})

# The library has several parts, because one optimised unit would need too much memory. A source
# belongs to the first part that matches its path.
file(GLOB_RECURSE sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)
list(FILTER sources EXCLUDE REGEX "^(main\\.cc$|cluster/|secrets/|tables/grading/)")
set(paths_of_tables "tables/")
set(paths_of_asking "((ask|asking|chat|review|rounds)/|stored/(conversations|reviews))")
set(paths_of_hook "(hook/|operate/(doctor|drill)/|stored/hook)")
set(paths_of_setup "(operate|up|stored)/")
set(paths_of_shared ".")
foreach(part tables asking hook setup shared)
  set(members ${sources})
  list(FILTER members INCLUDE REGEX "^${paths_of_${part}}")
  list(REMOVE_ITEM sources ${members})
  add_library(decentctl_${part} OBJECT ${members})
  target_link_libraries(decentctl_${part} PRIVATE ${libraries})
  target_compile_definitions(decentctl_${part} PRIVATE DECENTD_VERSION="${PROJECT_VERSION}")
  target_sources(decentctl_online PRIVATE $<TARGET_OBJECTS:decentctl_${part}>)
endforeach()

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
              FILES page.html=${CMAKE_CURRENT_SOURCE_DIR}/tables/evaluate/page.html)
decentd_embed(decentctl_online FUNCTION SampleQuestions
              SOURCE ${CMAKE_CURRENT_BINARY_DIR}/sample_questions.cc
              FILES questions.jsonl=${PROJECT_SOURCE_DIR}/deploy/examples/questions.jsonl)

add_executable(decentctl main.cc)
target_link_libraries(decentctl PRIVATE decentctl_online version)
