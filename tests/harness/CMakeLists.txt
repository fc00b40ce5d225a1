# The programs that the tests of real daemons use.
add_library(faked_clock_futex MODULE faked_clock_futex.cc)
add_executable(flooding_member flooding_member.cc)
target_link_libraries(flooding_member PRIVATE config runtime transport)
add_executable(listening_member listening_member.cc)
target_link_libraries(listening_member PRIVATE config transport)
add_executable(edit_database edit_database.cc)
target_link_libraries(edit_database PRIVATE history storage)
add_dependencies(test_programs edit_database faked_clock_futex flooding_member listening_member)
add_library(no_socket_files MODULE no_socket_files.cc)
# Programs without a sanitizer load it too.
target_compile_options(no_socket_files PRIVATE -fno-sanitize=all)
target_link_options(no_socket_files PRIVATE -fno-sanitize=all)
add_dependencies(test_programs no_socket_files)
