decentd_library(asking DEPS council)
