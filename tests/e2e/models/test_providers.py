"""Official clients on all routes, with members at different providers."""

import base64
import json
import random
import re
import unittest

from cluster import set_models
from fake_model import ANSWER, JUDGE
from fake_providers import PROVIDER_KEY, STEPS, FakeProviders
from http_cluster import CHAT, KEY, HttpCluster, authorized, question
from picture_files import png
from programs import decentctl
from provider_rules import MISSING, PROVIDERS, check_anthropic
from sdk_clients import data_url, official_clients, user
from shared_cluster import SharedCluster

SCHEMA = {
    "type": "object",
    "$defs": {"count": {"type": "integer", "exclusiveMinimum": 0}},
    "properties": {"number": {"$ref": "#/$defs/count"}},
    "required": ["number"],
}
PICTURE = png()
DEADLINES = {"soft": "50s", "hard": "60s"}
BUDGET = 7_000  # tokens


@unittest.skipIf(MISSING, MISSING)
class Council(SharedCluster):
    names = list(PROVIDERS)[:4]

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(FakeProviders(cls.names))
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, deadlines=DEADLINES))
        for node in cls.cluster.nodes:
            cls.configure(node)
        cls.cluster.let_clients_ask()
        cls.cluster.require_keys(
            cls.cluster.nodes[0], {KEY: "", "poor": f"max_tokens_per_day={BUDGET}"}
        )
        cls.cluster.start()
        cls.clients = official_clients(cls.cluster.port, KEY)

    @classmethod
    def configure(cls, node):
        cls.models.configure(node)

    def tearDown(self):
        self.assertEqual(self.models.rejected, [])

    def ask(self, client, messages, members=4, **body):
        reply = client.ask(messages, wait_for_all=True, **body)
        report = reply.extras["decent"]
        self.assertEqual(
            (report["answers"]["received"], report["sheets"]["received"]),
            (members, members),
            (self.models.rejected, report),
        )
        return reply

    def run_loop(self, client, task="Count to five.", result="Done.", **body):
        messages = [user(task)]
        for step in range(1, STEPS + 2):
            reply = self.ask(
                client, messages, stream=step % 2 == 0, tools=[client.tool("step", SCHEMA)], **body
            )
            expected = [("step", {"number": step})] if step <= STEPS else []
            self.assertEqual([call[1:] for call in reply.calls], expected)
            messages += [*reply.history, *(client.result(call[0], result) for call in reply.calls)]
        self.assertEqual(reply.text, self.models.answer_of(0))
        for node in range(4):
            self.assertIn("tools", self.models.bodies[node, ANSWER][-1])

    def ask_awkwardly(self):
        chat = self.clients[0]
        calls = [
            {"id": f"{i}.x", "type": "function", "function": {"name": "step", "arguments": "{}"}}
            for i in "ab"
        ]
        marked = [{"type": "text", "text": "Go.", "cache_control": {"type": "ephemeral"}}]
        messages = [
            *[user(marked)] * 6,
            {"role": "assistant", "content": " ", "tool_calls": calls},
            chat.result("a.x", [chat.picture(data_url(PICTURE))]),
            chat.result("b.x", ""),
            {"role": "system", "content": "Hurry."},
            user("Go on."),
            {"role": "assistant", "content": "I "},
        ]
        self.ask(
            chat,
            messages,
            tools=[chat.tool("step", SCHEMA)],
            tool_choice="required",
            parallel_tool_calls=False,
            temperature=1.5,
            top_p=0.5,
            seed=7,
            stop=["\n", "END"],
            max_tokens=5,
            reasoning_effort="minimal",
            prompt_cache_key="mine",
        )
        schema = {
            "type": "object",
            "properties": {"answer": {"type": "string", "maxLength": 99}},
            "additionalProperties": False,
        }
        for form in (
            {"type": "json_object"},
            {"type": "json_schema", "json_schema": {"name": "a", "schema": schema}},
        ):
            self.ask(chat, [user("Why?")], response_format=form)


