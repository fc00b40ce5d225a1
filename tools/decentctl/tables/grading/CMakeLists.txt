decentd_library(evaluation
  DEPS core text PkgConfig::regex PkgConfig::utf8proc nlohmann_json::nlohmann_json absl::strings)
