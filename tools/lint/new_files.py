"""Finds the files to lint. The old files are a list, so a shallow clone is enough."""

import re
import subprocess
import tempfile
from collections import Counter
from pathlib import Path

SUFFIXES = {".h": "c++", ".cc": "c++", ".py": "python", ".sh": "shell", ".bash": "shell",
            ".js": "javascript", ".mjs": "javascript"}
INTERPRETERS = {b"python": "python", b"sh": "shell", b"bash": "shell", b"node": "javascript"}
SETTINGS = set(map(Path, [".clang-format", ".clang-tidy", ".eslintrc.js", "mypy.ini", "ruff.toml",
                          "tools/lint/linters.py"]))
# Options of git diff. The includes can be most of a short file, so the similarity is low.
ONLY_CODE = ["--find-renames=20%", "-l0", '-I^#include "', "-I^ *//"]
# The numbers of added and deleted lines, the earlier path of a moved file, and the present path.
NUMSTAT = re.compile(r"([\d-]+\t[\d-]+)\t(?:\0[^\0]+\0)?([^\0]+)\0")


def language(file: Path) -> str | None:
    if file.suffix in SUFFIXES:
        return SUFFIXES[file.suffix]
    with file.open("rb") as stream:
        line = re.match(rb"#!.*?\b(python|bash|sh|node)[\d.]*\b", stream.readline(200))
    return INTERPRETERS[line[1]] if line else None


def project_files(root: Path) -> list[Path]:
    """All files that git does not ignore, also uncommitted ones, relative to `root`."""
    git = ["git"]
    with tempfile.TemporaryDirectory() as empty:
        # The source archive has no repository. With an empty one, git still applies .gitignore.
        if not (root / ".git").exists():
            subprocess.run(["git", "init", "--quiet", "--bare", empty], check=True)
            git += ["--git-dir", empty, "--work-tree", "."]
        listed = subprocess.run(
            [*git, "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
            cwd=root, capture_output=True, text=True, check=False)
    if listed.returncode:
        raise OSError(f"cannot list the files of {root}: {listed.stderr.strip()}")
    return sorted({Path(name) for name in listed.stdout.split("\0") if (root / name).is_file()})


def new_files(root: Path) -> list[Path]:
    """The unlisted files. An old file has moved if it is gone and one such file has its name."""
    lines = (root / "tools/lint/old_files.txt").read_text().splitlines()
    old = {Path(line) for line in lines if line and not line.startswith("#")}
    present = set(project_files(root))
    gone = Counter(file.name for file in old - present)
    added = Counter(file.name for file in present - old)
    return sorted(file for file in present - old if added[file.name] > gone[file.name])


def changed_since(root: Path, commit: str, files: list[Path], only_code: bool) -> list[Path]:
    """Returns all files if the linters have changed, or if the clone lacks the commit.

    With `only_code`, a move is no change, and neither is a changed include or line of comment.
    """
    def git(*arguments: str) -> str:
        return subprocess.run(["git", *arguments], cwd=root, capture_output=True, text=True,
                              check=True).stdout

    options = ONLY_CODE if only_code else ["--no-renames"]
    try:
        counts = git("diff", "-z", "--numstat", *options, commit, "--")
    except subprocess.CalledProcessError:
        return files
    changed = {Path(name) for lines, name in NUMSTAT.findall(counts) if lines != "0\t0"}
    changed |= set(map(Path, git("ls-files", "-z", "--others", "--exclude-standard").split("\0")))
    return files if changed & SETTINGS else [file for file in files if file in changed]
