#!/usr/bin/env python3
"""Prints node/config/price_table.cc, from two public tables of prices.

    pip install genai-prices && pip install --no-deps litellm
    tools/prices/update_table.py > node/config/price_table.cc

If both tables list a model, they must agree. If only one lists it, the model gets that one's price.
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
# genai-prices also lists others' models under a provider, and names that only gateways use.
FOREIGN = re.compile(r"openai/gpt-oss|gemini/(?!gemini-)|.*(:|-$)")
DATE = re.compile(r"-(\d{8}|\d{4}-\d\d-\d\d|latest)$")
VERSION = re.compile(r"-(\d{4}|latest)(?=-|$)")
FIELDS = {"input_mtok": "input_cost_per_token", "output_mtok": "output_cost_per_token",
          "cache_read_mtok": "cache_read_input_token_cost",
          "cache_write_mtok": "cache_creation_input_token_cost"}
TODAY = datetime.datetime.now(datetime.UTC).date()
# LiteLLM's prices have no dates, so it can lack a change that has just taken effect.
MAX_LAG = datetime.timedelta(days=30)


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


def rates_in_litellm(entry: dict[str, Any]) -> list[Rate]:
    """A field such as input_cost_per_token_above_200k_tokens begins a tier."""
    tiers = {int(found[1]): found[0].removeprefix("input_cost_per_token") for key in entry
             if (found := re.fullmatch(r"input_cost_per_token_above_(\d+)k_tokens", key))}
    costs, rates = dict.fromkeys(FIELDS.values(), 0.0), []
    for thousands, ending in sorted({0: "", **tiers}.items()):
        costs = {field: entry.get(field + ending) or below for field, below in costs.items()}
        rates.append(Rate(complete([cost * 1e6 for cost in costs.values()]), thousands * 1000, 0))
    return rates


def names_of(model: Any) -> set[str]:
    """The id of a model of genai-prices, and the whole names that it matches."""
    clauses = getattr(model.match, "or_", [model.match])
    return {model.id, *(clause.equals for clause in clauses if hasattr(clause, "equals"))}


def writes_tokens(model: Any) -> bool:
    prices = model.get_prices(datetime.datetime.combine(TODAY, datetime.time(), datetime.UTC))
    return all(getattr(prices, field, None) for field in ("input_mtok", "output_mtok"))


def only_in_genai_prices(name: str, provider: Any, litellm: dict[str, Any],
                         matched: set[str]) -> dict[str, list[Rate]]:
    """`matched`: the ids of the models that LiteLLM lists for chats."""
    known = {key.removeprefix(f"{name}/") for key, entry in litellm.items()
             if str(entry.get("litellm_provider")).endswith(name)}
    table: dict[str, list[Rate]] = {}
    for other in provider.models:
        if other.id in matched or other.deprecated or UNUSUAL.search(other.id):
            continue
        if FOREIGN.match(f"{name}/{other.id}"):
            print(f"left out: {name}/{other.id}: of another seller", file=sys.stderr)
        elif names_of(other) & known or not writes_tokens(other):
            print(f"left out: {name}/{other.id}: no model for chats", file=sys.stderr)
        else:
            table |= dict.fromkeys(names_of(other), rates_of(other))
    return table


def agree(first: tuple[float, ...], second: tuple[float, ...]) -> bool:
    return all(math.isclose(a, b, rel_tol=0.05) for a, b in zip(first, second, strict=True))


def confirms(listed: tuple[float, ...], model: Any) -> bool:
    """Whether LiteLLM lists the model's price of today, or that before a recent change."""
    return any(agree(listed, rates_on(model, day)[0].prices) for day in (TODAY, TODAY - MAX_LAG))


def is_alias(alias: str, model: str, disputed: bool) -> bool:
    """Whether the names differ only in their versions. Only -latest excuses another price."""
    if alias.endswith("-latest") and model.startswith(alias.removesuffix("latest")):
        return True
    return not disputed and VERSION.sub("", alias) == VERSION.sub("", model)


def table_of(name: str, provider: Any, litellm: dict[str, Any]) -> dict[str, list[Rate]]:
    entries = {key.removeprefix(f"{name}/"): entry for key, entry in litellm.items()
               if entry.get("litellm_provider") == name and entry.get("input_cost_per_token")
               and entry.get("mode") in ("chat", "responses") and not UNUSUAL.search(key)}
    listed = {model: rates_in_litellm(entry)[0].prices for model, entry in entries.items()}
    others = {model: rates_of(other) for model in listed if (other := provider.find_model(model))}
    confirmed = {model: rates for model, rates in sorted(others.items())
                 if confirms(listed[model], provider.find_model(model))}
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
        elif retired or model in others:
            reason = "retired" if retired else "the prices differ"
            print(f"left out: {name}/{model}: {reason}", file=sys.stderr)
        else:
            table[model] = rates_in_litellm(entry)
    matched = {provider.find_model(model).id for model in others}
    table |= only_in_genai_prices(name, provider, litellm, matched)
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
