decentd_library(json
  DEPS text absl::status absl::statusor absl::strings nlohmann_json::nlohmann_json PkgConfig::regex)
target_link_libraries(json PRIVATE url PkgConfig::utf8proc)
