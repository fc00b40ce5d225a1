"""The conversations, marks, responses and summaries since 023533c3 open whole, and keep their
receivers. The releases' programs are not needed."""

import json
import re
import unittest

import stored_conversations
import stored_home
import stored_roles
import stored_team
from exit_statuses import ERROR
from fake_model import ANSWER, JUDGE, FakeModel
from http_client import get
from programs import wait_until
from releases import WITH_ALLOWANCES, WITH_LIMITED_KEYS, WITH_ROLES, WITH_VETO, StoredSettings
from stored_checks import state
from stored_conversations import FIRST, LATER, PRIVATE, PUBLIC, SECRET, respond
from up_home import Home

NEW = "And then?"
EVERYBODY = {0, 1, 2}


class Conversations(unittest.TestCase):
    """Each case has conversations of its own, so all share the council."""

    release = WITH_ROLES

    @classmethod
    def setUpClass(cls):
        cleanups = unittest.TestCase()
        cls.addClassCleanup(cleanups.doCleanups)
        cls.home = stored_conversations.restore(cleanups, cls.release)
        cls.stored = json.loads((cls.home.path / "clients.json").read_text())
        cls.url = cls.home.json("up", "--no-test")["nodes"][0]["url"]

    def setUp(self):
        self.forget_calls()

    def forget_calls(self):
        for server in self.home.servers:
            server.requests.clear()

    def check_calls(self, models, *texts):
        """Only these models were called since the last check, and each has read these texts."""
        servers = self.home.servers
        self.assertEqual({model for server in servers for model, _ in server.requests}, models)
        for model in models:
            read = json.dumps(servers[model].last_question)
            known = SECRET, LATER, PUBLIC, NEW
            self.assertEqual({text for text in known if text in read}, set(texts))
        self.forget_calls()

    def run_in(self, conversation, *words):
        own = state(self.home, conversation)
        return self.home.confirm(*words, "--wait-for-all", **own).stderr

    def follow(self, conversation, *options):
        """A private conversation needs its -m, which the refusal names."""
        words, own = ("ask", "-c", NEW, *options), state(self.home, conversation)
        done = self.home.run(*words, "--wait-for-all", expect=None, **own)
        if done.returncode == ERROR:
            self.check_calls(set())
            done = self.home.run(*words, *re.search(r"-m \S+(?= ')", done.stderr)[0].split(), **own)
        return done.stderr

    def test_a_conversation_stays_with_the_only_model_of_its_time(self):
        self.follow("early")
        self.check_calls({FIRST}, SECRET, NEW)

    def test_a_stopped_question_stays_with_its_text_until_it_is_removed(self):
        self.follow("stopped", "--no-history")
        self.assertIn("An unfinished", json.dumps(self.home.servers[PRIVATE].last_question))
        self.check_calls({PRIVATE}, SECRET, LATER, NEW)
        self.home.run("ask", "--forget", **state(self.home, "stopped"))
        self.follow("stopped")
        self.check_calls({PRIVATE}, SECRET, NEW)

    def test_the_answer_before_a_question_without_an_answer_opens(self):
        for conversation in "unsent", "failed for all":
            self.follow(conversation)
            self.check_calls({PRIVATE}, SECRET, NEW)
        self.assertIn(PUBLIC, self.follow("failed for one"))
        self.check_calls(EVERYBODY, PUBLIC, NEW)

    def test_the_answer_of_a_closed_terminal_opens(self):
        self.follow("terminal")
        self.check_calls({PRIVATE}, SECRET, NEW)

    def test_a_detached_question_gets_its_answer(self):
        self.follow("detached")
        self.check_calls({PRIVATE}, SECRET, NEW)

    def test_a_consent_covers_no_follow_up(self):
        self.assertIn("also to", self.run_in("consent", "check"), "it was given in another session")
        self.check_calls(EVERYBODY, SECRET, LATER)
        self.follow("consent")
        self.check_calls({PRIVATE}, SECRET, LATER, NEW)

    def send(self, *items, expect=200, **fields):
        body = {"model": "decent", "input": [*items, {"role": "user", "content": NEW}], **fields}
        status, reply = respond(self.url, body)
        self.assertEqual(status, expect, reply)

    def test_responses_open_whole_and_keep_their_members(self):
        for name, models, text in (
            ("early response", {FIRST}, SECRET),
            ("solo", {PRIVATE}, SECRET),
            ("public response", EVERYBODY, PUBLIC),
        ):
            with self.subTest(name):
                old = self.stored[name]
                new = json.loads(get(f"{self.url}/v1/responses/{old['id']}")[2])
                self.assertEqual(new["output"], old["output"])
                self.send(previous_response_id=old["id"])
                self.check_calls(models, text, NEW)
                self.send({"role": "user", "content": text}, {"id": old["output"][0]["id"]})
                self.check_calls(models, text, NEW)

    def test_the_members_of_a_check_receive_no_follow_up(self):
        self.send(previous_response_id=self.stored["check"]["id"], expect=400)
        self.check_calls(set())

    def test_summaries_keep_their_members(self):
        for name, models in (
            ("private summary", {PRIVATE}),
            ("public summary", EVERYBODY),
            ("early summary", {FIRST}),  # in 023533c3, only its round names them
        ):
            with self.subTest(name):
                self.check_summary(self.stored[name], models)

    def check_summary(self, items, models):
        self.send(*items)
        summary = items[-1]["encrypted_content"].rpartition("The answer")[2]
        for model in models:
            self.assertIn(summary, json.dumps(self.home.servers[model].last_question))
        self.check_calls(models, PUBLIC, NEW)


