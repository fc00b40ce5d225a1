# The prompts are plain files for people to read and change, and part of the program so that it
# runs without them.
set(prompts version judge_system judge_all judge_one judge_repair judge_tools judge_reasons
            judge_parts criteria)
set(prompt_names Version JudgeSystem JudgeAll JudgeOne JudgeRepair JudgeTools JudgeReasons
                 JudgeParts Criteria)
set(generated "// Generated from node/llm/prompts. Do not edit.\n#pragma once\n\nnamespace decentd::llm {\n\n")
foreach(prompt name IN ZIP_LISTS prompts prompt_names)
  set(path ${CMAKE_CURRENT_SOURCE_DIR}/prompts/${prompt}.txt)
  set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${path})
  file(READ ${path} text)
  string(APPEND generated "inline constexpr char kBuiltIn${name}[] = R\"_text_(${text})_text_\";\n\n")
endforeach()
string(APPEND generated "}  // namespace decentd::llm\n")
file(CONFIGURE OUTPUT ${PROJECT_BINARY_DIR}/generated/node/llm/built_in_prompts.h
     CONTENT "${generated}" @ONLY)

decentd_library(llm
  SOURCES
    adaptations.cc
    answering.cc
    bounded_json.cc
    child_process.cc
    compose_models.cc
    cut_prompt.cc
    element_calls.cc
    exec.cc
    exec_wire.cc
    http_post.cc
    judge_group.cc
    judge_labels.cc
    judge_prompt.cc
    judge_sheet.cc
    judge_texts.cc
    judgement_parts.cc
    judging.cc
    json_calls.cc
    json_schema.cc
    json_text.cc
    likelihood.cc
    likelihood_judging.cc
    loose_json.cc
    make_models.cc
    model_reply.cc
    openai.cc
    openai_replies.cc
    openai_wire.cc
    prompts.cc
    python_calls.cc
    quotations.cc
    refusal_search.cc
    rejection.cc
    reply_body.cc
    request_adapter.cc
    requested_json.cc
    retry_delay.cc
    score_cells.cc
    score_lines.cc
    score_parser.cc
    scripted.cc
    scripted_file.cc
    scripted_reader.cc
    server_error.cc
    thought_tags.cc
    thoughts.cc
    timer_queue.cc
    tool_judging.cc
    tool_reply.cc
    tool_request.cc
    tool_text.cc
    turn_markers.cc
  DEPS
    core crypto json text absl::status absl::statusor absl::strings absl::time absl::algorithm_container
    nlohmann_json::nlohmann_json ${DECENTD_YAML}
    CURL::libcurl PkgConfig::regex Threads::Threads)
target_include_directories(llm PRIVATE ${PROJECT_BINARY_DIR}/generated)

install(DIRECTORY prompts/ DESTINATION ${CMAKE_INSTALL_DATADIR}/decentd/prompts
        FILES_MATCHING PATTERN "*.txt")
