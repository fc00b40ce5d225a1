decentd_library(council DEPS codec core crypto proof text absl::statusor absl::strings absl::time)
