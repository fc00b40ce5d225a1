"""The plan of deploy/kubernetes/up, from the pods' reports. tests/containers runs the pods."""

import re
import unittest

from cluster import set_version, version_in
from exit_statuses import CONFIGURATION
from programs import ROOT
from releases import commands_of_upgrade
from up_home import Home

PODS = [f"decentd-{number}" for number in range(4)]


class PodRosters(unittest.TestCase):
    def setUp(self):
        self.home = Home(self)
        self.path, self.cards = self.home.path, {}
        for folder in "models", "roster", "cards", "reports":
            (self.path / folder).mkdir()
        for pod in PODS:
            (self.path / f"models/{pod}.yaml").touch()
            (self.path / "cards" / pod).write_text(self.new_card(pod))
        self.plan("a", "b", "c")
        self.first = self.stored()

    def new_card(self, pod):
        folder = f"key{len(list(self.path.glob('key*')))}"
        self.home.run("init", "--dir", folder, "--name", pod, f"--address={pod}.council:7400")
        self.cards[pod] = self.home.run("card", "--dir", folder).stdout
        return self.cards[pod]

    def plan(self, *words, expect=0):
        words = [one if one[0] == "-" else f"{one}@http://{one}.test/v1" for one in words]
        return self.home.run("setup-containers", "--pods=.", "--no-test", *words, expect=expect)

    def stored(self, name="roster"):
        return (self.path / f"roster/{name}.yaml").read_text()

    def proposal(self, epoch=2):
        text = self.first.replace("epoch: 1", f"epoch: {epoch}")
        return re.sub("patience_min: .*", "patience_min: 41s", text)

    def report(self, pods, roster=None, mark=""):
        (self.path / "reported.yaml").write_text(roster or self.first)
        line = self.home.run("roster", "line", "--roster", "reported.yaml").stdout
        for pod in pods:
            (self.path / "reports" / pod).write_text(
                f"{self.cards[pod]}\nnoise\n{(mark + line) * 3}"
            )

    def test_a_roster_counts_if_more_pods_use_it_than_can_be_faulty(self):
        self.report(PODS[:1], self.proposal())
        self.plan()
        self.assertEqual(self.stored(), self.first)
        self.report(PODS[:2], self.proposal())
        self.plan("a", "b", "d")
        self.assertIn("epoch: 3\n", self.stored())
        for name in "roster", "earlier-2":
            self.assertIn("patience_min: 41s", self.stored(name))
        self.assertEqual(self.stored("earlier-1"), self.first)

    def test_a_change_skips_the_epoch_of_an_unfinished_proposal(self):
        self.report(PODS[:2], self.proposal(), "adopted ")
        self.plan("a", "b", "d")
        self.assertIn("epoch: 3\n", self.stored())
        self.assertNotIn("41s", self.stored())

    def test_roles_and_a_rule_stay_until_a_list_or_the_option_changes_them(self):
        def shown():
            roster = self.home.json("roster", "show", "--roster", "roster/roster.yaml")
            roles = ["w" * one["worker"] + "e" * one["evaluator"] for one in roster["nodes"]]
            return roles, roster["rule"], roster["epoch"]

        paper = "a", "b", "--evaluator=c@http://c.test/v1", "--rule=geometric_median"
        for words in paper, paper, ():
            self.plan(*words)
            self.assertEqual(shown(), (["w", "w", "e", ""], "geometric_median", 2))
        self.plan("a", "b", "c")
        self.assertEqual(shown(), (["we", "we", "we", ""], "geometric_median", 3))

    def test_an_older_roster_is_upgraded_only_with_a_new_image_and_without_guests(self):
        file = self.path / "roster/roster.yaml"
        set_version(file, 7)
        old = self.first = self.stored()
        self.assertIn("--image", self.plan("--same-image", expect=CONFIGURATION).stderr)
        self.assertEqual(self.stored(), old)
        for words in (), ("--same-image",):
            self.plan(*words)
            self.assertEqual((version_in(file), self.stored("earlier-1")), (8, old))
            self.assertIn("epoch: 2\n", self.stored())

        file.write_text(old)
        self.home.run("roster", "add", "--roster", file, self.new_card("erin").strip())
        with_guest = self.stored()
        for words in (), ("--same-image",):
            self.assertEqual(len(commands_of_upgrade(self.plan(*words).stderr)), 2)
            self.assertEqual(self.stored(), with_guest)

    def test_a_member_keeps_the_name_that_a_proposal_gave(self):
        self.report(PODS, self.proposal().replace("name: decentd-1", "name: zoe"))
        self.plan()
        self.assertIn("epoch: 2\n", self.stored())
        self.assertEqual((self.path / "models/decentd-1.name").read_text(), "zoe")

    def test_each_new_key_needs_the_option(self):
        old_card = self.cards["decentd-3"]
        for pod in PODS[2:]:
            (self.path / "reports" / pod).write_text(self.new_card(pod))
        both = [f"--accept-new-key={pod}" for pod in PODS[2:]]
        for words in [], ["a", "d"], both[:1]:
            self.assertIn(
                "--accept-new-key decentd-3", self.plan(*words, expect=CONFIGURATION).stderr
            )
            self.assertEqual(self.stored(), self.first)
        for _ in "first run", "after an interruption":
            self.plan(*both)
            self.assertIn("epoch: 2\n", self.stored())
        self.plan()
        self.assertIn("family: c", self.stored())

        (self.path / "reports/decentd-3").write_text(old_card)
        advice = self.plan(both[1], expect=CONFIGURATION).stderr
        commands = re.findall(r"'(kubectl [^']*)'", advice)
        self.assertEqual(len(commands), 2)
        self.assertIn("\n".join(commands), (ROOT / "docs/operate/KUBERNETES.md").read_text())

    def test_a_removed_pod_stays_out_and_a_guest_stays_in(self):
        guest = self.proposal().replace("decentd-2.council", "erin.example.org")
        self.new_card("erin")
        other_key = self.home.run("key", "show", "key4/identity.key").stdout.strip()
        own_key = self.home.run("key", "show", "key2/identity.key").stdout.strip()
        self.report(
            PODS, guest.replace(own_key, other_key).replace("name: decentd-2", "name: erin")
        )
        self.plan("a", "d", "c")
        self.assertEqual((self.path / "removed").read_text(), "decentd-2\n")
        self.assertEqual((self.path / "new").read_text(), "")
        self.assertNotIn(own_key, self.stored())
        self.assertEqual(self.stored().count("name: erin"), 1)
        self.assertIn(other_key, self.stored())
        own = (self.path / "roster/own").read_text().split()
        self.assertEqual((len(own), own_key in own, other_key in own), (4, True, False))
        self.plan("a", "d", "e", "f", expect=CONFIGURATION)


if __name__ == "__main__":
    unittest.main()
