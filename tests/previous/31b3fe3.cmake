# Builds 31b3fe3 with one unit for each target, as later releases do by themselves.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0)

# The local names of these files also occur in other files.
function(compile_separately folder)
  foreach(name ${ARGN})
    set_source_files_properties(${folder}/${name}.cc DIRECTORY ${folder}
                                PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
  endforeach()
endfunction()
cmake_language(DEFER CALL compile_separately node/config roster_line)
cmake_language(DEFER CALL compile_separately node/gateway
               chat_messages chat_request node_replies round_json workers)
cmake_language(DEFER CALL compile_separately node/llm exec_wire openai openai_wire)
cmake_language(DEFER CALL compile_separately tools/decentctl
               ask_command client database_commands drill/drill_command drill/scratch_council
               evidence_commands rounds_commands)
cmake_language(DEFER CALL compile_separately node/codec encode)
