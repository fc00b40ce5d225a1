# Zhipu (GLM). Codes are numbers in text, and messages are mostly Chinese.
examples:
  - about: The content filter.
    exchange:
      - status: 400
        body: {contentFilter: [{level: 1, role: user}], error: {code: "1301",
               message: 系统检测到输入或生成内容可能包含不安全或敏感内容，请您避免输入易产生敏感内容的提示语，感谢您的配合。}}
    result: {failure: refused}

  - about: No credit has the status of a rate limit.
    exchange:
      - status: 429
        body: {error: {code: "1113", message: "余额不足或无可用资源包,请充值。"}}
    result: {failure: other, names: [add credit]}

  - about: Boxes around the result.
    exchange:
      - answer: "<think>Not Sydney.</think><|begin_of_box|>Canberra.<|end_of_box|>"
    result: {text: Canberra.}

  - about: The prompt is too long. Its code has this meaning with any words.
    exchange:
      - status: 400
        body: {error: {code: "1261", message: "请求无效"}}
    result: {failure: prompt_too_long}

  - about: Gateways forward only the words.
    exchange:
      - status: 400
        body: {error: {message: "Prompt 超长"}}
    result: {failure: prompt_too_long}
