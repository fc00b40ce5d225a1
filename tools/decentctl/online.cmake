# The commands that connect to nodes or verify proofs, as a library for their tests.
add_library(decentctl_online STATIC
  ask_command.cc
  ask_cost.cc
  bundle_report.cc
  compat/fields.cc
  compat/flags.cc
  context.cc
  database_commands.cc
  doctor/doctor_command.cc
  doctor/load.cc
  doctor/machine.cc
  doctor/members.cc
  doctor/models.cc
  drill/ask_round.cc
  drill/attack.cc
  drill/drill_command.cc
  drill/faulty_nodes.cc
  drill/report.cc
  drill/run.cc
  drill/scratch_council.cc
  drill/scratch_node.cc
  evidence_commands.cc
  explanation.cc
  live_view.cc
  mcp_command.cc
  mcp_tools.cc
  node_commands.cc
  node_files.cc
  online_setup.cc
  operator_commands.cc
  passphrase.cc
  proof_commands.cc
  query_options.cc
  roster_change.cc
  round_fetch.cc
  round_progress.cc
  rounds_commands.cc
  terminal_text.cc
  text_table.cc)
target_compile_definitions(decentctl_online PRIVATE DECENTD_VERSION="${PROJECT_VERSION}")
target_link_libraries(decentctl_online PUBLIC
  api client codec config core crypto daemon llm proof runtime storage tool_cluster
  CLI11::CLI11 OpenSSL::Crypto PkgConfig::utf8proc nlohmann_json::nlohmann_json
  absl::cleanup absl::status absl::statusor absl::strings absl::str_format absl::time)

# The page that `decentctl verify --page` writes.
set(dashboard ${PROJECT_SOURCE_DIR}/tools/dashboard)
set(verify_page ${PROJECT_BINARY_DIR}/verify.html)
file(GLOB_RECURSE modules CONFIGURE_DEPENDS ${dashboard}/*.js)
add_custom_command(
  OUTPUT ${verify_page}
  COMMAND ${CMAKE_COMMAND} -DDASHBOARD=${dashboard} -DOUT=${verify_page}
          -P ${PROJECT_SOURCE_DIR}/cmake/VerifyPage.cmake
  DEPENDS ${modules} ${dashboard}/style.css ${dashboard}/verify.html.in
          ${PROJECT_SOURCE_DIR}/cmake/VerifyPage.cmake
  VERBATIM)
decentd_embed(decentctl_online FUNCTION VerifyPage
              SOURCE ${CMAKE_CURRENT_BINARY_DIR}/verify_page.cc FILES verify.html=${verify_page})
