"""The files and the decentctl of 31b3fe3 with present nodes. Needs tests/previous/build."""

import hashlib
import json
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from bundle import Bundle
from fake_model import ANSWER, FakeModel
from http_client import get
from http_cluster import CHAT, HttpClient, question
from programs import UNREACHABLE, wait_until
from releases import PRESENT, WITH_GRPC, OldCouncil, edit

REFUSED = 4
RULES = (
    "duels",
    "geometric_median",
    "centred_geometric_median",
    "coordinate_median",
    "trimmed_mean",
    "median_of_totals",
    "krum",
    "unsafe_mean",
)


def restricted(new, old):
    """`new` with only the fields of `old`, and with its empty texts instead of null."""
    if isinstance(old, dict):
        return {key: restricted(new[key], inner) for key, inner in old.items()}
    if isinstance(old, list):
        return [restricted(*pair) for pair in zip(new, old, strict=True)]
    return "" if (new, old) == (None, "") else new


def bytes_field(number, data):
    """A protobuf field of less than 16 KiB."""
    return bytes([number << 3 | 2, len(data) & 127 | 128, len(data) >> 7]) + data


def call_grpc(address, method, message):
    """Returns the headers, the body and the trailers of the reply."""
    curl = "curl -sS --noproxy * --http2-prior-knowledge -D - --data-binary @- -H te:trailers"
    command = [*curl.split(), "-H", "content-type:application/grpc", f"http://{address}/{method}"]
    frame = len(message).to_bytes(5, "big") + message
    return subprocess.run(command, input=frame, capture_output=True, check=True).stdout


