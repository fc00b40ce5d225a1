decentd_library(text
  SOURCES diff.cc encoding.cc home_path.cc host_port.cc inert_markdown.cc nearest_word.cc squeezed.cc
          template.cc text.cc unicode.cc
  DEPS absl::status absl::statusor absl::strings PkgConfig::regex)
target_link_libraries(text PRIVATE PkgConfig::utf8proc Iconv::Iconv ${CMAKE_DL_LIBS})

# A library of its own, so that only its users load libcurl.
decentd_library(url SOURCES url.cc DEPS text)
target_link_libraries(url PRIVATE CURL::libcurl)
