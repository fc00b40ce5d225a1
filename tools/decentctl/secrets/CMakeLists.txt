# Unlike most of decentctl, this library is optimised: it reads megabytes before each call of an agent.
decentd_library(secrets DEPS crypto text absl::strings PkgConfig::regex)
