# Support for files and programs of earlier releases (docs/operate/UPGRADING.md). One file is part of the
# library that calls it.
target_sources(config PRIVATE settings.cc)

decentd_library(compat
  SOURCES grpc_messages.cc grpc_server.cc grpc_service.cc listeners.cc metrics.cc
  DEPS api client_proto config http storage prometheus-cpp::core absl::synchronization)
