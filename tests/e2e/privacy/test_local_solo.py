"""In a shared council, a question to only a node's own model stays on that node."""

import json
import pathlib
import re
import subprocess
import unittest

from exit_statuses import REFUSED, USAGE
from fake_model import ANSWER, FakeModel
from http_client import get
from operators import Member
from ports import free_ports
from programs import concurrently, program
from up_home import THREE, Home

SECRET, REPLY, PUBLIC = "diagnosis-Xq7", "therapy-Zk4", "capital-Wm2"
SOLO = "decent-solo:alice"


def stored_in(folder):
    """All files of a stopped node, and its decoded database."""
    files = [path.read_bytes() for path in pathlib.Path(folder).rglob("*") if path.is_file()]
    return b"".join(files) + subprocess.check_output(
        [program("edit_database"), folder / "data", "print"]
    )


def marks_in(data, rounds=()):
    marks = [SECRET.encode(), REPLY.encode(), *map(bytes.fromhex, rounds)]
    return [mark for mark in marks if mark in data]


def post(url, path, **body):
    status, _, text = get(f"{url}{path}", body={"model": SOLO, **body})
    return status, text if body.get("stream") else json.loads(text)


def chat(url, **parameters):
    messages = [{"role": "user", "content": SECRET}]
    return post(url, "/v1/chat/completions", messages=messages, **parameters)


