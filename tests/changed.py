#!/usr/bin/env python3
"""Selects what tests/run --changed builds, lints and runs: tests/changed.py BUILD_FOLDER

It prints lines "target NAME", "file PATH" and "test NAME". A changed file touches the tests that
consist of it or name it, the tests of its module, and one round with real daemons.
"""

import json
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
ALWAYS = {"include_directions", "json_readers", "links", "limits_table"}
# They need downloads or further builds.
LEFT_OUT = {"previous", "container", "package", "fuzz", "bench", "sanitizer"}
PRODUCT = ("crypto/", "storage/", "proto/", "node/", "tools/", "cmake/", "CMake")
# The beginning of a path, and its tests as a regular expression for their names or their folder.
# The first row applies. Other modules have their tests in a folder of the same name.
MODULES = (
    ("node/core/aggregate", "tests/(aggregate|selection)"),
    ("node/council/", "tests/(api|questions/asking)"),
    ("node/membership/", "notices_test|seats_test|sim_brief_changes_test"),
    ("node/questions/report/", "tests/api"),
    ("node/stored/", "config_test|e2e_stored_settings"),
    ("node/base/process/", "llm_test|documents_test"),
    ("node/base/help/", "e2e_help"),
    ("node/questions/documents/", "documents_test|e2e_documents"),
    ("storage/", "tests/contract"),
    ("proto/", "tests/codec"),
    ("tools/decentctl/tables/grading/", "selection_test"),
    ("tools/paper/", "e2e_paper_(council|models)"),
    ("tools/dashboard/chat/", "dashboard_chat"),
    ("tools/dashboard/markdown/", "dashboard_.*markdown"),
    ("tools/dashboard/proof/", "dashboard_(golden|forged|confidence_levels)"),
    ("tools/dashboard/", "dashboard_pages"),
    ("deploy/monitoring/", "monitoring"),
    ("deploy/action/", "e2e_action"),
    ("deploy/", "e2e_quickstart|shell_scripts"),
)
MODULE = re.compile(
    r"(?:node|tools|tests)/((?:base|questions)/\w+|proof/history|daemon/metrics|\w+)/"
)


@dataclass
class Test:
    name: str
    labels: set[str]
    folder: str
    # Its own files first, and then those that they include or import from tests/, with their texts.
    sources: dict[str, str]
    is_target: bool = False


def output(*command: str | Path, check: bool = True) -> str:
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=check).stdout


def changed_files() -> list[str]:
    base = output("git", "merge-base", "HEAD", "@{upstream}", check=False).strip() or "HEAD"
    names = output("git", "diff", "-z", "--name-only", "--no-renames", base)
    names += output("git", "ls-files", "-z", "--others", "--exclude-standard")
    return sorted(set(names.split("\0")) - {""})


def with_helpers(files: list[Path]) -> dict[str, str]:
    texts: dict[str, str] = {}
    while files:
        file = files.pop(0)
        if not file.is_file() or not file.is_relative_to(ROOT):
            continue
        if (name := str(file.relative_to(ROOT))) in texts:
            continue
        text = texts[name] = file.read_text(errors="replace")
        files += [ROOT / path for path in re.findall(r'#include "(tests/.*)"', text)]
        for module in re.findall(r"(?m)^(?:from|import) (\w+)", text):
            files += [folder / f"{module}.py" for folder in (file.parent, ROOT / "tests/harness")]
    return texts


def compiled_files(build: Path) -> dict[str, list[Path]]:
    """The sources of each target."""
    targets: dict[str, list[Path]] = {}
    for entry in json.loads((build / "compile_commands.json").read_text()):
        file = Path(entry["file"])
        united = file.parent.name == "Unity"
        names = re.findall(r'#include "(.+)"', file.read_text()) if united else [file]
        target = re.findall(r" -o .*?CMakeFiles/([^/]+)\.dir/", entry["command"])[0]
        targets.setdefault(target, []).extend(Path(name).resolve() for name in names)
    return targets


def registered_tests(build: Path) -> list[Test]:
    compiled, tests = compiled_files(build), []
    for one in json.loads(output("ctest", "--test-dir", build, "--show-only=json-v1"))["tests"]:
        name = one["name"]
        properties = {row["name"]: row["value"] for row in one["properties"]}
        labels, place = set(properties.get("LABELS", [])), Path(properties["WORKING_DIRECTORY"])
        words = one.get("command", [])
        is_script = any(word.endswith((".py", "/sh")) for word in words[:2])
        # Other tests need programs whose targets have other names.
        if name not in compiled and not (is_script and not labels & {"sim", "unit"}):
            continue
        scripts = [word.removesuffix(".py") for word in reversed(words[1:]) if " " not in word]
        files = compiled.get(name) or [place / f"{script}.py" for script in scripts]
        folder = place.relative_to(build if place.is_relative_to(build) else ROOT)
        tests.append(Test(name, labels, str(folder), with_helpers([*files]), name in compiled))
    return tests


def tests_of_module(path: str) -> str:
    for start, tests in MODULES:
        if path.startswith(start):
            return tests
    found = MODULE.match(path)
    module = found[1] if found else path.partition("/")[0]
    return f"tests/{re.escape(module)}"


def touches(path: str, test: Test) -> bool:
    if path in test.sources and ("slow" not in test.labels or path == next(iter(test.sources))):
        return True
    if "slow" in test.labels or (path.startswith("tests/") and path.endswith((".py", ".cc", ".h"))):
        return False
    if any(re.fullmatch(tests_of_module(path), name) for name in (test.name, test.folder)):
        return True
    name = Path(path).name
    is_data = not name.endswith((".cc", ".h", ".js", "CMakeLists.txt")) and "." in name[1:]
    return is_data and any(name in text for text in test.sources.values())


def select(paths: list[str], tests: list[Test]) -> tuple[set[str], set[str]]:
    """Returns the targets and the tests."""
    names = ALWAYS | ({"e2e_round"} if any(path.startswith(PRODUCT) for path in paths) else set())
    chosen = [
        test
        for test in tests
        if test.name in names
        or (not test.labels & LEFT_OUT and any(touches(path, test) for path in paths))
    ]
    targets = {test.name for test in chosen if test.is_target}
    if any(test.labels & {"e2e", "browser"} for test in chosen):
        targets.add("test_programs")
    return targets, {test.name for test in chosen}


if __name__ == "__main__":
    paths = changed_files()
    targets, tests = select(paths, registered_tests(Path(sys.argv[1]).resolve()))
    files = {path for path in paths if (ROOT / path).is_file()}
    for kind, names in ("target", targets), ("file", files), ("test", tests):
        for name in sorted(names):
            print(kind, name)
