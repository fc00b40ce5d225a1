decentd_library(runtime
  DEPS core codec history log proof storage text crypto peer_proto store_proto absl::time)
