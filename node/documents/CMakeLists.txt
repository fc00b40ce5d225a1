decentd_library(documents DEPS process text absl::status absl::statusor absl::strings PkgConfig::regex)
