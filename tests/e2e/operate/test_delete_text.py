"""`rounds delete` and DELETE: what they refuse, and what survives a kill."""

import functools
import itertools
import shutil
import subprocess
import sys
import unittest

from audits import audit
from brief import sample
from chat_terminal import ChatTerminal
from exit_statuses import ERROR, NOT_FOUND, REFUSED, UNREACHABLE, USAGE
from fake_model import ANSWER, FakeModel
from http_cluster import CHAT, KEY, HttpClient, HttpCluster, authorized, error_code, question
from operations_document import fences
from programs import ROOT, decentctl, decentctl_json, program, wait_until
from stored_tokens import TokenModels, new_token, tokens_in
from terminal import Terminal
from up_home import THREE, Home

# Lets strace attach to the node, although it is not the node's parent (PR_SET_PTRACER_ANY).
TRACEABLE = [
    sys.executable,
    "-c",
    "import ctypes, os, sys; ctypes.CDLL(None).prctl(0x59616D61, ctypes.c_long(-1), 0, 0, 0);"
    "os.execvp(sys.argv[1], sys.argv[1:])",
]
needs_sst_dump = unittest.skipUnless(shutil.which("sst_dump"), "sst_dump is not installed")


@needs_sst_dump
class LocalCouncil(unittest.TestCase):
    def test_the_manuals_commands_remove_a_password_and_no_other_round(self):
        home, password = Home(self), new_token()
        home.up(*THREE)
        kept = home.ask()["round_id"]
        first = home.json("ask", f"Is {password} a good password?")["round_id"]
        home.run("ask", "--continue", "Why?")
        home.run("ask", f'Use "{password}" in a script')
        listed = home.run("rounds", "ls").stdout
        self.assertEqual((listed.count("good password"), listed.count("Why?")), (1, 0))
        everything = [home.council, home.path / ".local/state"]

        home.run("rounds", "delete", first, expect=USAGE)
        home.run("rounds", "delete", "--containing", "--yes", text=" \n", expect=USAGE)
        home.run("rounds", "delete", "f" * 16, "--yes", expect=NOT_FOUND)
        by_id = [home.decentctl, "rounds", "delete", first[:8]]
        with Terminal(by_id, home.variables, home.path) as terminal:
            self.assertEqual(terminal.finish_with("n").status, ERROR)
        self.assertEqual(len(home.json("rounds", "ls", "--search", password)["rounds"]), 2)
        home.confirm("rounds", "delete", first[:8])
        self.assertEqual(len(home.json("rounds", "ls", "--search", password)["rounds"]), 1)
        self.assertIn(password, tokens_in(*everything))

        page = ROOT / "docs/use/PRIVACY.md"
        (command,) = (text for kind, text in fences(page) if kind == "sh")
        path = f"{program('decentctl').parent}:{home.variables['PATH']}"
        with Terminal(
            ["sh", "-c", command], home.variables | {"PATH": path}, home.path
        ) as terminal:
            wait_until(lambda: not terminal.echoes, "the terminal hides the text")
            terminal.type(password + "\r")
            shown = terminal.finish_with("y")
        self.assertEqual(shown.status, 0, shown.raw)
        self.assertNotIn(password, shown.raw)
        self.assertNotIn(password, tokens_in(*everything))
        self.assertIn(kept, [one["id"] for one in home.json("rounds", "ls")["rounds"]])

    def test_an_open_chat_does_not_send_a_deleted_text_again(self):
        home, password = Home(self), f'a"{new_token()}'
        home.up(*THREE)
        with ChatTerminal([home.decentctl, "chat"], home.variables, home.path) as chat:
            chat.await_prompt()
            chat.enter('name,"' + password.replace('"', '""') + '"')
            (home.path / "saved").write_text(password + "\r\n", "utf-16")
            from_file = "sh", "-c", 'exec "$0" "$@" <saved'
            home.run("rounds", "delete", "--containing", "--yes", before=from_file)
            chat.enter("Go on")
            self.assertEqual(home.json("rounds", "ls")["rounds"], [])
            chat.enter("")
        self.assertEqual(len(home.json("rounds", "ls")["rounds"]), 1)
        self.assertEqual(tokens_in(home.path), set())