class FourFormats(Council):
    def test_a_question_a_stream_and_a_tool_loop_on_each_route(self):
        for client in self.clients:
            for stream in False, True:
                self.assertEqual(
                    self.ask(client, [user("Why?")], stream=stream).text, self.models.answer_of(0)
                )
            self.run_loop(client)

    def test_the_first_request_is_right_for_an_awkward_conversation(self):
        self.ask_awkwardly()
        body = self.models.bodies[1, ANSWER][0]
        body["messages"][0]["content"][0]["unknown"] = 1
        self.assertRaises(AssertionError, check_anthropic, body)

    def test_members_and_judges_see_pictures(self):
        for client in self.clients:
            self.ask(client, [user([client.picture(data_url(PICTURE))])])
            for key, bodies in self.models.bodies.items():
                self.assertEqual(
                    json.dumps(bodies[-1]).count(base64.b64encode(PICTURE).decode()), 1, key
                )

    def test_a_cache_can_reuse_the_prompt_of_a_judge(self):
        self.run_loop(self.clients[0], "Read all of these words. " * 1_000)
        for node in 0, 1:  # these providers cache up to a mark, and put a schema before the prompt
            marks = r'"(?:cache_control|prompt_cache_breakpoint)": \{.*?\}'
            before, after = (json.dumps(body) for body in self.models.bodies[node, JUDGE][-2:])
            self.assertNotIn("json_schema", after)
            written, read = (
                re.sub(
                    marks + '|, |"max_\\w+": \\d+',
                    "",
                    text[: list(re.finditer(marks, text))[i].end()],
                )
                for text, i in ((before, -1), (after, -2))
            )
            self.assertEqual(written, read)
            self.assertGreater(len(read) / len(after), 0.85)

    def test_a_chosen_tool_keeps_the_beginning_of_a_judges_prompt(self):
        chat, beginnings = self.clients[0], set()
        tools = [chat.tool(name, SCHEMA) for name in ("step", "unchosen")]
        for choice in "auto", {"type": "function", "function": {"name": "step"}}:
            self.ask(chat, [user("Count to five.")], tools=tools, tool_choice=choice)
            offered = json.dumps(self.models.bodies[1, ANSWER][-1])
            self.assertEqual("unchosen" in offered, choice == "auto")
            judged = json.dumps(self.models.bodies[1, JUDGE][-1]["messages"])
            beginnings.add(judged[: judged.rindex("cache_control")])
        self.assertEqual(len(beginnings), 1)

    def test_a_stored_response_repeats_the_choice_of_tools(self):
        client, step = self.clients[1], {"type": "function", "name": "step"}
        tools = [client.tool(name, SCHEMA) for name in ("step", "unchosen")]
        for choice in step, {"type": "allowed_tools", "mode": "auto", "tools": [step]}:
            reply = self.ask(client, [user("Count to five.")], tools=tools, tool_choice=choice)
            stored = client.sdk.responses.retrieve(reply.raw.id).to_dict()
            self.assertEqual(stored["tool_choice"], choice)
            self.assertEqual([tool["name"] for tool in stored["tools"]], ["step", "unchosen"])

    def test_the_report_equals_the_bill_after_any_failures(self):
        choice = random.Random(1).choice
        survivable = [[], [429], [503, ""], ["", "<think>Hm.</think>"], ["Words."]]
        for node in range(4):
            self.models.reset()
            for kind in ANSWER, JUDGE:
                self.models.mishaps.update({(i, kind): list(choice(survivable)) for i in range(4)})
            self.models.mishaps[node, ANSWER] = choice([["", "", ""], ["", 401], [404]])
            self.models.mishaps[3 - node, JUDGE] = choice([["Words."] * 20, ["", 402]])
            report = self.ask(
                self.clients[0], [user("What does all of this cost?")], members=3
            ).extras["decent"]
            self.assertEqual(
                {
                    "tokens": report["usage"]["total_tokens"],
                    "cached": report["cached_tokens"],
                    "micro_usd": round(report["cost_usd"] * 1e6),
                },
                self.models.bill,
            )

    def test_rounds_without_an_answer_use_the_budget(self):
        self.models.mishaps.update({(i, ANSWER): [""] * 99 for i in range(4)})
        for number in range(9):
            exhausted = self.models.bill["tokens"] >= BUDGET
            body = question(f"Question {number}?", wait_for_all=True)
            self.assertEqual(
                self.cluster.call("POST", CHAT, body, **authorized("poor"))[0],
                429 if exhausted else 502,
            )
        self.assertTrue(exhausted)


