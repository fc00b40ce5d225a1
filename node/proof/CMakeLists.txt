file(GLOB sources RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS *.cc)  # without history/
decentd_library(proof
  SOURCES ${sources}
  DEPS codec core crypto text absl::status absl::statusor absl::strings PkgConfig::regex)
