decentd_library(membership DEPS config council log runtime storage spdlog::spdlog)
