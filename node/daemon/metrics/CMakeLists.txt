decentd_library(metrics
  SOURCES metrics.cc node_collector.cc process_usage.cc timed.cc
  DEPS report core spending storage prometheus-cpp::core absl::status absl::statusor absl::strings)