class ModelsWithOwnRules(Council):
    names = (
        "anthropic/claude-sonnet-4-6",
        "anthropic/claude-sonnet-5-5",
        "gemini/gemini-flash-latest",
        "deepseek/deepseek-flash",
    )

    def test_an_effort_enables_thinking(self):
        for effort in "high", "none":
            self.ask(self.clients[0], [user("Why?")], reasoning_effort=effort, temperature=0.5)
            old, new = (self.models.bodies[node, ANSWER][-1] for node in (0, 1))
            expected = {"type": "adaptive"} if effort == "high" else None
            self.assertEqual(old.get("thinking"), expected)
            self.assertEqual("temperature" in old, effort == "none")
            self.assertNotIn("thinking", new)

    def test_judges_of_anthropic_send_no_schema(self):
        self.ask(self.clients[0], [user("Why?")])
        for node in 0, 1:
            self.assertNotIn("output_config", self.models.bodies[node, JUDGE][-1])

    def test_gemini_judges_at_its_own_temperature(self):
        self.ask(self.clients[0], [user("Why?")])
        self.assertNotIn("temperature", self.models.bodies[2, JUDGE][-1])

    def test_config_show_names_the_values_that_are_sent(self):
        self.ask(self.clients[0], [user("Why?")])
        for node in self.cluster.nodes:
            done = decentctl("config", "show", "--dir", node.directory, "--json")
            shown = json.loads(done.stdout)
            for kind, path in (JUDGE, "judge.temperature"), (ANSWER, "answer.max_tokens"):
                sent = self.models.bodies[node.index, kind][-1].get(path.partition(".")[2])
                expected = "the server's default" if sent is None else f"{sent:g}"
                self.assertEqual(shown[f"models.{path}"]["value"], expected, (node.index, path))


class ChatProviders(Council):
    names = list(PROVIDERS)[4:8]

    def test_the_first_request_is_right(self):
        self.run_loop(self.clients[0], seed=7)
        self.assertEqual(self.models.bodies[1, ANSWER][-1]["random_seed"], 7)
        self.ask_awkwardly()

    def test_a_model_without_sight_abstains(self):
        reply = self.ask(
            self.clients[0], [user([self.clients[0].picture(data_url(PICTURE))])], members=3
        )
        self.assertIn("not_configured", json.dumps(reply.extras["decent"]))
        self.assertEqual(self.models.bodies[3, ANSWER] + self.models.bodies[3, JUDGE], [])


class BehindGateways(Council):
    names = list(PROVIDERS)[3:7]

    @classmethod
    def configure(cls, node, judge=""):
        key = node.directory / "provider.key"
        key.write_text(PROVIDER_KEY)
        key.chmod(0o600)
        set_models(
            node.directory / "node.yaml",
            [
                "backend: openai",
                f"url: {cls.models.url_of(node.index)}",
                f"model: {cls.names[node.index].partition('/')[2]}",
                f"api_key_file: {key}",
            ],
            judge,
        )

    def test_each_requirement_is_learnt_once(self):
        self.run_loop(self.clients[0], seed=7, stop="END")
        self.assertEqual({node for node, _ in self.models.rejected}, {0, 1, 2, 3})
        self.models.reset()
        self.run_loop(self.clients[0], seed=7, stop="END")

    def test_doctor_lists_the_models_after_a_404(self):
        self.configure(self.cluster.nodes[3], "method: per_answer")
        self.models.mishaps.update({(3, kind): [404] * 9 for kind in (ANSWER, JUDGE)})
        done = decentctl(
            "doctor", "--dir", self.cluster.nodes[3].directory, "--deep", "--json", expect=1
        )
        findings = {one["subject"]: one for one in json.loads(done.stdout)["findings"]}
        self.assertIn("fake-2", findings["answering model"]["detail"])
        self.assertIn("judging method", findings)


if __name__ == "__main__":
    unittest.main()
