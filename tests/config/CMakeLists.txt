decentd_test(config_test
  SOURCES
    card_test.cc
    client_config_test.cc
    files_test.cc
    http_config_test.cc
    input_forms_test.cc
    key_file_test.cc
    list_prices_test.cc
    model_name_test.cc
    node_check_test.cc
    node_config_test.cc
    stored_settings_test.cc
    providers_test.cc
    roster_file_test.cc
    roster_line_test.cc
    roster_plan_test.cc
    roster_words_test.cc
    stored_keys_test.cc
    units_test.cc
    yaml_document_test.cc
  DEPS config absl::time)
target_link_libraries(config_test PRIVATE Iconv::Iconv)

find_package(Python3 COMPONENTS Interpreter REQUIRED)
add_test(NAME update_table_test
         COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/update_table_test.py)