class WithRecords(Conversations):
    release = WITH_LIMITED_KEYS

    def test_a_person_widens_the_conversation_of_a_script(self):
        for conversation in "known", "failed follow-up":
            with self.subTest(conversation):
                self.run_in(conversation, "ask", "-c", NEW, "-m", "decent")
                self.check_calls(EVERYBODY, SECRET, NEW)

    def test_the_answer_before_a_question_without_history_opens(self):
        self.assertIn(PUBLIC, self.follow("not stored"))
        self.check_calls(EVERYBODY, PUBLIC, NEW)

    def test_summaries_keep_their_members_without_their_rounds(self):
        for name, models in ("private summary", {PRIVATE}), ("early summary", {FIRST}):
            with self.subTest(name):
                *items, summary = self.stored[name]
                self.check_summary([*items, summary | {"id": None}], models)


class WithAllowances(WithRecords):
    release = WITH_ALLOWANCES


class WithVeto(WithRecords):
    release = WITH_VETO

    def test_a_script_continues_each_conversation_by_its_id(self):
        for name, models, texts in (
            ("private", {PRIVATE}, (SECRET, LATER)),
            ("public", EVERYBODY, (PUBLIC,)),
        ):
            with self.subTest(name):
                answer = (self.home.path / f"{name}.id").read_text().strip()
                follow_up = "ask", NEW, "--continue-from", answer, "--wait-for-all"
                self.home.run(*follow_up, **state(self.home, "by id"))
                self.check_calls(models, *texts, NEW)


class LaterModel(unittest.TestCase):
    def test_a_summary_without_its_round_stays_with_the_members_at_the_upgrade(self):
        self.check(WITH_ROLES)

    def test_a_summary_of_89f4e6fe_stays_with_its_members(self):
        self.check(WITH_LIMITED_KEYS)

    def check(self, release):
        home = stored_conversations.restore(self, release)
        *_, summary = json.loads((home.path / "clients.json").read_text())["public summary"]
        del summary["id"]
        home.run("up", "--no-test")
        url = home.up("--add", f"later@{home.servers[0].url_of(7)}", "--no-test")["nodes"][0]["url"]
        body = {"model": "decent", "input": [summary, {"role": "user", "content": NEW}]}
        status, reply = respond(url, body)
        self.assertEqual(status, 200, reply)
        self.assertEqual({model for one in home.servers for model, _ in one.requests}, EVERYBODY)


class Roles(unittest.TestCase):
    release = WITH_ROLES

    def setUp(self):
        self.home = home = Home(self)
        stored_home.extract(stored_roles.archive_of(self.release), home, stored_team.MODELS)
        self.stored = json.loads((home.path / "roles.json").read_text())

    def test_a_council_keeps_its_roles_its_rule_and_a_partial_cost(self):
        home, old = self.home, self.stored["ask"]
        settings = stored_home.settings_without_own_nodes(home)
        home.run("up", "--no-test")
        self.assertEqual(stored_home.settings_without_own_nodes(home), settings)
        shown = home.json("rounds", "show", old["round_id"])
        for name in "answer", "rule", "cost_usd", "cost_known":
            self.assertEqual(shown[name], old[name], name)
        self.assertEqual(stored_roles.usage(home), self.stored["usage"])
        asked = json.loads(home.confirm("ask", "-c", NEW, "--wait-for-all", "--json").stdout)
        self.assertEqual((asked["rule"], asked["roster_epoch"]), ("geometric_median", 1))
        calls = [server.requests for server in home.servers]
        self.assertEqual(calls, [[(0, ANSWER)], [(1, ANSWER)], [(2, JUDGE)]])
        self.assertIn(stored_roles.QUESTION, json.dumps(home.servers[0].last_question))

    def test_a_node_of_compose_still_accepts_only_the_council_s_key(self):
        volume = self.home.path / stored_roles.VOLUME
        shown = self.home.json("config", "show", "--dir", volume)
        self.assertEqual(shown["http.api_keys"]["value"], str(volume / "council.keys"))
        with FakeModel() as models, StoredSettings(self.release, models, n=1) as council:
            (node,) = council.nodes
            node.configure(http={"api_keys": json.dumps(str(volume / "council.keys"))})
            node.start()
            url = f"http://{node.http}/v1/models"
            wait_until(lambda: node.get("/healthz")[0], "the node listens")
            found = [get(url, key)[0] for key in (stored_roles.COUNCIL_API_KEY, "another", None)]
            self.assertEqual(found, [200, 401, 401])


class RolesWithLimitedKeys(Roles):
    release = WITH_LIMITED_KEYS


class RolesWithAllowances(Roles):
    release = WITH_ALLOWANCES


class RolesWithVeto(Roles):
    release = WITH_VETO


if __name__ == "__main__":
    unittest.main()
