add_executable(decentctl
  main.cc
  client.cc
  completion.cc
  config.cc
  init.cc
  key.cc
  new_files.cc
  roster.cc)
target_link_libraries(decentctl PRIVATE config crypto version CLI11::CLI11 nlohmann_json::nlohmann_json)

include(online.cmake)
target_link_libraries(decentctl PRIVATE decentctl_online)
