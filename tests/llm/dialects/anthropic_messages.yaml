# Anthropic's own route.
backend: anthropic
head: [POST /v1/messages HTTP/1.1, "x-api-key: some-secret-key", "anthropic-version: 2023-06-01"]
examples:
  - about: Anthropic cites in each block, without marks.
    exchange:
      - body: |
          data: {"type":"message_start","message":{"content":[{"type":"text","text":"It is ","citations":[{"type":"web_search_result_location","url":"https://a.example"}]}]}}

          data: {"type":"content_block_start","index":1,"content_block":{"type":"text","text":"Canberra.","citations":null}}

          data: {"type":"content_block_delta","index":1,"delta":{"type":"citations_delta","citation":{"type":"web_search_result_location","url":"https://b.example"}}}

          data: {"type":"message_delta","delta":{"stop_reason":"end_turn"}}
    result: {text: "It is Canberra.\n\n- [1] https://a.example\n- [2] https://b.example"}

  - about: The default token limit exceeds the model's.
    calls: 2
    exchange:
      - status: 400
        body: {type: error, error: {type: invalid_request_error,
               message: "max_tokens: 64000 > 8192, which is the maximum allowed number of output tokens"}}
      - &lower
        request: {max_tokens: 8192}
        body: &answer {content: [{type: thinking, thinking: Not Sydney.}, {type: text, text: Canberra.}],
                       stop_reason: end_turn}
      - *lower
    result: {text: Canberra.}
    learnt: ["max_tokens: at most 8192"]

  - about: A stream ends with an error.
    exchange:
      - body: |
          data: {"type":"message_start","message":{"content":[]}}

          data: {"type":"error","error":{"type":"overloaded_error","message":"Overloaded"}}
      - body: *answer
    result: {text: Canberra.}

  - about: The token limit cuts a call, whose arguments look complete.
    call: {tools: [delete]}
    exchange:
      - body: {content: [{type: tool_use, name: delete, input: {path: /home}}], stop_reason: max_tokens}
    result: {failure: token_limit}

  - about: A refusal after the first words.
    exchange:
      - body: {content: [{type: text, text: First}], stop_reason: refusal, stop_details: {explanation: Harmful.}}
    result: {failure: refused, names: [Harmful.]}

  - about: A limit of spending has the status of a rate limit.
    calls: 2
    exchange:
      - status: 429
        body: {error: {type: rate_limit_error, message: Ask sales., details: {error_code: enforced_spend_limit_reached}}}
      - status: 429
        headers: {retry-after: 0}
        body: {error: {type: rate_limit_error, message: Ask sales., details: {error_code: contract_spend_limit_reached}}}
    result: {failure: other, names: [Ask sales.]}

  - about: The account is the cause, and not the content.
    exchange:
      - {status: 400, body: {error: {message: Appeal., details: {error_code: organization_on_hold}}}}
    result: {failure: other, names: [Appeal.]}

  - about: Too many values in the request.
    exchange:
      - {status: 400, body: {error: {message: No., details: {error_code: request_json_values_limit_exceeded}}}}
    result: {failure: prompt_too_long}

  - about: Output that misses its schema is no temporary failure.
    call: {tools: [run]}
    exchange:
      - &missed {body: {content: [{type: tool_use, name: run, input: {}}], stop_reason: schema_enforcement_failed}}
      - *missed
      - *missed
    result: {failure: no_reply}

  - about: A gateway's stream has its usage and its last event, but no reason.
    exchange:
      - body: |
          data: {"type":"message_start","message":{"content":[{"type":"text","text":"Canberra."}]}}
          data: {"type":"message_delta","delta":{},"usage":{"output_tokens":4}}
          data: {"type":"message_stop"}
    result: {text: Canberra.}
