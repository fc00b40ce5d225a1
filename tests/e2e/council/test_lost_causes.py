"""No client waits for a result that cannot come, or behind work that matters less."""

import json
import time
import unittest

import test_cancel
from exit_statuses import REFUSED, UNREACHABLE
from fake_model import ANSWER, JUDGE
from http_cluster import CHAT, authorized, error_code, question
from programs import concurrently, decentctl, wait_until

WAIT_FOR_QUORUM_SECONDS = 6


class MissingNodes(test_cancel.Council):
    how = (("n", 4),)

    def test_no_quorum_costs_nothing_unless_the_client_does_not_wait(self):
        for node in self.cluster.nodes[2:]:
            node.kill()
        self.cluster.wait_reachable(2, self.cluster.nodes[:1])
        batch = self.piped(*self.batch(4))
        (status, _, reply), _ = concurrently(
            self.cluster.chat,
            lambda: decentctl("ask", "Why?", *self.cluster.at(), expect=REFUSED),
        )
        self.assertEqual(batch.wait(), UNREACHABLE)
        self.assertEqual((status, error_code(reply), self.models.calls), (503, "no_quorum", []))
        self.assertIn("carol, dave", reply["error"]["message"])
        detached = self.cluster.begin()["id"]
        latest = time.monotonic() + WAIT_FOR_QUORUM_SECONDS
        waiting = self.cluster.open_unread("POST", CHAT, question())
        self.cluster.start(self.cluster.nodes[2:])
        with waiting.getresponse() as returned:
            # On a busy machine, the nodes can return too late.
            self.assertIn(returned.status, (200,) if time.monotonic() < latest else (200, 503))
        self.assertEqual(self.outcome(detached), "decided")

    def test_ctrl_c_cancels_rows_beside_a_frozen_node(self):
        self.stall(ANSWER)
        alice, *_, dave = self.cluster.nodes
        nodes = "--node", alice.http, "--node", dave.http
        terminal = self.terminal(*self.batch(4), "--members", "alice", *nodes)
        self.wait_running(4)
        self.models.wait_open(1)
        dave.pause()
        self.addCleanup(dave.resume)
        terminal.type(test_cancel.CTRL_C)
        wait_until(
            lambda: sum(one["cancelled"] for one in self.cluster.rounds(alice)[:4]) == 3,
            "the rows without a call are cancelled",
        )
        dave.resume()
        terminal.type(test_cancel.CTRL_C)
        self.wait_running(0)

    def test_a_stopped_node_and_a_wrong_key_are_reported(self):
        self.cluster.nodes[3].kill()
        for kind in ANSWER, JUDGE:
            self.models.fail(2, kind, "wrong key", status=401)
        (status, _, reply), asked = concurrently(
            self.cluster.chat,
            lambda: decentctl("ask", "Why?", *self.cluster.at(), expect=test_cancel.FAILED),
        )
        self.assertEqual((status, error_code(reply)), (502, "too_few_sheets"))
        for message in reply["error"]["message"], asked.stderr:
            self.assertRegex(message, "carol.*wrong key.*dave")
        self.cluster.start(self.cluster.nodes[3:])
        self.assertEqual(self.outcome(reply["error"]["round_id"]), "decided")
        self.wait_running(0)

    def test_a_blocked_round_is_shared_by_its_repetitions_and_counts_for_its_key(self):
        self.cluster.nodes[3].kill()
        self.models.fail(2, JUDGE, "wrong key", status=401)
        headers = {**authorized("one round"), "Idempotency-Key": "once"}
        errors = [self.bob.call("POST", CHAT, question(), **headers)[2]["error"] for _ in range(3)]
        (round_id,) = {error["round_id"] for error in errors}
        self.assertEqual(errors[0]["decent"]["status"], "too_few_sheets")
        self.assertEqual(len(errors[0]["decent"]["unscored_answers"]), 3)
        self.assertEqual(self.bob.call("POST", CHAT, question(), **authorized("one round"))[0], 429)
        self.cluster.start(self.cluster.nodes[3:])
        self.cluster.wait_decided(round_id)
        reply = self.bob.call("POST", CHAT, question(), **headers)[2]
        self.assertEqual(reply["decent"]["round_id"], round_id)
        self.assertEqual(len(self.models.asked("17")), 1)

    def test_cancelled_rounds_free_their_places_without_a_quorum(self):
        for node in self.cluster.nodes[2:]:
            node.kill()
        for _ in range(3):
            status, _, reply = self.bob.call(
                "POST", "/v1/rounds", question(), **authorized("one round")
            )
            self.assertEqual(status, 202)
            self.bob.call("POST", f"/v1/rounds/{reply['id']}/cancel", **authorized("one round"))
        self.cluster.start(self.cluster.nodes[2:])
        self.wait_running(0)

    def test_a_restarted_node_hears_of_a_cancellation_before_it_calls(self):
        dave = self.cluster.nodes[3]
        for stopped in [dave], self.cluster.nodes[2:]:  # the round ends without them, or stays open
            self.stall(ANSWER)
            round_id = self.cluster.begin()["id"]
            self.models.wait_open(4)
            self.wait_running(1)
            for node in stopped:
                node.kill()
            self.cluster.call("POST", f"/v1/rounds/{round_id}/cancel")
            self.models.wait_open(0)
            self.cluster.start(stopped)
            self.check_cancelled(round_id, calls=4, closed=4)

    def test_a_question_waits_for_a_chosen_member_that_returns(self):
        dave = self.cluster.nodes[3]
        for node in dave, self.cluster.nodes[0]:
            node.kill()
        self.cluster.wait_reachable(2, self.cluster.nodes[1:3])  # or they would report dave
        self.cluster.nodes[0].start()  # it has never heard dave
        self.cluster.wait_reachable(3, self.cluster.nodes[:1])
        latest = time.monotonic() + WAIT_FOR_QUORUM_SECONDS
        waiting = self.cluster.open_unread("POST", CHAT, question(members=["dave"]))
        asking = self.piped("ask", "Why?", "--members=dave")
        detached = self.cluster.begin(members=["dave"])["id"]
        self.cluster.start([dave])
        with waiting.getresponse() as returned:
            statuses = returned.status, asking.wait()
        # On a busy machine, the node can return too late.
        self.assertTrue(statuses == (200, 0) or time.monotonic() > latest, statuses)
        self.assertEqual(self.outcome(detached), "decided")


