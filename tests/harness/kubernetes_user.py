"""An operator who types the commands of KUBERNETES.md, and the life of this operator's council.

A worker has `plane`, `host` (this machine, as pods see it) and `advance_clock(minutes)`. It knows
the images OLD_IMAGE and IMAGE, and the name vllm.models.
"""

import json
import os
import pathlib
import random
import shutil
import subprocess
import tempfile
import threading
import time
from http.server import ThreadingHTTPServer

from fake_model import ANSWER, JUDGE, FakeModel
from operations_document import blocks
from programs import ROOT, wait_until
from releases import NEWEST

IMAGE, OLD_IMAGE = "decentd:bin", "decentd:previous"
PODS = [f"decentd-{number}" for number in range(4)]
SEED = int(os.environ.get("DECENTD_E2E_SEED", "1"))
ABSENCE_MINUTES = 70


def block_with(words):
    """The page's first block that has these words."""
    page = blocks("kubernetes", ROOT / "docs/operate/KUBERNETES.md")
    return next(text for text in page if words in text)


def build_old_image():
    with tempfile.TemporaryDirectory() as folder:
        recipe = f"FROM {IMAGE}\n{NEWEST.copy_into_image(folder)}"
        pathlib.Path(folder, "Dockerfile").write_text(recipe)
        subprocess.run(["docker", "build", "--quiet", "--tag", OLD_IMAGE, folder], check=True)


class Models(FakeModel):
    """Three models that agree. The last one is also at the page's port and path."""

    def __init__(self, host):
        super().__init__(host, exact=True)
        self.keys = set()
        self.result_of = lambda text: "Canberra"
        self._vllm = ThreadingHTTPServer((host, 8000), self._server.RequestHandlerClass)
        threading.Thread(target=self._vllm.serve_forever, daemon=True).start()

    def __exit__(self, *error):
        self._vllm.shutdown()
        self._vllm.server_close()
        return super().__exit__(*error)

    def _serve(self, handler):
        if handler.path.startswith("/v1/"):
            handler.path = "/node2" + handler.path
        key = handler.headers["x-api-key"] or handler.headers.get("Authorization", "")
        self.keys.add((handler.path.split("/")[1], key.removeprefix("Bearer ")))
        super()._serve(handler)


