decentd_library(process DEPS text absl::status absl::statusor)
