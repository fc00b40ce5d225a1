"""The files and the gRPC clients of 31b3fe3 with present nodes."""

import hashlib
import json
import re
import subprocess
import unittest
from concurrent.futures import ThreadPoolExecutor

from exit_statuses import REFUSED
from fake_model import ANSWER, FakeModel
from http_client import get
from http_cluster import CHAT, HttpClient, question
from programs import PATIENCE_SECONDS, ROOT, wait_until
from releases import PRESENT, WITH_GRPC, StoredSettings, edit
from team_keys import KeyClient, access, bytes_field, signed_query

NOT_FOUND, PERMISSION_DENIED = 5, 7  # of gRPC
SERVICE = "decentd.client.v1.Council"
PROTO = "decentd/client/v1/client.proto"


def call_grpc(address, method, message):
    """Returns the headers, the body and the trailers of the reply."""
    curl = "curl -sS --noproxy * --http2-prior-knowledge -D - --data-binary @- -H te:trailers"
    command = [*curl.split(), "-H", "content-type:application/grpc", f"http://{address}/{method}"]
    frame = len(message).to_bytes(5, "big") + message
    return subprocess.check_output(
        command, input=frame, stderr=subprocess.PIPE, timeout=PATIENCE_SECONDS
    )


def call_council(address, method, request=b""):
    """Returns gRPC's status, and the encoded messages of the reply."""
    rest = call_grpc(address, f"{SERVICE}/{method}", request)
    status = int(re.findall(rb"grpc-status: (\d+)\r", rest)[-1])
    rest, messages = rest.partition(b"\r\n\r\n")[2], []
    while rest.startswith(b"\0"):
        end = 5 + int.from_bytes(rest[:5], "big")
        messages.append(rest[5:end])
        rest = rest[end:]
    return status, messages


def submission(proof):
    """The request that submits the query of a proof."""
    return bytes_field(1, signed_query(proof))


