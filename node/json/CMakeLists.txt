decentd_library(json
  SOURCES reader.cc
  DEPS absl::status absl::statusor absl::strings nlohmann_json::nlohmann_json)
