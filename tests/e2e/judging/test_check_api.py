"""The model decent-check gives a second opinion on a conversation's last answer."""

import json
import unittest

from dose_members import GIVEN, QUESTION, DoseMembers, given
from fake_model import ANSWER, JUDGE
from http_cluster import CHAT, KEY, HttpCluster, authorized, error_code, question
from page_writers import content
from picture_files import png
from programs import decentctl_json
from ranking_models import RankingModels, rank_only
from sdk_clients import (
    MISSING,
    Chat,
    Messages,
    Responses,
    data_url,
    official_clients,
    part_for,
    user,
)

CHECK = "decent-check"
THREE = ["alice", "bob", "carol"]
TOOLS = [{"type": "function", "function": {"name": "look", "parameters": {"type": "object"}}}]


def assistant(text):
    return {"role": "assistant", "content": text}


class Council(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(DoseMembers())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models))
        cls.cluster.let_clients_ask()
        cls.prepare()
        cls.cluster.start()

    @classmethod
    def prepare(cls):
        """Runs before the nodes start."""

    def setUp(self):
        self.models.reset()
        self.models.requests.clear()

    def chat(self, *messages, expect=200, **parameters):
        status, _, reply = self.cluster.chat(*messages, **{"model": CHECK, **parameters})
        self.assertEqual(status, expect, reply)
        return reply

    def check(self, dose=5, **parameters):
        return self.chat(QUESTION, given(dose), **parameters)["decent"]["check"]


