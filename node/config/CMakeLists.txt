decentd_library(config
  DEPS core crypto json process proof text url absl::status absl::statusor absl::strings nlohmann_json::nlohmann_json
       ${DECENTD_YAML})
