decentd_library(process DEPS text absl::cleanup absl::status absl::statusor)