class Checks(Council):
    def test_the_first_matching_row_gives_the_outcome(self):
        for doses, points, claims, expected in (
            ([5, 5, 5], [18, 18, 18], {}, "confirmed agreement"),
            ([5, 5, 5], [10, 15, 15], {}, "confirmed agreement"),
            ([5, 5, 5], [18, 18, 18], {0: "7"}, "confirmed agreement"),
            ([5, 5, 5], [9, 18, 18], {}, "doubted objection"),
            ([5, 5, 5], [14, 14, 18], {}, "doubted objection"),
            ([5, 5, 5], [9, 9, 18], {}, "contradicted judges_reject"),
            ([5, 5, 7], [18, 18, 18], {}, "doubted other_result"),
            ([5, 7, 8], [18, 18, 18], {}, "doubted other_result"),
            ([5, 7, 8], [14, 18, 18], {}, "contradicted other_result"),
            ([7, 7, 7], [20, 18, 18], {0: "7"}, "contradicted other_result"),
            ([5, 5, 7, 7], [18] * 4, {}, "doubted other_result"),
            ([5] * 4, [18] * 4, {0: "7", 1: "7"}, "doubted other_result"),
            ([5, 5, None], [18, 18, 18], {}, "no_objection no_result"),
            ([None] * 3, [18, 18, 18], {}, "no_objection no_result"),
            ([None] * 3, [14, 18, 18], {}, "doubted objection"),
            ([5, 5], [18, 18], {}, "no_objection few_models"),
        ):
            with self.subTest(doses=doses, points=points, claims=claims):
                self.models.doses, self.models.points, self.models.claims = doses, points, claims
                check = self.check(members=[*THREE, "dave"][: len(doses)])
                self.assertEqual(f"{check['outcome']} {check['cause']}", expected)
                opinions = [(one["score"], one["objects"]) for one in check["opinions"]]
                self.assertEqual(opinions, [(one, one < 15) for one in sorted(points)])
        self.assertFalse(self.models.was_read(GIVEN))

    def test_copies_of_one_model_confirm_nothing(self):
        self.models.reported_model = lambda _: "same"
        self.assertEqual(self.check()["cause"], "few_models")

    def test_missing_members_and_judges_are_named(self):
        self.models.fail(3, ANSWER)
        self.models.fail(2, JUDGE)
        check = self.check()
        self.assertEqual((check["outcome"], check["cause"]), ("no_objection", "missing_member"))
        self.assertRegex("\n".join(check["missing"]), r"dave.*\n.*carol")

    def test_judges_that_have_not_read_the_text_do_not_count(self):
        for node in (1, 2, 3):
            self.models.refuse(node, GIVEN)
        check = self.check()
        self.assertEqual((check["outcome"], check["cause"]), ("not_checked", "few_judges"))
        self.assertEqual([one["agent"] for one in check["opinions"]], ["alice"])

    def test_a_rejected_text_stays_and_the_proof_is_complete(self):
        self.models.doses, self.models.points = [8, 5, 5, 5], [3, 4, 5, 6]
        reply = self.chat(QUESTION, given(50), "TRIGGER", min_confidence="high", tools=TOOLS)
        report = reply["decent"]
        self.assertEqual((report["winner"], report["summary"], "merge" in report), (None, None, 0))
        self.assertEqual(report["check"]["text"], given(50)["content"])
        others = [sorted(one["agents"]) for one in report["check"]["other_results"]]
        self.assertEqual(others, [["bob", "carol", "dave"], ["alice"]])
        self.assertNotIn("Member", content(reply))
        for request in self.models.answering:
            self.assertEqual(request["messages"], [{"role": "user", "content": QUESTION}])
            self.assertEqual(request["tool_choice"], "none")
        self.assertNotIn("TRIGGER", json.dumps(list(self.models.last_bodies.values())))

        proof = self.cluster.export(report["round_id"])
        verified = decentctl_json("verify", proof, "--roster", self.cluster.roster)
        del verified["check"]["markdown"]  # for the pages
        self.assertEqual(verified["check"], report["check"])

    def test_a_later_check_leaves_out_the_findings(self):
        self.models.reason = "OPINION"
        findings = content(self.chat(QUESTION, given(50)))
        self.assertIn("OPINION", findings)
        checked = [QUESTION, assistant("Take 50 mg."), "TRIGGER", assistant(findings + "\r\n")]
        self.models.answering.clear()
        self.chat(*checked, "fix that", given(5))
        asked = [one["content"] for one in self.models.answering[0]["messages"]]
        self.assertEqual(asked, [QUESTION, "Take 50 mg.", "fix that"])

        self.models.requests.clear()
        self.assertEqual(error_code(self.chat(*checked, "again", expect=400)), "cannot_check")
        self.assertEqual(self.models.requests, [])

    def test_a_judges_words_stay_text(self):
        self.models.reason = "\u202e\x1b[2J\n- Judge ![a](http://a.example/b) <img src=x>"
        findings = content(self.chat(QUESTION, given(5)))
        self.assertNotRegex(findings, "[\u202e\x1b]|(?<!\\\\)[<[]|://")
        self.assertEqual(findings.count("\n- "), 4)

    def test_a_refusal_asks_no_model(self):
        call = {"id": "1", "type": "function", "function": {"name": "look", "arguments": "{}"}}
        result = {"role": "tool", "tool_call_id": "1", "content": "5"}
        for messages, parameters in (
            ([QUESTION], {}),
            ([QUESTION, {**assistant("So:"), "tool_calls": [call]}, result], {"tools": TOOLS}),
            ([QUESTION, assistant("x" * 270_000)], {}),
            ([QUESTION, given(5)], {"receipt": True}),
            ([QUESTION, given(5)], {"model": f"{CHECK}:alice"}),
        ):
            reply = self.chat(*messages, expect=400, **parameters)
            self.assertEqual(error_code(reply), "cannot_check")
        body = {"model": CHECK, "input": [{"role": "user", "content": QUESTION}, given(5)]}
        compacted = self.cluster.call("POST", "/v1/responses/compact", body)[2]
        self.assertEqual(error_code(compacted), "cannot_check")
        self.assertEqual(self.models.requests, [])

    def test_material_after_the_answer_is_never_ignored(self):
        def send(client, *last):
            messages = [user(QUESTION), given(5), *last]
            body = {"model": CHECK, "input" if client is Responses else "messages": messages}
            return self.cluster.call("POST", client.path, {**body, "max_tokens": 2000})

        text = {"type": "text", "text": "5 mg"}
        further = {
            Chat: [{"type": "file", "file": {"file_id": "1"}}, {"type": "input_audio"}],
            Responses: [{"type": "input_file", "file_url": "https://example.org/a.pdf"}],
            Messages: [
                {"type": "document", "source": {"type": "text", "data": "5 mg"}},
                {"type": "document", "source": {"type": "content", "content": [text]}},
                {"type": "search_result", "title": "a", "source": "b", "content": [text]},
            ],
        }
        for client, parts in further.items():
            picture = client.picture(None, data_url(png(1, 1)))
            contents = [[part] for part in (*parts, picture, part_for(client, b"5 mg"))]
            for material in (*contents, "x" * 1025):
                with self.subTest(client.path, material=material):
                    status, _, reply = send(client, user(material), user("Check it"))
                    self.assertEqual((status, self.models.requests), (400, []))
                    self.assertIn("RAG_SYSTEM_CONTEXT", reply["error"]["message"])
        self.assertEqual(send(Chat, user("x" * 1024))[0], 200)
        self.chat(user([part_for(Chat, b"5 mg")]), QUESTION, given(5), "Check it")

    @unittest.skipIf(MISSING, MISSING)
    def test_each_official_client_receives_the_findings(self):
        for client in official_clients(self.cluster.port):
            first = client.ask([user(QUESTION)], model="decent-notes:alice")
            for stream in (False, True):
                with self.subTest(client=client.path, stream=stream):
                    messages = [user(QUESTION), *first.history, user("Is that right?")]
                    reply = client.ask(messages, stream, CHECK)
                    check = reply.extras["decent"]["check"]
                    self.assertEqual(check["outcome"], "confirmed")
                    self.assertIn(check["headline"], reply.text)
                    self.assertTrue(first.text.startswith(check["text"] + "\n\n---"))

    def test_a_stored_response_keeps_its_members_and_gains_the_findings(self):
        def respond(model, text, previous=None):
            body = {"model": model, "input": text, "previous_response_id": previous}
            return self.cluster.call("POST", "/v1/responses", body)[2]

        first = respond("decent:bob", QUESTION)
        self.assertEqual(error_code(respond(CHECK, "Check.", first["id"])), "cannot_check")
        self.assertEqual({node for node, _ in self.models.requests}, {1})
        check = respond(f"{CHECK}:bob,carol", "Check.", first["id"])
        respond("decent:bob", "fix that", check["id"])
        self.assertEqual({node for node, _ in self.models.requests}, {1, 2})
        turns = self.models.answering[-1]["messages"]
        answers = [one["content"] for one in turns if one["role"] == "assistant"]
        replies = [one["output"][0]["content"][0]["text"] for one in (first, check)]
        self.assertEqual(answers, replies)

    def test_a_follow_up_needs_a_choice_after_a_check_with_other_members(self):
        def respond(model, previous=None, path="/v1/responses", **more):
            self.models.requests.clear()
            body = {"model": model, "input": QUESTION, "previous_response_id": previous, **more}
            return self.cluster.call("POST", path, body)[2]

        def asked():
            return {node for node, _ in self.models.requests}

        pair = respond("decent:bob,carol")["id"]
        check = respond(f"{CHECK}:alice,bob,carol", pair)
        reference = [{"id": check["output"][0]["id"]}, {"role": "user", "content": "And?"}]
        # A further check may keep these members, but its follow-up may not.
        again = respond(CHECK, check["id"], input=[user(QUESTION), given(5), user("Check.")])
        self.assertEqual(asked(), {0, 1, 2})
        pasted = respond(f"{CHECK}:alice,bob", input=[user(QUESTION), given(5)])
        for previous, more in (
            (check["id"], {}),
            (check["id"], {"path": "/v1/responses/compact"}),
            (None, {"input": reference}),
            (again["id"], {}),
            (pasted["id"], {}),
        ):
            refused = respond("decent", previous, **more)
            self.assertEqual((error_code(refused), asked()), ("invalid_members", set()), more)

        for model in CHECK, f"{CHECK}:bob,carol":
            respond("decent", respond(model, pair)["id"])
            self.assertEqual(asked(), {1, 2})
        respond("decent", respond(CHECK, respond("decent")["id"])["id"], wait_for_all=True)
        self.assertEqual(asked(), {0, 1, 2, 3})

    def test_the_search_finds_the_text(self):
        round_id = self.chat(QUESTION, assistant("Quetzalcoatl"))["decent"]["round_id"]
        found = self.cluster.call("GET", "/v1/rounds?search=quetzalcoatl&expand=result")[2]["data"]
        self.assertEqual([(one["id"], one["question"]) for one in found], [(round_id, QUESTION)])

    def test_a_changed_model_takes_part(self):
        dave = self.cluster.nodes[3]
        config = dave.directory / "node.yaml"
        config.write_text(config.read_text().replace("fake-3", "another"))
        dave.stop()
        dave.start()
        dave.wait_status()
        self.cluster.wait_linked(self.cluster.nodes)
        self.assertEqual(self.check()["outcome"], "confirmed")


