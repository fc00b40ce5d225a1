"""A name in the previous release's user docs may disappear only with a line in the changelog.

The lines of an interface are those of interface.py.
"""

import functools
import re
import subprocess

from programs import ROOT
from releases import NEWEST

# The manual names metrics only through the alert rules and dashboards that it installs.
USER_DOCS = [
    "README.md",
    *(f"docs/{folder}" for folder in ("start", "use", "operate", "reference")),
    "deploy/monitoring",
]
WITH_OLD_NAMES = ["docs/operate/UPGRADING.md"]


def newest_changes():
    return (ROOT / "CHANGELOG.md").read_text().split("\n## ")[1]


def changes_since(release):
    """The whole changelog if the release has no section of its own."""
    return (ROOT / "CHANGELOG.md").read_text().partition(f", commit {release.name}\n")[0]


def names_in(text):
    return set(re.findall(r"-{0,2}\w[\w-]*", text))


def code_in(page):
    """The page's blocks and spans of code. Its prose shows no names."""
    return "\n".join(re.findall(r"(?s)```.*?```|`[^`]+`", page))


@functools.cache
def documented_names():
    def git(*words):
        return subprocess.check_output(["git", "-C", ROOT, *words], text=True)

    names = set()
    for file in git("ls-tree", "-r", "--name-only", NEWEST.name, *USER_DOCS).splitlines():
        if file not in WITH_OLD_NAMES:
            text = git("show", f"{NEWEST.name}:{file}")
            names |= names_in(code_in(text) if file.endswith(".md") else text)
    return names


def subject_of(line):
    """The line without the type of its field or metric."""
    return re.sub(r" = \w+$| (counter|gauge|histogram|summary)$", "", line)


def name_of(line):
    """A lost command has lost its --help too, and this line has the command's name."""
    subject = subject_of(line).removesuffix(" --help").removesuffix(" -h").rstrip("[]")
    return re.split(r"[ .]", subject)[-1]


def unannounced(lost, documented=None, changes=None):
    """The lost lines whose names the docs show, and the changelog's newest section does not.
    A field, a flag or a label needs no line of its own if it has gone with its whole."""
    shown = documented_names() if documented is None else documented
    promised = shown - names_in(code_in(newest_changes() if changes is None else changes))
    wholes = {subject_of(line).removesuffix(" --help") for line in lost}

    def is_part(line):
        own = subject_of(line).removesuffix(" --help")
        return any(own[: end.start()] in wholes for end in re.finditer(r"[ .\[]", own))

    return sorted(line for line in lost if name_of(line) in promised and not is_part(line))
