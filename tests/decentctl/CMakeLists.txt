decentd_test(decentctl_offline_test
  SOURCES
    completion_test.cc
    config_command_test.cc
    init_test.cc
    roster_command_test.cc
    run_decentctl.cc
  DEPS config)
target_compile_definitions(decentctl_offline_test PRIVATE
  DECENTCTL_PROGRAM="$<TARGET_FILE:decentctl>")
add_dependencies(decentctl_offline_test decentctl)

decentd_test(decentctl_online_test
  SOURCES
    answer_text_test.cc
    ask_command_test.cc
    doctor_test.cc
    drill_test.cc
    front_ends_test.cc
    live_view_test.cc
    model_check_test.cc
    proof_commands_test.cc
    reserved_port_test.cc
    roster_effects_test.cc
    round_progress_test.cc
    rounds_commands_test.cc
    ruling_test.cc
    short_report_test.cc
    terminal_text_test.cc
    up_test.cc
    ${PROJECT_SOURCE_DIR}/tests/llm/http_server.cc
    ${PROJECT_SOURCE_DIR}/tests/sanitizers/grpc.cc
  DEPS decentctl_online)

decentd_test(decentctl_drafts_test SOURCES drafts_test.cc markdown_table_test.cc solo_text_test.cc
  DEPS decentctl_online)
decentd_test(decentctl_releases_test SOURCES job_receivers_test.cc
  DEPS decentctl_online)
decentd_test(decentctl_table_test SOURCES csv_rows_test.cc DEPS decentctl_online)

decentd_test(decentctl_hook_test
  SOURCES hook_rules_test.cc hook_settings_test.cc hook_test.cc source_keys_test.cc
  DEPS decentctl_online)
target_compile_definitions(decentctl_hook_test PRIVATE
  HOOK_COMMANDS="${CMAKE_CURRENT_SOURCE_DIR}/hook_commands.txt")

add_executable(show_answers EXCLUDE_FROM_ALL show_answers.cc)
target_link_libraries(show_answers PRIVATE decentctl_online)
