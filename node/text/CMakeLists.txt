decentd_library(text
  SOURCES diff.cc encoding.cc host_port.cc inert_markdown.cc nearest_word.cc squeezed.cc template.cc text.cc
  DEPS absl::status absl::statusor absl::strings PkgConfig::regex)
