add_subdirectory(http)
add_subdirectory(json)
add_subdirectory(log)
add_subdirectory(text)