class KubernetesUser:
    """Has a namespace of its own, and a clone of deploy/ in the control plane's folder."""

    def __init__(self, test, worker):
        self.worker, self.plane = worker, worker.plane
        self.models = models = test.enterContext(Models(worker.host))
        self.variables = {
            "DECENTD_TIMEOUT": str(worker.patience),
            "NEW_IMAGE": IMAGE,
            "OPENAI_BASE_URL": models.url_of(0),
            "OPENAI_API_KEY": "first-key",
            "ANTHROPIC_BASE_URL": models.url_of(1),
            "ANTHROPIC_API_KEY": "second-key",
        }
        self.rounds = {pod: [] for pod in PODS}  # that each pod must have
        self.plane.use_namespace(test.id().split(".")[-1].replace("_", "-")[:60] + "0")
        test.addCleanup(self.plane.kubectl, "delete", "statefulset,pods", "--all")
        self.check_out()

    def check_out(self, old=False):
        deploy = self.plane.folder / "deploy"
        shutil.rmtree(deploy, ignore_errors=True)
        self.variables |= {
            "IMAGE": OLD_IMAGE if old else IMAGE,
            "PATH": self.plane.variables["PATH"],
        }
        if old:
            self.variables["PATH"] = (
                f"{NEWEST.program('decentctl').parent}:{self.variables['PATH']}"
            )
            self.sh(f"git -C '{ROOT}' archive {NEWEST.name} deploy | tar -x")
        else:
            shutil.copytree(ROOT / "deploy", deploy)
        # The only change: with the usual period, probes would occupy an emulated processor.
        manifest = deploy / "kubernetes/statefulset.yaml"
        slower = manifest.read_text().replace(" periodSeconds: 5", " periodSeconds: 45")
        manifest.write_text(slower.replace("timeoutSeconds: 10", "timeoutSeconds: 120"))

    def sh(self, commands, expect=0, **variables):
        print(f"\n{time.strftime('%T')} $ {commands.strip()}", flush=True)
        done = self.plane.run("bash", "-euc", commands, expect=None, **self.variables | variables)
        print(done.stdout + done.stderr, flush=True)
        assert done.returncode == expect, f"status {done.returncode}\n{self.logs()}"
        return done

    def logs(self):
        shown = (
            self.plane.run("kubectl", "logs", pod, "-c", container, "--tail=8", expect=None).stdout
            for pod in PODS
            for container in ("identity", "decentd")
        )
        return self.plane.kubectl("get", "pods,pvc") + "\n".join(shown)

    def wait(self, predicate, what):
        def slowly():
            return predicate() or time.sleep(2)

        return wait_until(slowly, what, self.worker.patience, self.logs)

    def json(self, pod, *arguments):
        return json.loads(self.plane.kubectl("exec", pod, "--", "decentctl", *arguments, "--json"))

    def roster(self, pod):
        return self.plane.kubectl("exec", pod, "--", "cat", "roster.yaml")

    def ready_pods(self):
        return {
            pod["metadata"]["name"]
            for pod in self.plane.items("pods")
            for one in pod["status"].get("conditions", [])
            if (one["type"], one["status"]) == ("Ready", "True")
        }

    def wait_ready(self, pods=PODS):
        self.wait(lambda: self.ready_pods() >= set(pods), f"{pods} are ready")

    def change_model(self, name, more="", expect=0):
        start = block_with("vllm.models").replace('--image "$IMAGE"', more)
        return self.sh(start.replace("qwen3@", f"{name}@"), expect)

    def approve(self, change):
        """Proposes and approves, and waits for each pod's switch. Returns the new epoch."""
        propose = block_with("roster propose").replace("--set patience_min=1m", f"{change} --json")
        proposal = json.loads(self.sh(propose).stdout)
        self.sh(block_with("roster approve"), ID=proposal["id"])
        stays = [pod for pod in PODS if pod not in change]

        def has_switched(pod):
            rosters = self.json(pod, "roster", "status")["rosters"]
            return [one["epoch"] for one in rosters if one["state"] == "active"] == [
                proposal["epoch"]
            ]

        for pod in stays:
            self.wait(lambda pod=pod: has_switched(pod), f"{pod} has switched")
        return proposal["epoch"]

    def lose(self, pod, *volumes):
        claims = " ".join(f"pvc/{volume}-{pod}" for volume in volumes)
        # One command for all can wait forever for their successors (kubernetes/kubernetes#135562).
        self.sh(f"kubectl delete --wait=false {claims}\nkubectl delete pod/{pod}")
        log = "kubectl", "logs", pod, "-c", "identity"
        self.wait(lambda: "decentd-card/" in self.plane.run(*log, expect=None).stdout, "a new pod")

    def ask(self, pod, members=PODS):
        """The pod's client verifies the proof."""
        self.wait_ready(members)
        answer = self.json(pod, "ask", "Which city is Australia's capital?")
        assert answer["authenticated"], answer
        for member in members:
            self.rounds[member].append(answer["round_id"])
        return answer

    def check_rounds(self, pod):
        script = 'for id; do decentctl rounds show "$id" --json | tr -d "\\n"; echo; done'
        command = "kubectl", "exec", pod, "--", "sh", "-c", script, "-", *self.rounds[pod]

        def all_open():  # the newest one can be on its way
            lines = self.plane.run(*command).stdout.splitlines()
            shown = [json.loads(line or "{}") for line in lines]
            return [one["round_id"] for one in shown if one.get("authenticated")] == self.rounds[
                pod
            ]

        self.wait(all_open, f"{pod} opens {self.rounds[pod]}")


