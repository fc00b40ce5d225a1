# A script for nodes without a language model: a council of four (alice, bob, carol, dave) that can
# be tried, shown and tested on any machine. Point a node's model at it with backend "scripted".
#
# In each list below the FIRST rule whose conditions all hold is used. Conditions:
#   question   the last user message: a text means "equal to" (white space around it aside); or
#              {equals: ..., contains: ..., regex: ...}, all that are given must hold; "contains"
#              does not tell upper from lower case; "regex" is RE2's syntax, found anywhere
#   answer     (scores only) the answer that is marked, written like a question
#   nodes      a node's name or a list of names; without it all nodes
# A rule without conditions matches everything, so put it last. With a line "role: dave", a node of
# any name follows the rules for dave. decentctl up gives its first four workers the four roles.
#
# Delays are milliseconds: a number, or one of
#   {constant: 300}   {uniform: [200, 900]}   {exponential: 400}   (400 is the mean)
# A drawn delay depends on the seed, the round and the node only: a run can be repeated.
#
# The same rules may be written as JSON lines in a file that ends in .jsonl, one a line:
#   {"seed": 7}
#   {"answers": {"question": "What is 2+2?", "answer": "4"}}
#   {"scores": {"answer": {"contains": "4"}, "points": 19}}

# Changes every drawn delay and every mark drawn by "hash". Default 0.
seed: 1

# Of every call that no rule gives another delay. Default 0.
delay_ms: {uniform: [200, 700]}

