find_program(MOLD_PROGRAM mold)
if(MOLD_PROGRAM)
  add_link_options(-fuse-ld=mold)
endif()

# Only in a unity build, because the other kind must find missing includes.
if(CMAKE_UNITY_BUILD AND CMAKE_BUILD_TYPE MATCHES "^(Release|None)$")
  decentd_precompile(test_headers <gmock/gmock.h> <gtest/gtest.h>)
  target_link_libraries(test_headers PRIVATE GTest::gmock)
  decentd_do_not_optimise(test_headers)
  # Clang shares its standard library only with the system's compiler.
  find_program(CLANG_PROGRAM clang++-16)
  if(CLANG_PROGRAM AND CMAKE_CXX_COMPILER STREQUAL "/usr/bin/c++" AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
    set_target_properties(test_headers PROPERTIES
                          CXX_COMPILER_LAUNCHER ${CMAKE_CURRENT_SOURCE_DIR}/clang_in_place_of)
  endif()
endif()

file(GLOB modules CONFIGURE_DEPENDS */CMakeLists.txt)
# Ninja compiles in this order, and the simulator has the largest units.
list(PREPEND modules ${CMAKE_CURRENT_SOURCE_DIR}/sim/CMakeLists.txt)
list(REMOVE_DUPLICATES modules)
foreach(module ${modules})
  cmake_path(GET module PARENT_PATH folder)
  add_subdirectory(${folder})
endforeach()
