"""A stored text reaches further members only with a consent for exactly this text."""

import json
import resource
import shlex
import subprocess
import types
import unittest

from exit_statuses import ERROR, NOT_FOUND, OK, USAGE
from http_client import get
from terminal import Terminal
from up_home import Home

GPT, LLAMA, ALL = {0}, {1}, {0, 1}
MORE = {"role": "user", "content": "Go on."}


class Council:
    def begin(self, owner, *names):
        self.home = Home(owner)
        self.models = self.home.servers[0]
        self.url = self.home.up(*map(self.model, names), "--no-test")["base_url"]

    def model(self, name):
        return f"{name}@{self.models.url_of(['gpt', 'llama', 'qwen'].index(name))}"

    def asked(self):
        """The members that were called since the last look."""
        members = {node for node, _ in self.models.requests}
        self.models.requests.clear()
        return members

    def reaches(self, *words, expect=OK):
        self.asked()
        self.error = self.home.run(*words, expect=expect).stderr
        return self.asked()

    def respond(self, *items, path="responses", model="decent"):
        self.asked()
        body = {"model": model, "input": list(items)}
        status, _, reply = get(f"{self.url}/{path}", None, body)
        return status, json.loads(reply), self.asked()


class TwoMembers(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        owner = types.SimpleNamespace(
            addCleanup=cls.addClassCleanup, enterContext=cls.enterClassContext
        )
        cls.council = Council()
        cls.council.begin(owner, "gpt", "llama")
        cls.home, cls.models = cls.council.home, cls.council.models
        cls.reaches = cls.council.reaches

    def person(self, *words, reply):
        self.council.asked()
        command = [self.home.decentctl, *words]
        with Terminal(command, self.home.variables, self.home.path) as terminal:
            terminal.reply("[y/N]", reply + "\n")
            return terminal.finish().status, self.council.asked()

    def test_a_choice_is_no_consent(self):
        for words in ["ask", "-c", "Why?"], ["check"]:
            self.home.run("ask", "-m", "gpt", "Private?")
            self.assertEqual(self.reaches(*words, "-m", "decent", expect=ERROR), set())
            self.assertIn("--id-file", self.council.error)
        self.assertEqual(self.person("ask", "-c", "-m", "llama", "Why?", reply="n"), (ERROR, set()))
        self.assertEqual(self.person("ask", "-c", "-m", "llama", "Why?", reply="y"), (OK, LLAMA))

    def test_a_follow_up_never_falls_back_to_an_earlier_conversation(self):
        named = self.home.json("ask", "Named?")["round_id"]
        for words in (
            ["ask", "Private?", "-m", "gpt", "--no-history"],
            ["ask", "Private?", "-m", "gpt", "--file", "missing"],
            ["ask", "Private?", "--max-total-tokens", "1"],
            ["ask", "Private?", "--continue-from", named, "--no-history"],
            ["review", "--file", "missing"],
            ["check", "Private?", "--answer-file", "missing"],
        ):
            with self.subTest(words):
                self.home.run("ask", "Public?", "--wait-for-all")
                self.home.run(*words, expect=None)
                for follow_up in ["check"], ["ask", "-c", "More?"]:
                    self.assertEqual(self.reaches(*follow_up, expect=NOT_FOUND), set())

    def test_other_commands_change_no_conversation(self):
        self.home.run("ask", "-m", "gpt", "Private?")
        for words in (
            ["judge", "Public?", "--answer", "Yes.", "--wait-for-all"],
            ["check", "--estimate"],
            ["ask", "Public?", "--estimate"],
            ["ask", "Public?", "--top-p", "many"],
            ["ask", "Public?", "-m", "nobody"],
            ["ask", "-c", "-m", "gpt", "--file", "missing"],
            ["ask", "-c", "-m", "gpt", "Public?", "--no-history"],
            ["ask", "--help"],
            ["ask"],
        ):
            self.home.run(*words, expect=None)
        self.assertEqual(self.reaches("ask", "-c", "-m", "gpt", "More?"), GPT)
        asked = [one["content"] for one in self.models.last_question["messages"][::2]]
        self.assertEqual(asked, ["Private?", "More?"])

    def test_a_question_on_a_full_disk_is_not_overlooked(self):
        self.home.run("ask", "Public?", "--wait-for-all")
        private = self.home.decentctl, "ask", "-m", "gpt", "Private?"
        subprocess.run(
            ["sh", "-c", 'trap "" XFSZ; exec "$@"', "sh", *private],
            env=self.home.variables,
            preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (0, 0)),
            capture_output=True,
            check=True,
        )
        for words in ["check"], ["ask", "-c", "Why?"]:
            self.assertEqual(self.reaches(*words, expect=NOT_FOUND), set())

    def test_each_failed_command_leaves_no_earlier_id(self):
        file, earlier = self.home.path / "id", "ab" * 32 + "\n"
        for words, stays in (
            (["ask", "Why?", "--max-tokens", "many"], False),
            (["ask", "Why?", "-m", ""], False),
            (["check", "--fail-on", "never"], False),
            (["check", "abababab", "--fail-on", "never"], True),
            (["judge", "Why?"], False),
            (["aks", "Why?"], False),
            (["ask", "Why?", "--max-tokens", "many", "--estimate"], True),
            (["ask", "Why?", "--max-tokens", "many", "--continue-from=abababab"], True),
            (["ask", "--max-tokens", "many", "--merge-from", "abababab"], True),
            (["ask", "--max-tokens", "many", "--file", "id"], True),
        ):
            with self.subTest(words):
                file.write_text(earlier)
                self.home.run(*words, "--id-file", "id", expect=USAGE)
                self.assertEqual(file.read_text(), earlier if stays else "")

    def test_all_references_limit_a_response(self):
        def reference(model):
            reply = self.council.respond(MORE, model=model)[1]
            return {"type": "item_reference", "id": reply["output"][0]["id"]}

        gpt, llama, public = map(reference, ("decent-solo:gpt", "decent-solo:llama", "decent"))
        self.assertEqual(self.council.respond(gpt, MORE, public, MORE)[2], GPT)
        status, reply, asked = self.council.respond(gpt, MORE, llama, MORE)
        self.assertEqual((status, reply["error"]["param"], asked), (400, "members", set()))
        chosen = self.council.respond(gpt, MORE, llama, MORE, model="decent:llama")
        self.assertEqual(chosen[2], LLAMA)


