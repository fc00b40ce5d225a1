# One library per audience, so that a target compiles and links only the messages it speaks.
function(decentd_proto name)
  cmake_parse_arguments(ARG "GRPC" "" "PROTOS;DEPS" ${ARGN})
  set(generated)
  foreach(proto ${ARG_PROTOS})
    string(REGEX REPLACE "\\.proto$" "" base ${proto})
    set(outputs ${CMAKE_CURRENT_BINARY_DIR}/${base}.pb.cc ${CMAKE_CURRENT_BINARY_DIR}/${base}.pb.h)
    set(arguments)
    if(ARG_GRPC)
      list(APPEND outputs ${CMAKE_CURRENT_BINARY_DIR}/${base}.grpc.pb.cc
           ${CMAKE_CURRENT_BINARY_DIR}/${base}.grpc.pb.h)
      set(arguments --grpc_out=${CMAKE_CURRENT_BINARY_DIR}
                    --plugin=protoc-gen-grpc=${GRPC_CPP_PLUGIN})
    endif()
    add_custom_command(
      OUTPUT ${outputs}
      COMMAND ${PROTOC_PROGRAM} -I ${CMAKE_CURRENT_SOURCE_DIR}
              --cpp_out=${CMAKE_CURRENT_BINARY_DIR} ${arguments} ${proto}
      DEPENDS ${proto}
      WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR}
      VERBATIM)
    list(APPEND generated ${outputs})
  endforeach()
  add_library(${name} STATIC ${generated})
  target_include_directories(${name} SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
  # Generated code is not ours to keep free of warnings.
  target_compile_options(${name} PRIVATE -w)
  target_link_libraries(${name} PUBLIC protobuf::libprotobuf ${ARG_DEPS})
  if(ARG_GRPC)
    target_link_libraries(${name} PUBLIC gRPC::grpc++)
  endif()
endfunction()

decentd_proto(types_proto PROTOS decentd/types/v1/types.proto)
decentd_proto(peer_proto GRPC PROTOS decentd/peer/v1/peer.proto DEPS types_proto)
# decentctl needs the messages, and starts faster without gRPC.
set_source_files_properties(${CMAKE_CURRENT_BINARY_DIR}/decentd/peer/v1/peer.grpc.pb.cc
                            PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
decentd_proto(store_proto PROTOS decentd/store/v1/store.proto DEPS types_proto)
