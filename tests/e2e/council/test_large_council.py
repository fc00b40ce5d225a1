"""Large councils of real daemons. tools/bench/scale.py measures their times."""

import unittest

from large_council import LargeCouncil

LONGER_THAN_A_DEAD_LINK_SECONDS = 10


class Large(unittest.TestCase):
    def check_decides(self, council, number):
        reply, n = council.question(number, wait_for_all=True), len(council.nodes)
        self.assertEqual((reply["answers"]["received"], reply["sheets"]["received"]), (n, n))
        council.wait_decided(reply["round_id"])

    def test_32_nodes_start_decide_and_keep_their_links_through_a_pause(self):
        with LargeCouncil(32) as council:
            council.start_all()
            self.assertLess(council.work().bytes_sent, 8e6, "probes and bulletins need 2 MB")
            self.check_decides(council, 0)
            council.pause_all(LONGER_THAN_A_DEAD_LINK_SECONDS)
            council.resume_all()
            self.check_decides(council, 1)
            self.assertEqual(council.lost_links(), 0)
            self.assertEqual(council.warnings(), [])
