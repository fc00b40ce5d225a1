decentd_test(llm_test
  SOURCES
    call_queue_test.cc
    citations_test.cc
    configured_models_test.cc
    contract_test.cc
    cut_prompt_test.cc
    days_test.cc
    dialects_test.cc
    error_words_test.cc
    exec_test.cc
    formats_test.cc
    http_server.cc
    judge_cache_test.cc
    judge_prompt_test.cc
    judge_reasons_test.cc
    json_schema_test.cc
    json_text_test.cc
    likelihood_judging_test.cc
    likelihood_test.cc
    long_texts_test.cc
    loose_json_test.cc
    models_test.cc
    one_answer_test.cc
    openai_calls_test.cc
    openai_test.cc
    overall_test.cc
    prompts_test.cc
    python_calls_test.cc
    refusal_search_test.cc
    retries_test.cc
    score_parser_test.cc
    scripted_test.cc
    server_error_test.cc
    steering_test.cc
    thoughts_test.cc
    tool_judging_test.cc
    whole_answers_test.cc
  DEPS llm config core ${DECENTD_YAML})
target_compile_definitions(llm_test PRIVATE LLM_SOURCE_DIR="${PROJECT_SOURCE_DIR}")

decentd_test(llm_calls_test SOURCES all_calls_test.cc DEPS llm)
decentd_test(llm_cache_test SOURCES cache_plan_test.cc DEPS llm)
decentd_test(llm_drafts_test
  SOURCES draft_text_test.cc http_server.cc overtaking_test.cc solo_stream_test.cc
  DEPS llm config)
decentd_test(llm_languages_test SOURCES cut_guard_test.cc http_server.cc languages_test.cc DEPS llm)

add_executable(read_replies EXCLUDE_FROM_ALL recorded/read_replies.cc)
target_link_libraries(read_replies PRIVATE llm config core)
