"""Each way to cancel a question, and each way to leave without cancelling it."""

import json
import pathlib
import random
import re
import signal
import subprocess
import time
import unittest

from counted_models import CountedModels, set_concurrency
from exit_statuses import ERROR, FAILED, TIMED_OUT, USAGE
from fake_agents import PLANS, install_agents
from fake_model import ANSWER, JUDGE, verdict
from hook_events import event
from http_cluster import CHAT, KEY, HttpClient, HttpCluster, authorized, error_code, question
from programs import PATIENCE_SECONDS, decentctl, decentctl_json, environment, program, wait_until
from terminal import Terminal
from up_home import THREE, Home

CTRL_C = "\x03"


class Council(unittest.TestCase):
    """Each model serves one call at a time. Only bob requires API keys."""

    how = (("n", 3), ("majority", True))

    @classmethod
    def setUpClass(cls):
        cls.models = cls.enterClassContext(CountedModels())
        cls.cluster = cls.enterClassContext(HttpCluster(cls.models, **dict(cls.how)))
        set_concurrency(cls.cluster, 1)
        keys = {KEY: "", "chat": "cancel_on_disconnect=true", "one round": "max_open_rounds=1"}
        cls.cluster.require_keys(cls.cluster.nodes[1], keys)
        cls.cluster.nodes[0].configure(http={"max_requests_per_minute": 0})
        cls.bob = HttpClient(cls.cluster.nodes[1])
        cls.cluster.start()

    def setUp(self):
        self.models.reset()
        self.cluster.start([node for node in self.cluster.nodes if node.process is None])
        self.folder = self.cluster.directory / self._testMethodName
        self.folder.mkdir()
        self.variables = {**environment(), "XDG_STATE_HOME": str(self.folder)}

    def command(self, *words):
        return [program("decentctl"), *words, *self.cluster.at()]

    def terminal(self, *words):
        return self.enterContext(Terminal(self.command(*words), self.variables, self.folder))

    def piped(self, *words):
        pipes = dict.fromkeys(["stdin", "stdout", "stderr"], subprocess.PIPE)
        if words[0] in ("ask", "judge"):
            pipes["stdin"] = subprocess.DEVNULL  # they would wait for the end of a pipe
        command = ["env", "--default-signal=INT", *self.command(*words)]
        process = self.enterContext(
            subprocess.Popen(command, env=self.variables, cwd=self.folder, text=True, **pipes)
        )
        self.addCleanup(process.kill)
        return process

    def stall(self, kind):
        self.models.reset()
        self.models.stall_if(lambda call: call.kind == kind)

    def running(self, calls=3):
        """The id of the round, when so many calls wait."""
        self.models.wait_open(calls)

        def found():
            rounds = self.cluster.rounds(self.cluster.nodes[0])
            return [one["id"] for one in rounds if one["status"] == "running"]

        return wait_until(found, "a round runs")[0]

    def round(self, round_id):
        return self.cluster.round(round_id, self.cluster.nodes[0])

    def outcome(self, round_id):
        self.cluster.wait_decided(round_id)
        return self.round(round_id)["outcome"]

    def check_cancelled(self, round_id, calls=3, closed=3):
        self.assertEqual(self.outcome(round_id), "cancelled")
        self.models.wait_open(0)
        self.assertEqual((len(self.models.calls), len(self.models.closed)), (calls, closed))

    def check_continues(self, round_id):
        self.models.stall_if(lambda call: False)
        self.assertEqual(self.outcome(round_id), "decided")

    def batch(self, rows, command=("batch", "--out=out.csv")):
        lines = "".join(f"Row{i},{i}\n" for i in range(rows))
        (self.folder / "in.csv").write_text("text,right\n" + lines)
        return *command, "in.csv", "--prompt", "{text}?", "--concurrency", "4"

    def wait_running(self, count):
        def running(node):
            return sum(one["status"] == "running" for one in self.cluster.rounds(node)) == count

        wait_until(lambda: all(map(running, self.cluster.nodes)), f"{count} rounds run")