class Life:
    """The test of a TestCase that has a `worker`."""

    def found_with_the_old_release(self):
        self.user.check_out(old=True)
        self.user.sh(block_with("vllm.models"))

    def upgrade_after_a_proposal(self):
        self.change_a_rule()
        self.user.check_out()
        self.user.sh(block_with("$NEW_IMAGE"))
        images = [pod["spec"]["containers"][0]["image"] for pod in self.user.plane.items("pods")]
        self.assertEqual(images, [IMAGE] * 4)

    def change_a_rule(self):
        self.patience += 1
        self.user.approve(f"--set patience_min={self.patience}s")

    def change_a_model(self):
        self.model = "gemma3"
        self.user.change_model(self.model)

    def separate_the_roles_for_a_round(self):
        """The model of vllm only judges. Its rule then stays for the rest of the council's life."""
        user, self.rule = self.user, "geometric_median"
        user.change_model(f"--rule {self.rule} --evaluator {self.model}")
        user.models.requests.clear()
        user.ask(self.random.choice(PODS))
        self.assertEqual(set(user.models.requests), {(0, ANSWER), (1, ANSWER), (2, JUDGE)})
        user.change_model(self.model)

    def lose_a_database(self):
        user, pod = self.user, self.random.choice(PODS)
        user.lose(pod, "data")
        user.sh(block_with("--recover").replace("decentd-3", pod))
        self.assertNotIn("accept-lost", user.plane.kubectl("get", "all,configmaps", "-o", "json"))
        # The absence began some minutes ago on an emulated worker.
        user.worker.advance_clock(ABSENCE_MINUTES - 20)
        self.assertFalse(user.json(pod, "status")["nodes"][0]["voting"])
        user.worker.advance_clock(21)
        user.wait_ready()
        user.check_rounds(pod)
        self.returned = pod

    def lose_both_volumes(self):
        user, pod = self.user, self.random.choice(PODS[1:])  # decentd-0 keeps all rounds
        user.lose(pod, "identity", "data")
        before = user.plane.kubectl("get", "configmap/decentd-roster", "-o", "yaml")
        refusal = user.sh("deploy/kubernetes/up --repair", expect=1).stderr
        self.assertIn(f"--accept-new-key {pod}", refusal)
        self.assertEqual(
            user.plane.kubectl("get", "configmap/decentd-roster", "-o", "yaml"), before
        )
        user.sh(block_with("--accept-new-key").splitlines()[-1].replace("decentd-3", pod))
        user.rounds[pod], self.returned = [], pod

    def test_each_step_keeps_the_service_and_the_rounds(self):
        self.user = user = KubernetesUser(self, self.worker)
        self.random, self.patience, self.model = random.Random(SEED), 30, "qwen3"
        self.rule = "members_first"
        steps = [self.change_a_model, self.lose_a_database, self.lose_both_volumes]
        steps.append(self.separate_the_roles_for_a_round)
        self.random.shuffle(steps)
        # A later step has to continue from the approved roster.
        steps.insert(self.random.randrange(len(steps) - 1), self.change_a_rule)
        for step in self.found_with_the_old_release, self.upgrade_after_a_proposal, *steps:
            print(f"\nDECENTD_E2E_SEED={SEED}: {step.__name__}", flush=True)
            self.returned = None
            step()
            pod = self.returned or self.random.choice(PODS)
            self.assertEqual(user.ask(pod)["confidence"]["level"], "high")
            self.assertEqual(user.models.last_bodies[2, "answer"]["model"], self.model)
            user.check_rounds(PODS[0])
            if step != self.found_with_the_old_release:
                self.assertIn(f"patience_min: {self.patience}s", user.roster(pod))
                self.assertIn(f"rule: {self.rule}", user.roster(pod))
        self.assertEqual(user.json(PODS[0], "evidence", "ls")["evidence"], [])