class OldClients(unittest.TestCase):
    maxDiff = None

    def create(self, **how):
        self.models = self.enterContext(FakeModel())
        self.council = self.enterContext(OldCouncil(WITH_GRPC, self.models, **how))
        self.alice = self.council.nodes[0]
        self.config = self.alice.directory / "node.yaml"
        for node in self.council.nodes:
            node.daemon = "decentd"

    def ask(self, release, *options, expect=0):
        return release.run("ask", "Why?", "--quiet", *self.council.at(), *options, expect=expect)

    def compare(self, *command, expect=0):
        old, new = (
            release.json(*command, *self.council.at(), expect=expect)
            for release in (WITH_GRPC, PRESENT)
        )
        for changed in ("signed_by", "node", "proof_from", "checks"):
            old.pop(changed, None)
        if old.get("replayed_rule") == "duels":  # b12bbe7 shows other scores for the losers
            for answer in old["answers"][1:]:
                del answer["replayed_score"]
        self.assertEqual(restricted(new, old), old)
        return old

    def test_unchanged_files_serve_both_clients_with_equal_values(self):
        self.create()
        self.models.fail(3, ANSWER)
        self.models.lie(2)
        self.council.start()
        self.assertEqual(self.alice.log_text().count("max_waiting_model_calls"), 1)
        for release in (WITH_GRPC, PRESENT):
            self.assertEqual(self.ask(release).stdout.strip(), self.models.answer_of(0))
            self.ask(release, "--node", f"insecure://{self.alice.clients}")
        for node in (1, 2):
            self.models.fail(node, ANSWER)
        failure = self.ask(WITH_GRPC, expect=None).returncode
        failed, decided = self.compare("rounds", "ls", "--limit", "2")["rounds"]
        self.assertEqual(failed["state"], "failed")
        self.compare("rounds", "show", failed["round_id"], expect=failure)
        self.compare("rounds", "show", decided["round_id"][:12])
        for rule in RULES:
            self.compare("replay", self.council.export(decided["round_id"]), "--rule", rule)
        self.assertEqual(WITH_GRPC.json("status", *self.council.at())["nodes"][0]["reachable"], 4)
        self.assertEqual(len(WITH_GRPC.json("peers", *self.council.at())["peers"]), 3)
        self.assertEqual(self.alice.stop(), 0)

    def test_both_clients_list_evidence(self):
        self.create(deadlines={"soft": "3s", "hard": "15m"})
        *honest, dave = self.council.nodes
        dave.daemon, dave.daemon_arguments = "decentd-drill", ["--attack", "fork"]
        self.council.start(honest)
        dave.start()
        for node in honest:
            wait_until(lambda node=node: self.council.is_linked(node, {"dave"}), "a link to dave")
        self.ask(WITH_GRPC)
        node = wait_until(lambda: next(filter(self.council.evidence, honest), None), "evidence")
        at = [*self.council.at(), "--node", node.clients]
        old = WITH_GRPC.json("evidence", "ls", *at)["evidence"][0]
        new = PRESENT.json("evidence", "ls", *at)["evidence"]
        self.assertIn(old, [restricted(one, old) for one in new])
        path = self.council.directory / "evidence"
        WITH_GRPC.run("evidence", "export", old["id"], "--out", path, *at)
        self.assertEqual(path.stat().st_size, old["bytes"])

    def test_a_question_survives_a_restart_without_a_gateway(self):
        self.create(n=1)
        edit(self.config, f'gateway:\n  listen: "{self.alice.http}"\n', "")
        self.alice.http = self.alice.clients
        self.council.start()
        self.models.hold(0, ANSWER)
        with ThreadPoolExecutor() as pool:
            asking = pool.submit(self.ask, WITH_GRPC)
            self.models.wait_for_held(0, ANSWER)
            self.council.upgrade(self.alice)
            self.models.release()
            self.assertEqual(asking.result().stdout.strip(), self.models.answer_of(0))
        self.assertEqual(get(f"http://{self.alice.clients}{CHAT}", body=question())[0], 200)

    def test_allowed_keys_and_limits_hold(self):
        self.create(n=1)
        friend = self.council.directory / "friend"
        key = WITH_GRPC.run(
            "client",
            "init",
            "--dir",
            friend,
            "--node",
            self.alice.clients,
            "--roster",
            self.council.roster,
        ).stdout.strip()
        self.alice.configure(clients={"allowed_keys": f"[{key}]", "requests_per_minute": 1})
        self.council.start()
        self.assertEqual(get(f"http://{self.alice.clients}{CHAT}", body=question())[0], 403)
        for release in (WITH_GRPC, PRESENT):
            self.assertIn("allowed_keys", self.ask(release, expect=REFUSED).stderr)
            release.run("ask", "Why?", "--config", friend / "client.yaml")
            release.run("ask", "Why?", "--config", friend / "client.yaml", expect=REFUSED)

    def test_api_keys_protect_chats_on_all_addresses(self):
        self.create(n=1)
        (self.alice.directory / "keys").write_text(hashlib.sha256(b"key").hexdigest())
        self.alice.api_key_file = self.council.directory / "api.key"
        self.alice.api_key_file.write_text("key")
        self.alice.configure(gateway={"api_keys": "keys"})
        self.council.start()
        addresses = (self.alice.http, self.alice.clients, self.alice.metrics)
        self.assertEqual(
            [get(f"http://{at}{CHAT}", body=question())[0] for at in addresses], [401, 403, 404]
        )
        self.assertEqual(get(f"http://{self.alice.metrics}/metrics")[0], 200)
        for release in (WITH_GRPC, PRESENT):
            self.ask(release)
        WITH_GRPC.run("status", "--node", self.alice.http, expect=UNREACHABLE)

    def test_behind_a_proxy_any_host_can_read_but_not_chat(self):
        self.create(n=1)
        edit(self.config, f'gateway:\n  listen: "{self.alice.http}"\n', "")
        self.alice.http = self.alice.clients
        client = HttpClient(self.alice)
        for insecure, statuses in ("false", (403, 200)), ("true", (200, 403)):
            self.alice.configure(clients={"insecure": insecure})
            self.council.upgrade(self.alice)
            read = client.call("GET", "/v1/rounds", Host="council.example.org")
            self.assertEqual((read[0], client.chat()[0]), statuses)

    def test_grpc_reports_health_and_rejects_tools(self):
        self.create(n=1)
        self.council.start()
        service = "decentd.client.v1.Council"
        tools = self.council.directory / "tools.json"
        tools.write_text(json.dumps([{"type": "function", "function": {"name": "pay"}}]))
        for options, status in ([], 0), (["--tools", tools], 3):
            asked = self.council.ask("Why?", options=options)
            proof = self.council.export(asked["round_id"]).read_bytes()
            kind, _, query = max(Bundle(proof).envelopes, key=lambda envelope: envelope[1])
            signature = proof[: proof.index(query)][-68:-4]
            by_client = bytes([8, kind, 16, 255, 255, 255, 255, 15])
            envelope = by_client + bytes_field(3, query) + bytes_field(4, signature)
            reply = call_grpc(self.alice.clients, f"{service}/Submit", bytes_field(1, envelope))
            self.assertIn(b"grpc-status: %d\r" % status, reply)
        request, serving = bytes_field(1, service.encode()), b"\0\2\x08\1"
        wait_until(
            lambda: (
                serving in call_grpc(self.alice.clients, "grpc.health.v1.Health/Check", request)
            ),
            "the health service reports SERVING",
        )

    def test_both_clients_use_tls_on_one_port(self):
        self.create(n=1)
        certificate, key = self.alice.directory / "tls.crt", self.alice.directory / "tls.key"
        request = (
            "req -x509 -newkey rsa:2048 -nodes -subj /CN=a -addext subjectAltName=IP:127.0.0.1"
        )
        subprocess.run(
            ["openssl", *request.split(), "-keyout", key, "-out", certificate],
            check=True,
            capture_output=True,
        )
        self.alice.configure(clients={"tls_certificate": certificate, "tls_key": key})
        self.council.start()
        for release in (WITH_GRPC, PRESENT):
            self.assertNotEqual(
                release.run("status", *self.council.at(), expect=None).returncode, 0
            )
        edit(self.council.client_config, "tls: false", f"tls: true\ntls_authority: {certificate}")
        for release in (WITH_GRPC, PRESENT):
            self.ask(release)
            self.ask(release, "--node", f"tls://{self.alice.clients}")


if __name__ == "__main__":
    unittest.main()
