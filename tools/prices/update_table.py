#!/usr/bin/env python3
"""Prints node/config/price_table.cc, with the prices on which two public tables agree.

    pip install genai-prices && pip install --no-deps litellm
    tools/prices/update_table.py > node/config/price_table.cc

Standard error lists the models that are left out because the tables differ.
"""

import datetime
import importlib
import importlib.metadata
import json
import math
import re
import sys
from pathlib import Path
from typing import Any, NamedTuple

# The names of each provider: here and in LiteLLM, and in genai-prices.
PROVIDERS = {"openai": "openai", "anthropic": "anthropic", "gemini": "google",
             "deepseek": "deepseek", "mistral": "mistral", "groq": "groq", "xai": "x-ai"}
# Models for special purposes. Many of them have fees beside their tokens.
UNUSUAL = re.compile("audio|realtime|tts|image|vision|live|omni|voxtral|search|computer-use|"
                     "robotics|guard|cyber|rosalind|health|-law|genie|beta|multi-agent|gemma|^ft:")
DATE = re.compile(r"-(\d{8}|\d{4}-\d\d-\d\d|latest)$")
FIELDS = {"input_mtok": "input_cost_per_token", "output_mtok": "output_cost_per_token",
          "cache_read_mtok": "cache_read_input_token_cost",
          "cache_write_mtok": "cache_creation_input_token_cost"}
TODAY = datetime.datetime.now(datetime.UTC).date()


class Rate(NamedTuple):
    prices: tuple[float, ...]  # in the order of FIELDS
    above_tokens: int
    first_day: int


def complete(prices: list[float | None]) -> tuple[float, ...]:
    """Tokens without a price of their own cost as much as those of a prompt."""
    return tuple(round(price or prices[0] or 0, 6) for price in prices)


def rates_on(model: Any, day: datetime.date) -> list[Rate]:
    """The rates of the day's most expensive hour, for each length of a prompt."""
    hours = (model.get_prices(datetime.datetime.combine(day, datetime.time(hour, 30), datetime.UTC))
             for hour in range(24))
    values = max(([getattr(prices, field, None) for field in FIELDS] for prices in hours),
                 key=lambda values: getattr(values[0], "base", values[0]) or 0)

    def above(value: Any, tokens: int) -> float | None:
        price = getattr(value, "base", value)
        for tier in getattr(value, "tiers", ()):
            price = tier.price if tier.start <= tokens else price
        return None if price is None else float(price)

    starts = {tier.start for value in values for tier in getattr(value, "tiers", ())}
    first_day = 0 if day == TODAY else int(f"{day:%Y%m%d}")
    return [Rate(complete([above(value, tokens) for value in values]), tokens, first_day)
            for tokens in sorted({0, *starts})]


def rates_of(model: Any) -> list[Rate]:
    """Today's rates, and those that the provider has announced."""
    changes = model.prices if isinstance(model.prices, list) else []
    days = {max(TODAY, getattr(change.constraint, "start_date", TODAY)) for change in changes}
    return [rate for day in sorted({TODAY, *days}) for rate in rates_on(model, day)]


def agree(first: tuple[float, ...], second: tuple[float, ...]) -> bool:
    return all(math.isclose(a, b, rel_tol=0.05) for a, b in zip(first, second, strict=True))


def table_of(name: str, provider: Any, litellm: dict[str, Any]) -> dict[str, list[Rate]]:
    listed = {key.removeprefix(f"{name}/"):
              complete([entry.get(field) and entry[field] * 1e6 for field in FIELDS.values()])
              for key, entry in litellm.items()
              if entry.get("litellm_provider") == name and entry.get("input_cost_per_token")
              and entry.get("mode") in ("chat", "responses") and not UNUSUAL.search(key)}
    table = {}
    for model, prices in listed.items():
        other = provider.find_model(model)
        if other and agree(prices, (rates := rates_of(other))[0].prices):
            table[model] = rates
    for model in sorted(listed.keys() - table.keys()):
        # An alias moves between models. It gets the rates of a confirmed one with LiteLLM's price.
        stem = model.removesuffix("latest")
        targets = [known for known in sorted(table)
                   if stem != model and known.startswith(stem) and listed[known] == listed[model]]
        if targets:
            table[model] = table[targets[0]]
        else:
            print(f"left out: {name}/{model}", file=sys.stderr)
    # The node finds these names by itself.
    return {model: rates for model, rates in sorted(table.items())
            if not (DATE.search(model) and table.get(DATE.sub("", model)) == rates)}


def main() -> None:
    providers = {one.id: one for one in importlib.import_module("genai_prices.data").providers}
    file = importlib.metadata.distribution("litellm").locate_file(
        "litellm/model_prices_and_context_window_backup.json")
    litellm = json.loads(Path(str(file)).read_bytes())
    source = " and ".join(f"{name} {importlib.metadata.version(name)}"
                          for name in ("genai-prices", "litellm"))
    print("""// Generated by tools/prices/update_table.py. Do not edit.
#include "node/config/list_prices.h"

namespace decentd {

const PriceTable& ListPrices() {
  // clang-format off
  static constexpr ListPrice kRows[] = {""")
    for name, other_name in PROVIDERS.items():
        for model, rates in table_of(name, providers[other_name], litellm).items():
            for rate in rates:
                numbers = [f"{price:g}" for price in rate.prices]
                if rate.above_tokens or rate.first_day:
                    numbers += [str(rate.above_tokens), str(rate.first_day)]
                print(f'    {{"{name}", "{model}", {{{", ".join(numbers)}}}}},')
    print(f"""  }};
  // clang-format on
  static constexpr PriceTable kTable{{"{TODAY}", "{source}", kRows}};
  return kTable;
}}

}}  // namespace decentd""")


if __name__ == "__main__":
    main()
