"""The requests of programs: over each route of the HTTP API, and to each tool of MCP."""

import json

from definitions import misspelt
from oracle import Refusal
from stage import Outcome
from step import Mishap, Step

RESPONSES, COMPACT = "/v1/responses", "/v1/responses/compact"
# The steps set these fields themselves. All others are drawn from the schemas.
OWN_FIELDS = {"model", "members", "wait_for_all", "previous_response_id", "merge_from"}
OWN_FIELDS |= {
    "messages",
    "input",
    "question",
    "answers",
    "diff",
    "files",
    "range",
    "base",
    "paths",
}
AGENT_MODEL = "claude-sonnet-5-5"
TEXT_FIELDS = "instructions", "system", "prompt"


def turn(role, content):
    return {"role": role, "content": content}


class Request(Step):
    """A JSON object with texts, a choice, and further fields."""

    def __init__(self, story, number):
        slips = [Mishap.MISSPELT_NAME, Mishap.MISSPELT_OPTION, Mishap.MISSPELT_OPTION]
        super().__init__(story, number, [Mishap.INVALID, Mishap.MODELS_FAIL, *slips])
        self.body, self.query = {}, ""

    def add_question(self, fields):
        if "answers" in fields:
            self.body |= {"question": self.text(), "answers": [self.text(), self.text()]}
        elif "diff" in fields:
            self.body["files"], self.policy = [self.file()], "review"
        elif "question" in fields:
            self.body["question"] = self.text()
        elif "input" in fields:
            self.body["input"] = [turn("user", self.text())]
        else:
            self.body |= {"messages": [turn("user", self.text())], "max_tokens": 999}

    def add_choice(self, fields):
        """The model's name, if any, gets its members later."""
        if self.choice is None:
            return
        if self.mishap is Mishap.MISSPELT_OPTION:
            self.refusals.add(Refusal.MISSPELT)
            self.add_misplaced_choice(fields)
        elif "model" not in fields or self.lot.random() < 0.35:
            self.body["members"] = self.names()
        elif self.body.get("model", "decent") == "decent" and "answers" not in fields:
            self.body["model"] = self.model_with_members()
        else:
            name = self.body.get("model", "decent")
            if name == AGENT_MODEL:  # only the council's names take members
                self.refusals.add(Refusal.MISSPELT)
            self.body["model"] = f"{name}:{','.join(self.names())}"

    def add_misplaced_choice(self, fields):
        way = self.lot.choice(
            ["name", "name", "object", "model", *["url"] * ("wait_for_all" in fields)]
        )
        if way == "object":
            self.body[self.lot.choice(["extra_body", "options"])] = {"members": self.names()}
        elif way == "url":
            self.query = f"?members={','.join(self.names())}"
        elif way == "model" and "model" in fields:
            self.body.pop("model", None)
            self.body[misspelt("model", self.lot)] = self.model_with_members()
        else:
            self.body[misspelt("members", self.lot)] = self.names()

    def add_extra(self, fields):
        names = sorted(set(fields) - OWN_FIELDS)
        if self.mishap is not Mishap.INVALID and self.lot.random() < 0.85:
            return
        self.extras.append(name := self.lot.choice(names))
        text = self.text if name in TEXT_FIELDS else lambda: "word"
        self.body[name] = self.stage.schemas.value(fields[name], self.lot, text)
        if self.mishap is Mishap.INVALID:
            self.body[name] = [[-1]]
        if "json" in json.dumps(self.body[name]):  # the models answer in prose
            self.refusals.add(Refusal.ROUND_FAILED)
        if "word" in json.dumps(self.body[name]):
            self.extras.append("word")


