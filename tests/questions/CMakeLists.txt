add_subdirectory(asking)
add_subdirectory(client)
add_subdirectory(documents)
