decentd_library(history DEPS core crypto proof storage text absl::status absl::statusor absl::strings)
