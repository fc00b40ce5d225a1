decentd_library(runtime
  DEPS core codec history log process proof spending storage text url crypto peer_proto store_proto absl::time)
