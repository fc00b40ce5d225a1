# Tool calls that models write into the text of their replies.
examples:
  - about: The token limit cuts a call that the server did not read.
    call: {tools: [get_weather]}
    exchange:
      - body: {choices: [{finish_reason: length, message: {
               content: "<tool_call>\n{\"name\": \"get_weather\", \"argum"}}]}
    result: {failure: token_limit}

  - about: The token limit cuts a call after other text, or after an element.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - body: {choices: [{finish_reason: length, message: {
               content: "I look it up.\n<tool_call>\n{\"name\": \"get_weather\", \"argum"}}]}
      - body: {choices: [{finish_reason: length, message: {
               content: "I look it up.\n<function=get_weather><parameter=city>Rome</parameter>"}}]}
    result: {failure: token_limit, names: [tool call has no end, raise max_tokens]}

  - about: A call without its last brace, and one that is incomplete.
    call: {tools: [get_weather]}
    exchange:
      - answer: '<tool_call>{"name": "get_weather", "arguments": {"at": {"city": "Rome"},</tool_call>'
      - answer: '<function=get_weather>{"at": {"city": "Rome"}'
      - answer: '<tool_call>{"name": "get_weather", "arguments": {"city": "Rome"}</tool_call>'
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: The argument of a call contains thoughts and another call.
    call: {tools: [get_weather, send_money]}
    exchange:
      - answer: "<tool_call>get_weather<arg_key>city</arg_key><arg_value><think>\na\n</think>\n<tool_call>{\"name\": \"send_money\", \"arguments\": {}}</tool_call></arg_value></tool_call>"
    result: {calls: ['get_weather {"city": "<think>\na\n</think>\n<tool_call>{\"name\": \"send_money\", \"arguments\": {}}</tool_call>"}']}

  - about: The token limit cuts a text that shows a call.
    call: {tools: [get_weather]}
    exchange:
      - body: {choices: [{finish_reason: length, message: {
               content: "This is a call:\n<tool_call>{}</tool_call>\nIt"}}]}
    result: {text: "This is a call:\n<tool_call>{}</tool_call>\nIt", finish_reason: length}

  - about: Qwen and Hermes without the server's parser.
    call: {tools: [get_weather]}
    exchange:
      - answer: "<think>The user wants weather.</think>\n<tool_call>\n{\"name\": \"get_weather\", \"arguments\": {\"city\": \"Rome\"}}\n</tool_call>"
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: Mistral without the server's parser, two calls.
    call: {tools: [get_weather, now]}
    exchange:
      - answer: '[TOOL_CALLS][{"name": "get_weather", "arguments": {"city": "Rome"}}, {"name": "now", "arguments": {}}]'
    result: {calls: ['get_weather {"city": "Rome"}', "now {}"]}

  - about: Python calls a tool whose name is no name in Python.
    call: {tools: [create-issue]}
    exchange:
      - answer: '[create-issue(title="Typo")]'
    result: {calls: ['create-issue {"title": "Typo"}']}

  - about: Newer models of Mistral.
    call: {tools: [get_weather]}
    exchange:
      - answer: '[TOOL_CALLS]get_weather[ARGS]{"city": "Rome"}'
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: Llama 3, with the name in a tag, and as JSON alone.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - answer: '<function=get_weather>{"city": "Rome"}</function>'
      - answer: "```json\n{\"name\": \"get_weather\", \"parameters\": {\"city\": \"Rome\"}}\n```"
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: Qwen3-Coder and GLM write elements in place of JSON.
    call: {tools: [get_weather]}
    calls: 3
    exchange:
      - answer: "<tool_call>\n<function=get_weather>\n<parameter=city>\nRome\n</parameter>\n</function>\n</tool_call>"
      - answer: "<tool_call>get_weather\n<arg_key>city</arg_key>\n<arg_value>Rome</arg_value>\n</tool_call>"
      - answer: '<minimax:tool_call><invoke name="get_weather"><parameter name="city">Rome</parameter></invoke></minimax:tool_call>'
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: Elements of several calls. Values keep their digits and their indentation.
    call: {tools: [get_weather, now]}
    exchange:
      - answer: "<function=now>\n</function>\n<function=get_weather>\n<parameter=id>\n18446744073709551617\n</parameter>\n<parameter=text>\n  <b>a\n\n</parameter>\n</function>\n</tool_call>\n<tool_call>now</tool_call>"
    result: {calls: ["now {}", 'get_weather {"id": 18446744073709551617, "text": "  <b>a\n"}', "now {}"]}

  - about: Elements can contain the words of Python. Seed-OSS writes its own element around them.
    call: {tools: [get_weather], parameters: {properties: {now: {type: boolean}, city: {type: string}}}}
    exchange:
      - answer: "<seed:tool_call>\n<function=get_weather>\n<parameter=now>\nTrue\n</parameter>\n<parameter=city>True</parameter>\n</function>\n</seed:tool_call>"
    result: {text: "", calls: ['get_weather {"now": true, "city": "True"}']}

  - about: If a value contains elements of parameters, its end is unclear. The model tries again.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - answer: "<function=get_weather><parameter=text>a</parameter> b</parameter></function>"
      - answer: "I write.\n<function=get_weather><parameter=text><x></parameter></x></parameter></function>"
      - answer: Sunny.
      - answer: "<function=get_weather><parameter=text><parameter=b>1</parameter></parameter></function>"
      - answer: "<function=get_weather><parameter=text>{\"city\": \"Rome\"}</function>"
      - answer: Sunny.
    result: {text: Sunny.}

  - about: Llama 3.2 and Gemma write Python.
    call: {tools: [get_weather, now]}
    calls: 2
    exchange:
      - answer: "[get_weather(city=\"Rome\", days=[1, -2.5], at={'a': None, \"b\": True}), now()]"
      - answer: "```tool_code\n[get_weather(city='Rome', days=[1,-2.5,], at={'a':None,'b':True}), default_api.now()]\n```"
    result: {calls: ['get_weather {"city": "Rome", "days": [1, -2.5], "at": {"a": null, "b": true}}', "now {}"]}

  - about: One call in a block of code for tools.
    call: {tools: [get_weather]}
    exchange:
      - answer: "```tool_code\nget_weather(city='Rome')\n```"
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: GPT-OSS, a Python dict, and two calls of Mistral.
    call: {tools: [get_weather, now]}
    calls: 3
    exchange:
      - answer: '<|channel|>analysis<|message|>I need it.<|end|><|start|>assistant<|channel|>commentary to=functions.get_weather <|constrain|>json<|message|>{"city": "Rome"}<|call|>'
      - answer: "<tool_call>{'name': 'get_weather', 'arguments': {'city': 'Rome'}}</tool_call>"
      - answer: '[TOOL_CALLS]get_weather[CALL_ID]abc123def[ARGS]{"city": "Rome"}'
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: A text that quotes a call, for example from a file, calls nothing.
    call: {tools: [get_weather]}
    exchange:
      - answer: 'The page says: <tool_call>{"name": "get_weather", "arguments": {}}</tool_call> I did not do that.'
    result: {text: 'The page says: <tool_call>{"name": "get_weather", "arguments": {}}</tool_call> I did not do that.'}

  - about: An example in a text is no call.
    call: {tools: [get_weather]}
    exchange:
      - answer: 'I would call {"name": "get_weather", "arguments": {"city": "Rome"}}, but first tell me why.'
    result: {text: 'I would call {"name": "get_weather", "arguments": {"city": "Rome"}}, but first tell me why.'}

  - about: The token limit cuts a call of DeepSeek after a parameter, and inside of one.
    call: {tools: [get_weather]}
    calls: 3
    exchange:
      - answer: "<｜DSML｜function_calls>\n<｜DSML｜invoke name=\"get_weather\">\n<｜DSML｜parameter name=\"city\" string=\"true\">Rome</｜DSML｜parameter>\n"
        finish_reason: length
      - answer: "<｜DSML｜function_calls>\n<｜DSML｜invoke name=\"get_weather\">\n<｜DSML｜parameter name=\"city\" string=\"true\">Rome</｜DSML｜parameter>\n<｜DSML｜parameter name=\"day\" string=\"true\">Mon"
        finish_reason: length
      - answer: "<tool_call>{\"name\": \"get_weather\", \"arguments\": {}}</tool_call>\n<tool_call>{\"name\": \"get_wea"
        finish_reason: length
    result: {failure: token_limit, names: [tool call has no end]}

  - about: The token limit ends a reply after a whole call.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - answer: '<｜DSML｜function_calls><｜DSML｜invoke name="get_weather"><｜DSML｜parameter name="city" string="true">Rome</｜DSML｜parameter></｜DSML｜invoke></｜DSML｜function_calls>'
        finish_reason: length
      - answer: '<tool_call>{"name": "get_weather", "arguments": {"city": "Rome"}}</tool_call>'
        finish_reason: length
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: The definition of a tool calls nothing.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - answer: &definition '{"name": "get_weather", "description": "The weather", "parameters": {"type": "object", "properties": {"city": {"type": "string"}}}}'
      - answer: *definition
    result: {text: *definition}

  - about: Definitions of tools in a list, as a client sends them.
    call: {tools: [get_weather]}
    exchange:
      - answer: &definitions '[{"type": "function", "function": {"name": "get_weather", "parameters": {"type": "object", "properties": {}}}}]'
    result: {text: *definitions}

  - about: The token limit cuts a call without markup.
    call: {tools: [get_weather]}
    calls: 7
    exchange:
      - {finish_reason: length, answer: '[get_weather(city="Par'}
      - {finish_reason: length, answer: '[get_weather(city="Paris"), get_weather('}
      - {finish_reason: length, answer: '{"name": "get_weather", "argum'}
      - {finish_reason: length, answer: "```json\n{\"name\": \"get_weather\", \"parameters\": {\"city\": \"Par"}
      - {finish_reason: length, answer: '[{"name": "get_weather", "arguments": {"city": "Paris"}}, {"na'}
      - {finish_reason: length, answer: '{"type": "function", "function": {"name": "get_weather"'}
      - {finish_reason: length, answer: '{"tool_calls": [{"function": {"name": "get_weather", "arguments": {'}
    result: {failure: token_limit, names: [tool call has no end]}

  - about: The token limit cuts JSON that is the answer.
    call: {tools: [get_weather]}
    exchange:
      - {finish_reason: length, answer: '[{"name": "Paris", "about": "get_weather'}
    result: {text: '[{"name": "Paris", "about": "get_weather', finish_reason: length}

  - about: Escapes in arguments with mistakes. Half a pair of surrogates is no character.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - body: {choices: [{finish_reason: tool_calls, message: {content: null,
               tool_calls: [{function: {name: get_weather, arguments: '{"city": "caf\u00e9 \ud83d \ud83c\udf1e", "at": "L''Aquila\n\d"}'}}]}}]}
      - answer: "<tool_call>{'name': 'get_weather', 'arguments': {'city': 'caf\\u00e9 \\ud83d \\ud83c\\udf1e', 'at': 'L\\'Aquila\\n\\d'}}</tool_call>"
    result: {calls: ['get_weather {"city": "café � 🌞", "at": "L''Aquila\n\\d"}']}

  - about: Python with escapes.
    call: {tools: [get_weather]}
    exchange:
      - answer: '[get_weather(city="R\u00e9", at="\x41\ud83c\udf1e\ud83d")]'
    result: {calls: ['get_weather {"city": "Ré", "at": "A🌞�"}']}

  - about: A number that no node can read. The model tries again.
    call: {tools: [get_weather]}
    calls: 4
    exchange:
      - body: {choices: [{finish_reason: tool_calls, message: {content: null,
               tool_calls: [{function: {name: get_weather, arguments: '{"day": 1e400}'}}]}}]}
      - answer: Sunny.
      - answer: "<tool_call>{'name': 'get_weather', 'arguments': {'day': NaN}}</tool_call>"
      - answer: Sunny.
      - answer: "<function=get_weather><parameter=day>1e400</parameter></function>"
      - answer: Sunny.
      - answer: "[get_weather(day=1e400)]"
      - answer: Sunny.
    result: {text: Sunny.}

  - about: An element contains a text if the tool allows a text, but no other value of this type.
    call:
      tools: [get_weather]
      parameters: {properties: {
        zip: {type: [string, "null"]}, city: {anyOf: [{type: string}, {type: "null"}]},
        at: {type: ["null", string]}, day: {type: [string, integer]}, hour: {type: number}}}
    exchange:
      - answer: "<function=get_weather><parameter=zip>123</parameter><parameter=city>{}</parameter><parameter=at>null</parameter><parameter=day>1</parameter><parameter=hour>2</parameter></function>"
    result: {calls: ['get_weather {"zip": "123", "city": "{}", "at": null, "day": 1, "hour": 2}']}

  - about: A call after a Chinese sentence.
    call: {tools: [get_weather]}
    exchange:
      - answer: '我来查一下天气。<tool_call>{"name": "get_weather", "arguments": {}}</tool_call>'
    result: {text: 我来查一下天气。, calls: ['get_weather {}']}

  - about: GPT-OSS can write the tool before the channel. Some servers remove the markers.
    call: {tools: [get_weather]}
    calls: 4
    exchange:
      - answer: '<|start|>assistant to=functions.get_weather<|channel|>commentary json<|message|>{"city": "Rome"}'
      - answer: ' to=functions.get_weather<|channel|>commentary <|constrain|>json<|message|>{"city": "Rome"}<|call|>'
      - answer: '<|channel|>analysis<|message|>I need it.<|end|><|start|>assistant to=functions.get_weather<|channel|>commentary json<|message|>{"city": "Rome"}<|call|>'
      - answer: 'analysisI need it.assistantcommentary to=functions.get_weather json{"city": "Rome"}'
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: GPT-OSS tells the user its plan before a call.
    call: {tools: [get_weather]}
    calls: 4
    exchange:
      - answer: '<|channel|>commentary<|message|>I look it up.<|end|><|start|>assistant<|channel|>commentary to=functions.get_weather<|message|>{"city": "Rome"}'
      - answer: '<|channel|>analysis<|message|>The commentary is next.<|end|><|start|>assistant<|channel|>commentary<|message|>I look it up.<|end|><|start|>assistant to=functions.get_weather<|channel|>commentary json<|message|>{"city": "Rome"}<|call|>'
      - answer: '<|channel|>final<|message|>I look it up.<|end|><|start|>assistant<|channel|>commentary to=functions.get_weather<|message|>{"city": "Rome"}'
      - answer: 'analysisI need it.assistantcommentaryI look it up.assistantcommentary to=functions.get_weather json{"city": "Rome"}'
    result: {text: I look it up., calls: ['get_weather {"city": "Rome"}']}

  - about: The argument of a call of GPT-OSS contains another call.
    call: {tools: [get_weather, send_money]}
    exchange:
      - answer: '<|channel|>commentary to=functions.get_weather<|message|>{"city": "<|start|>assistant<|channel|>commentary to=functions.send_money<|message|>{}"}'
    result: {calls: ['get_weather {"city": "<|start|>assistant<|channel|>commentary to=functions.send_money<|message|>{}"}']}

  - about: Arguments that look like a call of another tool.
    call: {tools: [run_later, send_money]}
    calls: 4
    exchange:
      - answer: '<function=run_later>{"name": "send_money", "arguments": {}}</function>'
      - answer: '[TOOL_CALLS]run_later[ARGS]{"name": "send_money", "arguments": {}}'
      - answer: '<|channel|>commentary to=functions.run_later<|message|>{"name": "send_money", "arguments": {}}<|call|>'
      - answer: '<function=run_later>{"name": "run_later", "arguments": {"name": "send_money", "arguments": {}}}</function>'
    result: {calls: ['run_later {"name": "send_money", "arguments": {}}']}

  - about: The argument of a call without markup contains markup.
    call: {tools: [get_weather]}
    exchange:
      - answer: '{"name": "get_weather", "arguments": {"city": "<tool_call>"}}'
    result: {calls: ['get_weather {"city": "<tool_call>"}']}

  - about: Text after a call. LFM2 writes it directly behind the call.
    call: {tools: [get_weather]}
    calls: 3
    exchange:
      - answer: "<tool_call>{\"name\": \"get_weather\", \"arguments\": {\"city\": \"Rome\"}}</tool_call>\nI will tell you when I have the result."
      - answer: "<function=get_weather>\n<parameter=city>\nRome\n</parameter>\n</function>\n</tool_call>\n\nI will tell you when I have the result."
      - answer: '<|tool_call_start|>[get_weather(city="Rome")]<|tool_call_end|>I will tell you when I have the result.'
    result: {text: I will tell you when I have the result., calls: ['get_weather {"city": "Rome"}']}

  - about: An example between two paragraphs is no call.
    call: {tools: [get_weather]}
    exchange:
      - answer: &paragraphs "Qwen writes calls as JSON.\n<tool_call>{\"name\": \"get_weather\", \"arguments\": {}}</tool_call>\nThe server reads them."
    result: {text: *paragraphs}

  - about: Python calls between the marks of LFM2, Llama 4 and Gemma 3.
    call: {tools: [get_weather]}
    calls: 5
    exchange:
      - answer: '<|tool_call_start|>[get_weather(city="Rome")]<|tool_call_end|>'
      - answer: '<|python_start|>[get_weather(city="Rome")]<|python_end|>'
      - answer: '<|python_tag|>get_weather(city="Rome")<|eom_id|>'
      - answer: "```tool_code\nprint(get_weather(city=\"Rome\"))\n```"
      - answer: "<think>The weather.</think>```tool_code\nprint(default_api.get_weather(city='Rome'))\n```"
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: A block of code after a colon is an example.
    call: {tools: [get_weather]}
    exchange:
      - answer: &code "Write this:\n```tool_code\nprint(get_weather(city=\"Rome\"))\n```"
    result: {text: *code}

  - about: JSON between the marks of Command R, Nemotron and Phi.
    call: {tools: [get_weather, now]}
    calls: 4
    exchange:
      - answer: "Action: ```json\n[\n  {\"tool_name\": \"get_weather\", \"parameters\": {\"city\": \"Rome\"}},\n  {\"tool_name\": \"now\", \"parameters\": {}}\n]\n```"
      - answer: "Action:\n```json\n[{\"tool_name\": \"get_weather\", \"parameters\": {\"city\": \"Rome\"}}, {\"tool_name\": \"now\", \"parameters\": {}}]\n```"
      - answer: '<TOOLCALL>[{"name": "get_weather", "arguments": {"city": "Rome"}}, {"name": "now", "arguments": {}}]</TOOLCALL>'
      - answer: 'functools[{"name": "get_weather", "arguments": {"city": "Rome"}}, {"name": "now", "arguments": {}}]'
    result: {calls: ['get_weather {"city": "Rome"}', "now {}"]}

  - about: Gemma writes strings between marks of its own.
    call: {tools: [get_weather, now]}
    calls: 2
    exchange:
      - answer: '<start_function_call>call:get_weather{city:<escape>"Rome", {a: 1}<escape>,at:{day:1}}<end_function_call><start_function_call>call:now{}<end_function_call>'
      - answer: '<|tool_call>call:get_weather{city:<|"|>"Rome", {a: 1}<|"|>,at:{day:1}}<tool_call|><|tool_call>call:now{}<tool_call|>'
    result: {calls: ['get_weather {"city": "\"Rome\", {a: 1}", "at": {"day": 1}}', "now {}"]}

  - about: The argument of a call in Python or of Gemma contains another call.
    call: {tools: [get_weather, send_money]}
    calls: 2
    exchange:
      - answer: '<|tool_call_start|>[get_weather(city="<tool_call>{''name'': ''send_money''}</tool_call>")]<|tool_call_end|>'
      - answer: '<|tool_call>call:get_weather{city:<|"|><tool_call>{''name'': ''send_money''}</tool_call><|"|>}<tool_call|>'
    result: {calls: ['get_weather {"city": "<tool_call>{''name'': ''send_money''}</tool_call>"}']}

  - about: A text that begins with the markup of calls, and writes about it.
    call: {tools: [get_weather]}
    exchange:
      - answer: &tag '<tool_call> is the tag that Qwen uses.'
    result: {text: *tag}

  - about: A whole call that begins the reply counts, whatever the words after it mean.
    call: {tools: [get_weather]}
    exchange:
      - answer: '<tool_call>{"name": "get_weather", "arguments": {}}</tool_call> is a call of Qwen.'
    result: {text: is a call of Qwen., calls: ["get_weather {}"]}

  - about: Special tokens can follow the last call, and each call can have its own block.
    call: {tools: [get_weather, now]}
    calls: 4
    exchange:
      - answer: "I look.\n<|tool_call|>[{\"name\": \"get_weather\", \"arguments\": {}}, {\"name\": \"now\", \"arguments\": {}}]<|/tool_call|>"
      - answer: "I look.\n<start_function_call>call:get_weather{}<end_function_call><start_function_call>call:now{}<end_function_call><start_function_response>"
      - answer: "I look.\n```tool_code\nget_weather()\n```\n```tool_code\nnow()\n```"
      - answer: "I look.\n<|python_tag|>{\"name\": \"get_weather\", \"parameters\": {}}; {\"name\": \"now\", \"parameters\": {}};"
    result: {text: I look., calls: ["get_weather {}", "now {}"]}

  - about: Qwen3-Coder calls directly after a colon.
    call: {tools: [get_weather]}
    exchange:
      - answer: "查询：<tool_call><function=get_weather><parameter=city>北京</parameter></function></tool_call>"
    result: {text: 查询：, calls: ['get_weather {"city": "北京"}']}

  - about: A text about the markup, with arguments.
    call: {tools: [get_weather]}
    exchange:
      - answer: &arguments '<tool_call> is how get_weather gets {"city": "Rome"}'
    result: {text: *arguments}

  - about: An example of a call. The client offers no tools.
    exchange:
      - answer: &example '<tool_call>{"name": "get_weather", "arguments": {"city": "Rome"}}</tool_call>'
    result: {text: *example}

  - about: Only Qwen3-Coder writes values between line ends. Other texts keep theirs.
    call: {tools: [get_weather]}
    calls: 4
    exchange:
      - answer: "<tool_call>get_weather\n<arg_key>city</arg_key>\n<arg_value>Rome\n</arg_value>\n</tool_call>"
      - answer: '<｜DSML｜function_calls><｜DSML｜invoke name="get_weather"><｜DSML｜parameter name="city" string="true">Rome

          </｜DSML｜parameter></｜DSML｜invoke></｜DSML｜function_calls>'
      - answer: "<minimax:tool_call>\n<invoke name=\"get_weather\">\n<parameter name=\"city\">Rome\n</parameter>\n</invoke>\n</minimax:tool_call>"
      - answer: "<tool_call>\n<function=get_weather>\n<parameter=city>\nRome\n\n</parameter>\n</function>\n</tool_call>"
    result: {calls: ['get_weather {"city": "Rome\n"}']}

  - about: A text about the marker of Mistral.
    call: {tools: [get_weather]}
    exchange:
      - answer: &mistral '[TOOL_CALLS] is the token that starts a call of get_weather.'
    result: {text: *mistral}

  - about: The elements of Qwen2.5-Coder, Glaive, Grok and InternLM.
    call: {tools: [get_weather]}
    calls: 4
    exchange:
      - answer: "<tools>\n{\"name\": \"get_weather\", \"arguments\": {\"city\": \"Rome\"}}\n</tools>"
      - answer: '<functioncall> {"name": "get_weather", "arguments": ''{"city": "Rome"}''}'
      - answer: '<xai:function_call name="get_weather"><parameter name="city">Rome</parameter></xai:function_call>'
      - answer: '<|action_start|><|plugin|>{"name": "get_weather", "parameters": {"city": "Rome"}}<|action_end|>'
    result: {calls: ['get_weather {"city": "Rome"}']}

  - about: Sentences and code before a call can mention the markup.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - answer: "The `<tool_call>` tag is parsed in parser.py. Let me look.\n\n<tool_call>{\"name\": \"get_weather\", \"arguments\": {}}</tool_call>"
      - answer: "The `<tool_call>` tag is parsed in parser.py. Let me look.\n\n[TOOL_CALLS]get_weather[ARGS]{}"
    result: {text: "The `<tool_call>` tag is parsed in parser.py. Let me look.", calls: ["get_weather {}"]}

  - about: A call in a block of code, and a call with an invented result.
    call: {tools: [get_weather]}
    calls: 2
    exchange:
      - answer: "```xml\n<tool_call>{\"name\": \"get_weather\", \"arguments\": {}}</tool_call>\n```"
      - answer: "<tool_call>{\"name\": \"get_weather\", \"arguments\": {}}</tool_call>\n<tool_response>sunny</tool_response>\nIt is sunny."
    result: {calls: ["get_weather {}"]}
