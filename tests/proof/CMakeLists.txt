decentd_test(proof_test
  SOURCES bill_test.cc bundle_test.cc causes_test.cc verify_test.cc damage_test.cc receipt_test.cc
          golden_test.cc local_test.cc
  DEPS proof codec core crypto nlohmann_json::nlohmann_json)
target_compile_definitions(proof_test PRIVATE
  CAUSES_FILE="${CMAKE_CURRENT_SOURCE_DIR}/causes.json"
  GOLDEN_PROOFS="${CMAKE_CURRENT_SOURCE_DIR}/golden")

add_subdirectory(history)
