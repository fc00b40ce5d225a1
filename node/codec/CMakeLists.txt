decentd_library(codec
  SOURCES encode.cc decode.cc decode_fields.cc decode_query.cc fit_to_roster.cc verifier.cc
          record_codec.cc
  DEPS core crypto types_proto store_proto absl::flat_hash_map absl::status absl::statusor
       absl::strings)