class Council(unittest.TestCase):
    def start(self, **how):
        self.models = self.enterContext(TokenModels())
        self.cluster = self.enterContext(HttpCluster(self.models, **how))
        self.cluster.let_clients_ask()
        self.alice, self.bob = self.cluster.nodes[:2]
        self.alice.launcher = TRACEABLE
        return self.cluster

    def converse(self, token, turns=2, client=None, **headers):
        """Returns the rounds when all running nodes have them."""
        messages, rounds = [], []
        for text in [f"Is {token} good?", "Why?", "And?"][:turns]:
            body = question(*messages, text, wait_for_all=True)
            reply = (client or self.cluster).call("POST", CHAT, body, **headers)[2]
            messages += [text, {"role": "assistant", **reply["choices"][0]["message"]}]
            rounds.append(reply["decent"]["round_id"])
        for one in rounds:
            self.cluster.wait_decided(one, [node for node in self.cluster.nodes if node.process])
        return rounds

    def delete(self, node, round_id, **how):
        return decentctl("rounds", "delete", round_id, "--yes", "--dir", node.directory, **how)

    def request(self, round_id, node=None, **headers):
        client = HttpClient(node or self.alice)
        status, _, reply = client.call("DELETE", f"/v1/rounds/{round_id}", **headers)
        return status, error_code(reply)

    def holders(self, round_id):
        running = [node for node in self.cluster.nodes if node.process]
        return [node.name for node in running if self.cluster.round(round_id, node)]


@needs_sst_dump
class OwnNodes(Council):
    def test_a_request_needs_the_signer_and_each_own_peer(self):
        cluster, token = self.start(), new_token()
        cluster.start()
        first, second = self.converse(token)
        self.assertEqual(self.request(first, self.bob)[0], 403)
        self.assertEqual(self.request("0" * 64)[0], 404)

        dave = cluster.nodes[3]
        dave.kill()
        cluster.wait_reachable(3, [self.alice])
        (missed,) = self.converse(new_token(), turns=1)
        self.assertEqual(self.request(first)[0], 503)
        self.assertIn("alice", self.holders(first))
        cluster.start([dave])
        for round_id in missed, first:
            self.assertEqual(self.request(round_id), (200, None))
            self.assertEqual(self.holders(round_id), [])
        self.assertEqual(self.request(first)[0], 404)
        self.assertEqual(len(self.holders(second)), 4)

        body = {"model": "decent-merge", "input": f"Merge {token}"}
        response = cluster.call("POST", "/v1/responses", body)[2]["id"]
        reply = cluster.call("DELETE", f"/v1/responses/{response}")[2]
        self.assertEqual(reply, {"id": response, "object": "response", "deleted": True})
        self.assertEqual([one["id"] for one in cluster.rounds(self.alice)], [second])
        self.assertEqual(self.request(second), (200, None))
        wait_until(lambda: token not in tokens_in(cluster.directory), "the nodes compact")

    def test_equal_conversations_of_two_keys_stay_apart_on_each_node(self):
        cluster = self.start()
        cluster.require_keys(self.alice, {KEY: "", "other": "name=other"})
        self.models.answer_to = functools.partial(FakeModel.answer_to, self.models)
        cluster.start()
        mine, others = (self.converse("it", **authorized(key)) for key in (KEY, "other"))
        for node in self.bob, self.alice:
            self.delete(node, mine[0])
        self.assertEqual([self.holders(one) for one in mine], [["carol", "dave"]] * 2)
        self.assertEqual([len(self.holders(one)) for one in others], [4, 4])

    def test_conversations_with_an_equal_beginning_stay_apart(self):
        cluster = self.start()
        self.models.answer_to = functools.partial(FakeModel.answer_to, self.models)
        cluster.start()

        def turn(*texts):
            reply = {"role": "assistant", "content": self.models.answer_of(0)}
            messages = [one for text in texts for one in (text, reply)][:-1]
            return cluster.chat(*messages, wait_for_all=True)[2]["decent"]["round_id"]

        novel = [turn("Hello"), turn("Hello", "My novel")]
        other = [turn("Hello"), turn("Hello", "My taxes")]
        alone = [turn("Hello")]
        novel.append(turn("Hello", "My novel", "Chapter 2"))
        for rounds in alone, other, novel:
            words = "rounds", "delete", rounds[-1], "--yes", "--dir", self.alice.directory
            self.assertEqual(decentctl_json(*words)["deleted"], rounds)

    def test_an_open_round_ends_and_its_spending_stays(self):
        cluster, token = self.start(), new_token()
        cluster.start()
        self.converse(new_token(), turns=1)
        self.models.stall()
        round_id = cluster.begin(token)["id"]
        self.models.wait_for_held(1, ANSWER)
        spent = sum(row["calls"] for row in self.alice.read("/v1/usage")["members"])
        self.assertEqual(self.request(round_id), (200, None))
        self.models.release()
        self.converse(new_token(), turns=1)
        self.assertEqual(self.holders(round_id), [])
        self.assertGreater(
            sum(row["calls"] for row in self.alice.read("/v1/usage")["members"]), spent
        )
        wait_until(lambda: token not in tokens_in(cluster.directory), "the nodes compact")
        cluster.check_unharmed()

    def test_a_saved_audit_reports_a_deletion_until_it_is_accepted(self):
        cluster = self.start()
        cluster.start()
        (kept,), (gone,) = (self.converse(new_token(), turns=1) for _ in range(2))
        saved = cluster.directory / "audit.txt"
        audit(cluster, "--save", saved)
        self.request(gone)
        self.assertEqual([one["round"] for one in audit(cluster)["deleted"]], [gone])
        self.assertTrue(audit(cluster, "--since", saved, expect=NOT_FOUND)["deleted_since_saved"])
        audit(cluster, "--since", saved, "--accept-deleted", "--save", saved)
        audit(cluster, "--since", saved, "--proofs")
        cluster.proofs(kept)

    def kill_during_deletion(self, round_id, call, when):
        """Returns whether the node has died before the command's end."""
        inject = f"inject={call}:signal=KILL:when={when}"
        trace = ["strace", "-f", "-o", "/dev/null", "-e", inject, "-p", str(self.alice.process.pid)]
        with subprocess.Popen(trace, stderr=subprocess.PIPE) as strace:
            self.assertIn(b"attached", strace.stderr.readline())
            status = self.delete(self.alice, round_id, expect=None).returncode
            strace.terminate()
        self.alice.kill()
        self.cluster.start([self.alice])
        return status != 0

    def test_the_same_command_completes_a_deletion_after_a_kill_at_any_write(self):
        cluster = self.start()
        cluster.start()
        kept = self.converse(new_token())
        calls = sample(["/sync$", "/^unlink", "/^p?write", "/^rename", "openat"], brief=["/sync$"])
        kills = 0
        for call in calls:
            for when in itertools.count(1):
                token = new_token()
                rounds = self.converse(token)
                was_killed = self.kill_during_deletion(rounds[0], call, when)
                self.delete(self.alice, rounds[0])
                decentctl("rounds", "recover", "--dir", self.alice.directory)
                self.assertNotIn(token, tokens_in(self.alice.data), (call, when))
                if not was_killed:
                    break
                kills += 1
        self.assertGreater(kills, len(calls))
        cluster.agreed(kept)
        cluster.check_unharmed()


