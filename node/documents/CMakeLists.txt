decentd_library(documents
  DEPS process text Boost::headers absl::status absl::statusor absl::strings PkgConfig::regex)
