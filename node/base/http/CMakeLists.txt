# Only http_connection*.cc and http_server.cc include the HTTP library.
decentd_library(http
  SOURCES
    connection_owner.cc
    http_connection.cc
    http_connection_reply.cc
    http_server.cc
    server_tls.cc
  DEPS
    text url Boost::headers OpenSSL::SSL OpenSSL::Crypto absl::status absl::statusor absl::strings
    absl::time)
# gcc's thread sanitizer does not support Asio's fences and would warn about each.
target_compile_options(http PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
