decentd_library(documents
  DEPS process text Boost::headers absl::status absl::statusor absl::strings PkgConfig::regex)
target_link_libraries(documents PRIVATE PkgConfig::file_formats Iconv::Iconv absl::str_format absl::time
                      ${CMAKE_DL_LIBS})
