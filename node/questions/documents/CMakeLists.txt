decentd_library(documents
  DEPS process text Boost::headers absl::status absl::statusor absl::strings PkgConfig::regex)
target_link_libraries(documents PRIVATE PkgConfig::file_formats absl::str_format absl::time)
