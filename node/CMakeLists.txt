foreach(room text json core log codec proof config llm transport http api client metrics runtime daemon)
  add_subdirectory(${room})
endforeach()

add_executable(decentd main.cc)
target_compile_definitions(decentd PRIVATE DECENTD_VERSION="${PROJECT_VERSION}")
target_link_libraries(decentd PRIVATE client daemon CLI11::CLI11)

# Their time goes into models, networks and people.
decentd_optimise_less(text config log llm http api client metrics daemon decentd)
