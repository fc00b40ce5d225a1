# A client's functions reach the model without its search, however that is switched on.
examples:
  # https://docs.perplexity.ai/guides/search-control-guide
  - about: Perplexity's Sonar searches by default.
    model: sonar-pro
    each_call: [{}, {tools: [run]}]
    exchange:
      - {request: {disable_search: null}, answer: Canberra.}
      - {request: {model: sonar-pro, disable_search: true}, answer: Canberra.}
    result: {text: Canberra.}

  - about: A server that rejects the switch is not asked without it.
    model: sonar
    call: {tools: [run]}
    exchange:
      - status: 400
        body: {error: {code: unknown_parameter, param: disable_search, message: Unknown parameter}}
    result: {failure: refused, names: [Unknown parameter]}

  # https://docs.venice.ai/api-reference/endpoint/chat/model_feature_suffix
  - about: Venice has its switches in the body, or in the model's name.
    model: qwen3-4b:enable_web_search=auto&enable_web_scraping=true&disable_thinking=true
    extra_body: {venice_parameters: {enable_web_search: "on", enable_web_scraping: true, character_slug: a}}
    call: {tools: [run]}
    exchange:
      - request: {model: "qwen3-4b:enable_web_search=off&enable_web_scraping=false&disable_thinking=true",
                  venice_parameters: {enable_web_search: null, enable_web_scraping: null, character_slug: a}}
        answer: Canberra.
    result: {text: Canberra.}

  - about: The switches of Gemini, Hunyuan, DashScope and xAI, and the tools of Zhipu and Kimi.
    extra_body: {extra_body: {google: {tools: [{google_search: {}}], cached_content: a}},
                 enable_enhancement: true, force_search_enhancement: true, enable_search: true,
                 search_parameters: {mode: auto},
                 tools: [{type: web_search}, {type: builtin_function, function: {name: $web_search}}]}
    call: {tools: [run]}
    exchange:
      - request: {extra_body: {google: {tools: null, cached_content: a}}, enable_enhancement: null,
                  force_search_enhancement: null, enable_search: null, search_parameters: null,
                  tools: &run [{type: function, function: {name: run, description: Does run,
                                parameters: {type: object, properties: {}}}}]}
        answer: Canberra.
    result: {text: Canberra.}

  - about: Gemini's route has no search. The member abstains, and does not answer from memory.
    provider: gemini
    model: gemini-pro-latest
    extra_body: {web_search_options: {}}
    exchange:
      - status: 400
        body: [{error: {code: 400, status: INVALID_ARGUMENT,
                message: 'Invalid JSON payload received. Unknown name "web_search_options": Cannot find field.'}}]
    result: {failure: refused, names: [web_search_options, "openrouter/google/NAME:online"]}

  - about: The same for Google's own switch.
    provider: gemini
    model: gemini-pro-latest
    extra_body: {extra_body: {google: {tools: [{google_search: {}}]}}}
    exchange:
      - status: 400
        body: [{error: {code: 400, status: INVALID_ARGUMENT,
                message: "Invalid JSON payload received. Unknown name \"tools\" at 'extra_body.google': Cannot find field."}}]
    result: {failure: refused, names: ["openrouter/google/NAME:online"]}

  - about: No other server's rejection removes a search either.
    extra_body: {enable_search: true}
    exchange:
      - status: 400
        body: {error: {code: unknown_parameter, param: enable_search, message: Unknown parameter}}
    result: {failure: refused, names: [Unknown parameter]}

  - about: Responses.
    backend: responses
    model: vendor/model:online
    extra_body: {plugins: [{id: web}]}
    call: {tools: [run]}
    exchange:
      - request: {model: vendor/model, plugins: []}
        body: {status: completed, output: [{type: message, content: [{text: Canberra.}]}]}
    result: {text: Canberra.}

  - about: Messages.
    backend: anthropic
    model: vendor/model:online
    extra_body: {tools: [{type: web_search_20250305, name: web_search}], mcp_servers: [{name: a}],
                 tool_choice: {type: tool, name: web_search}}
    call: {tools: [run]}
    exchange:
      - request: {model: vendor/model, mcp_servers: null, tool_choice: null,
                  tools: [{name: run, description: Does run, input_schema: {type: object, properties: {}}}]}
        body: {content: [{type: text, text: Canberra.}], stop_reason: end_turn}
    result: {text: Canberra.}

  - about: Ollama's own route, where a tag is no variant.
    backend: ollama
    model: user/model:online
    extra_body: {tools: [{type: web_search}]}
    call: {tools: [run]}
    exchange:
      - body: {capabilities: [completion, tools, vision, thinking]}
      - request: {model: "user/model:online", tools: *run}
        body: {message: {content: Canberra.}, done: true}
    result: {text: Canberra.}
