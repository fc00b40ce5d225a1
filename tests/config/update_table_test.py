"""The rules by which tools/prices/update_table.py accepts a price, with invented tables."""

import contextlib
import datetime
import io
import pathlib
import runpy
import unittest
from types import SimpleNamespace

ROOT = pathlib.Path(__file__).parents[2]
GENERATOR = SimpleNamespace(**runpy.run_path(str(ROOT / "tools/prices/update_table.py")))
PAST, FUTURE = "2020-01-01", "2999-01-01"


def entry(prompt, completion=10, **more):
    """A model of LiteLLM."""
    return {"litellm_provider": "p", "mode": "chat", "input_cost_per_token": prompt / 1e6,
            "output_cost_per_token": completion / 1e6, **more}


def model(name, prompt, changes=(), completion=10, aliases=()):
    """A model of genai-prices. `prompt` is a price, or a function of the time."""
    def prices(time):
        return SimpleNamespace(input_mtok=prompt(time) if callable(prompt) else prompt,
                               output_mtok=completion)
    match = SimpleNamespace(or_=[SimpleNamespace(equals=one) for one in (name, *aliases)])
    return SimpleNamespace(id=name, deprecated=None, prices=list(changes), get_prices=prices,
                           match=match)


def table(litellm, *more, seller="p", **others):
    models = {name: model(name, prompt) for name, prompt in others.items()}
    models |= {one.id: one for one in more}
    provider = SimpleNamespace(models=list(models.values()), find_model=models.get)
    with contextlib.redirect_stderr(io.StringIO()):
        found = GENERATOR.table_of(seller, provider, litellm)
    return {name: (rates[0].prices[0], rates[0].redirected) for name, rates in found.items()}


class UpdateTable(unittest.TestCase):
    def test_tables_that_both_list_a_model_must_agree(self):
        litellm = {"p/near": entry(1.04), "far": entry(1.1), "output": entry(1, 12),
                   "audio": entry(1), "sold": entry(1, litellm_provider="q")}
        self.assertEqual(table(litellm, near=1, far=1, output=1, audio=1), {"near": (1, False)})

    def test_litellm_may_lack_only_a_recent_change(self):
        def doubled(days_ago):
            return lambda time: 1 + ((GENERATOR.TODAY - time.date()).days <= days_ago)

        found = table({"today": entry(1), "old": entry(1)}, today=doubled(0), old=doubled(40))
        self.assertEqual(found, {"today": (2, False)})

    def test_a_model_of_one_table_gets_its_price(self):
        found = table({"first": entry(2)}, model("second", 3, aliases=["2nd"]))
        self.assertEqual(found, {"first": (2, False), "second": (3, False), "2nd": (3, False)})

    def test_one_table_gives_no_price_to_other_kinds_of_models(self):
        litellm = {"p/embed": entry(1, mode="embedding"), "old": entry(1, deprecation_date=PAST)}
        self.assertEqual(table(litellm, model("mute", 1, completion=None), embed=1, tts=1), {})
        self.assertEqual(list(table({}, seller="gemini", **{"gemini-9": 1, "grok-9": 1})),
                         ["gemini-9"])
        self.assertEqual(table({}, seller="openai", **{"gpt-oss-9b": 1, "gpt-9:free": 1}), {})

    def test_rates_of_litellm_have_its_tiers(self):
        tiered = entry(1, input_cost_per_token_above_200k_tokens=2e-6,
                       output_cost_per_token_above_200k_tokens=15e-6,
                       input_cost_per_token_above_100k_tokens_priority=9e-6,
                       cache_read_input_token_cost=1e-7)
        self.assertEqual([rate[:2] for rate in GENERATOR.rates_in_litellm(tiered)],
                         [((1, 10, 0.1, 1), 0), ((2, 15, 0.1, 2), 200_000)])

    def test_an_alias_gets_the_rates_of_a_confirmed_model_with_its_price(self):
        names = ["m-0309-fast", "m-fast", "m-latest", "m-slow"]
        litellm = {name: entry(1.04) for name in names} | {"m-0401-fast": entry(2)}
        prices = {name: price for name, (price, _) in table(litellm, **{"m-0309-fast": 1}).items()}
        self.assertEqual(prices, dict.fromkeys(names[:3], 1) | {"m-slow": 1.04, "m-0401-fast": 2})
        disputed = table(litellm, **{"m-0309-fast": 1, "m-fast": 3, "m-latest": 3})
        self.assertEqual((disputed.get("m-fast"), disputed["m-latest"]), (None, (1, False)))

    def test_a_retired_name_needs_both_tables_for_its_successors_price(self):
        def old(date):
            return entry(5, deprecation_date=date, successor_model="p/new")

        litellm = {"new": entry(1), "routed": old(PAST), "stale": old(PAST), "gone": old(PAST),
                   "early": old(FUTURE)}
        self.assertEqual(table(litellm, new=1, routed=1, stale=3, early=1),
                         {"new": (1, False), "routed": (1, True)})

    def test_a_snapshot_keeps_only_a_price_of_its_own(self):
        prices = {"m": 1, "m-20250101": 1, "m-20240101": 2}
        found = table({name: entry(price) for name, price in prices.items()}, **prices)
        self.assertEqual(list(found), ["m", "m-20240101"])

    def test_rates_have_the_peak_the_tiers_and_announced_changes(self):
        day = datetime.date.fromisoformat(FUTURE)
        tiered = SimpleNamespace(base=3, tiers=[SimpleNamespace(start=100, price=4)])
        change = SimpleNamespace(constraint=SimpleNamespace(start_date=day))
        rates = GENERATOR.rates_of(model(
            "m", lambda time: tiered if time.date() == day else 1 + (time.hour == 7), [change]))
        self.assertEqual([rate[:3] for rate in rates],
                         [((2, 10, 2, 2), 0, 0), ((3, 10, 3, 3), 0, 29990101),
                          ((4, 10, 4, 4), 100, 29990101)])


if __name__ == "__main__":
    unittest.main()
