decentd_library(log
  SOURCES dropping_sink.cc formatters.cc limited_sink.cc log.cc
  DEPS absl::strings spdlog::spdlog nlohmann_json::nlohmann_json)
