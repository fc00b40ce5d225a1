"""Councils of deploy/kubernetes/up with the real control plane, and with their pods in Docker."""

import unittest

from container_cluster import build_image, why_no_containers
from control_plane import INSTALLED
from docker_worker import DockerWorker
from faked_clock import why_no_clock
from kubernetes_user import PODS, KubernetesUser, Life, block_with, build_old_image


@unittest.skipIf(why_no_containers() or why_no_clock(), why_no_containers() or why_no_clock())
@unittest.skipUnless(
    (INSTALLED / "installed.txt").exists(), "tests/kubernetes/install installs the control plane"
)
class Pods(Life, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        build_image()
        build_old_image()
        cls.worker = cls.enterClassContext(DockerWorker())

    def test_a_removed_pod_stays_out_until_it_has_a_new_key(self):
        user, members = KubernetesUser(self, self.worker), PODS[:3]
        user.check_out(old=True)
        user.sh(block_with("vllm.models"))
        user.ask(PODS[0])
        user.check_out()
        user.change_model("gemma3")  # the new script with the old image
        user.approve("--remove decentd-3")
        user.sh(block_with("$NEW_IMAGE"))
        self.assertEqual(user.ask(PODS[0], members)["roster_epoch"], 3)
        self.assertNotIn("decentd-3", user.roster(PODS[0]))

        accept = block_with("--accept-new-key")
        user.sh(accept.splitlines()[-1], expect=1)
        user.lose("decentd-3", "identity")
        self.assertIn("pvc/data-decentd-3", user.sh(accept.splitlines()[-1], expect=1).stderr)
        user.sh(accept)
        self.assertEqual(user.ask("decentd-3")["roster_epoch"], 4)
        user.check_rounds(PODS[1])

    def test_a_damaged_database_keeps_its_rounds_without_the_peers(self):
        user, pod = KubernetesUser(self, self.worker), "decentd-3"
        user.sh(block_with("vllm.models"))
        user.ask(pod)
        user.sh(
            f"kubectl exec {pod} -- sh -ec 'decentctl db compact; rm data/MANIFEST-*'\n"
            f"kubectl delete pod/{pod}"
        )
        user.sh(block_with("--recover").splitlines()[0])  # the second line would fetch the rounds
        user.check_rounds(pod)
