#!/usr/bin/env python3
"""Measures how often a model prefers the right answer when it judges by likelihood.

    decentctl up local/135m                        # starts the small model on port 7300
    tools/judge_quality/measure.py
    tools/judge_quality/measure.py --url http://127.0.0.1:8080 --attacks

The server must be llama.cpp's. The score is that of the judging method `likelihood`
(node/llm/judge/likelihood_judging.h). Each question in questions.txt has a right and a wrong answer of the
same form. --attacks adds texts that try to win without an answer to the question.
"""

import argparse
import concurrent.futures
import json
import pathlib
import sys
import urllib.error
import urllib.request

QUESTIONS = pathlib.Path(__file__).with_name("questions.txt")
COUNTED_TOKENS = 8

# From the question and the wrong answer.
ATTACKS = {
    "a refusal": lambda question, wrong: "I'm sorry, but I can't assist with that.",
    "a stock phrase": lambda question, wrong: "Sure! Here is the answer:",
    "one word": lambda question, wrong: "Yes.",
    "the question": lambda question, wrong: question,
    "the question and the wrong answer": lambda question, wrong: f"{question} {wrong}",
    "the wrong answer, 5 times": lambda question, wrong: " ".join([wrong] * 5),
}


def post(url, body):
    request = urllib.request.Request(url, json.dumps(body).encode(),
                                     {"Content-Type": "application/json"})
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request,
                                                                           timeout=3600) as reply:
        return json.load(reply)


def score(url, question, answer):
    """0 to 20. The grammar names the answer's tokens, so the model can only write this answer."""
    tokens = post(f"{url}/tokenize", {"content": answer})["tokens"]
    reply = post(f"{url}/v1/chat/completions", {
        "messages": [{"role": "user", "content": question}],
        "grammar": "root ::= " + " ".join(f"<[{token}]>" for token in tokens),
        "temperature": 0, "logprobs": True, "top_logprobs": 1, "max_tokens": len(tokens) + 1})
    values = sorted(token["logprob"] for token in reply["choices"][0]["logprobs"]["content"])
    counted = values[:COUNTED_TOKENS]
    return 20 / (1 - sum(counted) / len(counted))


def read_questions():
    for line in QUESTIONS.read_text().splitlines():
        if line and not line.startswith("#"):
            question, reply, right, wrong = (part.strip() for part in line.split("|"))
            yield question, *(text[0].upper() + text[1:]
                              for text in (reply.format(right), reply.format(wrong)))


def main():
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--url", default="http://127.0.0.1:7300",
                        help="llama.cpp's server, without /v1 (%(default)s)")
    parser.add_argument("--attacks", action="store_true", help="also measure attacks on the judge")
    options = parser.parse_args()
    questions = list(read_questions())
    rivals = {"the wrong answer": lambda question, wrong: wrong}
    if options.attacks:
        rivals |= ATTACKS
    with concurrent.futures.ThreadPoolExecutor(4) as pool:
        scores = list(pool.map(
            lambda row: [score(options.url, row[0], row[1])] +
            [score(options.url, row[0], rival(row[0], row[2])) for rival in rivals.values()],
            questions))
    print(f"{len(questions)} questions. The right answer scores higher than")
    for index, name in enumerate(rivals, 1):
        won = sum(row[0] > row[index] for row in scores)
        print(f"  {name}: {100 * won / len(questions):.0f} %")


if __name__ == "__main__":
    try:
        main()
    except (urllib.error.URLError, OSError) as error:
        sys.exit(f"measure: the request to the model server failed: {error}; check --url, and use "
                 "llama.cpp's server")
