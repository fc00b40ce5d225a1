decentd_test(asking_test SOURCES check_test.cc days_test.cc inquiry_test.cc picture_tokens_test.cc
             receivers_test.cc second_pass_test.cc DEPS asking nlohmann_json::nlohmann_json)
target_compile_definitions(asking_test PRIVATE
  AFTER_TURN_FILE="${CMAKE_CURRENT_SOURCE_DIR}/after_turn.json")
