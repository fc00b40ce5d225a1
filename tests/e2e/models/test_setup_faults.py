"""A wrong region, proxy, address or name has its own cause, from the provider's reply to `up`."""

import base64
import json
import socket
import struct
import threading
import unittest
from http.server import ThreadingHTTPServer

from canned_server import canned_server
from connect_proxy import ConnectProxy
from exit_statuses import CONFIGURATION, USAGE
from fake_model import ANSWER, JUDGE, FakeModel, tool_call
from http_client import get
from picture_files import png
from programs import wait_until
from up_home import THREE, Home

HOSTED = ["openai/gpt-6.1-sol", "anthropic/claude-sonnet-5-5", "gemini/gemini-pro-latest"]
SCAN, PHOTO, PHONE = (4961, 7016), (8064, 6048), (4032, 3024)
CHAT_REPLY = {"choices": [{"message": {"content": "Paris."}, "finish_reason": "stop"}]}


def post(url, body):
    status, _, text = get(url, body=body)
    return status, json.loads(text)


def pictures_in(value):
    """The width, the height and the detail of each picture in a request of any format."""
    if isinstance(value, list):
        return [found for item in value for found in pictures_in(item)]
    if not isinstance(value, dict):
        return []
    for data in value.get("data"), value.get("url"), value.get("image_url"):
        if isinstance(data, str):
            size = base64.b64decode(data.rpartition(",")[2])[16:24]
            return [(*struct.unpack(">II", size), value.get("detail"))]
    return pictures_in(list(value.values()))


class SizeLimits(FakeModel):
    """Rejects pictures as OpenAI and Anthropic do, and remembers those that it has read."""

    def reset(self):
        super().reset()
        self.read, self.requests = [], []

    def _answer(self, handler, request, match):
        model, pictures = request["model"], pictures_in(handler.body)
        for width, height, detail in pictures:
            if "gpt" in model and detail != "high" and width * height > 30_000 * 32 * 32:
                message = "The image you provided requires too many patches after processing"
            elif "claude" in model and max(width, height) > 8000:
                message = "At least one of the image dimensions exceed max allowed size"
            else:
                continue
            self._reply(handler, 400, {"error": {"message": message}})
            return
        self.read += pictures
        super()._answer(handler, request, match)


class FirstStart(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)

    def error_of(self, *arguments, **variables):
        return self.home.run("up", *arguments, expect=CONFIGURATION, **variables).stderr

    def test_a_refused_region_blames_no_key_and_prevents_no_restart(self):
        home = self.home
        home.up(THREE[1])
        home.run("down")
        home.servers[0].fail(0, ANSWER, "Country, region, or territory not supported", 403)
        home.servers[1].fail(1, ANSWER, "Request not allowed", 403)
        for text in self.error_of(THREE[0]), home.run("up").stderr:
            self.assertIn("https_proxy", text)
            self.assertNotIn("_API_KEY", text)

    def test_a_proxy_that_cannot_reach_the_server_is_named(self):
        at_home = {"OLLAMA_HOST": "http://ollama.invalid:11434"}
        for status in 502, 403:
            with canned_server(lambda _, status=status: (status, {}, [])) as proxy:
                text = self.error_of(THREE[2], http_proxy=proxy.url, **at_home)
                self.assertIn(proxy.url.removeprefix("http://"), text)
                self.assertIn("no_proxy", text)
                self.assertNotIn("api_key", text)
                self.assertEqual(len(proxy.paths), 1)
        with ConnectProxy({}) as proxy:
            text = self.error_of("x@https://models.invalid/v1", https_proxy=proxy.url)
        self.assertIn("no_proxy", text)

    def test_a_server_with_only_chat_completions_gets_its_form_of_name(self):
        for reply in (200, {}, CHAT_REPLY), (404, {}, [b"404 page not found"]):
            with canned_server(lambda _, reply=reply: reply) as server:
                text = self.error_of(THREE[0], OPENAI_BASE_URL=f"{server.url}/v1")
            self.assertIn("NAME@URL", text)

    def test_a_budget_hides_no_mistyped_model(self):
        server = self.home.servers[0]
        self.assertIn(".prices", self.error_of(THREE[0], "--budget", "5"))
        self.assertEqual(server.requests, [], "a listed model without a price gets no request")
        self.assertIn(".prices", self.error_of("openai/an-alias", "--budget", "5"))
        self.assertEqual(len(server.requests), 1)
        server.fail(0, ANSWER, "The model `gpt-6-lnua` does not exist", 404)
        text = self.error_of("openai/gpt-6-lnua", "--budget", "5")
        self.assertIn("does not exist", text)
        self.assertNotIn(".prices", text)
        text = self.error_of("openai/gpt-6-lnua", "--budget", "5", "--no-test")
        self.assertIn("gpt-6-luna", text)
        self.assertEqual(len(server.requests), 2)