class OldClients(unittest.TestCase):
    maxDiff = None

    def create(self, **how):
        self.models = self.enterContext(FakeModel())
        self.council = self.enterContext(StoredSettings(WITH_GRPC, self.models, **how))
        self.alice = self.council.nodes[0]
        self.config = self.alice.directory / "node.yaml"
        for node in self.council.nodes:
            node.daemon = "decentd"

    def ask(self, *options, expect=0):
        return PRESENT.run("ask", "Why?", "--quiet", *self.council.at(), *options, expect=expect)

    def read(self, node, method, request=b""):
        """The reply over gRPC in protobuf's text format. The messages of a stream are joined."""
        status, messages = call_council(node.clients, method, request)
        self.assertEqual(status, 0)
        folder = ROOT / "proto"
        kind = re.search(rf"rpc {method}\(.*\b(\w+)\);", (folder / PROTO).read_text())[1]
        decode = ["protoc", "-I", folder, f"--decode=decentd.client.v1.{kind}", PROTO]
        return "".join(subprocess.check_output(decode, input=one).decode() for one in messages)

    def node_with_evidence(self):
        self.create(deadlines={"soft": "3s", "hard": "15m"})
        *honest, dave = self.council.nodes
        dave.daemon, dave.daemon_arguments = "decentd-drill", ["--attack", "fork"]
        self.council.start(honest)
        dave.start()
        for node in honest:
            wait_until(lambda node=node: self.council.is_linked(node, {"dave"}), "a link to dave")
        self.ask()
        return wait_until(lambda: next(filter(self.council.evidence, honest), None), "evidence")

    def test_a_round_over_grpc(self):
        self.create(n=1)
        with StoredSettings(WITH_GRPC, self.models, n=1) as twin:  # for a query that alice lacks
            twin.start()
            round_id = twin.ask("Why?")["round_id"]
            request = submission(twin.export(round_id).read_bytes())
        self.council.start()
        self.read(self.alice, "Submit", request)
        named = bytes_field(1, bytes.fromhex(round_id))
        events = re.findall(r"type: TYPE_(\w+)", self.read(self.alice, "Watch", named))
        self.assertEqual((events[0], events[-1]), ("ADMITTED", "CERTIFIED"))
        for method, request in ("GetRound", named), ("ListRounds", b""):
            reply = self.read(self.alice, method, request)
            self.assertRegex(reply, r'(?s)STATE_DECIDED.*question: "Why\?".*winner: 0')
        proof = self.council.export(round_id).read_bytes()
        self.assertIn(proof, call_council(self.alice.clients, "GetBundle", named)[1][0])
        unknown = bytes_field(1, bytes(32))
        self.assertEqual(call_council(self.alice.clients, "GetRound", unknown)[0], NOT_FOUND)

    def test_status_peers_and_evidence_over_grpc(self):
        node = self.node_with_evidence()
        self.assertRegex(self.read(node, "GetStatus"), rf'(?s)^name: "{node.name}".*quorum: 3')
        peers = re.findall(r'name: "(\w+)"', self.read(node, "ListPeers"))
        self.assertEqual(peers, [one.name for one in self.council.nodes if one is not node])
        first = self.council.evidence(node)[0]["id"]
        self.assertIn(f'id: "{first}"', self.read(node, "ListEvidence"))
        one = self.read(node, "ListEvidence", bytes_field(1, first.encode()))
        self.assertRegex(one, r'(?s)author: 3.*data: "')

    def test_a_question_survives_a_restart_without_a_gateway(self):
        self.create(n=1)
        edit(self.config, f'gateway:\n  listen: "{self.alice.http}"\n', "")
        self.alice.http = self.alice.clients
        self.council.start()
        self.models.hold(0, ANSWER)
        with ThreadPoolExecutor() as pool:
            asking = pool.submit(self.ask)
            self.models.wait_for_held(0, ANSWER)
            self.council.upgrade(self.alice)
            self.models.release()
            self.assertEqual(asking.result().stdout.strip(), self.models.answer_of(0))
        self.assertEqual(get(f"http://{self.alice.clients}{CHAT}", body=question())[0], 200)

    def test_allowed_keys_and_limits_hold(self):
        self.create(n=1)
        friend = self.council.directory / "friend"
        key = PRESENT.run(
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
        self.assertIn("allowed_keys", self.ask(expect=REFUSED).stderr)
        PRESENT.run("ask", "Why?", "--config", friend / "client.yaml")
        PRESENT.run("ask", "Why?", "--config", friend / "client.yaml", expect=REFUSED)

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
        self.ask()
        self.assertEqual(call_council(self.alice.clients, "GetStatus")[0], 0)
        self.assertRaises(subprocess.CalledProcessError, call_council, self.alice.http, "GetStatus")

    def test_keys_with_a_scope_close_the_listener_without_keys(self):
        self.create(n=1)
        self.council.start()
        rounds = f"http://{self.alice.clients}/v1/rounds"
        self.assertEqual(get(rounds)[0], 200)
        self.alice.api_key_file = self.council.directory / "api.key"
        access(self.alice, "add", "dana", "--out", self.alice.api_key_file)
        methods = re.findall(r"rpc (\w+)", (ROOT / "proto" / PROTO).read_text())
        for status in 403, 401:
            self.assertEqual(get(rounds)[0], status)
            replies = {call_council(self.alice.clients, method)[0] for method in methods}
            self.assertEqual(replies, {PERMISSION_DENIED})
            client = KeyClient.add(self.alice, f"erin{status}")
            self.assertEqual((client.listed(), client.chat()[0]), ([], 200))
            if self.alice.http != self.alice.clients:  # again with one address for both
                edit(self.config, f'gateway:\n  listen: "{self.alice.http}"\n', "")
                self.alice.http = self.alice.clients
                self.council.upgrade(self.alice)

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
        tools = self.council.directory / "tools.json"
        tools.write_text(json.dumps([{"type": "function", "function": {"name": "pay"}}]))
        for options, status in ([], 0), (["--tools", tools], 3):
            asked = self.council.ask("Why?", options=options)
            request = submission(self.council.export(asked["round_id"]).read_bytes())
            self.assertEqual(call_council(self.alice.clients, "Submit", request)[0], status)
        request, serving = bytes_field(1, SERVICE.encode()), b"\0\2\x08\1"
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
        self.assertNotEqual(
            PRESENT.run("status", *self.council.at(), expect=None).returncode, 0
        )
        edit(self.council.client_config, "tls: false", f"tls: true\ntls_authority: {certificate}")
        self.ask()


if __name__ == "__main__":
    unittest.main()
