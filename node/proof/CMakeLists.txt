decentd_library(proof
  SOURCES bundle.cc causes.cc delivery.cc tool_policy.cc verify.cc
  DEPS codec core crypto text absl::status absl::statusor absl::strings PkgConfig::regex)
