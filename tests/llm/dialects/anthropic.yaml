# Anthropic's endpoint for OpenAI's API, and gateways in front of its models.
examples:
  - about: An overloaded server is asked again.
    exchange:
      - status: 529
        body: {type: error, error: {type: overloaded_error, message: Overloaded}}
      - answer: Canberra.
    result: {text: Canberra.}

  - about: Some models accept only one of two sampling parameters.
    call: {temperature: 0.5, top_p: 0.9}
    exchange:
      - status: 400
        body: {error: {code: invalid_request_error, type: invalid_request_error, param: null,
                message: "`temperature` and `top_p` cannot both be specified for this model. Please use
                only one."}}
      - request: {temperature: 0.5, top_p: null}
        answer: Canberra.
    result: {text: Canberra.}
    learnt: ["top_p: omitted"]

  - about: Without credit, no repetition helps.
    exchange:
      - status: 400
        body: {type: error, error: {type: invalid_request_error, message: "Your credit balance is too
                low to access the Anthropic API."}}
    result: {failure: other, names: [credit]}

  - about: A long prompt.
    exchange:
      - status: 400
        body: {type: error, error: {type: invalid_request_error,
               message: "prompt is too long: 210000 tokens > 200000 maximum"}}
    result: {failure: prompt_too_long}

  - about: Its own names of the reasons for which a reply ended.
    exchange:
      - body: {choices: [{message: {role: assistant, content: Canb}, finish_reason: max_tokens}]}
    result: {text: Canb, finish_reason: length}

  - about: The token limit must exceed a thinking budget that a gateway sets.
    each_call: [{max_tokens: 1000}, {max_tokens: 500}, {max_tokens: 20000}, {}]
    exchange:
      - &below_budget
        status: 400
        body: {error: {message: "`max_tokens` must be greater than `thinking.budget_tokens`."}}
      - *below_budget
      - {request: {max_tokens: 11192}, answer: Canberra.}
      - {request: {max_tokens: 10692}, answer: Canberra.}
      - {request: {max_tokens: 20000}, answer: Canberra.}
      - {request: {max_tokens: null}, answer: Canberra.}
    result: {text: Canberra.}
    learnt: ["max_tokens: raised above 10192"]

  - about: The gateway's default limit is below the budget.
    exchange:
      - *below_budget
      - {request: {max_tokens: 8192}, answer: Canberra.}
    result: {text: Canberra.}
    learnt: ["max_tokens: raised above 4096"]
