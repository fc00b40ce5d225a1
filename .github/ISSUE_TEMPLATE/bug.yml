name: Bug report
description: decentd fails, or differs from its manual.
body:
  - type: markdown
    attributes:
      value: This report is public. Remove keys and private text. A proof contains its whole conversation.
  - type: textarea
    id: steps
    attributes:
      label: What happened?
      description: Give your commands, their output, and the result that you expected.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Diagnosis
      description: Paste the output of `decentctl --version` and `decentctl doctor`, if they are installed.
      render: text
  - type: input
    id: system
    attributes:
      label: System, installation and models
      placeholder: Debian 12, quickstart, ollama/llama3.2
    validations:
      required: true
