# llama.cpp's server.
examples:
  - about: The model is still loading.
    exchange:
      - status: 503
        body: &loading {error: {code: 503, message: Loading model, type: unavailable_error}}
      - status: 503
        body: *loading
      - answer: Canberra.
    result: {text: Canberra.}

  - about: A prompt that exceeds the context.
    exchange:
      - status: 400
        body: {error: {code: 400, message: "request (9031 tokens) exceeds the available context size
                (4096 tokens), try increasing it", type: exceed_context_size_error,
                n_prompt_tokens: 9031, n_ctx: 4096}}
    result: {failure: prompt_too_long}

  - about: The model's template fails, which is reported as a fault of the server.
    call: {messages: [{role: system, content: Be brief.}, {role: user, content: "Capital?"}]}
    exchange:
      - status: 500
        body: {error: {code: 500, message: System role not supported, type: server_error}}
      - request: {messages: [{role: user, content: "Be brief.\n\nCapital?"}]}
        answer: Canberra.
    result: {text: Canberra.}
    learnt: ["messages: system text sent as part of the first user message"]

  - about: A template without tools. The server leaves them out, and the limit cuts the model's text.
    call: {tools: [get_weather], tools_required: true, max_tokens: 20}
    exchange:
      - body: {choices: [{message: {content: "Paris is a city in France, and"}, finish_reason: length}]}
      - request: {tools: null}
        answer: '<tool_call>{"name": "get_weather", "arguments": {"city": "Paris"}}</tool_call>'
    result: {calls: ['get_weather {"city": "Paris"}']}

  - about: A thought that the limit cut.
    call: {max_tokens: 100}
    exchange:
      - body: {choices: [{message: {role: assistant, content: "<think>It could be Sydney"},
               finish_reason: length}]}
    result: {failure: token_limit, names: ["100"]}

  - about: The prompt fills the context, so the reply is empty.
    exchange:
      - body: {choices: [{message: {content: ""}, finish_reason: length}],
               usage: {prompt_tokens: 4095, completion_tokens: 1}}
    result: {failure: prompt_too_long}

  - about: The thoughts fill the rest of the context.
    exchange:
      - body: {choices: [{message: {content: "", reasoning_content: Hm}, finish_reason: length}],
               usage: {prompt_tokens: 3800, completion_tokens: 296}}
    result: {failure: prompt_too_long}

  # The next two texts were recorded from build 9222, with the weights of local/3b.
  - about: The thought stays in the text.
    provider: llamacpp
    exchange:
      - answer: "<think>\nOkay, the user wants me to reply with the word \"yes\". Let me make sure I understand the request correctly. They might be testing if I can follow simple instructions or perhaps they're looking for confirmation on something.\n\nI need to respond with exactly \"yes\" and nothing else. No extra words, no explanations. Just the word \"yes\". Let me check if there's any hidden context or if they might have a follow-up question. But since they only asked to reply with \"yes\", I should stick to that.\n\nWait, maybe they're using a bot that requires specific responses? Or perhaps they're practicing for a conversation where the only valid answer is \"yes\". Either way, I should comply strictly to their request.\n\nNo need to add any emojis or extra characters. Just the plain word \"yes\". Let me confirm once more. Yes, the user's instruction is clear. I'll proceed accordingly.\n</think>\n\nYes"
    result: {text: "Yes"}

  - about: So does the call.
    provider: llamacpp
    call: {tools: [get_weather]}
    exchange:
      - answer: '<tool_call>{"name": "get_weather", "arguments": {"city": "Rome"}}</tool_call>'
    result: {calls: ['get_weather {"city": "Rome"}']}
