# OpenAI's route /responses.
backend: responses
head: [POST /v1/responses HTTP/1.1]
examples:
  - about: Responses can cite files, and addresses that the text already has.
    exchange:
      - body: {status: completed, output: [{type: message, content: [{type: output_text,
               text: "Canberra[2] (https://a.example).", annotations: [
                 {type: file_citation, file_id: f, index: 0},
                 {type: url_citation, start_index: 12, end_index: 31, url: "https://a.example"},
                 {type: url_citation, start_index: 8, end_index: 11, url: "https://b.example"}]}]}]}
    result: {text: "Canberra[2] (https://a.example).\n\n- [2] https://b.example"}

  - about: Responses that failed or did not end, and a remark before the answer.
    exchange:
      - body: {status: failed, output: [], error: {code: server_error, message: Try again.}}
      - body: {status: cancelled, output: [{type: message, content: [{text: Canb}]}]}
      - body: {status: completed, error: null, output: [
               {type: message, phase: commentary, content: [{text: Let me think.}]},
               {type: message, phase: final_answer, content: [{text: Canberra.}]}]}
    result: {text: Canberra.}

  - about: Three forms of a refusal.
    calls: 3
    exchange:
      - body: {status: completed, output: [{type: message, content: [{type: refusal, refusal: I cannot.}]}]}
      - body: {status: incomplete, incomplete_details: {reason: content_filter}, output: []}
      - body: {status: failed, output: [], error: {code: bio_policy, message: Stopped.}}
    result: {failure: refused}

  - about: The last event lacks the items of the stream.
    call: {tools: [run]}
    exchange:
      - body: |
          data: {"type":"response.created","response":{"status":"in_progress","output":[]}}
          data: {"type":"response.output_text.delta","delta":"Wait."}
          data: {"type":"response.output_item.done","item":{"type":"message","content":[{"text":"Wait."}]}}
          data: {"type":"response.output_item.done","item":{"type":"function_call","name":"run","arguments":"{}"}}
          data: {"type":"response.completed","response":{"status":"completed","output":[]}}
    result: {text: Wait., calls: ["run {}"]}

  - about: A stream has only parts of the text. Without its last event, it is no answer.
    exchange:
      - body: |
          data: {"type":"response.output_item.done","item":{"type":"message","content":[{"text":"Sydney"}]}}
      - body: |
          data: {"type":"response.created","response":{"status":"in_progress","output":[]}}
          data: {"type":"response.output_text.delta","delta":"Can"}
          data: {"type":"response.output_text.delta","delta":"berra."}
          data: {"type":"response.completed","response":{"status":"completed","output":null}}
    result: {text: Canberra.}

  - about: The code names an earlier picture as the cause.
    call: {picture: true, with_call: true}
    exchange:
      - body: {status: failed, output: [], error: {code: invalid_base64_image, message: No.}}
      - body: &canberra {status: completed, output: [{type: message, content: [{text: Canberra.}]}]}
    result: {text: Canberra.}

  - about: A response fails because of the account's region.
    exchange:
      - body: {status: failed, output: [], error: {code: data_residency_mismatch, message: Wrong region.}}
    result: {failure: other, names: [Wrong region.]}

  - about: Earlier messages keep their phase, until the server rejects it.
    call: {messages: [{role: user, content: Go.}, {role: assistant, content: Wait., phase: commentary}]}
    exchange:
      - request: {input: [&go {type: message, role: user, content: Go.},
                          {type: message, role: assistant, content: Wait., phase: commentary}]}
        status: 400
        body: {error: {message: No., param: "input[1].phase", code: unknown_parameter}}
      - {request: {input: [*go, {type: message, role: assistant, content: Wait.}]}, body: *canberra}
    result: {text: Canberra.}
    learnt: ["messages: phase omitted"]

  - about: Text beside a call returns as commentary, unless the client has named its phase.
    call:
      tools: [run]
      messages: [{role: user, content: Go.}, {role: assistant, content: Wait., calls: [run]},
                 {role: tool, content: A.}, {role: assistant, content: Done.}, {role: user, content: Go.},
                 {role: assistant, content: Last., calls: [run], phase: final_answer}, {role: tool, content: B.}]
    exchange:
      - request:
          input: [*go, {type: message, role: assistant, content: Wait., phase: commentary},
                  {type: function_call, call_id: call00001, name: run, arguments: "{}"},
                  {type: function_call_output, call_id: call00001, output: A.},
                  {type: message, role: assistant, content: Done.}, *go,
                  {type: message, role: assistant, content: Last., phase: final_answer},
                  {type: function_call, call_id: call00002, name: run, arguments: "{}"},
                  {type: function_call_output, call_id: call00002, output: B.}]
        body: *canberra
    result: {text: Canberra.}

  - about: A stream reports that its token limit exceeds the tokens of a minute.
    call: {max_tokens: 9000}
    exchange:
      - body: |
          data: {"type":"response.created","response":{"status":"in_progress","output":[]}}
          data: {"type":"error","error":{"code":"rate_limit_exceeded","message":"Request too large on tokens per min (TPM): Limit 8000, Requested 9010."}}
      - {request: {max_output_tokens: 7990}, body: *canberra}
    result: {text: Canberra.}

  - about: A watched solo asks for a summary of the thoughts, and keeps its effort.
    provider: openai
    each_call: [{solo: true}, {solo: true, effort: low}]
    exchange:
      - request: {reasoning: {summary: auto, effort: null}}
        body: &with_summary |
          data: {"type":"response.created","response":{"status":"in_progress","output":[]}}
          data: {"type":"response.reasoning_summary_text.delta","delta":"Not Sydney."}
          data: {"type":"response.completed","response":{"status":"completed","output":[{"type":"message","content":[{"text":"Canberra."}]}],"usage":{"input_tokens":9,"output_tokens":4}}}
      - {request: {reasoning: {summary: auto, effort: low}}, body: *with_summary}
    result: {text: Canberra., thoughts: Not Sydney.}

  - about: Other servers stream whole thoughts, under two names. Each item is a paragraph.
    call: {solo: true}
    exchange:
      - body: |
          data: {"type":"response.created","response":{"status":"in_progress","output":[]}}
          data: {"type":"response.reasoning.delta","delta":"Not Sydney."}
          data: {"type":"response.output_item.added","item":{"type":"reasoning"}}
          data: {"type":"response.reasoning_text.delta","delta":"Nor Perth."}
          data: {"type":"response.completed","response":{"status":"completed","output":[{"type":"message","content":[{"text":"Canberra."}]}],"usage":{"input_tokens":9,"output_tokens":4}}}
    result: {text: Canberra., thoughts: "Not Sydney.\n\nNor Perth."}

  - about: No other call asks for thoughts.
    provider: openai
    each_call: [{}, {watched: true}, {solo: true, background: true}, {solo: true, effort: none}]
    exchange:
      - &no_summary
        request: {reasoning: null}
        body: &counted {status: completed, output: [{type: message, content: [{text: Canberra.}]}],
                        usage: {input_tokens: 9, output_tokens: 4}}
      - *no_summary
      - *no_summary
      - {request: {reasoning: {summary: null}}, body: *counted}
    result: {text: Canberra.}

  - about: The operator can decline the summary.
    provider: openai
    extra_body: {reasoning: null}
    call: {solo: true}
    exchange: [*no_summary]
    result: {text: Canberra.}

  # github.com/continuedev/continue/issues/12031
  - about: An organization gets no summary. The node remembers this, and keeps effort and stream.
    provider: openai
    call: {solo: true, effort: low}
    calls: 2
    exchange:
      - &unverified
        request: {reasoning: {summary: auto}}
        status: 400
        body: {error: {param: reasoning.summary, code: unsupported_value,
                       message: Your organization must be verified to generate reasoning summaries.}}
      - &only_effort {request: {stream: true, reasoning: {summary: null, effort: low}}, body: *counted}
      - *only_effort
    result: {text: Canberra.}
    learnt: ["thoughts: not requested"]

  - about: A gateway reports the unknown field as its own failure. It takes two such calls.
    provider: openai
    call: {solo: true, effort: low}
    calls: 3
    exchange:
      - &unknown {status: 500, body: {error: {message: 'json: unknown field "summary"'}}}
      - *only_effort
      - *unknown
      - *only_effort
      - *only_effort
    result: {text: Canberra.}
    learnt: ["thoughts: not requested"]

  - about: The rejection of another parameter costs no thoughts.
    provider: openai
    call: {solo: true, temperature: 0.5}
    exchange:
      - &no_temperature
        status: 400
        body: {error: {param: temperature, code: unsupported_parameter, message: Unsupported.}}
      - *no_temperature
      - {request: {temperature: null, reasoning: {summary: auto}}, body: *with_summary}
    result: {text: Canberra., thoughts: Not Sydney.}
    learnt: ["temperature: omitted"]

  - about: The server rejects both.
    provider: openai
    call: {solo: true, temperature: 0.5, effort: low}
    exchange: [*unverified, *no_temperature, *unverified, *only_effort]
    result: {text: Canberra.}
    learnt: ["temperature: omitted", "thoughts: not requested"]

  - about: Searches cost a fee, but opening a page is free. A search separates two messages.
    price: 1
    extra_body: &search {tools: [{type: web_search}], tool_choice: required, max_tool_calls: 3}
    exchange:
      - request: *search
        body: {status: completed, usage: &tokens {input_tokens: 90, output_tokens: 10}, output: &searches [
               {type: message, content: [{text: I look.}]},
               {type: web_search_call, action: {type: search}},
               {type: web_search_call, action: {type: open_page}}, {type: web_search_call},
               {type: message, content: [{text: Canberra.}]}]}
    result: {text: "I look.\n\nCanberra.", micro_usd: 20100}

  - about: The reported number of billable searches counts, at the fee of the tool.
    price: 1
    model: gpt-4.1
    extra_body: {tools: [{type: web_search_preview}]}
    exchange:
      - body: {status: completed, usage: *tokens, output: *searches,
               tool_usage: {web_search: {num_requests: 3}}}
    result: {text: "I look.\n\nCanberra.", micro_usd: 75100}

  - about: The client's functions replace the search and its settings.
    extra_body: *search
    call: {tools: [run]}
    exchange:
      - request: {tool_choice: null, max_tool_calls: null, tools: [{type: function, name: run,
                  strict: false, description: Does run, parameters: {type: object, properties: {}}}]}
        body: *counted
    result: {text: Canberra.}

  # perplexityai 0.46.1, SearchResultsOutputItem and ResponsesUsage
  - about: Perplexity's marks name the ids of its results, and it states its cost.
    exchange:
      - body: &perplexity
          status: completed
          output: [{type: search_results, results: [{id: 1, url: "https://a.example"}]},
                   {type: search_results, results: [{id: 7, url: "https://b.example"}]},
                   {type: message, content: [{text: "Canberra[1][7]."}]}]
          usage: {input_tokens: 90, output_tokens: 10, cost: {currency: USD, input_cost: 0.0009,
                  output_cost: 0.0001, tool_calls_cost: 0.005, total_cost: 0.006}}
    result: {text: &cited "Canberra[1][7].\n\n- [1] https://a.example\n- [7] https://b.example",
             micro_usd: 6000}

  - about: The operator's prices replace only those of the tokens.
    price: 1
    exchange: [{body: *perplexity}]
    result: {text: *cited, micro_usd: 5100}
