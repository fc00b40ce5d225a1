cmake_minimum_required(VERSION 3.25)
include(cmake/BuildType.cmake)
project(decentd VERSION 0.14.0 LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)

find_package(GTest QUIET)
set(has_google_test OFF)
if(TARGET GTest::gmock)
  set(has_google_test ON)
endif()
option(DECENTD_BUILD_TESTS "Build the tests; default: if GoogleTest is installed" ${has_google_test})
option(DECENTD_BUILD_BENCH "Build the benchmark program tools/bench" ON)

include(cmake/Dependencies.cmake)
include(cmake/BuildTime.cmake)
include(cmake/Precompiled.cmake)
include(cmake/Targets.cmake)
include(cmake/Embed.cmake)
include(GNUInstallDirs)

# Every node must compute the same bits from the same sheets (docs/internals/SPEC.md, aggregation).
add_compile_options(-ffp-contract=off)
include_directories(${PROJECT_SOURCE_DIR})

enable_testing()
# Ninja compiles in this order, and decentctl has the largest unit.
set(folders proto tools node crypto storage)
foreach(room ${folders})
  add_subdirectory(${room})
endforeach()
set(common_headers
  HEADERS ${PROJECT_SOURCE_DIR}/cmake/precompiled.h
  LIBRARIES absl::statusor absl::str_format absl::time CLI11::CLI11 nlohmann_json::nlohmann_json
            protobuf::libprotobuf PkgConfig::regex spdlog::spdlog
  PACKAGES libabsl-dev libcli11-dev nlohmann-json3-dev libprotobuf-dev libre2-dev
           libspdlog-dev libfmt-dev)
if(DECENTD_BUILD_TESTS)
  add_subdirectory(tests)
  list(APPEND folders tests/fuzz)  # its build would need the second header for a single unit
endif()
decentd_precompile(library_headers FOLDERS ${folders} ${common_headers})
if(DECENTD_BUILD_TESTS)
  decentd_precompile(test_headers FOLDERS tests ${common_headers} OPTIMISED_BY library_headers
                     HEADERS ${PROJECT_SOURCE_DIR}/tests/precompiled.h
                     LIBRARIES GTest::gmock PACKAGES libgmock-dev libgtest-dev)
endif()

include(cmake/Install.cmake)