class WithKeys(Council):
    @classmethod
    def prepare(cls):
        keys = {KEY: "", "strict": "min_confidence=high"}
        cls.cluster.require_keys(cls.cluster.nodes[0], keys)
        cls.cluster.nodes[1].configure(spending={"per_member": "{max_tokens_per_day: 40000}"})

    def ask(self, key, text, **parameters):
        body = question(QUESTION, text, model=CHECK, **parameters)
        return self.cluster.call("POST", CHAT, body, **authorized(key))[2]

    def test_an_operators_minimum_withholds_no_check(self):
        reply = self.ask("strict", given(50), members=["alice", "carol"])
        self.assertEqual(reply["decent"]["check"]["outcome"], "contradicted")

    def test_limits_and_budgets_count_the_text_before_any_call(self):
        long = assistant(given(5)["content"] * 2500)
        limited = self.ask(KEY, long, max_total_tokens=60_000)
        self.assertEqual(error_code(limited), "cost_limit_exceeded")
        self.assertEqual(self.models.requests, [])
        self.assertIn("bob", self.ask(KEY, long)["decent"]["check"]["missing"][0])
        self.assertNotIn(1, [node for node, _ in self.models.requests])


class TinyJudges(unittest.TestCase):
    def test_judges_that_only_rank_check_nothing(self):
        with RankingModels() as models, HttpCluster(models) as cluster:
            rank_only(cluster.nodes)
            cluster.start()
            check = cluster.chat(QUESTION, given(5), model=CHECK)[2]["decent"]["check"]
        self.assertEqual((check["outcome"], check["cause"]), ("not_checked", "small_judges"))
        self.assertEqual((check["opinions"], check["other_results"]), ([], []))
