decentd_test(input_limits_test SOURCES input_limits_test.cc DEPS api config http llm storage runtime)

find_package(Python3 3.11 REQUIRED COMPONENTS Interpreter)
add_test(NAME limits_table COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/table_test.py)
set_tests_properties(limits_table PROPERTIES LABELS lint)