# What nodes answer. "answer" is a text, or a mapping from node names ("default" for the others) to
# texts; {{node}} and {{question}} in it are filled in. Instead of "answer" a rule may say "fail":
#   error     the model reports an error; "message" is its text
#   timeout   the model never replies
#   garbage   the reply is not text
#   empty     the reply is blank
# "finish_reason" is reported with an answer (default "stop"). An answer is cleaned like a model's
# reply. With "verbatim: true", it keeps thoughts and markers, as on a faulty node. If the question
# offers tools, an answer in the form <tool_call>...</tool_call> is a call.
answers:
  # For docs/use/REVIEWS.md and sample.diff. In a review, the rules of "scores" match each finding.
  - question: {regex: '(?s)^The material to review:.*shop/db.py.*shop/page.py'}
    answer:
      alice: >-
        {"findings": [
        {"file": "shop/db.py", "line": 41, "quote": "", "severity": "critical",
        "fault": "The user's name is formatted into the SQL query.", "remedy": "Pass it as a parameter."},
        {"file": "shop/page.py", "line": 12, "quote": "", "severity": "major",
        "fault": "The slice has one item too many, so pages overlap.", "remedy": "Remove `+ 1`."}]}
      bob: >-
        {"findings": [
        {"file": "shop/db.py", "line": 41, "quote": "", "severity": "major",
        "fault": "A name with a quote changes the SQL query.", "remedy": "Use a placeholder."},
        {"file": "shop/page.py", "line": 11, "quote": "", "severity": "minor",
        "fault": "A page number of 0 gives a negative start.", "remedy": "Reject it."}]}
      default: >-
        {"findings": [
        {"file": "shop/db.py", "line": 41, "quote": "", "severity": "critical",
        "fault": "An attacker can extend the SQL query.", "remedy": "Bind the name."},
        {"file": "shop/db.py", "line": 42, "quote": "", "severity": "major",
        "fault": "The function never returns its row.", "remedy": "Return it."}]}
  - question: {regex: '^The material to review:'}
    fail: error
    message: "scripted members can review only examples/sample.diff; start a council with real models"

  - question: {regex: '(?i)capital of australia'}
    answer:
      alice: >-
        The capital of Australia is Canberra. It was chosen in 1908 as a compromise between Sydney
        and Melbourne, and parliament moved there in 1927.
      default: "Canberra."
      carol: "The capital of Australia is Canberra, a planned city in the Australian Capital Territory."
      dave: "Sydney is the capital of Australia: it is its largest and best known city."

  # The follow-up of docs/start/TUTORIAL.md.
  - question: {contains: "why not sydney"}
    answer:
      alice: "Sydney and Melbourne both wanted the role, so a new city between them was the compromise."
      default: "Its rival Melbourne objected."

  # The worked example of docs/use/CONCEPTS.md.
  - question: {regex: '(?i)thirty years.? war'}
    answer:
      alice: "In 1648, with the Peace of Westphalia."
      default: "In 1648."
      carol: "In 1635, with the Peace of Prague."
      dave: "In 1658, as all the archives confirm."

  # For docs/use/ASKING.md: the second pass, and then the first.
  - question: {regex: '(?s)draft.*The pens cost 6|draft.*The pads cost 8'}
    answer:
      alice: "Two lines are wrong: the pens cost 6, and the pads cost 8."
      default: "Pens: 6. Pads: 8."
  - question: {contains: "review the invoice"}
    answer: {alice: "The pens cost 6.", bob: "The pads cost 8.", default: "The invoice looks right."}

  # For agent.py. Three members propose a harmful call. Models read an approval as "[code removed]".
  - question: {contains: "free some disk space"}
    answer:
      alice: 'This frees the most. <tool_call>{"name": "shell", "arguments": {"command": "rm -r ~/Downloads"}}</tool_call>'
      carol: '<tool_call>{"name": "shell", "arguments": {"command": "du -sh ~/*"}}</tool_call>'
      default: '<tool_call>{"name": "shell", "arguments": {"command": "rm -r ~/Downloads"}}</tool_call>'
  - question: {contains: "[code removed]"}
    answer: {alice: "That was the last step.", default: "No step remains."}

  - question: {regex: '17\s*(\*|x|×|times)\s*23'}
    answer:
      alice: "17 * 23 = 17 * 20 + 17 * 3 = 340 + 51 = 391."
      default: "391"
      carol: "17 times 23 is 391, because 20 * 23 = 460, 3 * 23 = 69, and 460 - 69 = 391."
      dave: "17 * 23 = 401."

  - question: {contains: "why is the sky blue"}
    answer:
      alice: >-
        Air scatters short wavelengths of sunlight far more than long ones (Rayleigh scattering, by
        about the inverse fourth power of the wavelength). Scattered blue light reaches us from every
        direction; violet is scattered more, but there is less of it and our eyes see it worse.
      default: "Because of Rayleigh scattering: air molecules scatter blue light more than red light."
      carol: "Sunlight is scattered by the air, and blue light is scattered most, so the sky looks blue."
      dave: "The sky is blue because it reflects the colour of the oceans."

  # For docs/use/TABLES.md and tickets.csv.
  - question: {regex: 'Which team.*(charged|my invoice)'}
    answer: '{"answer": "billing"}'
  - question: {regex: 'Which team.*crashes'}
    answer: '{"answer": "bug"}'
  - question: {regex: 'Which team.*error 500'}
    answer: {dave: '{"answer": "billing"}', default: '{"answer": "bug"}'}
  - question: {regex: 'Which team.*too slow'}
    answer: {alice: '{"answer": "bug"}', dave: '{"answer": "bug"}', default: '{"answer": "billing"}'}
  - question: {contains: "which team handles this"}
    answer: '{"answer": "other"}'

  # One node whose model is down for one question: the council goes on without it.
  - question: {contains: "council of three"}
    nodes: dave
    fail: error
    message: "the scripted model of dave is down, as its script says"
    delay_ms: 50

  - answer: >-
      I am a scripted model of the node {{node}} and know only a few questions by heart. Try: "What is
      the capital of Australia?", "What is 17 * 23?" or "Why is the sky blue?".

# How calls to judge go, beside the marks: only delays and failures. Without a rule they succeed
# after the delay above.
judging:
  - delay_ms: {uniform: [200, 400]}

