# The prompts are plain files for people to read and change, and part of the program so that it
# runs without them.
set(prompts version judge_system judge_all judge_one judge_repair judge_tools judge_reasons
            judge_parts judge_day criteria)
set(prompt_names Version JudgeSystem JudgeAll JudgeOne JudgeRepair JudgeTools JudgeReasons
                 JudgeParts JudgeDay Criteria)
set(generated "// Generated from node/llm/judge/prompts. Do not edit.\n#pragma once\n\nnamespace decentd::llm {\n\n")
foreach(prompt name IN ZIP_LISTS prompts prompt_names)
  set(path ${CMAKE_CURRENT_SOURCE_DIR}/judge/prompts/${prompt}.txt)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} text)
  string(APPEND generated "inline constexpr char kBuiltIn${name}[] = R\"_text_(${text})_text_\";\n\n")
endforeach()
string(APPEND generated "}  // namespace decentd::llm\n")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/node/llm/built_in_prompts.h
     CONTENT "${generated}" @ONLY)

decentd_library(llm
  DEPS
    core crypto json process spending text url absl::status absl::statusor absl::strings absl::time absl::algorithm_container
    absl::synchronization nlohmann_json::nlohmann_json ${DECENTD_YAML}
    CURL::libcurl OpenSSL::SSL PkgConfig::regex Threads::Threads)
target_include_directories(llm PRIVATE ${PROJECT_BINARY_DIR}/generated)

install(DIRECTORY judge/prompts/ DESTINATION ${CMAKE_INSTALL_DATADIR}/decentd/prompts
        FILES_MATCHING PATTERN "*.txt")
