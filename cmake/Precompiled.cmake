# The precompiled headers of the quick build.

set(DECENTD_DPKG_DIR /var/lib/dpkg)

# Sets `result` to a digest of the files of these Debian packages. A name can have wildcards.
function(_decentd_digest_of_packages result)
  set(digests)
  foreach(package ${ARGN})
    file(GLOB lists ${DECENTD_DPKG_DIR}/info/${package}.md5sums ${DECENTD_DPKG_DIR}/info/${package}:*.md5sums)
    foreach(list ${lists})
      file(SHA256 ${list} digest)
      string(APPEND digests ${digest})
    endforeach()
  endforeach()
  string(SHA256 digest "${digests}")
  set(${result} ${digest} PARENT_SCOPE)
endfunction()

# The library gets the code of its precompiled headers' inline functions, so that the other units
# omit it. The linker drops the unused functions, which can call libraries that a program lacks.
function(_decentd_compile_headers_once library source optimised_by)
  # ccache cannot store a header that contains times.
  target_compile_options(${library} PRIVATE -fpch-codegen "SHELL:-Xclang -fno-pch-timestamp")
  target_link_options(${library} INTERFACE LINKER:--gc-sections)
  set(options -Xclang -building-pch-with-obj)
  if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=")
    # A sanitizer's tables keep the unused functions. The other builds report missing symbols.
    target_link_options(${library} INTERFACE LINKER:--unresolved-symbols=ignore-all)
  elseif(NOT optimised_by)
    # The programs spend much of their time in these strings, containers and parsers. Clang would
    # reject the header, which was read without optimisation.
    list(APPEND options -O1 -Xclang -fno-validate-pch)
  endif()
  set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS "${options}"
                                                   SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

# decentd_precompile(name FOLDERS ... HEADERS ... LIBRARIES ... PACKAGES ...): the targets of the
# FOLDERS use the precompiled HEADERS, unless an earlier call has given them others.
# The headers belong to the LIBRARIES and to Debian's PACKAGES.
# OPTIMISED_BY names the result of an earlier call that has most of the same code.
function(decentd_precompile name)
  # A build of separate files must find missing includes.
  if(NOT CMAKE_BUILD_TYPE STREQUAL "Quick" OR NOT CMAKE_UNITY_BUILD)
    return()
  endif()
  cmake_parse_arguments(ARG "" "OPTIMISED_BY" "FOLDERS;HEADERS;LIBRARIES;PACKAGES" ${ARGN})
  set(targets)
  foreach(folder ${ARG_FOLDERS})
    decentd_compiled_targets(of_folder ${folder})
    list(APPEND targets ${of_folder})
  endforeach()

  set(empty ${CMAKE_CURRENT_BINARY_DIR}/${name}.cc)
  file(CONFIGURE OUTPUT ${empty} CONTENT "")
  add_library(${name} STATIC EXCLUDE_FROM_ALL ${empty})
  target_link_libraries(${name} PRIVATE ${ARG_LIBRARIES})
  target_compile_options(${name} PRIVATE -pthread)
  if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
    _decentd_compile_headers_once(${name} ${empty} "${ARG_OPTIMISED_BY}")
  endif()

  # Clang rejects a precompiled header after a library's upgrade. Ninja overlooks the upgrade, because
  # a package gives its files old times. So a stamp changes with the packages of the compiler and of
  # the headers. It comes first, because CMake copies the first header's time to the list of all.
  if(EXISTS ${DECENTD_DPKG_DIR}/status)
    set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${DECENTD_DPKG_DIR}/status)
    string(REGEX MATCH "^[0-9]+" major ${CMAKE_CXX_COMPILER_VERSION})
    _decentd_digest_of_packages(packages clang-${major} libclang-common-${major}-dev g++-${major}
                                libstdc++-*-dev libgcc-*-dev libc6-dev linux-libc-dev ${ARG_PACKAGES})
    set(stamp ${CMAKE_CURRENT_BINARY_DIR}/${name}_packages.h)
    file(CONFIGURE OUTPUT ${stamp} CONTENT "#define DECENTD_PACKAGES \"${packages}\"\n")
    target_precompile_headers(${name} PRIVATE ${stamp})
  endif()
  target_precompile_headers(${name} PRIVATE ${ARG_HEADERS})

  foreach(target ${targets})
    get_target_property(earlier ${target} PRECOMPILE_HEADERS_REUSE_FROM)
    if(earlier)
      continue()
    endif()
    target_precompile_headers(${target} REUSE_FROM ${name})
    # The linker keeps the first copy of each function.
    target_link_libraries(${target} PRIVATE ${ARG_OPTIMISED_BY} ${name})
    target_compile_definitions(${target} PRIVATE $<TARGET_PROPERTY:${name},COMPILE_DEFINITIONS>)
    target_include_directories(${target} PRIVATE $<TARGET_PROPERTY:${name},INCLUDE_DIRECTORIES>)
    target_compile_options(${target} PRIVATE -pthread -Wno-error=invalid-pch)
  endforeach()
endfunction()