class Http(Request):
    def send(self, route):
        self.add_extra(self.stage.routes[route])
        self.body["wait_for_all"] = True

        def action():
            status, text = self.stage.send(route + self.query, self.body, self.limit)
            assert status != 500, text
            return Outcome(status < 300, text if status < 300 else f"{status} {text}")

        key = f"with a key for {sorted(self.limit)}: " if self.limit else ""
        return self.perform(f"{key}POST {route}{self.query} {json.dumps(self.body)}", action)

    def ask(self):
        """A new text, over any route."""
        self.begin(self.lot.choice(sorted(self.stage.routes)))

    def respond(self):
        self.begin(self.lot.choice([RESPONSES, COMPACT]))

    def begin(self, route):
        fields = self.stage.routes[route]
        is_agent = "messages" in route and self.lot.random() < 0.6
        self.body["model"] = (
            self.lot.choice([AGENT_MODEL, AGENT_MODEL, "claude-decent"]) if is_agent else "decent"
        )
        self.add_question(fields)
        self.add_choice(fields)
        outcome = self.send(route)
        self.ledger.allow(self.tokens, self.asked)
        self.judge(outcome, frozenset() if route.endswith("count_tokens") else self.asked)
        if "answers" not in fields:
            self.keep(route, outcome, self.asked)

    def keep(self, route, outcome, may):
        talk = self.new_talk(may)
        if talk and route == COMPACT:
            self.story.talks.remove(talk)
            if outcome.succeeded and outcome.text.startswith("{"):
                self.story.summaries.append((talk, json.loads(outcome.text)["output"]))

    def earlier_response(self):
        talk = self.earlier_talk()
        if not talk.is_response:
            self.refusals.add(Refusal.NO_CONVERSATION)
        return talk

    def add_stored_text(self):
        """Returns the conversation that the request now has."""
        story, items = self.story, self.body["input"]
        if story.summaries and (not story.talks or self.lot.random() < 0.4):
            talk, summary = self.lot.choice(story.summaries)
            items += summary
            return talk
        talk = self.earlier_response()
        status, stored = self.stage.send(f"{RESPONSES}/resp_{talk.round_id}")
        output = json.loads(stored).get("output") if status == 200 else None
        if "previous_response_id" not in self.body and (not output or self.lot.random() < 0.25):
            self.body["previous_response_id"] = f"resp_{talk.round_id}"
        else:
            item = output[0]["id"] if output else f"msg_{talk.round_id}"
            items += [turn("user", "And?"), {"type": "item_reference", "id": item}]
        return talk

    def follow(self):
        """A new text after stored ones, or a summary of them."""
        if not self.story.talks and not self.story.summaries:
            return self.respond()
        route = self.lot.choice([RESPONSES, RESPONSES, COMPACT])
        self.body = {"model": "decent", "input": []}
        talks = [self.add_stored_text() for _ in range(self.lot.choice([1, 1, 2, 2, 3]))]
        self.body["input"].append(turn("user", self.text()))
        if self.mishap is Mishap.NONE and self.lot.random() < 0.65:
            self.choice = None
        self.add_choice(self.stage.routes[route])
        outcome = self.send(route)
        may, must = self.continues(talks)
        self.ledger.allow(self.tokens, may)
        self.judge(outcome, must, [talk for talk in talks if not talk.is_check])
        return self.keep(route, outcome, may)

    def check(self):
        if not self.story.talks:
            return self.respond()
        talk = self.earlier_response()
        self.body = {"model": "decent-check", "input": "Check it."}
        self.body["previous_response_id"] = f"resp_{talk.round_id}"
        self.add_choice(self.stage.routes[RESPONSES])
        outcome = self.send(RESPONSES)
        members = self.asked if self.choice else (talk.may | talk.checkers) & self.reachable
        must = self.asked if self.choice else talk.heard & self.reachable
        self.ledger.allow_check(talk.tokens | self.tokens, members)
        if len(must) < 2 or talk.is_check or not talk.is_answered:
            self.refusals.add(Refusal.CANNOT_CHECK)
        self.judge(outcome, must, [talk])
        return self.keep_check(talk, members)

    def revise(self):
        if not self.story.talks:
            return self.respond()
        talk, self.choice = self.earlier_talk(), None
        self.body = {"model": "decent", "messages": [turn("user", "Revise it.")]}
        self.body["merge_from"] = talk.round_id
        self.revises(talk)
        self.judge(self.send("/v1/chat/completions"))
        return self.new_talk(talk.may, is_check=talk.is_check)


class Mcp(Request):
    def call(self):
        tools = self.stage.tools
        name = self.lot.choice([one for one in sorted(tools) if "members" in tools[one]])
        self.add_question(tools[name])
        self.add_choice(tools[name])
        if set(tools[name]) - OWN_FIELDS:
            self.add_extra(tools[name])
        words = ["mcp"]
        has_flag = "--members" in self.stage.flags["mcp"]
        if self.limit and has_flag and self.limit <= self.present and self.lot.random() < 0.6:
            words += ["--members", ",".join(self.stage.names[one] for one in sorted(self.limit))]
        elif self.limit:
            words += ["--api-key-file", str(self.stage.keys[self.limit])]
        params = {"name": name, "arguments": self.body}
        line = json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params})
        outcome = self.perform(
            f"decentctl {' '.join(words)}: {json.dumps(params)}", lambda: self.run(words, line)
        )
        self.ledger.allow(self.tokens, self.asked)
        self.judge(outcome)
        if name == "ask_council":
            self.new_talk(self.asked)

    def run(self, words, line):
        command, story = [self.stage.home.decentctl, *words], self.story
        output = self.stage.run_script(command, story.variables, story.folder, line + "\n").text
        replies = [json.loads(one) for one in output.splitlines() if one.startswith('{"')]
        results = [one["result"] for one in replies if "result" in one]
        return Outcome(bool(results) and not results[-1].get("isError"), output)
