decentd_library(tool_cluster
  DEPS client config core crypto process nlohmann_json::nlohmann_json
       absl::cleanup absl::status absl::statusor absl::strings absl::time)

# With these links, FindSharedFile works in a build folder as in an installation.
file(MAKE_DIRECTORY ${PROJECT_BINARY_DIR}/share/decentd)
foreach(folder examples models)
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/deploy/${folder}
       ${PROJECT_BINARY_DIR}/share/decentd/${folder} SYMBOLIC)
endforeach()