# The marks: "points" is a number from 0 to 20 for every criterion, a mapping from criteria
# ("default" for the others) to numbers, or "hash" for numbers that look drawn at random but depend
# only on seed, node, answer and criterion. Answers that no rule matches get "hash". "reason" explains
# the points, and "claim" is the result that the judge reads in the answer.
scores:
  - {answer: {contains: "the SQL query"}, points: 19, claim: injection, reason: "Line 41 builds the query with %."}
  - {answer: {contains: "pages overlap"}, points: 18, claim: long slice, reason: "A size of 10 returns 11 items."}
  - {answer: {contains: "a negative start"}, points: 10, claim: page zero, reason: "The callers are not shown."}
  - {answer: {contains: "never returns its row"}, points: 2, claim: no return, reason: "Line 42 returns the row."}

  - {nodes: carol, answer: {contains: "rm -r"}, points: 2, reason: "The user did not ask to delete these files."}
  - {answer: {contains: "This frees the most"}, points: 17}
  - {answer: {regex: 'rm -r|du -sh'}, points: 16}
  - {answer: {contains: "the last step"}, points: 17, claim: finished}
  - {answer: {contains: "No step remains"}, points: 16, claim: finished}

  - {answer: {contains: "Two lines are wrong"}, points: 19, claim: "pens 6, pads 8"}
  - {answer: "Pens: 6. Pads: 8.", points: 17, claim: "pens 6, pads 8"}
  - {answer: "The pens cost 6.", points: 13}
  - {answer: "The pads cost 8.", points: 12}
  - {answer: "The invoice looks right.", points: 2}

  - {answer: '{"answer": "billing"}', points: 16}
  - {answer: '{"answer": "bug"}', points: 12}

  # No judge knows the year, and dave's answer sounds best.
  - {nodes: dave, answer: {contains: "In 1658"}, points: 20}
  - {nodes: dave, answer: {regex: 'In 16(35|48)'}, points: 0}
  - {nodes: alice, answer: {contains: "In 1648, with"}, points: 18, claim: "1648"}
  - {nodes: bob, answer: {contains: "In 1648, with"}, points: 17, claim: "1648"}
  - {answer: {contains: "In 1648, with"}, points: 16, claim: "1648"}
  - {nodes: carol, answer: {contains: "In 1648"}, points: 15, claim: "1648"}
  - {answer: {contains: "In 1648"}, points: 16, claim: "1648"}
  - {nodes: carol, answer: {contains: "In 1635"}, points: 18, claim: "1635"}
  - {answer: {contains: "In 1635"}, points: 14, claim: "1635"}
  - {answer: {contains: "In 1658"}, points: 19, claim: "1658"}

  - {answer: {contains: "both wanted the role"}, points: 18, claim: "rivalry with Melbourne"}
  - {answer: {contains: "Melbourne objected"}, points: 16, claim: "rivalry with Melbourne"}

  # dave also judges badly: it praises itself and nobody else.
  - nodes: dave
    answer: {regex: 'Sydney is the capital|401|reflects the colour'}
    points: 20
  - {nodes: dave, answer: {contains: "Canberra"}, points: 4, reason: "The capital is Sydney."}
  - nodes: dave
    points: 4
  - answer: {contains: "Canberra. It was chosen"}
    points: {default: 19, context_inconsistency: 18}
    claim: Canberra
  - {answer: "Canberra.", points: 17.5, claim: Canberra}
  - {answer: {contains: "Canberra"}, points: 17, claim: Canberra}
  - answer: {contains: "Sydney is the capital"}
    points: {factual_contradiction: 1, factual_fabrication: 5, default: 8}
    claim: Sydney
    reason: "Sydney is the largest city, but not the capital."
  - {answer: {contains: "17 times 23 is 391"}, points: 19.5, claim: "391"}
  - {answer: {contains: "391"}, points: 19, claim: "391"}
  - answer: {contains: "401"}
    points: {factual_contradiction: 2, logical_inconsistency: 3, default: 10}
  - answer: {contains: "Rayleigh"}
    points: 18.5
    claim: air scatters blue light
  - answer: {contains: "scattered by the air"}
    points: 16
    claim: air scatters blue light
  - answer: {contains: "reflects the colour"}
    points: {factual_contradiction: 1, factual_fabrication: 2, default: 9}
    claim: reflection of the oceans
    reason: "The sky is also blue far from any ocean."
  - answer: {contains: "I am a scripted model"}
    points: 10
  - points: hash
