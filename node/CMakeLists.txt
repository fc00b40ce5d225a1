foreach(room base/text base/json base/process questions/documents core base/log codec proof spending
             proof/history council questions/asking questions/report config llm transport base/http
             api questions/client daemon/metrics runtime membership daemon stored base/help)
  add_subdirectory(${room})
endforeach()

# Runs in each build. After a new commit, only this one small file is compiled again.
set(version_source ${CMAKE_CURRENT_BINARY_DIR}/version.cc)
add_custom_target(find_commit
  COMMAND ${CMAKE_COMMAND} -DROOT=${PROJECT_SOURCE_DIR} -DVERSION=${PROJECT_VERSION}
          -DOUT=${version_source} -P ${PROJECT_SOURCE_DIR}/cmake/Version.cmake
  BYPRODUCTS ${version_source} COMMENT "Reading the commit" VERBATIM)
decentd_library(version SOURCES ${version_source})
set_target_properties(version PROPERTIES UNITY_BUILD OFF)
add_dependencies(version find_commit)

add_executable(decentd main.cc)
target_compile_definitions(decentd PRIVATE DECENTD_VERSION="${PROJECT_VERSION}")
target_link_libraries(decentd PRIVATE client daemon help_pages version CLI11::CLI11)
