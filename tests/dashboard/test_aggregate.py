"""Compares the aggregation in the browser with decentctl, for all rules and random score sheets."""

import random
import unittest

import forge
from proofs import VerifierTest, concluded

RULES = ["geometric_median", "centred_geometric_median", "duels", "coordinate_median",
         "trimmed_mean", "median_of_totals", "krum", "unsafe_mean", "guarded_duels", "members_first"]
# Scores of four judges for which a step of Newton's method must be halved. Without this, the result
# is different.
HALVED = [
    [[12175, 18557, 2036, 3102, 2714], [12176, 18556, 2036, 3101, 2714],
     [9203, 7076, 6903, 4046, 15510], [17093, 3576, 9430, 6752, 14113]],
    [[16847, 12768, 9066, 17193, 3529], [16848, 12768, 9066, 17193, 3530],
     [2472, 17240, 15908, 8379, 11698], [6745, 14033, 2543, 5747, 11846]],
    [[8995, 5377, 14845, 12721, 17654], [8995, 5377, 14846, 12720, 17655],
     [9173, 19489, 11387, 7195, 14350], [13308, 19093, 14184, 7240, 19808]],
]


def random_marks(generator, judges, criteria, grain):
    return [[[generator.randrange(20000 // grain + 1) * grain for _ in range(criteria)]
             for _ in range(judges)] for _ in range(judges)]


class Aggregate(VerifierTest):
    def test_random_sheets(self):
        generator = random.Random(15)
        for judges, criteria, grain, options in [
                (1, 5, 1, {}), (2, 5, 1, {}), (3, 5, 500, {}), (4, 5, 1, {}), (4, 5, 500, {}),
                (4, 1, 20000, {}), (4, 3, 20000, {}), (5, 5, 10000, {}), (6, 2, 5000, {}),
                (7, 5, 1, {}), (7, 5, 20000, {}), (8, 1, 1000, {}), (10, 5, 250, {}),
                (13, 5, 1, {}), (13, 32, 20000, {}),
                (7, 5, 500, {"drops": 1, "owners": 3}), (7, 5, 500, {"drops": 2, "families": 5}),
                (10, 5, 500, {"drops": 3, "owners": 4, "families": 7}),
                (13, 2, 5000, {"drops": 3, "owners": 2, "families": 5}),
                (13, 2, 5000, {"owners": 2, "families": 5})]:
            with self.subTest(judges=judges, criteria=criteria, grain=grain, options=options):
                self.check(random_marks(generator, judges, criteria, grain), **options)

    def test_steps_that_are_halved(self):
        generator = random.Random(16)
        for rows in HALVED:
            with self.subTest(rows=rows):
                marks = random_marks(generator, 5, 5, 1)
                for judge, row in enumerate(rows, start=1):  # judge 0 is the answer's own author
                    marks[judge][0] = row
                self.check(marks)

    def test_scores_that_are_shown_stay_within_20_points(self):
        # In duels, the last answers lose to the second by 6 points, and the winner has 5 points.
        self.check([[[1000 * points] for points in row] for row in (
            (5, 0, 0, 0), (5, 20, 0, 0), (20, 12, 0, 0), (5, 0, 0, 0))])

    def check(self, marks, **options):
        forged = forge.council_of(marks, **options)
        bundle = concluded(self.page, forged).encode()
        self.assertIsNone(self.assert_agree(bundle, trusted=False))
        compared = self.page.evaluate("""async (data) => {
          const { compareRules, verifyBundle } = await import('/proof/verify.js');
          const report = await verifyBundle(Uint8Array.from(data));
          // compareRules must also accept a report that was converted to JSON.
          return compareRules(JSON.parse(JSON.stringify(report)));
        }""", list(bundle))
        self.assertEqual([one["rule"] for one in compared], RULES)
        for ours in compared:
            self.check_replay(bundle, ours)

    def check_replay(self, bundle, ours):
        theirs = self.decentctl(bundle, ("replay", "--rule", ours["rule"]), roster=False)
        self.assertEqual(f"node-{ours['winner']}", theirs["replayed_winner"], ours["rule"])
        for key in ("tie", "contested"):
            self.assertEqual(ours[key], theirs[f"replayed_{key}"], (ours["rule"], key))
        ranked = sorted(theirs["answers"], key=lambda one: one["replayed_rank"])
        self.assertEqual([f"node-{author}" for author in ours["ranking"]],
                         [one["agent"] for one in ranked], ours["rule"])
        self.assertEqual([ours["shownScores"][str(author)] / 1e6 for author in ours["ranking"]],
                         [one["replayed_score"] for one in ranked], ours["rule"])


if __name__ == "__main__":
    unittest.main()
