# Shortens the release build. Most of its time goes into the libraries' headers and templates, which
# each unit compiles again. Precompiled headers help only where nothing is optimised.

# GCC collects its garbage later. This saves a tenth of the time.
add_compile_options("$<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=400000>")
# Ninja can then start a large unit early, so that no core idles at the end.
set(CMAKE_OPTIMIZE_DEPENDENCIES ON)

option(DECENTD_OPTIMISE_ALL "Optimise as packages do, with line tables; the build takes longer" OFF)
if(NOT DECENTD_OPTIMISE_ALL)
  add_compile_options("$<$<CONFIG:Release>:-O1;-g0>")
endif()

# Ninja's default counts only processors. -DCMAKE_JOB_POOL_COMPILE= lifts this limit.
execute_process(COMMAND bash -c ". deploy/lib/checks.sh && jobs_in_memory MemTotal"
                WORKING_DIRECTORY ${PROJECT_SOURCE_DIR}
                OUTPUT_VARIABLE jobs_in_memory OUTPUT_STRIP_TRAILING_WHITESPACE)
if(jobs_in_memory AND NOT DEFINED CMAKE_JOB_POOL_COMPILE)
  set_property(GLOBAL APPEND PROPERTY JOB_POOLS memory=${jobs_in_memory} ${CMAKE_JOB_POOLS})
  set(CMAKE_JOB_POOL_COMPILE memory)
endif()

# decentd_optimise_less(target ...): for code whose time goes into models and networks.
function(decentd_optimise_less)
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O1>)
  endforeach()
endfunction()

# decentd_optimise_only_in_packages(target ...): other builds get GCC's fastest level that still
# inlines small functions. This level has false warnings about std::optional.
function(decentd_optimise_only_in_packages)
  if(DECENTD_OPTIMISE_ALL OR NOT CMAKE_CXX_COMPILER_ID STREQUAL GNU)
    return()
  endif()
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-Og -Wno-maybe-uninitialized>)
  endforeach()
endfunction()

# decentd_do_not_optimise(target ...): for code that mostly waits. Not for modules of decentd, because
# the linker would also give this code's templates to the other modules.
function(decentd_do_not_optimise)
  foreach(target ${ARGN})
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:-O0 -g0>)
  endforeach()
endfunction()

set(DECENTD_PACKAGE_LIST /var/lib/dpkg/status)

# decentd_precompile(name header ...): a library that has only these headers and
# tests/library_headers.h, precompiled.
function(decentd_precompile name)
  set(empty ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  file(CONFIGURE OUTPUT ${empty} CONTENT "")
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${empty})
  # Clang rejects a precompiled header after a library's upgrade. Ninja overlooks the upgrade, because
  # a package gives its files old times. So a stamp changes with the installed packages. It comes
  # first, because CMake copies the first header's time to the file that lists all of them.
  if(EXISTS ${DECENTD_PACKAGE_LIST})
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${DECENTD_PACKAGE_LIST})
    file(SHA256 ${DECENTD_PACKAGE_LIST} packages)
    set(stamp ${CMAKE_CURRENT_BINARY_DIR}/${name}_packages.h)
    file(CONFIGURE OUTPUT ${stamp} CONTENT "#define DECENTD_PACKAGES \"${packages}\"\n")
    target_precompile_headers(${name} PRIVATE ${stamp})
  endif()
  target_precompile_headers(${name} PRIVATE ${PROJECT_SOURCE_DIR}/tests/library_headers.h ${ARGN})
  target_link_libraries(${name} PRIVATE absl::statusor protobuf::libprotobuf
                        nlohmann_json::nlohmann_json)
  target_compile_options(${name} PRIVATE -pthread)
endfunction()

# decentd_use_precompiled(name target ...): the targets must be optimised like that library. GCC
# otherwise reads the headers again. ccache does not store their units.
function(decentd_use_precompiled name)
  get_property(launcher TARGET ${name} PROPERTY CXX_COMPILER_LAUNCHER)
  foreach(target ${ARGN})
    set_property(TARGET ${target} PROPERTY CXX_COMPILER_LAUNCHER ${launcher})
    target_precompile_headers(${target} REUSE_FROM ${name})
    target_compile_definitions(${target} PRIVATE $<TARGET_PROPERTY:${name},COMPILE_DEFINITIONS>)
    target_compile_options(${target} PRIVATE -pthread -Wno-error=invalid-pch)
  endforeach()
endfunction()

# decentd_compile_together(host guest ...): compiles the sources of the guests in the host's unit.
# A guest becomes an empty library that links the host.
function(decentd_compile_together host)
  if(NOT CMAKE_UNITY_BUILD OR NOT CMAKE_BUILD_TYPE MATCHES "^(Release|None)$")
    return()
  endif()
  set(empty ${PROJECT_BINARY_DIR}/empty.cc)
  file(CONFIGURE OUTPUT ${empty} CONTENT "")
  foreach(guest ${ARGN})
    get_target_property(folder ${guest} SOURCE_DIR)
    get_target_property(sources ${guest} SOURCES)
    list(TRANSFORM sources PREPEND ${folder}/ REGEX "^[^/]")
    target_sources(${host} PRIVATE ${sources})
    get_target_property(libraries ${guest} LINK_LIBRARIES)
    list(REMOVE_ITEM libraries ${host})
    target_link_libraries(${host} PUBLIC ${libraries})
    set_target_properties(${guest} PROPERTIES SOURCES ${empty} UNITY_BUILD OFF)
    target_link_libraries(${guest} PUBLIC ${host})
  endforeach()
endfunction()
