# Separate, so that decentctl starts without loading gRPC.
decentd_library(daemon_models SOURCES model_config.cc spending_setup.cc DEPS config llm spending)

decentd_library(daemon
  SOURCES
    archive_exchange.cc
    backup_files.cc
    clock_offset.cc
    conversation_links.cc
    daemon.cc
    draft_relay.cc
    fetched_proofs.cc
    file_limit.cc
    folder_recovery.cc
    history_keeper.cc
    logging.cc
    lost_seats.cc
    members_record.cc
    operator_actions.cc
    peer_deletions.cc
    reload.cc
    round_cache.cc
    round_deleter.cc
    round_lines.cc
    round_recovery.cc
    round_search.cc
    round_selection.cc
    search_words.cc
    seat.cc
    seats.cc
    seats_council.cc
    seats_import.cc
    seats_upkeep.cc
    service_manager.cc
    signals.cc
    thread_limit.cc
    twin.cc
  DEPS api config daemon_models llm log membership metrics runtime storage transport absl::synchronization absl::time spdlog::spdlog nlohmann_json::nlohmann_json)
target_link_libraries(daemon PRIVATE PkgConfig::utf8proc)
# GCC 12 has a false warning where DraftRelay::Reads compares a string that was moved.
target_compile_options(daemon PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>)
