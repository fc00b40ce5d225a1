"""The recorded node.yaml and client.yaml of 31b3fe3 keep each restriction with present nodes."""

import hashlib
import socket
import subprocess
import unittest

from exit_statuses import REFUSED
from fake_model import FakeModel
from http_client import get
from http_cluster import CHAT, HttpClient, question
from programs import wait_until
from releases import PRESENT, WITH_GRPC, StoredSettings, edit
from team_keys import KeyClient, access
from up_home import Home


class Settings(unittest.TestCase):
    def setUp(self):
        self.models = self.enterContext(FakeModel())
        self.council = self.enterContext(StoredSettings(WITH_GRPC, self.models, n=1))
        self.alice = self.council.nodes[0]
        self.key_file = self.council.directory / "api.key"

    def ask(self, *options, expect=0):
        return PRESENT.run("ask", "Why?", "--quiet", *self.council.at(), *options, expect=expect)

    def start_restricted(self):
        """Without an API key, a client can neither ask nor read. The file stays unchanged."""
        config = self.alice.directory / "node.yaml"
        stored = config.read_text()
        self.alice.start()
        ready = "--ready", "--config", config
        wait_until(
            lambda: PRESENT.run(*ready, name="decentd", expect=None).returncode == 0, "it is ready"
        )
        self.assertEqual(config.read_text(), stored)
        self.ask(expect=REFUSED)
        self.assertEqual(self.models.requests, [])

    def assert_closed(self):
        url = f"http://{self.alice.http}"
        statuses = get(url + CHAT, body=question())[0], get(url + "/v1/rounds")[0]
        self.assertEqual(statuses, (401, 401))

    def test_one_address_serves_decentctl_chats_and_metrics(self):
        self.council.start()
        self.ask()
        self.assertEqual(HttpClient(self.alice).chat()[0], 200)
        self.assertEqual(get(f"http://{self.alice.http}/metrics")[0], 200)
        for address in self.alice.gateway, self.alice.metrics:
            host, port = address.split(":")
            self.assertRaises(ConnectionRefusedError, socket.create_connection, (host, port))

    def test_allowed_keys_close_the_node_until_it_has_api_keys(self):
        self.alice.configure(clients={"allowed_keys": f"[{'ab' * 32}]"})
        self.start_restricted()
        self.assert_closed()
        access(self.alice, "add", "me", "--scope", "all", "--out", self.key_file)
        self.ask("--api-key-file", self.key_file)
        self.assertEqual(KeyClient.add(self.alice, "dana").chat()[0], 200)
        self.assert_closed()

    def test_a_listener_behind_a_proxy_admits_no_stranger(self):
        self.alice.configure(clients={"insecure": "true"})
        self.start_restricted()
        self.assert_closed()

    def test_the_keys_of_the_gateway_protect_the_address_and_keep_their_limits(self):
        digest = hashlib.sha256(b"key").hexdigest()
        (self.alice.directory / "keys").write_text(f"{digest} requests_per_minute=1")
        self.alice.configure(gateway={"api_keys": "keys"})
        self.start_restricted()
        self.assert_closed()
        client = KeyClient(self.alice, "key")
        self.assertEqual([client.chat(text)[0] for text in ("Why?", "How?")], [200, 429])

    def test_the_limit_of_the_clients_holds(self):
        self.alice.configure(clients={"requests_per_minute": 1})
        self.council.start()
        self.ask()
        self.assertEqual(HttpClient(self.alice).chat()[0], 429)

    def test_tls_stays_on_for_the_node_and_its_client(self):
        certificate, key = self.alice.directory / "tls.crt", self.alice.directory / "tls.key"
        request = "req -x509 -newkey ed25519 -nodes -subj /CN=a -addext subjectAltName=IP:127.0.0.1"
        subprocess.run(
            ["openssl", *request.split(), "-keyout", key, "-out", certificate],
            check=True,
            capture_output=True,
        )
        self.alice.configure(clients={"tls_certificate": certificate, "tls_key": key})
        edit(self.council.client_config, "tls: false", f"tls: true\ntls_authority: {certificate}")
        self.start_restricted()
        self.assertEqual(get(f"http://{self.alice.http}/v1/rounds")[0], 400)
        access(self.alice, "add", "me", "--out", self.key_file)
        self.ask("--api-key-file", self.key_file)


class LocalCouncil(unittest.TestCase):
    def test_a_node_that_joins_a_restricted_council_needs_a_key_too(self):
        home = Home(self)
        home.up("scripted")
        home.run("down")
        config = home.council / "nodes/node1/node.yaml"
        edit(config, "\nhttp:\n", f"\nclients:\n  allowed_keys: [{'ab' * 32}]\n")
        nodes = home.up("scripted", "scripted")["nodes"]
        self.assertEqual([get(node["url"] + "/v1/rounds")[0] for node in nodes], [401] * len(nodes))
        self.assertGreater(len(nodes), 1)


if __name__ == "__main__":
    unittest.main()