class Founded(unittest.TestCase):
    """alice, bob and a hub run nodes. The witness `tap` records all that its links receive."""

    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.models.accepts_any_text = True
        self.models.answer_with(0, REPLY)
        self.urls = {}
        self.alice, self.bob, self.hub, self.tap = members = concurrently(
            lambda: self.member("alice", f"--model=fake-0@{self.models.url_of(0)}", "--no-test"),
            lambda: self.member("bob", f"--model=fake-1@{self.models.url_of(1)}", "--no-test"),
            lambda: self.member("hub", "--witness"),
            lambda: self.member("tap", "--witness"),
        )
        cards = [member.card for member in members]
        self.tap.run("join", *cards, "--yes", "--no-start")
        self.listen()
        self.running = members[:3]
        concurrently(*(lambda m=m: m.run("join", *cards, "--yes") for m in self.running))
        self.wait_linked()
        self.url = self.urls["alice"]

    def member(self, name, *role):
        peers, http = (f"127.0.0.1:{port}" for port in free_ports(2))
        self.urls[name] = f"http://{http}"
        addresses = "--address", peers, "--listen", peers, "--http-listen", http
        return Member(self, name).init(*role, *addresses)

    def listen(self):
        with (self.tap.home / "received").open("ab") as file:
            self.listener = subprocess.Popen(
                [program("listening_member"), self.tap.home], stdout=file
            )
        self.addCleanup(self.listener.wait)
        self.addCleanup(self.listener.kill)

    def wait_linked(self):
        def linked():
            status, _, text = get(f"{self.urls['alice']}/v1/nodes")
            return status == 200 and all(one["up"] for one in json.loads(text)["data"])

        self.alice.wait(linked, "has all links")

    def read(self, path, name="alice"):
        return json.loads(get(self.urls[name] + path)[2])

    def local_rounds(self):
        return [one["id"] for one in self.read("/v1/rounds?limit=100")["data"] if one["local"]]

    def ask_everywhere(self):
        """Sends the secret to alice's model through each front end."""
        alice, user = self.alice, [{"role": "user", "content": SECRET}]
        asked = alice.json("ask", SECRET, "-m", "alice")
        self.assertEqual(asked["answer"], REPLY)
        self.assertEqual((asked["local"], asked["certificate"]), (True, False))
        for stream in False, True:
            for status, reply in (
                chat(self.url, stream=stream),
                post(self.url, "/v1/messages", messages=user, max_tokens=99, stream=stream),
                post(self.url, "/v1/responses", input=SECRET, stream=stream),
            ):
                self.assertEqual(status, 200, reply)
                self.assertIn(REPLY, str(reply))
        tool = {"name": "ask_council", "arguments": {"question": SECRET, "members": ["alice"]}}
        call = {"id": 1, "method": "tools/call", "params": tool}
        self.assertIn(REPLY, alice.run("mcp", text=json.dumps(call) + "\n").stdout)
        return asked["round_id"]

    def assert_private(self):
        """Sends a public question last, which shows that the search would find a leak."""
        rounds = self.local_rounds()
        self.models.answer_with(0, "The answer of model 0.")
        self.wait_linked()
        self.alice.run("ask", PUBLIC, "-m", "decent")
        received = self.tap.home / "received"
        self.alice.wait(lambda: PUBLIC.encode() in received.read_bytes(), "sends the public text")
        for member in self.running:
            member.run("down", "--dir", ".")
        self.assertEqual(marks_in(received.read_bytes(), rounds), [])
        for member in self.bob, self.hub:
            stored = stored_in(member.home)
            self.assertIn(PUBLIC.encode(), stored)
            self.assertEqual(marks_in(stored, rounds), [], member.name)
        self.assertEqual(len(marks_in(stored_in(self.alice.home), rounds)), 2 + len(rounds))
        self.assertNotIn(SECRET, str(self.models.last_bodies[1, ANSWER]))

    def test_no_byte_leaves_the_node(self):
        alice, models = self.alice, self.models
        first = self.ask_everywhere()
        self.assertEqual(len(self.local_rounds()), 8)
        self.assertEqual(set(models.requests), {(0, ANSWER)})

        # The client lists the others' nodes first.
        listed = [f"--node={self.urls[name]}" for name in ("bob", "hub", "alice")]
        self.assertTrue(alice.json("ask", SECRET, "-m", "alice", *listed)["local"])
        alice.run("ask", SECRET, "--continue-from", first, *listed)
        alice.run("explain", first, *listed)
        # Without the member's node, the conversation goes nowhere.
        unlisted = alice.run("ask", "-cm", "alice", SECRET, *listed[:2], expect=None)
        self.assertIn("was not sent", unlisted.stderr)

        # A server's error can quote the question.
        models.fail(0, ANSWER, f"cannot read {SECRET}", status=401)
        self.assertNotEqual(chat(self.url)[0], 200)
        self.bob.wait(
            lambda: any(one["answer_error"] for one in self.bob.status()["members"]),
            "learns that alice's model fails",
        )
        models.recover()

        # The round survives a crash, and the client tries no other node meanwhile.
        models.hold(0, ANSWER)
        command = [program("decentctl"), "ask", SECRET, "-m", "alice", *listed]
        how = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        with subprocess.Popen(command, env=alice.variables, cwd=alice.home, **how) as waiting:
            models.wait_for_held(0, ANSWER)
            alice.kill()
            models.release()
            refused = alice.run(*command[1:], expect=None)
            self.assertIn("was not sent", refused.stderr)
            searched = alice.run("rounds", "ls", "--search", SECRET, *listed[::-1], expect=None)
            self.assertNotEqual(searched.returncode, 0)
            alice.run("join")
            self.assertIn(REPLY.encode(), waiting.communicate()[0])

        self.wait_linked()
        for member in self.bob, self.hub:
            member.run("rounds", "recover", "--from", "alice")
        self.assertEqual(self.read("/v1/rounds", "bob")["data"], [])
        self.bob.run("audit", "--proofs", *listed)

        proposal = alice.json("roster", "propose", "--set", "patience_min=41s")
        for member in self.running:
            member.wait(lambda m=member: proposal["id"] in m.proposals(), "has the proposal")
            member.run("roster", "approve", proposal["id"])
        for member in self.running:
            member.wait(lambda m=member: m.states() == ["retired", "active"], "retires the roster")
        self.listener.kill()
        self.listener.wait()
        (self.tap.home / "roster.yaml").write_text((alice.home / "roster.yaml").read_text())
        self.listen()
        later = alice.json("ask", SECRET, "--continue-from", first)
        self.assertEqual((later["roster_epoch"], later["local"]), (2, True))
        self.assertIn(first, self.local_rounds())
        self.bob.run("rounds", "recover", "--from", "alice")
        self.assert_private()
        self.assertEqual(alice.json("db", "check")["problems"], [])

    def test_it_works_without_peers_and_proves_no_decision(self):
        alice = self.alice
        for member in self.bob, self.hub:
            member.run("down", "--dir", ".")
        alice.wait(lambda: alice.status()["reachable"] == 1, "is alone")
        advice = alice.run("ask", PUBLIC, "-m", "decent", expect=REFUSED).stderr
        self.assertIn("decentctl status", advice)  # only the other operators can start their nodes
        first = self.ask_everywhere()
        stored = post(self.url, "/v1/responses", input=SECRET)[1]["id"]
        turn = {"model": "decent", "input": "And?", "previous_response_id": stored}
        follow_up = post(self.url, "/v1/responses", **turn)
        self.assertTrue(follow_up[1]["decent"]["local"], follow_up)
        last = alice.json("ask", "And then?", "--continue-from", first)["round_id"]
        self.assertIn(SECRET, str(self.models.last_question))
        self.assertEqual(alice.json("rounds", "show", "last")["round_id"], last)
        found = alice.json("rounds", "ls", "--search", SECRET, "--unfold", "all")["rounds"]
        self.assertIn(first, [one["id"] for one in found])
        self.assertEqual(alice.status()["rounds_stored"], 11)
        self.assertGreater(self.read("/v1/usage")["today"]["tokens"], 0)
        self.assertIn("stays on its node", alice.run("status").stdout)

        status, reply = chat(self.url, receipt=True)
        self.assertEqual((status, reply["error"]["code"]), (400, "local_round"))
        self.assertEqual(self.read(f"/v1/rounds/{first}/receipt")["error"]["code"], "local_round")
        alice.run("rounds", "export", first, "--out", "proof")
        self.assertRegex(alice.run("verify", "proof").stdout, "^Local: only the node alice")
        self.assertFalse(alice.json("verify", "proof")["certificate"])
        alice.run("audit", "--round", "proof", expect=USAGE)

        alice.run("backup", "--out", "copy")
        self.assertEqual(len(marks_in(stored_in(alice.home / "copy"))), 2)

        # A check is an ordinary round, which needs a consent.
        for member in self.bob, self.hub:
            member.run("join")
        self.wait_linked()
        self.assertNotEqual(alice.run("check", first, expect=None).returncode, 0)
        self.assertEqual(self.read("/v1/rounds", "bob")["data"], [])
        check = alice.run("check", first, "-m", "decent", "--json", expect=None)
        checked = json.loads(check.stdout)
        self.assertEqual((checked["local"], checked["certificate"]), (False, True))

        # The node's budget counts local rounds.
        alice.run("down", "--dir", ".")
        self.assertEqual(alice.json("db", "check")["rounds"], 12)
        config = alice.home / "node.yaml"
        config.write_text(config.read_text() + "spending: {max_tokens_per_day: 9}\n")
        alice.run("join", "--wait", 0)
        calls = len(self.models.requests)
        self.assertNotEqual(chat(self.url)[0], 200)
        self.assertEqual(len(self.models.requests), calls)


class OneOperator(unittest.TestCase):
    def test_up_lists_its_nodes_also_in_an_existing_council(self):
        home = Home(self)
        home.up(*THREE)
        configs = sorted(home.council.glob("nodes/*/node.yaml"))
        written = [config.read_text() for config in configs]
        home.run("down")
        for config in configs:
            config.write_text(re.sub(r"  own:\n(    - .*\n)+", "", config.read_text()))
        self.assertNotIn("own:", configs[0].read_text())
        home.up()
        self.assertEqual([config.read_text() for config in configs], written)
        asked = home.json("ask", SECRET, "-m", "bob")
        self.assertEqual((asked["local"], asked["certificate"]), (False, True))


if __name__ == "__main__":
    unittest.main()
