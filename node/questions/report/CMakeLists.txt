decentd_library(report DEPS asking json proof)
