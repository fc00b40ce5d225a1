#!/usr/bin/env python3
"""Prints node/config/price_table.cc, with the prices on which two public tables agree.

    pip install genai-prices && pip install --no-deps litellm
    tools/prices/update_table.py > node/config/price_table.cc

Standard error lists the models that are left out, each with the reason.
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
VERSION = re.compile(r"-(\d{4}|latest)(?=-|$)")
FIELDS = {"input_mtok": "input_cost_per_token", "output_mtok": "output_cost_per_token",
          "cache_read_mtok": "cache_read_input_token_cost",
          "cache_write_mtok": "cache_creation_input_token_cost"}
TODAY = datetime.datetime.now(datetime.UTC).date()


class Rate(NamedTuple):
    prices: tuple[float, ...]  # in the order of FIELDS
    above_tokens: int
    first_day: int
    redirected: bool = False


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


def is_alias(alias: str, model: str, disputed: bool) -> bool:
    """Whether the names differ only in their versions. Only -latest excuses another price."""
    if alias.endswith("-latest") and model.startswith(alias.removesuffix("latest")):
        return True
    return not disputed and VERSION.sub("", alias) == VERSION.sub("", model)


def table_of(name: str, provider: Any, litellm: dict[str, Any]) -> dict[str, list[Rate]]:
    entries = {key.removeprefix(f"{name}/"): entry for key, entry in litellm.items()
               if entry.get("litellm_provider") == name and entry.get("input_cost_per_token")
               and entry.get("mode") in ("chat", "responses") and not UNUSUAL.search(key)}
    listed = {model: complete([(entry.get(field) or 0) * 1e6 for field in FIELDS.values()])
              for model, entry in entries.items()}
    others = {model: rates_of(other) for model in listed if (other := provider.find_model(model))}
    confirmed = {model: rates for model, rates in sorted(others.items())
                 if agree(listed[model], rates[0].prices)}
    table = dict(confirmed)
    for model in sorted(listed.keys() - confirmed.keys()):
        # An alias moves between models. It gets the rates of a confirmed one with LiteLLM's price.
        targets = [known for known in confirmed
                   if is_alias(model, known, model in others) and listed[known] == listed[model]]
        entry = entries[model]
        retired = entry.get("deprecation_date", "9999") <= str(TODAY)
        successor = confirmed.get(entry.get("successor_model", "").removeprefix(f"{name}/"))
        if targets:
            table[model] = confirmed[targets[0]]
        elif retired and successor and others.get(model) == successor:
            # LiteLLM keeps the old price, and genai-prices confirms that the successor answers.
            table[model] = [rate._replace(redirected=True) for rate in successor]
        else:
            reason = ("retired" if retired else
                      "the prices differ" if model in others else "only in LiteLLM")
            print(f"left out: {name}/{model}: {reason}", file=sys.stderr)
    matched = {provider.find_model(model).id for model in others}
    for other in provider.models:
        if other.id not in matched and not other.deprecated and not UNUSUAL.search(other.id):
            print(f"left out: {name}/{other.id}: only in genai-prices", file=sys.stderr)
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
                mark = ", /*redirected=*/true" if rate.redirected else ""
                print(f'    {{"{name}", "{model}", {{{", ".join(numbers)}}}{mark}}},')
    print(f"""  }};
  // clang-format on
  static constexpr PriceTable kTable{{"{TODAY}", "{source}", kRows}};
  return kTable;
}}

}}  // namespace decentd""")


if __name__ == "__main__":
    main()
