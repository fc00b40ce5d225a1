"""The folder of `tools/paper/run --questions` since 89f4e6fe, after half of the questions."""

import json
import pathlib
import subprocess
import sys
import tempfile

import stored_home
from programs import PATIENCE_SECONDS, ROOT, program
from releases import PREVIOUS
from stored_team import MODELS
from up_home import Home, extract_sources

QUESTIONS, ASKED = 4, 2
ANSWERS = "The answer of model 0. The answer is (B).", "The answer of model 3. The answer is (C)."
PROMPT_TOKENS = 10_000  # of each call


def archive_of(release):
    return PREVIOUS / f"{release.name}.paper.tar.xz"


def _prepare(home):
    home.council = home.path / "out/council"
    for node, answer in enumerate(ANSWERS):
        home.servers[node].answer_with(node, answer)
    for server in home.servers:
        server.prompt_tokens = lambda _: PROMPT_TOKENS


def run(home, *options, source=ROOT, find=program, expect=0):
    """Returns the output. `find(name)` returns a program."""
    programs = home.path / "bin"
    programs.mkdir(exist_ok=True)
    for name in "decentd", "decentctl":
        (programs / name).unlink(missing_ok=True)
        (programs / name).symlink_to(find(name))
    command = [sys.executable, "-B", source / "tools/paper/run", *MODELS[:2], *options]
    command += [f"--evaluator={MODELS[2]}", "--questions=questions.jsonl", "--out=out"]
    command += ["--bin", programs, f"--port-base={home.base}"]
    done = subprocess.run(
        command,
        env=home.variables,
        cwd=home.path,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        timeout=3 * PATIENCE_SECONDS,
        check=False,
    )
    assert done.returncode == expect, done
    return done.stdout


def leave(home, release):
    _prepare(home)
    rows = (
        {"question": f"Which planet is number {i}?", "options": ["Mars", "Venus", "Earth"]}
        for i in range(QUESTIONS)
    )
    lines = [json.dumps(row | {"answer": "B"}) + "\n" for row in rows]
    (home.path / "questions.jsonl").write_text("".join(lines))
    with tempfile.TemporaryDirectory() as folder:
        source = pathlib.Path(folder) / "source"
        extract_sources(release, source, "tools/paper", "tests/harness")
        run(home, "--yes", "--budget=5", f"--limit={ASKED}", source=source, find=release.program)
    (home.path / "places.json").write_text(json.dumps(stored_home.places(home)))


def restore(test, release):
    home = Home(test)
    _prepare(home)
    test.addCleanup(home.run, "down", "--dir", home.council, expect=None)
    stored_home.extract(archive_of(release), home, MODELS)
    return home
