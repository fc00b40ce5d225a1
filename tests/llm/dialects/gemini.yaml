# Gemini's endpoint for OpenAI's API. Errors stand in a list, and rate limits speak of billing.
path: /v1beta/openai
examples:
  - about: A rate limit whose delay is in the details.
    exchange:
      - status: 429
        body:
          - error: {code: 429, status: RESOURCE_EXHAUSTED, message: "You exceeded your current quota,
                please check your plan and billing details.", details: [{retryDelay: 0.02s}]}
      - answer: Canberra.
    result: {text: Canberra.}

  - about: Smaller models have no system role.
    call: {messages: [{role: system, content: Be brief.}, {role: user, content: "Capital?"}]}
    exchange:
      - status: 400
        body:
          - error: {code: 400, status: INVALID_ARGUMENT,
                message: Developer instruction is not enabled for this model}
      - request: {messages: [{role: user, content: "Be brief.\n\nCapital?"}]}
        answer: Canberra.
    result: {text: Canberra.}
    learnt: ["messages: system text sent as part of the first user message"]

  - about: A filtered reply has no text.
    exchange:
      - body: {choices: [{message: {role: assistant}, finish_reason: SAFETY}]}
    result: {failure: refused}

  - about: Thoughts can be part of the text.
    exchange:
      - answer: "<thought>Not Sydney.</thought>Canberra."
    result: {text: Canberra.}

  - about: A token limit under another name. The range excludes its end, so half of it is next.
    call: {max_tokens: 9000}
    exchange:
      - status: 400
        body: [{error: {code: 400, status: INVALID_ARGUMENT, message: "Unable to submit request because it
                has a maxOutputTokens value of 9000 but the supported range is from 1 (inclusive) to 8193
                (exclusive)."}}]
      - request: {max_tokens: 8193}
        status: 400
        body: [{error: {code: 400, status: INVALID_ARGUMENT, message: "Unable to submit request because it
                has a maxOutputTokens value of 8193 but the supported range is from 1 (inclusive) to 8193
                (exclusive)."}}]
      - request: {max_tokens: 4096}
        answer: Canberra.
    result: {text: Canberra.}
    learnt: ["max_tokens: at most 8193"]

  - about: A call that the server cannot read is no refusal.
    call: {tools: [run]}
    exchange:
      - &malformed {answer: null, finish_reason: "function_call_filter: MALFORMED_FUNCTION_CALL"}
      - answer: Canberra.
    result: {text: Canberra.}

  - about: Three such replies are enough. A call that the server rejects never counts.
    call: {tools: [run]}
    exchange:
      - *malformed
      - body: {choices: [{message: {tool_calls: [{function: {name: run}}]}, finish_reason: UNEXPECTED_TOOL_CALL}]}
      - {answer: null, finish_reason: MALFORMED_RESPONSE}
    result: {failure: no_reply}

  - about: Other filters.
    calls: 3
    exchange:
      - {answer: Can, finish_reason: MODEL_ARMOR}
      - {answer: Can, finish_reason: ESCALATION}
      - {answer: Can, finish_reason: PUP_LIMITED_DISABLED}
    result: {failure: refused}

  - about: The server's own token limit.
    exchange: [{answer: Can, finish_reason: CONTINUATION}]
    result: {text: Can, finish_reason: length}

  - about: The quota of a day does not return after the named delay.
    exchange:
      - status: 429
        body:
          - error: {code: 429, status: RESOURCE_EXHAUSTED, message: Quota exceeded., details: [
                {violations: [{quotaId: GenerateRequestsPerDayPerProjectPerModel-FreeTier}]}, {retryDelay: 0.02s}]}
    result: {failure: other, names: [Quota exceeded.]}

  # github.com/continuedev/continue/issues/9570
  - about: Without billing, a Pro model has a quota of 0. The error names a delay anyway.
    exchange:
      - status: 429
        body:
          - error: {code: 429, status: RESOURCE_EXHAUSTED, details: [{retryDelay: 0.02s}], message:
                "Quota exceeded for metric: generate_content_free_tier_requests, limit: 0, model: gemini-3-pro"}
    result: {failure: other, names: [billing, Flash]}

  - about: A watched solo asks for the thoughts. Google rejects this beside reasoning_effort.
    provider: gemini
    model: gemini-pro-latest
    each_call: [{solo: true}, {solo: true, effort: low}]
    exchange:
      - request: {extra_body: {google: {thinking_config: {include_thoughts: true, thinking_level: null}}}}
        body: |
          data: {"choices":[{"delta":{"content":"<thought>Not ","extra_content":{"google":{"thought":true}}}}]}
          data: {"choices":[{"delta":{"content":"Sydney.","extra_content":{"google":{"thought":true}}}}]}
          data: {"choices":[{"delta":{"content":"</thought>Canberra."},"finish_reason":"stop"}],"usage":{"prompt_tokens":9,"completion_tokens":4}}
      - request: {reasoning_effort: null,
                  extra_body: {google: {thinking_config: {include_thoughts: true, thinking_level: low}}}}
        body: &without_tags |  # as Vertex AI
          data: {"choices":[{"delta":{"content":"Not Sydney.","extra_content":{"google":{"thought":true}}}}]}
          data: {"choices":[{"delta":{"content":"Canberra."},"finish_reason":"stop"}],"usage":{"prompt_tokens":9,"completion_tokens":4}}
    result: &thinks {text: Canberra., thoughts: Not Sydney.}

  - about: A thought that mentions the closing tag goes on. Its last chunk can begin the answer.
    call: {solo: true}
    exchange:
      - body: |
          data: {"choices":[{"delta":{"content":"<thought>Is `</thought>` a tag? ","extra_content":{"google":{"thought":true}}}}]}
          data: {"choices":[{"delta":{"content":"Yes, </thought> is one.</thought>Can","extra_content":{"google":{"thought":true}}}}]}
          data: {"choices":[{"delta":{"content":"berra."},"finish_reason":"stop"}],"usage":{"prompt_tokens":9,"completion_tokens":4}}
    result: {text: Canberra., thoughts: "Is `</thought>` a tag? Yes, </thought> is one."}

  - about: A thought after the first words leaves no tag in the answer.
    call: {solo: true}
    exchange:
      - body: |
          data: {"choices":[{"delta":{"content":"I look. "}}]}
          data: {"choices":[{"delta":{"content":"<thought>Not Sydney.","extra_content":{"google":{"thought":true}}}}]}
          data: {"choices":[{"delta":{"content":"</thought>Canberra."},"finish_reason":"stop"}],"usage":{"prompt_tokens":9,"completion_tokens":4}}
    result: {text: I look. Canberra., thoughts: Not Sydney.}

  - about: Gemini 2.5 has budgets in place of levels.
    provider: gemini
    model: gemini-2.5-flash
    call: {solo: true, effort: medium}
    exchange:
      - request: {reasoning_effort: null, extra_body: {google: {thinking_config: {thinking_budget: 8192}}}}
        body: *without_tags
    result: *thinks

  - about: A gateway rejects the request without a reason. The effort and the stream stay.
    provider: gemini
    model: gemini-pro-latest
    call: {solo: true, effort: low}
    calls: 3
    exchange:
      - &bad {status: 400, body: {error: {message: Bad request.}}}
      - &plain
        request: {extra_body: null, reasoning_effort: low, stream: true}
        body: {choices: [{message: {content: Canberra.}}], usage: {prompt_tokens: 9, completion_tokens: 4}}
      - *bad
      - *plain
      - *plain
    result: {text: Canberra.}
    learnt: ["thoughts: not requested"]

  - about: Single failures that name the thoughts change no later request.
    provider: gemini
    model: gemini-pro-latest
    call: {solo: true}
    calls: 4
    exchange:
      - &accident {status: 500, body: {error: {message: Internal error while thinking.}}}
      - &counted
        body: {choices: [{message: {content: Canberra.}}], usage: {prompt_tokens: 9, completion_tokens: 4}}
      - &with_thoughts
        request: {stream: true, extra_body: {google: {thinking_config: {include_thoughts: true}}}}
        body: {choices: [{message: {content: Canberra.}}], usage: {prompt_tokens: 9, completion_tokens: 4}}
      - *accident
      - *counted
      - *with_thoughts
    result: {text: Canberra.}

  - about: An overloaded stream ends with an error on several lines. Later requests still stream.
    provider: gemini
    model: gemini-pro-latest
    call: {watched: true}
    calls: 3
    exchange:
      - body: &overloaded |
          data: {"choices":[{"delta":{"role":"assistant"}}]}

          {
            "error": {
              "code": 503,
              "message": "The model is overloaded. Please try again later.",
              "status": "UNAVAILABLE"
            }
          }
      - &streamed
        request: {stream: true}
        body: {choices: [{message: {content: Canberra.}}], usage: {prompt_tokens: 9, completion_tokens: 4}}
      - body: |
          data: {"choices":[{"delta":{"content":"Can"}}]}

          [{
            "error": {"code": 503, "message": "The model is overloaded.", "status": "UNAVAILABLE"}
          }
          ]
      - *streamed
      - body: |
          data: {
          data:   "error": {"code": 429, "message": "Resource exhausted.", "status": "RESOURCE_EXHAUSTED"}
          data: }

          data: [DONE]
      - *streamed
    result: {text: Canberra.}

  - about: A lasting error on several lines arrives in the provider's words.
    exchange:
      - body: |
          data: {"choices":[{"delta":{"content":"Can"}}]}

          {
            "error": {"code": 403, "message": "The project is suspended.", "status": "PERMISSION_DENIED"}
          }
    result: {failure: refused, names: [The project is suspended.]}
