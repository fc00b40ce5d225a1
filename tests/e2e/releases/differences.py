"""Finds what a newer value has lost or changed. Additions are no differences."""

import json
import typing


class Growing(list):
    """A list that can gain items anywhere. Other lists must keep their length."""


class Difference(typing.NamedTuple):
    """`old` and `new` are JSON, or a word such as `missing`."""

    path: str
    old: str
    new: str

    def __str__(self):
        return f"{self.path}: {self.old} -> {self.new}"


def differences(old, new, path):
    """Yields each Difference of two values of JSON."""
    if isinstance(old, dict) and isinstance(new, dict):
        for key, value in old.items():
            if key in new:
                yield from differences(value, new[key], f"{path}.{key}")
            else:
                yield Difference(f"{path}.{key}", json.dumps(value), "missing")
    elif isinstance(old, Growing) and isinstance(new, list):
        rest = iter(new)
        if not all(item in rest for item in old):
            yield Difference(path, json.dumps(old), json.dumps(new))
    elif isinstance(old, list) and isinstance(new, list):
        if len(old) != len(new):
            yield Difference(path, f"{len(old)} items", f"{len(new)} items")
            return
        for index, pair in enumerate(zip(old, new, strict=True)):
            yield from differences(*pair, f"{path}.{index}")
    elif old != new or isinstance(old, bool) != isinstance(new, bool):
        yield Difference(path, json.dumps(old), json.dumps(new))
