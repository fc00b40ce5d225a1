"""A real Prometheus watches real nodes. Outages fire their alerts, and harmless events page nobody.

DECENTD_ALERT_MINUTE=60 runs the rules with their real times.
"""

import re
import subprocess
import time
import unittest

from counted_models import CountedModels
from fake_model import ANSWER, JUDGE
from faked_clock import environment, LIBRARIES, why_no_clock
from http_cluster import error_code
from programs import concurrently, program
from prometheus import MINUTE, PROGRAM, Prometheus
from test_founding import found, local
from test_observing import cancel_questions, impatient_cluster


@unittest.skipIf(PROGRAM is None, "prometheus is missing; run tests/monitoring/install_promtool")
class Alerts(unittest.TestCase):
    def start(self, **http):
        self.models = self.enterContext(CountedModels())
        self.cluster = self.enterContext(impatient_cluster(self.models, **http))
        self.cluster.start()
        addresses = {node.name: node.http for node in self.cluster.nodes}
        return Prometheus(self, addresses, laptops=["dave"])

    def let_dave_sleep(self):
        self.cluster.nodes[3].pause()
        self.cluster.wait_reachable(3, self.cluster.nodes[:3])

    def restart_with_a_fast_clock(self, member):
        member.run("down", "--dir", ".")
        (member.home / "clock").write_text("+1m\n")
        variables = member.variables | environment(member.home / "clock", LIBRARIES)
        command = program("decentd"), "--config", member.home / "node.yaml"
        with (member.home / "logs/node1.log").open("a") as log:
            node = self.enterContext(subprocess.Popen(command, env=variables, stderr=log))
        self.addCleanup(node.kill)

    def test_a_sleeping_laptop_and_a_rejected_key_page(self):
        prometheus = self.start()
        self.let_dave_sleep()
        for kind in ANSWER, JUDGE:
            self.models.fail(2, kind, "wrong key", status=401)
        began = time.monotonic()
        replies = concurrently(*(lambda i=i: self.cluster.chat(f"Why {i}?") for i in range(8)))
        self.assertEqual({error_code(reply[2]) for reply in replies}, {"too_few_sheets"})
        prometheus.wait_firing("DecentdQuestionsFailing", ["alice", "bob", "carol"])
        print(f"the page took {time.monotonic() - began:.0f} s")
        self.cluster.nodes[3].resume()
        self.cluster.wait_reachable(4, self.cluster.nodes)
        self.cluster.ask("And now?", self.cluster.nodes[1])
        prometheus.wait_firing("DecentdQuestionsFailing", [])

    def test_a_server_that_never_replies_has_a_ticket(self):
        prometheus = self.start()
        self.models.stall_if(lambda call: call.node == 2)
        for number in range(6):
            self.assertEqual(self.cluster.chat(f"Why {number}?")[0], 200)
        prometheus.wait_firing("DecentdModelSilent", ["carol"])
        self.assertEqual(prometheus.ever_fired("page"), set())

    def test_harmless_events_page_nobody(self):
        prometheus = self.start(max_requests_per_minute=6)
        self.let_dave_sleep()
        cancel_questions(self.cluster, self.models, 6)
        asked = [self.cluster.call("POST", "/v1/rounds", {"question": "Why?"}) for _ in range(40)]
        self.assertGreater([status for status, *_ in asked].count(429), 30)
        prometheus.wait_firing("DecentdQuorumAtRisk", ["alice", "bob", "carol"], minutes=20)
        self.assertEqual(prometheus.ever_fired("page"), set())

    @unittest.skipIf(why_no_clock(), why_no_clock())
    def test_three_new_rosters_and_a_hubs_wrong_clock_alert_only_the_hub(self):
        hub = local(self, "hub", public=True)
        members = [hub, *(local(self, name) for name in ("alice", "bob", "carol"))]
        found(members)
        self.restart_with_a_fast_clock(hub)
        listen = re.compile(r"(?ms)^http:.*?^  listen: \W?([\d.:]+)")
        addresses = {m.name: listen.search((m.home / "node.yaml").read_text())[1] for m in members}
        prometheus = Prometheus(self, addresses)
        hub.wait(lambda: hub.status()["reachable"] == 4, "the laptops return")
        for seconds in 31, 32, 33:
            proposal = members[1].json("roster", "propose", "--set", f"patience_min={seconds}s")
            for member in members:
                member.run("roster", "approve", proposal["id"])
            for member in members:
                member.wait(lambda m=member: m.states()[-2] == "retired", "the change ends")
            prometheus.wait_scraped()
        prometheus.wait_firing("DecentdClockOff", ["hub"])
        time.sleep(2 * MINUTE)
        self.assertEqual(prometheus.ever_fired(), {("DecentdClockOff", "hub")})


if __name__ == "__main__":
    unittest.main()