class Cancelling(Council):
    def test_a_detached_question_and_its_proof(self):
        self.stall(JUDGE)
        round_id = decentctl("ask", "--detach", "Why?", *self.cluster.at()).stdout.strip()
        self.assertEqual(self.running(), round_id)
        for body, status in (None, 403), ({"signature": "ab" * 64}, 403), ({"signature": 1}, 400):
            reply = self.cluster.call("POST", f"/v1/rounds/{round_id}/cancel", body)
            self.assertEqual(reply[0], status)
        for _ in range(2):
            reply = decentctl_json("rounds", "cancel", round_id[:8], *self.cluster.at())
            self.assertTrue(reply["cancelled"])
        self.check_cancelled(round_id, calls=6)
        self.cluster.agreed([round_id])
        report = self.round(round_id)["decent"]
        self.assertEqual((report["status"], report["winner"]), ("cancelled", None))
        self.assertGreater(report["usage"]["total_tokens"], 0)
        members = self.cluster.call("GET", "/v1/members")[2]["data"]
        self.assertEqual({member["missing"] for member in members}, {0})
        decentctl("ask", "--detach", "--model=decent-merge", "?", *self.cluster.at(), expect=USAGE)

    def test_only_the_key_that_asked_cancels_and_no_sheet_is_dropped(self):
        self.models.stall_if(lambda call: call[:2] == (1, JUDGE))
        waiting = self.bob.open_unread("POST", CHAT, question(wait_for_all=True), **authorized(KEY))
        round_id = self.running(calls=1)
        wait_until(lambda: self.round(round_id)["sheets"] == 2, "the other judges are done")
        path = f"/v1/rounds/{round_id}/cancel"
        self.assertEqual(self.bob.call("POST", path, **authorized("chat"))[0], 403)
        self.assertEqual(self.cluster.call("POST", path)[0], 403)
        self.assertEqual(self.bob.call("POST", path, **authorized(KEY))[0], 202)
        with waiting.getresponse() as reply:
            self.assertEqual((reply.status, error_code(json.load(reply))), (422, "cancelled"))
        self.check_cancelled(round_id, calls=6, closed=1)

    def test_a_cancelled_second_round_delivers_no_first_answer(self):
        self.models.stall_if(lambda call: call.kind == ANSWER and "of model" in call.prompt)
        asking = self.cluster.ask_in_background("Why?", options=["--model", "decent-merge"])
        decentctl("rounds", "cancel", self.running(), *self.cluster.at())
        self.assertIsNone(asking.result(expect=FAILED)["answer"])
        self.models.wait_open(0)

        waiting = self.cluster.open_unread("POST", CHAT, question(model="decent-merge"))
        second = self.running()
        first = self.cluster.rounds(self.cluster.nodes[0])[1]["id"]
        self.cluster.call("POST", f"/v1/rounds/{first}/cancel")
        with waiting.getresponse() as reply:
            self.assertEqual(error_code(json.load(reply)), "cancelled")
        self.assertEqual(self.outcome(second), "cancelled")

    def test_ctrl_c_on_a_terminal_and_the_follow_up(self):
        self.terminal("ask", "First?").finish()
        self.stall(ANSWER)
        terminal = self.terminal("ask", "-c", "Regretted?")
        round_id = self.running()
        terminal.until(lambda shown: "answer" in shown.text)
        terminal.type(CTRL_C)
        self.assertEqual(terminal.finish().status, -signal.SIGINT)
        self.check_cancelled(round_id)
        details = "rounds", "show", round_id, "--details"
        shown = decentctl(*details, *self.cluster.at(), expect=FAILED)
        self.assertRegex(shown.stdout, r"(?m)^Cost ")
        self.models.reset()
        self.assertEqual((self.terminal("check").finish().status, self.models.calls), (ERROR, []))
        self.assertEqual(self.terminal("ask", "--forget").finish().status, 0)
        self.assertEqual(self.terminal("ask", "-c", "Third?").finish().status, 0)
        self.assertEqual(self.models.asked(r"\w+\?"), ["First?", "Third?"])

    def test_a_restarted_node_starts_no_call(self):
        self.stall(ANSWER)
        round_id = self.cluster.begin()["id"]
        self.models.wait_open(3)
        alice, _, carol = self.cluster.nodes
        carol.pause()  # so that the round cannot end
        self.addCleanup(carol.resume)
        self.cluster.call("POST", f"/v1/rounds/{round_id}/cancel")
        alice.kill()
        alice.start()
        alice.wait_status()
        carol.resume()
        self.check_cancelled(round_id)

    def test_mcp_cancels_unless_its_client_has_timed_out(self):
        call = {"name": "ask_council", "arguments": {"question": "Why?"}}
        for reason, check in ("stop", self.check_cancelled), ("timed out", self.check_continues):
            self.stall(ANSWER)
            server = self.piped("mcp")
            message = {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": call}
            print(json.dumps(message), file=server.stdin, flush=True)
            round_id = self.running()
            params = {"requestId": 1, "reason": reason}
            cancel = json.dumps({"method": "notifications/cancelled", "params": params})
            self.assertEqual(server.communicate(cancel, PATIENCE_SECONDS)[0], "")
            check(round_id)

    def test_a_closed_connection_cancels_only_for_a_key_that_wants_it(self):
        for key, stream in ("chat", True), ("chat", True), ("chat", False), (KEY, False):
            self.stall(ANSWER)
            body = question(stream=stream)
            connection = self.bob.open_unread("POST", CHAT, body, **authorized(key))
            round_id = self.running()
            connection.close()
            (self.check_continues if key == KEY else self.check_cancelled)(round_id)

    def test_a_closed_stream_cancels_unless_its_client_returns(self):
        def stream(path, body, **headers):
            body = {"model": "decent", "stream": True, **body}
            connection, reply = self.cluster.open("POST", path, body, **headers)
            self.assertEqual(reply.status, 200)
            self.addCleanup(reply.close)
            self.addCleanup(connection.close)
            return connection, reply

        def states():
            rounds = self.cluster.rounds(self.cluster.nodes[0])
            return {one["question"]: one["outcome"] for one in rounds if one["question"] in asked}

        self.stall(ANSWER)
        asked = "chat", "merge", "responses", "messages", "idempotent", "repeated"
        for connection, reply in (
            stream(CHAT, question("idempotent"), Idempotency_Key="a"),
            stream(CHAT, question("repeated")),
            stream(CHAT, question("chat")),
            stream(CHAT, question("merge", model="decent-merge")),
            stream("/v1/responses", {"input": "responses"}),
            stream("/v1/messages", question("messages", max_tokens=99)),
        ):
            reply.close()
            connection.close()
        closed = time.monotonic()
        time.sleep(1)
        _, again = stream(CHAT, question("repeated"))
        wait_until(lambda: list(states().values()).count("cancelled") == 4, "four rounds end")
        self.assertGreater(time.monotonic() - closed, 4.5)
        self.models.stall_if(lambda call: False)
        self.assertIn(b'"status":"decided"', again.read())
        wait_until(lambda: all(states().values()), "all rounds end")
        decided = {name for name, outcome in states().items() if outcome == "decided"}
        self.assertEqual(decided, {"idempotent", "repeated"})
        for call in self.models.calls:
            self.assertTrue(call.kind == ANSWER or any(name in call.prompt for name in decided))

    def test_a_timeout_and_a_signal_of_a_program_do_not_cancel(self):
        self.stall(ANSWER)
        self.cluster.ask_in_background("Why?", options=["--timeout", "3s"]).result(TIMED_OUT)
        self.check_continues(self.running())
        self.stall(ANSWER)
        asking = self.piped("ask", "Why?")
        round_id = self.running()
        asking.send_signal(signal.SIGINT)
        self.assertEqual(asking.wait(), -signal.SIGINT)
        self.check_continues(round_id)

    def test_a_signal_of_a_program_on_a_terminal_does_not_cancel(self):
        self.stall(ANSWER)
        terminal = self.terminal("ask", "Why?")
        round_id = self.running()
        terminal._process.send_signal(signal.SIGINT)
        self.assertEqual(terminal.finish().status, -signal.SIGINT)
        self.check_continues(round_id)

    def test_a_cancelled_second_round_without_a_proof_delivers_no_first_answer(self):
        self.models.stall_if(lambda call: call.kind == ANSWER and "of model" in call.prompt)
        asking = self.piped("ask", "Why?", "--model=decent-merge", "--timeout=12s")
        round_id = self.running()
        for node in self.cluster.nodes[1:]:
            node.kill()
        reply = decentctl("rounds", "cancel", round_id, *self.cluster.at())
        self.assertIn("still open", reply.stdout)
        self.assertEqual((asking.stdout.read(), asking.wait()), ("", FAILED))
        self.cluster.start(self.cluster.nodes[1:])
        self.assertEqual(self.outcome(round_id), "cancelled")

    def test_only_the_key_that_asked_cancels_after_a_restart(self):
        self.stall(ANSWER)
        round_id = self.bob.call("POST", "/v1/rounds", question(), **authorized(KEY))[2]["id"]
        self.cluster.nodes[1].kill()
        self.cluster.start(self.cluster.nodes[1:2])
        for key, status in ("chat", 403), (KEY, 202):
            reply = self.bob.call("POST", f"/v1/rounds/{round_id}/cancel", **authorized(key))
            self.assertEqual(reply[0], status)
        self.assertEqual(self.outcome(round_id), "cancelled")

    def decide_unseen(self, process):
        """Freezes the client, and lets its round end."""
        round_id = self.running()
        process.send_signal(signal.SIGSTOP)
        self.check_continues(round_id)
        return round_id

    def test_a_decided_first_round_still_stops_its_question(self):
        for second_runs in False, True:
            self.stall(ANSWER)
            asking = self.piped("ask", "Why?", "--model=decent-merge")
            first = self.decide_unseen(asking)
            self.stall(ANSWER)
            if second_runs:
                asking.send_signal(signal.SIGCONT)
                second = self.running()
            self.assertEqual(self.piped("rounds", "cancel", first).wait(), 0)
            asking.send_signal(signal.SIGCONT)
            self.assertEqual((asking.wait(PATIENCE_SECONDS), asking.stdout.read()), (FAILED, ""))
            self.assertEqual(len(self.models.calls), 3 * second_runs)
        self.check_cancelled(second)

    def test_a_late_ctrl_c_keeps_the_decided_answer(self):
        self.stall(ANSWER)
        terminal = self.terminal("ask", "First?")
        terminal.until(lambda shown: "answer" in shown.text)
        self.decide_unseen(terminal._process)
        terminal.type(CTRL_C)
        status = pathlib.Path(f"/proc/{terminal._process.pid}/status")
        wait_until(lambda: f"ShdPnd:\t{2:016}" in status.read_text(), "SIGINT is pending")
        terminal._process.send_signal(signal.SIGCONT)
        self.assertEqual(terminal.finish().status, -signal.SIGINT)
        self.models.reset()
        self.assertEqual(self.terminal("ask", "-c", "Second?").finish_with("y").status, 0)
        self.assertEqual(self.models.asked(r"\w+\?"), ["First?", "Second?"])

    def test_a_cancelled_row_counts_once_in_each_later_run(self):
        self.stall(JUDGE)
        words = *self.batch(1), "--json"
        batch = self.piped(*words)
        round_id = self.running()
        batch.kill()
        decentctl("rounds", "cancel", round_id, *self.cluster.at())
        self.assertEqual(self.outcome(round_id), "cancelled")
        self.models.reset()
        reports = [self.piped(*words).communicate()[0] for _ in range(2)]
        rounds = self.cluster.rounds(self.cluster.nodes[0])[:2]
        tokens = [self.round(one["id"])["decent"]["usage"]["total_tokens"] for one in rounds]
        self.assertGreater(min(tokens), 0)
        for report in reports:
            self.assertRegex(report, rf'tokens": {sum(tokens)}\b')

    def test_the_hook_holds_a_cancelled_call(self):
        self.models.stall_if(lambda call: call.node == 2)
        self.models.verdict_of = lambda node, schema, prompt: verdict(schema, prompt, lambda _: 20)
        self.addCleanup(delattr, self.models, "verdict_of")
        hook = self.piped("hook", "--allow-missing")
        hook.stdin.write(json.dumps(event()))
        hook.stdin.close()
        round_id = self.running(calls=1)
        wait_until(lambda: self.round(round_id)["sheets"] == 2, "the other judges are done")
        decentctl("rounds", "cancel", round_id, *self.cluster.at())
        decision = json.load(hook.stdout)["hookSpecificOutput"]["permissionDecision"]
        self.assertIn(decision, ("ask", "deny"))

    def interrupted_batch(self, **how):
        """Returns the terminal and its command. One of four open rows has a call."""
        self.stall(ANSWER)
        words = *self.batch(6, **how), "--members", "alice"
        terminal = self.terminal(*words)
        self.wait_running(4)
        self.models.wait_open(1)
        terminal.type(CTRL_C)
        self.wait_running(1)
        return terminal, words

    def test_the_first_ctrl_c_lets_only_paid_rows_finish(self):
        self.check_paid_row_finishes(*self.interrupted_batch())

    def batch_of_pair(self, calls):
        """Returns the terminal of a batch whose client reaches alice, but not carol."""
        terminal = self.terminal(*self.batch(4), "--members", "alice,carol")
        self.wait_running(4)
        self.models.wait_open(calls)
        return terminal

    def reads_of_rounds(self):
        metrics = self.cluster.nodes[0].get("/metrics")[1].decode()
        line = r'(?m)^decentd_http_replies_total\{route="/v1/rounds/\{id}".* (\d+)$'
        return sum(map(int, re.findall(line, metrics)))

    def test_the_first_ctrl_c_cancels_queued_rows_although_the_client_knows_one_node(self):
        self.stall(ANSWER)
        terminal = self.batch_of_pair(calls=2)
        terminal.type(CTRL_C)
        self.wait_running(1)
        self.models.stall_if(lambda call: False)
        self.assertEqual(terminal.finish().status, -signal.SIGINT)
        self.assertEqual(len(self.models.asked(r"Row(\d)")), 1)

    def test_the_first_ctrl_c_keeps_a_row_that_an_unknown_node_has_answered(self):
        self.models.stall_if(lambda call: call[:2] == (0, ANSWER))
        terminal = self.batch_of_pair(calls=1)

        def answered():
            return [one["answers"] for one in self.cluster.rounds(self.cluster.nodes[0])[:4]]

        wait_until(lambda: answered() == [1] * 4, "alice has carol's answers")
        before = self.reads_of_rounds()
        terminal.type(CTRL_C)
        terminal.until(lambda shown: "Ctrl-C again" in shown.raw)
        wait_until(lambda: self.reads_of_rounds() >= before + 2 * 4, "each row has looked twice")
        self.models.stall_if(lambda call: False)
        self.assertEqual(terminal.finish().status, -signal.SIGINT)
        self.assertCountEqual(self.models.asked(r"Row(\d)"), "0123")

    def test_no_row_is_paid_twice_if_calls_begin_during_each_ctrl_c(self):
        words, chance = (*self.batch(40), "--members", "alice"), random.Random(109)
        for _ in range(4):
            # A late Ctrl-C can leave no row. Each has an answer and a score sheet.
            enough = min(len(self.models.calls) + chance.randint(1, 6), 2 * 40)
            terminal = self.terminal(*words)
            wait_until(lambda count=enough: len(self.models.calls) >= count, "rows begin")
            terminal.type(CTRL_C)
            terminal.finish()
        self.assertEqual(self.terminal(*words).finish().status, 0)
        self.assertCountEqual(self.models.asked(r"Row(\d+)"), map(str, range(40)))

    def test_a_forwarded_ctrl_c_is_no_second_one(self):
        terminal, words = self.interrupted_batch()
        status = pathlib.Path(f"/proc/{terminal._process.pid}/status")
        for _ in range(2):
            terminal._process.send_signal(signal.SIGINT)
            wait_until(lambda: f"ShdPnd:\t{2:016}" not in status.read_text(), "SIGINT has arrived")
        self.check_paid_row_finishes(terminal, words)

    def test_ctrl_c_that_also_ends_the_reader_of_a_pipe(self):
        self.stall(ANSWER)
        command = self.command(*self.batch(6), "--members", "alice")
        logged = ["bash", "-c", '"$@" 2>&1 | cat', "-", *command]
        terminal = self.enterContext(Terminal(logged, self.variables, self.folder))
        self.wait_running(4)
        self.models.wait_open(1)
        terminal.type(CTRL_C)
        self.wait_running(1)
        self.check_continues(self.running(calls=1))
        terminal.finish()
        self.assertEqual([call.kind for call in self.models.calls], [ANSWER])

    def test_ctrl_c_in_evaluate(self):
        command = "evaluate", "--answer-column=right"
        self.check_paid_row_finishes(*self.interrupted_batch(command=command))

    def test_an_interrupted_batch_names_a_lost_quorum(self):
        terminal, _ = self.interrupted_batch()
        round_id = self.running(calls=1)
        for node in self.cluster.nodes[1:]:
            node.kill()
        shown = terminal.finish()
        self.cluster.start(self.cluster.nodes[1:])
        self.check_continues(round_id)
        self.assertEqual(shown.status, -signal.SIGINT)
        self.assertRegex(shown.raw, r"\d of \d nodes")

    def check_paid_row_finishes(self, terminal, words):
        self.models.stall_if(lambda call: False)
        self.assertEqual(terminal.finish().status, -signal.SIGINT)
        self.assertEqual([call.kind for call in self.models.calls], [ANSWER])
        self.assertEqual(self.terminal(*words).finish().status, 0)
        self.assertCountEqual(self.models.asked(r"Row(\d)"), "012345")

    def test_the_second_ctrl_c_cancels_the_other_rows(self):
        terminal, _ = self.interrupted_batch()
        round_id = self.running(calls=1)
        terminal.type(CTRL_C)
        self.assertEqual(terminal.finish().status, -signal.SIGINT)
        self.check_cancelled(round_id, calls=1, closed=1)


class AgentsAsMembers(unittest.TestCase):
    def test_a_cancellation_ends_the_agents_and_their_children(self):
        home = Home(self)
        agents = install_agents(home)
        home.up(*PLANS, THREE[0], "--no-test")
        for name in "claude", "codex":
            (agents / name).write_text(f"#!/bin/sh\n/bin/sleep 600&\n: >'{agents}'/$!.pid\nwait\n")

        def children():
            return [pathlib.Path("/proc", one.stem, "exe").exists() for one in agents.glob("*.pid")]

        round_id = home.json("ask", "--detach", "Why?")["round_id"]
        wait_until(lambda: children() == [True, True], "both agents run")
        home.run("rounds", "cancel", round_id)
        wait_until(lambda: home.json("rounds", "ls")["rounds"][0]["outcome"], "the round ends")
        wait_until(lambda: children() == [False, False], "both agents end, and no judge starts")

    def test_a_failing_agent_retries_once_if_the_others_suffice(self):
        home = Home(self)
        agents = install_agents(home)
        home.up(PLANS[0], *THREE[:2], "--no-test")
        error = json.dumps({"type": "result", "is_error": True, "result": "Overloaded"})
        count_answers = f"/bin/grep -q overall || echo >>'{agents}/calls'"
        (agents / "claude").write_text(f"#!/bin/sh\n{count_answers}\necho '{error}'\n")
        self.assertIn("Overloaded", home.ask()["causes"][0]["text"])
        self.assertEqual(len((agents / "calls").read_text()), 2)


if __name__ == "__main__":
    unittest.main()