class RunningCouncil(unittest.TestCase):
    def test_peers_and_doctor_know_the_cause_and_the_proof_stays_valid(self):
        home = Home(self)
        url = home.up(*THREE)["nodes"][0]["url"]
        home.servers[1].fail(1, ANSWER, "Request not allowed", 403)
        home.servers[1].fail(1, JUDGE, "Wrong key", 401)
        home.ask("--wait-for-all")

        def causes():
            members = json.loads(get(f"{url}/v1/nodes")[2])["node"]["members"]
            return [(one["answer_cause"], one["judge_cause"]) for one in members]

        expected = [(None, None), ("region", "rejected_key"), (None, None), (None, None)]
        wait_until(lambda: causes() == expected, "the member has reported its faults")
        findings = home.json("doctor", expect=None)
        self.assertIn("replace the API key", json.dumps(findings))
        home.servers[1].recover()
        home.ask("--wait-for-all")
        wait_until(lambda: causes() == [(None, None)] * 4, "the member has recovered")

    def test_a_model_returns_with_its_prices(self):
        home = Home(self)
        home.up(*THREE[:2])
        prices = "    prices: {prompt: 0.125, completion: 20, cached: 0}\n"
        for node, model in enumerate(THREE[:2], 1):
            config = home.council / f"nodes/node{node}/node.yaml"
            line = f"    model: {model}\n"
            config.write_text(config.read_text().replace(line, line + prices))
        home.up("--budget", "5")
        home.up("--remove", THREE[0], "--add", THREE[2])
        home.up("--add", THREE[0])  # at another node
        config = (home.council / "nodes/node3/node.yaml").read_text()
        self.assertEqual((config.count(THREE[0]), config.count(prices)), (2, 2))
        self.assertNotIn("prices", (home.council / "nodes/node1/node.yaml").read_text())


class LargePictures(unittest.TestCase):
    def setUp(self):
        self.home = Home(self, models=SizeLimits)
        self.home.use_gemini()

    def ask(self, sizes, *more, **how):
        files = []
        for number, size in enumerate(sizes):
            (self.home.path / f"{number}.png").write_bytes(png(*size))
            files += ["--file", f"{number}.png"]
        for server in self.home.servers:
            server.reset()
        return self.home.run("ask", "What is it?", "--wait-for-all", *files, *more, **how)

    def test_they_work_or_cost_nothing(self):
        home = self.home
        url = home.up(*HOSTED)["nodes"][0]["url"]
        for size, detail, readers in (PHONE, "auto", 3), (SCAN, "high", 3), (PHOTO, "high", 2):
            self.ask([size])
            self.assertEqual(home.servers[0].read, [(*size, detail)] * 2)
            in_chat_format = (*size, detail if detail == "high" else None)
            self.assertEqual(home.servers[2].read, [in_chat_format] * 2)
            self.assertEqual(sum(bool(server.read) for server in home.servers), readers)

        self.assertIn("8000", self.ask([PHOTO], "-m", "alice,bob", expect=USAGE).stderr)
        data = base64.b64encode(png(*PHOTO)).decode()
        picture = [{"type": "image_url", "image_url": {"url": f"data:image/png;base64,{data}"}}]
        body = {"model": "decent:bob", "messages": [{"role": "user", "content": picture}]}
        status, reply = post(f"{url}/v1/chat/completions", body)
        self.assertEqual((status, reply["error"]["code"]), (400, "unsupported_parameter"))
        self.assertEqual([server.requests for server in home.servers], [[], [], []])

        # An agent continues with a note, without a failed round before it.
        result = {"role": "tool", "tool_call_id": "call_1", "content": picture}
        body["messages"] = [{"role": "user", "content": "Look."}, tool_call("look", "{}"), result]
        status, reply = post(f"{url}/v1/chat/completions", body)
        self.assertIn("pictures", reply["decent"]["ignored"])
        self.assertNotIn("earlier_round", reply["decent"])

    def test_grok_reads_three_photos_under_a_small_budget(self):
        home = self.home
        home.variables |= {"XAI_API_KEY": "secret-x", "XAI_BASE_URL": home.servers[0].url_of(0)}
        home.up("xai/grok-4.7", *HOSTED[1:], "--budget", "1")
        self.ask([PHONE] * 3)
        grok = home.servers[0]
        self.assertEqual(set(grok.requests), {(0, ANSWER), (0, JUDGE)})
        self.assertEqual(len(grok.read), 3 * len(grok.requests))


@unittest.skipIf(len(socket.if_nameindex()) > 1, "the test needs a network of its own")
class PortsOfLlamaCpp(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        for name in "VLLM", "LMSTUDIO":
            self.home.variables[f"{name}_BASE_URL"] = self.home.servers[0].url_of(0)

    def serve(self, port):
        """A fake model at the root of this port."""
        fake = self.enterContext(FakeModel())

        class Handler(fake._server.RequestHandlerClass):
            def do_POST(self):
                self.path = "/node0" + self.path
                super().do_POST()

        server = self.enterContext(ThreadingHTTPServer(("127.0.0.1", port), Handler))
        threading.Thread(target=server.serve_forever, args=[0.05], daemon=True).start()
        self.addCleanup(server.shutdown)
        return server

    def check_port(self, port, node=1):
        config = self.home.council / f"nodes/node{node}/node.yaml"
        self.assertIn(f":{port}/v1", config.read_text())

    def test_a_new_member_finds_the_present_port_and_keeps_it(self):
        self.serve(9931)
        listed = [row["model"] for row in self.home.json("models")["models"]]
        self.assertIn("llamacpp/fake-0", listed)
        epoch = self.home.up("llamacpp/default")["roster_epoch"]
        self.serve(8080)
        self.assertEqual(self.home.up("llamacpp/default")["roster_epoch"], epoch)
        self.check_port(9931)

    def test_a_stored_member_keeps_the_former_port(self):
        former = self.serve(8080)
        self.home.up("llamacpp/default")
        former.shutdown()
        former.server_close()
        self.serve(9931)
        self.home.up("llamacpp/default", "llamacpp/fake-1")
        self.check_port(8080)
        self.check_port(9931, node=2)


if __name__ == "__main__":
    unittest.main()
