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