class TwoCouncils(unittest.TestCase):
    def test_a_follow_up_of_another_council_is_refused_with_the_command(self):
        home, other = Home(self), ("--dir", "other")
        home.run("up", "scripted", "scripted", *other, "--port-base", home.base + 20)
        self.addCleanup(home.run, "down", *other)
        home.up("scripted", "--make-default")
        home.run("ask", "Public?")
        home.run("ask", "Private?", *other)
        for words in ["ask", "-c", "Why?"], ["check"]:
            error = home.run(*words, "--json", expect=ERROR).stderr
            advised = shlex.split(error.rpartition("run: decentctl ")[2])
            report = json.loads(home.run(*advised).stdout)
            self.assertEqual(report["messages"][0]["content"], "Private?")
        named = home.json("ask", "-c", "Why?", "--dir", home.council)
        self.assertEqual(named["messages"][0]["content"], "Public?")


class OldKeys(unittest.TestCase):
    def test_a_new_council_rejects_the_limited_key_of_a_purged_one(self):
        council = Council()
        council.begin(self, "gpt", "llama")
        key = council.home.json("access", "add", "agent", "--members", "gpt")["key"]
        council.home.run("down", "--purge", "--yes")
        url = council.home.up(*map(council.model, ("gpt", "llama")), "--no-test")["base_url"]
        body = {"model": "decent", "messages": [MORE], "wait_for_all": True}
        for sent, status, reached in (key, 401, set()), ("sk-placeholder", 200, ALL):
            reply = get(f"{url}/chat/completions", sent, body)
            self.assertEqual((reply[0], council.asked()), (status, reached))


class Summaries(unittest.TestCase):
    def test_a_summary_stays_with_its_receivers(self):
        council = Council()
        council.begin(self, "gpt")
        summary = council.respond(MORE, path="responses/compact")[1]["output"][-1]
        council.home.up("--add", council.model("llama"), "--no-test")
        later = council.respond(MORE, path="responses/compact")[1]["output"][-1]
        council.home.up("--add", council.model("qwen"), "--no-test")

        def as_of_release_0_10(item):
            text = item["encrypted_content"].partition("\n")[2]
            return item | {"encrypted_content": f"decentd-summary:{text}"}

        for item, receivers in (
            (summary, GPT),
            (summary | {"id": None}, GPT),
            (later, ALL),
            (as_of_release_0_10(later), ALL),
            (as_of_release_0_10(later) | {"id": None}, GPT),  # the members at the upgrade
        ):
            self.assertEqual(council.respond(item, MORE)[::2], (200, receivers), item)
        damaged = summary | {"encrypted_content": "decentd-summary-of:{}\nText."}
        self.assertEqual(council.respond(damaged, MORE)[::2], (400, set()))
        self.assertEqual(council.respond(summary, MORE, model="decent:qwen")[2], {2})


if __name__ == "__main__":
    unittest.main()