class ExpiredRound(test_cancel.Council):
    how = (("n", 4),)

    def test_its_cancellation_promises_no_end(self):
        alice, *others = self.cluster.nodes
        for node in others:
            node.pause()  # the links stay, so alice cannot know who has the question
            self.addCleanup(node.kill)
        at = self.cluster.at(alice)
        round_id = decentctl("ask", "--detach", "Why?", "--timeout=3s", *at).stdout.strip()
        wait_until(lambda: self.round(round_id)["expired"], "the question expires")
        self.assertIn("expired", decentctl("rounds", "cancel", round_id, *at).stdout)
        self.assertEqual(self.round(round_id)["status"], "running")


class BusyModels(test_cancel.Council):
    def test_a_failing_provider_is_left_out_unless_each_member_counts(self):
        self.models.fail(2, ANSWER, "overloaded", status=503)
        self.models.stall_if(lambda call: call.node == 2)
        round_id, carol = self.cluster.begin("Why?")["id"], self.cluster.nodes[2]
        self.models.wait_open(1)
        wait_until(
            lambda: (self.cluster.round(round_id, carol) or {}).get("answers") == 2, "two answers"
        )
        self.check_continues(round_id)
        self.assertIn("overloaded", self.round(round_id)["decent"]["causes"][0]["text"])
        self.assertEqual(len(self.models.asked("Why", node=2)), 2)
        for option in ["--wait-for-all"], ["--min-confidence", "high"]:
            self.models.reset()
            for node in range(3):
                self.models.answer_with(node, "The answer of model 0.")
            self.models.fail(2, ANSWER, "overloaded", status=503)
            self.cluster.nodes[2].kill()  # forgets the provider's failures
            self.cluster.start(self.cluster.nodes[2:])
            asking = self.cluster.ask_in_background("Why?", options=option)
            wait_until(lambda: len(self.models.asked("Why", node=2)) >= 3, "a third attempt")
            self.models.recover()
            asking.result()

    def test_an_early_failure_has_the_fields_of_a_failed_round(self):
        self.models.stall_if(lambda call: call.node == 2)
        for node in 0, 1:
            self.models.fail(node, ANSWER, "wrong key", status=401)
        status, _, reply = self.cluster.call("POST", CHAT, question(), Idempotency_Key="early")
        early = reply["error"]["decent"]
        self.assertEqual((status, early["certificate"], early["signed_by"]), (502, False, []))
        states = [agent["answer"]["status"] for agent in early["agents"]]
        self.assertEqual(states, ["abstained", "abstained", "missing"])
        self.models.reset()
        self.assertEqual(self.outcome(early["round_id"]), early["status"])
        self.assertEqual(early.keys(), self.round(early["round_id"])["decent"].keys())
        # The round has failed, so the same request begins a new one.
        self.assertEqual(
            self.cluster.call("POST", CHAT, question(), Idempotency_Key="early")[0], 200
        )

    def test_a_script_gets_the_proof_of_a_known_failure(self):
        self.models.seconds = lambda call: 8 * (call.node == 2)  # beyond the report of an obstacle
        for node in 0, 1:
            self.models.fail(node, ANSWER, "wrong key", status=401)
        asking = self.piped("ask", "--json", "--save", "proof", "Why?")
        self.assertIsNone(json.load(asking.stdout)["answer"])
        self.assertEqual(asking.wait(), test_cancel.FAILED)
        self.assertTrue((self.folder / "proof").exists())

    def test_a_question_overtakes_the_rows_of_a_table(self):
        self.stall(ANSWER)
        batch = self.piped(*self.batch(4))
        self.wait_running(4)
        time.sleep(2)  # otherwise, all rounds count as equally old
        self.cluster.begin("Urgent?")
        self.wait_running(5)
        self.models.stall_if(lambda call: False)
        self.assertEqual(batch.wait(), 0)
        for node in range(3):
            self.assertEqual(self.models.asked("Row|Urgent", node)[:2], ["Row", "Urgent"])
        self.wait_running(0)

    def test_a_silent_call_gives_way_and_is_paid_once(self):
        self.cluster.chat()  # the usual time
        self.stall(ANSWER)
        abandoned = self.cluster.begin("Abandoned?")["id"]
        self.models.wait_open(3)
        lost = list(self.models.open)
        self.models.stall_if(lambda call: call in lost)
        self.assertEqual(self.cluster.chat("Next?")[0], 200)
        self.check_continues(abandoned)
        self.assertEqual(self.models.asked(r"\w+\?"), ["Abandoned?", "Next?"])
        self.assertEqual([call for call in lost if call in self.models.closed], [])

    def test_one_member_does_not_judge_itself(self):
        self.assertEqual(self.terminal("ask", "--members", "bob", "Why?").finish().status, 0)
        for earlier in {}, {"judge_lone_member": False}, {"judge_lone_member": True}:
            self.assertEqual(self.cluster.chat(members=["bob"], **earlier)[0], 200)
        self.cluster.ask("Why?", options=["--members", "bob"])
        self.assertEqual([call.kind for call in self.models.calls], [ANSWER] * 5)
        for words in (
            ("ask", "Why?", "--model=decent-auto"),
            ("ask", "Why?", "--judges-optional"),
            (*self.batch(1), "--labels=yes,no"),
        ):
            self.models.reset()
            self.models.answer_with(1, "yes")
            self.piped(*words, "--members=bob").communicate()
            self.assertEqual([call.kind for call in self.models.calls], [ANSWER], words)


if __name__ == "__main__":
    unittest.main()
