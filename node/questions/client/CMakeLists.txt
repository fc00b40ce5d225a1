decentd_library(client
  DEPS report proof core crypto http url CURL::libcurl nlohmann_json::nlohmann_json
       absl::status absl::statusor absl::strings absl::time)
