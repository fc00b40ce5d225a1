"""The limit of a table whose first row is unusually cheap."""

import hashlib
import unittest

from exit_statuses import REFUSED
from up_home import Home


def digest(text):
    return hashlib.sha256(text.encode()).digest()


class CheapFirstRow(unittest.TestCase):
    def test_the_bill_stays_within_the_limit(self):
        home = Home(self)
        home.up("openai/gpt-4o", "anthropic/claude-sonnet-4-5", "openai/gpt-4o-mini", "--no-test")

        def write(name, count):
            # The rows are asked in the order of their hashes.
            first = min((f"{name} {i}" for i in range(5000)), key=digest)
            rows = [first, *(f"{name} {i}{' word' * 2000}" for i in range(count - 1))]
            self.assertEqual(min(rows, key=digest), first)
            lines = "".join(f"{row},1\n" for row in rows)
            (home.path / f"{name}.csv").write_text("question,answer\n" + lines)
            return f"{name}.csv"

        for name, options, limit, field in (
            ("batch", ["--prompt", "{question}", "--out=a.csv"], "--max-cost-usd", "cost_usd"),
            ("evaluate", ["--concurrency=16"], "--max-cost-usd", "cost_usd"),
            ("evaluate", ["--concurrency=16"], "--max-total-tokens", "total_tokens"),
        ):
            with self.subTest(name + limit):
                cheap = home.json(name, write(name + field, 1), *options)["spent"][field]
                two = home.json(name, write(name + field, 2), *options)["spent"][field]
                self.assertGreater(two, 5 * cheap)
                # Another name asks the cheap row again. Three expensive rows fit, or 20 cheap ones.
                file, allowed = write(f"{name}{field}-again", 20), 3.5 * two
                options = [one.replace("a.csv", "b.csv") for one in options]
                spent = home.json(name, file, *options, limit, allowed, expect=REFUSED)["spent"]
                self.assertTrue(2 * two < spent[field] <= allowed, (spent, allowed))
