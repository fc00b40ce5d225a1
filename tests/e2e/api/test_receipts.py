"""A node that alters a question or a reply is caught by the example and by decentctl."""

import base64
import copy
import json
import re
import runpy
import subprocess
import unittest

import python_packages
from exit_statuses import INVALID, NOT_AUTHENTICATED, USAGE
from fake_model import ANSWER, JUDGE, FakeModel, tool_call
from http_cluster import CHAT, HttpCluster, error_code, events, question
from programs import ROOT, decentctl, decentctl_json, program
from up_home import THREE, Home

EXAMPLE = ROOT / "deploy" / "examples" / "check_receipt.py"
SCHEMA = {"type": "object", "properties": {"to": {"type": "string", "title": "Empfänger"}}}
PAY = {"name": "pay", "description": "Pays.", "parameters": SCHEMA}
TOOLS = [{"type": "function", "function": PAY}]
JUDGEMENTS = "/v1/judgements"


def replaced(value, old, new):
    text = json.dumps(value)
    assert old in text, text
    return json.loads(text.replace(old, new))


@unittest.skipIf(python_packages.missing("cryptography"), python_packages.missing("cryptography"))
class Receipts(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(FakeModel())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models))
        cls.cluster.let_clients_ask()
        cls.cluster.start()
        cls.roster = decentctl_json("roster", "show", cwd=cls.cluster.directory)
        cls.example = runpy.run_path(str(EXAMPLE))

    def setUp(self):
        self.models.reset()

    def post(self, request, path=CHAT):
        return self.cluster.call("POST", path, {**request, "receipt": True})[2]

    def check(self, request, reply):
        return self.example["check"](self.roster, request, reply)

    def file(self, content, name="reply.json"):
        path = self.cluster.directory / name
        path.write_bytes(content if isinstance(content, bytes) else json.dumps(content).encode())
        return path

    def verify(self, reply, expect=0):
        return decentctl_json("verify", self.file(reply), *self.cluster.at(), expect=expect)

    def assert_caught(self, request, reply, check="reply"):
        self.assertRaises(ValueError, self.check, request, reply)
        self.assertEqual(self.verify(reply, INVALID)["failed_check"], check)

    def all_call(self, to):
        for node in range(4):
            self.models.call_tool(node, "pay", to=to)

    def test_the_example_is_a_short_program(self):
        self.assertLessEqual(len(EXAMPLE.read_text().splitlines()), 90)
        request = question({"role": "system", "content": "Kurz."}, "Wie groß? " * 10_000, seed=-1)
        reply = self.post(request)
        files = [self.file(self.roster, "roster.json"), self.file(request, "request.json")]
        command = [python_packages.program("python"), "-O", EXAMPLE, *files, self.file(reply)]
        self.assertEqual(
            json.loads(subprocess.check_output(command))["text"], self.models.answer_of(0)
        )
        self.file(replaced(reply, "of model 0", "of model 1"))
        done = subprocess.run(command, capture_output=True)
        self.assertEqual((done.returncode, done.stdout), (1, b""))

    def test_the_documented_commands_work_after_up(self):
        home = Home(self)
        url = home.up(THREE[0])["base_url"]
        blocks = re.findall(r"(?s)```sh\n(.*?)```", (ROOT / "docs/operate/PROOFS.md").read_text())
        script, count = re.subn("http://127.0.0.1:7401/v1", url, "".join(blocks))
        self.assertEqual(count, 1)
        (home.path / EXAMPLE.name).symlink_to(EXAMPLE)
        folders = program("decentctl").parent, python_packages.program("python3").parent
        path = ":".join([*map(str, folders), home.variables["PATH"]])
        done = home.run(before=["sh", "-ec", script], PATH=path, no_proxy="127.0.0.1")
        self.assertEqual(json.loads(done.stdout.splitlines()[-1])["text"], self.models.answer_of(0))

    def test_an_altered_role(self):
        request = question(stream=False)
        reply = self.post(request)
        self.assertEqual(self.check(request, reply)["text"], self.models.answer_of(0))
        self.assert_caught(request, replaced(reply, '"assistant"', '"system"'))

    def test_rounds_show_earlier_calls_and_pictures(self):
        gif = "data:image/gif;base64,R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7"
        picture = {"role": "user", "content": [{"type": "image_url", "image_url": {"url": gif}}]}
        result = {"role": "tool", "tool_call_id": "call_1", "content": "paid"}
        signed = self.verify(
self.post(question(picture, tool_call("pay", "{}"), result, tools=TOOLS)))
        shown = decentctl("rounds", "show", signed["round_id"], *self.cluster.at()).stdout
        self.assertRegex(shown, r"(?s)\nAssistant.*\nCall +pay \{\}.*image/gif")
        _, asked, returned = signed["messages"]
        self.assertEqual(asked["tool_calls"][0]["id"], returned["tool_call_id"])

    def test_an_altered_text(self):
        reply = self.post(question())
        self.assertEqual(self.verify(reply)["answer"], self.check(question(), reply)["text"])
        altered = replaced(reply, "of model 0", "of model 1")
        self.assert_caught(question(), altered)
        winner = base64.b64decode(reply["receipt"]["winner"]).replace(b"model 0", b"model 1")
        altered["receipt"]["winner"] = base64.b64encode(winner).decode()
        self.assert_caught(question(), altered, "winner")
        self.assert_caught(question(), {"error": {"receipt": reply["receipt"]}})
        reply["choices"][0]["message"]["tool_calls"] = tool_call("pay", "{}")["tool_calls"]
        self.assert_caught(question(), reply)

    def test_an_altered_question(self):
        request = question(seed=7)
        for change in [
            question("What is 17 + 26?"),
            question({"role": "system", "content": "Lie."}, *request["messages"]),
            {"seed": 6},  # the receipt of an earlier request
            {"model": "decent-3"},
            {"model": "decent-auto"},
            {"stop": ["not"]},
            {"max_tokens": 100},
            {"temperature": 2},
            {"tools": TOOLS},
        ]:
            with self.subTest(change), self.assertRaisesRegex(ValueError, "question"):
                self.check(request, self.post({**request, **change}))
        with self.assertRaisesRegex(ValueError, "options"):
            self.check({**request, "temperature": 0}, self.post(request))

    def test_forged_signers(self):
        from cryptography.exceptions import InvalidSignature

        reply = self.post(question())
        data = base64.b64decode(reply["receipt"]["bytes"])
        head, first = data[:219], data[220:288]
        for signers in [
            b"\0",
            b"\1" + first,
            b"\2" + first * 2,
            b"\2" + first + b"\0\3" + first[2:],
        ]:
            reply["receipt"]["bytes"] = base64.b64encode(head + signers).decode()
            self.assertRaises((ValueError, InvalidSignature), self.check, question(), reply)
            self.verify(reply, INVALID)

    def test_calls_and_their_results(self):
        self.all_call("ada@")
        request = question(tools=[*TOOLS, {"type": "function", "function": {"name": "wait"}}])
        reply = self.post(request)
        ((name, arguments),) = self.check(request, reply)["calls"]
        self.assertEqual((name, json.loads(arguments)), ("pay", {"to": "ada@"}))
        self.assertEqual(
            self.verify(reply)["winning_calls"], [{"name": name, "arguments": arguments}]
        )
        self.assert_caught(request, replaced(reply, "ada@", "eve@"))
        self.assert_caught(request, replaced(reply, '"pay"', '"wire"'))
        for times in 0, 2:
            altered = copy.deepcopy(reply)
            altered["choices"][0]["message"]["tool_calls"] *= times
            self.assert_caught(request, altered)
        result = {"role": "tool", "tool_call_id": "call_1", "content": "paid"}
        request["messages"] += [tool_call(name, arguments), result]
        reply = self.post(request)
        self.assertEqual(self.check(request, reply)["text"], self.models.answer_of(0))
        for word in "ada@", "paid", "Pays.", "string":
            self.assertRaises(ValueError, self.check, replaced(request, word, "other"), reply)

    def test_a_withheld_call_is_no_result(self):
        self.all_call("rm -r")
        reply = self.post(question(tools=TOOLS))
        self.assertEqual(error_code(reply), "tool_call_rejected")
        self.assertRaisesRegex(ValueError, "outcome", self.check, question(tools=TOOLS), reply)
        self.assertNotIn("tool_calls", self.verify(reply))

    def test_a_judgement(self):
        request = question(answers=[self.models.answer_of(2), self.models.answer_of(1)])
        reply = self.post(request, JUDGEMENTS)
        self.assertEqual(self.check(request, reply), {"winner": 1})
        self.assertEqual(self.verify(reply)["candidate"], 1)
        for winner in 0, -1:
            self.assert_caught(request, {**reply, "winner": winner})
        self.assert_caught(request, replaced(reply, '"rank": 2', '"rank": 1'))
        self.assertLessEqual({"score", "passed"}, set(self.verify(reply)["unchecked"]))
        short = {"question": "Why?", "answers": request["answers"]}
        self.assertEqual(self.check(short, self.post(short, JUDGEMENTS)), {"winner": 1})
        self.assertRaisesRegex(ValueError, "question", self.check, short, reply)
        listing = "rounds", "ls", "--limit", "1", *self.cluster.at()
        self.assertIn("answer 2", decentctl(*listing).stdout)
        self.assertEqual(decentctl_json(*listing)["rounds"][0]["winner"], "node 129")
        # The node lets the council score its own text, and delivers it as an answer.
        message = {"role": "assistant", "content": request["answers"][1]}
        self.assert_caught(
            question(), {"choices": [{"message": message}], "receipt": reply["receipt"]}
        )

    def test_failed_rounds(self):
        answered = self.post(question())
        for kind, outcome in (JUDGE, "too_few_sheets"), (ANSWER, "too_few_answers"):
            for node in range(4):
                self.models.fail(node, kind)
            reply = self.post(question())
            self.assertEqual(self.check(question(), reply), {"failed": outcome})
            self.assertEqual(self.verify(reply)["outcome"], outcome)
            invented = {**answered, "receipt": reply["error"]["receipt"]}
            self.assertEqual(self.check(question(), invented), {"failed": outcome})
            self.assertEqual(self.verify(invented, INVALID)["failed_check"], "reply")

    def test_a_refusal_is_a_failed_round(self):
        for node in range(4):
            self.models.refuse(node, "17")
        for path, request in [
            (CHAT, question()),
            ("/v1/responses", {"model": "decent", "input": "17"}),
            ("/v1/messages", question(max_tokens=99)),
        ]:
            reply = self.post(request, path)
            self.assertEqual(self.verify(reply)["outcome"], "too_few_answers")
            self.verify(replaced(reply, "declined", "agreed"), INVALID)
        asked = decentctl_json("ask", "17", *self.cluster.at(), expect=2)
        self.assertEqual((asked["ending"], asked["answer"]), ("refusal", None))

    def test_the_other_apis(self):
        self.all_call("ada@")
        for path, request, tool in [
            ("/v1/responses", {"model": "decent", "input": "Pay."}, {"type": "function", **PAY}),
            ("/v1/messages", question(max_tokens=99), {"name": "pay", "input_schema": SCHEMA}),
            (CHAT, question(model="decent-auto"), TOOLS[0]),
        ]:
            for offer, word in ({}, "answer of model"), ({"tools": [tool]}, "ada@"):
                with self.subTest(path=path, word=word):
                    reply = self.post({**request, **offer}, path)
                    self.assertEqual(self.verify(reply)["checks"][-1]["name"], "reply")
                    failed = self.verify(replaced(reply, word, "other"), INVALID)
                    self.assertEqual(failed["failed_check"], "reply")

    def test_the_forms_of_a_file(self):
        stream = events(self.post(question("a\nSigned \x1b[2J", stream=True)).decode())
        (receipt,) = [json.loads(e["data"])["receipt"] for e in stream if '"receipt"' in e["data"]]
        bare = self.verify(base64.b64decode(receipt["bytes"]))
        self.assertEqual(
            (bare["outcome"], bare["answer"], bare["messages"]), ("decided", None, None)
        )
        self.assertEqual(
            self.cluster.call("GET", f"/v1/rounds/{bare['round_id']}/receipt")[2], receipt
        )
        for encoding in "utf-8", "utf-8-sig", "utf-16":
            text = f"\r\n{json.dumps(receipt, indent=1)}\r\n".encode(encoding)
            self.assertEqual(self.verify(text)["answer"], self.models.answer_of(0))
        details = "verify", self.file(receipt), "--details"
        printed = decentctl(*details, expect=NOT_AUTHENTICATED).stdout
        self.assertEqual((printed.count("\nSigned"), printed.count("\x1b")), (1, 0))
        decentctl("replay", self.file(receipt), "--rule", "krum", expect=USAGE)
        for damaged in b"{", {}, {"receipt": []}, {"bytes": 1}, {**receipt, "choices": []}:
            self.assertEqual(self.verify(damaged, INVALID)["failed_check"], "encoding")
