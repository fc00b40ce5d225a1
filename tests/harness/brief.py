"""The brief run of a module, which CI uses. It has smaller samples, and leaves out the cases of
tests/release_cases.txt. tests/run --release runs the rest."""

import os
import unittest

from programs import ROOT

VARIABLE = "DECENTD_BRIEF"


def sample(whole, *, brief):
    """Returns the size or the list of a sample for this run."""
    return brief if VARIABLE in os.environ else whole


def guards():
    """Returns {name of a class or case that is left out: its guard}."""
    lines = (ROOT / "tests/release_cases.txt").read_text().splitlines()
    return dict(line.split() for line in lines if line and not line.startswith("#"))


def covers(name, case):
    """Whether `name` is the name of this case or of its class."""
    return f"{case}.".startswith(f"{name}.")


def cases_of(suite):
    for test in suite:
        yield from cases_of(test) if isinstance(test, unittest.TestSuite) else [test]


def without(listed, suite, modules):
    """Returns the suite of these modules without the listed cases. Raises LookupError if a listed
    name of these modules matches no case."""
    cases = list(cases_of(suite))
    for name in listed:
        if name.partition(".")[0] in modules and not any(covers(name, one.id()) for one in cases):
            raise LookupError(f"tests/release_cases.txt lists {name}, which does not exist")
    kept = [one for one in cases if not any(covers(name, one.id()) for name in listed)]
    return unittest.TestSuite(kept)
