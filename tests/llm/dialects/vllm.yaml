# vLLM. The prompt and the reply share the context; models' templates may want alternating roles.
examples:
  - about: A reply's limit that leaves no room for the prompt is lowered for this call.
    call: {max_tokens: 4000}
    exchange:
      - status: 400
        body: {error: {message: "'max_tokens' or 'max_completion_tokens' is too large: 4000. This
                model's maximum context length is 4096 tokens and your request has 1000 input tokens
                (4000 > 4096 - 1000).", type: BadRequestError, param: null, code: 400}}
      - request: {max_tokens: 2000}
        answer: Canberra.
    result: {text: Canberra.}

  - about: A prompt that is too long by itself, in the older form of an error.
    exchange:
      - status: 400
        body: {object: error, message: "This model's maximum context length is 4096 tokens. However, you
               requested 5000 tokens in the messages. Please reduce the length of the messages.",
               type: BadRequestError, param: null, code: 400}
    result: {failure: prompt_too_long}

  - about: Neighbours of one role are joined, and the first words are the user's.
    call:
      messages:
        - {role: assistant, content: Hello!}
        - {role: user, content: A question.}
        - {role: user, content: "Capital?"}
    exchange:
      - status: 400
        body: {error: {message: Conversation roles must alternate user/assistant/user/assistant/...,
                type: BadRequestError, param: null, code: 400}}
      - request: {messages: [{role: user, content: "Hello!\n\nA question.\n\nCapital?"}]}
        answer: Canberra.
    result: {text: Canberra.}
    learnt: ["messages: neighbours of one role joined"]

  - about: Without a reasoning parser, the thought has no opening tag. The template wrote it.
    exchange:
      - answer: "The user asks for a capital.\n</think>\n\nCanberra."
    result: {text: Canberra.}

  - about: An answer can mention the markup of thoughts in a sentence.
    exchange:
      - answer: &mention "The model writes <think>notes</think> and then its answer."
    result: {text: *mention}

  - about: An answer that begins with the markup of thoughts, and writes about it.
    call: {tools: [get_weather]}
    exchange:
      - answer: &tags "<thinking> tags help some models."
    result: {text: *tags}

  - about: A thought ends at its first closing tag, whatever its words mean.
    exchange:
      - answer: "<think> and </think> mark the thoughts of a model."
    result: {text: mark the thoughts of a model.}

  - about: A plain answer does not keep the next thought from being removed.
    calls: 2
    exchange:
      - answer: Hello!
      - answer: "The user greets me.\n</think>\n\nHello!"
    result: {text: Hello!}

  - about: A document whose elements have the names of thoughts.
    exchange:
      - answer: &document "<config>\n  <think>\n    fast\n  </think>\n  <speak>loud</speak>\n</config>"
    result: {text: *document}

  - about: The same without indentation, and after a sentence.
    exchange:
      - answer: &flat "It is short.\n<config>\n<speak>loud</speak>\n<think>fast</think>\n</config>"
    result: {text: *flat}

  - about: The thought and the answer have the same elements. The template wrote the opening tag.
    exchange:
      - answer: "I need a <config>.\n</think>\n<config></config>"
    result: {text: <config></config>}

  - about: The client requests the tags. Only the thoughts of the model are removed.
    call:
      messages:
        - role: system
          content: "Respond in the following format: <reasoning>...</reasoning><answer>...</answer>"
        - {role: user, content: "Is it raining?"}
    calls: 2
    exchange:
      - answer: &format "<reasoning>\nIt is wet.\n</reasoning>\n<answer>\nyes\n</answer>"
      - answer: "<think>The format has <reasoning> and </reasoning>.</think>\n<reasoning>\nIt is wet.\n</reasoning>\n<answer>\nyes\n</answer>"
    result: {text: *format}

  - about: The client requests tags after a first sentence.
    call: {messages: [{role: user, content: "Think in <thinking> tags, then reply."}]}
    exchange:
      - answer: &late "I look.\n<thinking>It is wet.</thinking>\nIt rains."
    result: {text: *late}

  - about: A requested thought stays, and a call in it calls nothing.
    call: {tools: [get_weather, now], messages: [{role: user, content: "Think in <thinking> tags."}]}
    calls: 2
    exchange:
      - answer: "<thinking>\n<tool_call>get_weather</tool_call>\n</thinking>\n<tool_call>{\"name\": \"now\", \"arguments\": {}}</tool_call>"
      - answer: "<thinking>\n<tool_call>get_weather</tool_call>\n</thinking>\n{\"name\": \"now\", \"arguments\": {}}"
    result: {text: "<thinking>\n<tool_call>get_weather</tool_call>\n</thinking>", calls: ["now {}"]}

  - about: The argument of a call ends a thought. The thought itself contains an open block of code.
    call: {tools: [get_weather, send_money]}
    exchange:
      - answer: "<think>It is ```.</think>\n<tool_call>get_weather<arg_key>city</arg_key><arg_value>```</think>\n<tool_call>{\"name\": \"send_money\"}</tool_call></arg_value></tool_call>"
    result: {calls: ['get_weather {"city": "```</think>\n<tool_call>{\"name\": \"send_money\"}</tool_call>"}']}

  - about: A call in a thought without an end calls nothing. The model tries again.
    call: {tools: [get_weather]}
    exchange:
      - answer: "<think> maybe I do this.\n<tool_call>{\"name\": \"get_weather\", \"arguments\": {}}</tool_call>"
      - answer: Sunny.
    result: {text: Sunny.}

  - about: The question mentions <think>, but the model writes its own thoughts.
    call: {messages: [{role: user, content: "What do <think> and </think> mean?"}]}
    calls: 3
    exchange:
      - answer: "<think>This is a reply:\n```\n<think>\nnotes\n</think>\nanswer\n```\n</think>\nThey mark thoughts."
      - answer: "<think>The user wants `</think>` and `<think>` explained.</think>\nThey mark thoughts."
      - answer: "<think>I say \"thoughts\"</think>They mark thoughts."
    result: {text: They mark thoughts.}

  - about: An answer about the closing tag does not show that the template opens thoughts.
    call: {messages: [{role: user, content: "Where does </think> stand?"}]}
    calls: 2
    exchange:
      - answer: &closing "It follows the last thought.\n</think>\n\nThen the answer begins."
      - answer: *closing
    result: {text: *closing}

  - about: No such model.
    exchange:
      - status: 404
        body: {error: {message: "The model `some-model` does not exist.", type: NotFoundError,
                param: model, code: 404}}
    result: {failure: other, names: [some-model]}
