decentd_library(transport
  SOURCES
    connection_watch.cc
    frame_parser.cc
    grpc_links.cc
    grpc_log.cc
    outbox.cc
    peer_authenticator.cc
    peer_link.cc
    peer_link_load.cc
    peer_link_upkeep.cc
    peer_listener.cc
    peer_server.cc
    pieces.cc
    resolver.cc
    roster_report.cc
    sockets.cc
    stream.cc
    work_timer.cc
  DEPS core crypto log text url peer_proto gRPC::grpc++ spdlog::spdlog absl::status absl::statusor absl::strings)
if(gRPC_VERSION VERSION_GREATER_EQUAL 1.65)
  target_link_libraries(transport PUBLIC absl::log_globals absl::log_initialize absl::log_sink_registry)
endif()
