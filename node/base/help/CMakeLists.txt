decentd_library(help_pages DEPS text CLI11::CLI11)
