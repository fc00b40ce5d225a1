decentd_library(crypto
  SOURCES digest.cc ed25519.cc ed25519_signer.cc hex.cc secret_bytes.cc signer.cc
          keyfile.cc keyfile_format.cc tls_identity.cc
  DEPS absl::status absl::statusor absl::strings absl::str_format absl::cleanup
       PkgConfig::sodium OpenSSL::Crypto)
target_link_libraries(crypto PRIVATE process)
