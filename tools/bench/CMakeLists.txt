# Measures real daemons. For developers, not installed.
if(DECENTD_BUILD_BENCH)
  add_executable(decentd_bench
    agent_loop.cc
    agent_models.cc
    baseline.cc
    council.cc
    delay.cc
    faulty.cc
    load.cc
    main.cc
    measure.cc
    percentile.cc
    report.cc)
  target_link_libraries(decentd_bench PRIVATE decentctl_online http tool_cluster)
  # Without --bin, the benchmark uses the daemon of the same build.
  add_dependencies(decentd_bench decentd)
  add_executable(decentd_bench_members council.cc delay.cc deletion.cc faulty.cc load.cc members_main.cc)
  target_link_libraries(decentd_bench_members PRIVATE runtime tool_cluster CLI11::CLI11 absl::str_format)
  add_dependencies(decentd_bench_members decentd)
  add_executable(decentd_bench_audit audit_main.cc council.cc delay.cc faulty.cc)
  target_link_libraries(decentd_bench_audit PRIVATE json runtime tool_cluster CLI11::CLI11 absl::str_format)
  add_dependencies(decentd_bench_audit decentd decentctl)
  add_executable(decentd_bench_memory memory_main.cc)
  target_link_libraries(decentd_bench_memory PRIVATE runtime absl::str_format)
  add_subdirectory(virtual)
endif()