@needs_sst_dump
class SharedCouncil(Council):
    def test_other_operators_keep_their_copies(self):
        cluster, token, private = self.start(shared=True), new_token(), new_token()
        cluster.start()
        first, second = self.converse(token)
        local = cluster.chat(private, model="decent-solo:alice")[2]["decent"]["round_id"]
        self.models.stall()
        still_open = cluster.begin(token)["id"]
        self.assertEqual(self.request(still_open), (409, "round_open"))
        containing = "rounds", "delete", "--containing", "--yes", "--dir", self.alice.directory
        decentctl(*containing, input=token, expect=REFUSED)
        self.assertEqual(len(self.holders(first)), 4)
        self.models.release()
        cluster.wait_decided(still_open)

        deleted = decentctl_json(*containing, input=token)["deleted"]
        self.assertEqual(deleted, [first, second, still_open])
        self.delete(self.alice, local)
        self.alice.kill()
        self.delete(self.alice, first, expect=UNREACHABLE)
        cluster.start([self.alice])
        decentctl("rounds", "recover", "--dir", self.alice.directory)
        self.converse(new_token(), turns=1)
        self.assertEqual(tokens_in(self.alice.directory) & {token, private}, set())
        self.assertEqual(self.holders(first), ["bob", "carol", "dave"])
        self.assertEqual(audit(cluster, "--proofs")["missing_proofs"], [])
        cluster.check_unharmed()


if __name__ == "__main__":
    unittest.main()
