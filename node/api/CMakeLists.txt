decentd_library(api
  SOURCES
    admission_control.cc
    budgets.cc
    callers.cc
    chat_messages.cc
    chat_reply.cc
    chat_request.cc
    chat_run.cc
    chat_tools.cc
    cost.cc
    cost_estimator.cc
    council_models.cc
    decent_json.cc
    error_reply.cc
    http_api.cc
    json.cc
    judgement_reply.cc
    node_replies.cc
    operator_routes.cc
    operator_socket.cc
    proofs.cc
    query_check.cc
    question.cc
    repeated_requests.cc
    responses_reply.cc
    responses_request.cc
    round_json.cc
    round_replies.cc
    router.cc
    selection_json.cc
    signed_query.cc
    static_files.cc
    workers.cc
  DEPS
    codec core crypto http json proof storage nlohmann_json::nlohmann_json OpenSSL::Crypto
    absl::status absl::statusor absl::strings absl::time)

set(dashboard ${PROJECT_SOURCE_DIR}/tools/dashboard)
file(GLOB_RECURSE pages RELATIVE ${dashboard} CONFIGURE_DEPENDS
     ${dashboard}/*.html ${dashboard}/*.css ${dashboard}/*.js ${dashboard}/*.svg)
set(embedded openapi.json=${CMAKE_CURRENT_SOURCE_DIR}/openapi.json)
foreach(page ${pages})
  list(APPEND embedded ${page}=${dashboard}/${page})
endforeach()
decentd_embed(api FUNCTION EmbeddedFiles
              SOURCE ${CMAKE_CURRENT_BINARY_DIR}/embedded_files.cc FILES ${embedded})
