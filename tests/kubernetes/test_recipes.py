"""The commands of docs/operate/KUBERNETES.md, as printed. Start them with tests/kubernetes/run."""

import json
import shutil
import subprocess
import threading
import time
import unittest
from http.server import ThreadingHTTPServer

from fake_model import FakeModel
from operations_document import blocks
from programs import ROOT, decentctl, wait_until
from worker import HOST, IMAGE, NEXT_IMAGE, PATIENCE, cluster_with_worker

START, CLIENT, UPGRADE, RECOVER, CARD, JOIN = blocks(
    "kubernetes", ROOT / "docs/operate/KUBERNETES.md"
)
MODEL_SERVICE = f"""
apiVersion: v1
kind: Service
metadata: {{name: vllm}}
spec: {{clusterIP: None, ports: [{{port: 8000}}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {{name: vllm, labels: {{kubernetes.io/service-name: vllm}}}}
addressType: IPv4
ports: [{{port: 8000, name: ""}}]
endpoints: [{{addresses: [{HOST}]}}]
"""


class Models(FakeModel):
    """Three models that agree. The last one is also at the page's port and path."""

    def __init__(self):
        super().__init__(HOST, exact=True)
        self.keys = set()
        self.result_of = lambda text: "Canberra"
        server = ThreadingHTTPServer((HOST, 8000), self._server.RequestHandlerClass)
        threading.Thread(target=server.serve_forever, daemon=True).start()

    def _serve(self, handler):
        if handler.path.startswith("/v1/"):
            handler.path = "/node2" + handler.path
        key = handler.headers["x-api-key"] or handler.headers.get("Authorization", "")
        self.keys.add((handler.path.split("/")[1], key.removeprefix("Bearer ")))
        super()._serve(handler)


class Recipes(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.plane = plane = cls.enterClassContext(cluster_with_worker())
        cls.models = models = cls.enterClassContext(Models())
        plane.use_namespace("models")
        plane.kubectl("apply", "-f", "-", text=MODEL_SERVICE)
        # The only change: with the usual period, probes would occupy the emulated processor.
        shutil.copytree(ROOT / "deploy", plane.folder / "deploy")
        manifest = plane.folder / "deploy/kubernetes/statefulset.yaml"
        slower = manifest.read_text().replace(" periodSeconds: 5", " periodSeconds: 45")
        manifest.write_text(slower.replace("timeoutSeconds: 10", "timeoutSeconds: 120"))
        plane.variables.update(
            IMAGE=IMAGE,
            NEW_IMAGE=NEXT_IMAGE,
            DECENTD_TIMEOUT=str(PATIENCE),
            OPENAI_BASE_URL=models.url_of(0),
            OPENAI_API_KEY="first-key",
            ANTHROPIC_BASE_URL=models.url_of(1),
            ANTHROPIC_API_KEY="second-key",
        )

    def setUp(self):
        self.plane.use_namespace(self.id().split("_")[-1])
        self.addCleanup(self.plane.kubectl, "delete", "statefulset", "--all")

    def shell(self, block, expect=0):
        print(f"\n{time.strftime('%T')} $ {block}", flush=True)
        done = subprocess.run(
            ["bash", "-euc", block], cwd=self.plane.folder, env=self.plane.variables, check=False
        )
        self.assertEqual(done.returncode, expect)

    def in_pod(self, *arguments, pod=0):
        command = ("exec", f"decentd-{pod}", "--", "decentctl", *arguments, "--json")
        return json.loads(self.plane.kubectl(*command))

    def ask_for_high(self):
        answer = self.in_pod("ask", "Which city is Australia's capital?")
        self.assertEqual(answer["confidence"]["level"], "high", answer)
        return answer["round_id"]

    def test_a_whole_council(self):
        plane = self.plane
        self.shell(START)
        first = self.ask_for_high()
        self.assertEqual(
            self.models.keys, {("node0", "first-key"), ("node1", "second-key"), ("node2", "")}
        )
        self.shell(CLIENT + "kill $!")
        self.shell(RECOVER, expect=1)  # the database is intact

        self.shell(UPGRADE)
        images = [pod["spec"]["containers"][0]["image"] for pod in plane.items("pods")]
        self.assertEqual(images, [NEXT_IMAGE] * 4)
        self.shell(START.replace("$IMAGE", "$NEW_IMAGE").replace("qwen3@", "gemma3@"))
        self.assertEqual(self.in_pod("explain", first, pod=1)["round_id"], first)
        self.assertEqual(self.models.last_bodies[2, "answer"]["model"], "gemma3")

        plane.kubectl("delete", "pvc/data-decentd-3", "pod/decentd-3")
        wait_until(lambda: len(plane.items("pods")) == 4, "a pod with an empty volume")
        self.shell(RECOVER)
        self.assertNotIn("accept-lost", plane.kubectl("get", "all,configmaps", "-o", "json"))
        self.shell(START, expect=1)  # the recovered node does not vote yet
        self.ask_for_high()

    def test_one_member(self):
        plane = self.plane
        self.shell(CARD)
        hub, cards = plane.folder / "hub", plane.folder / "cards.txt"
        decentctl("init", "--dir", hub, "--name", "hub", "--witness", "--address", f"{HOST}:7400")
        card = plane.kubectl("logs", "decentd-0", "-c", "identity")
        cards.write_text(card + (hub / "node.card").read_text())
        self.shell("decentctl join --dir hub --no-start cards.txt")
        plane.start("decentd", "--config", hub / "node.yaml")
        self.shell(JOIN)
        plane.kubectl("wait", "--for=condition=Ready", "pod/decentd-0", f"--timeout={PATIENCE}s")
        self.assertEqual(self.in_pod("ask", "Who answers?")["answer"], self.models.answer_of(0))
