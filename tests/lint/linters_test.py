"""tools/lint/run with the real linters and the project's settings."""

import json
import shutil
import subprocess
import unittest

from small_project import ROOT, ProjectTest

HALF = "inline double Half(int n) { return 1.5 * (n / TWO); }\n"
UNTYPED = "def same(x):\n    return x\n"
# linter, file, faulty text, code of the finding, correct text
FAULTS = [
    ("clang-format", "node/a.h", "int  x;\n", "clang-format-violations", "int x;\n"),
    ("clang-tidy", "node/built.cc", HALF, "bugprone-integer-division", "int x = TWO;\n"),
    ("clang-tidy", "node/unused.h", HALF, "bugprone-integer-division", "int x = TWO;\n"),
    ("ruff", "tests/a b.py", "import os\n", "F401", "x = 1\n"),
    ("ruff", "tools/p", "#!/usr/bin/env python3\nprint(x)\n", "F821", "#!/usr/bin/python3\n"),
    ("mypy", "tools/m", "#!/usr/bin/python3\n" + UNTYPED, "no-untyped-def", "#!/usr/bin/python3\n"),
    ("shellcheck", "deploy/s", "#!/usr/bin/env bash\nrm $1\n", "SC2086", '#!/bin/sh\nrm "$1"\n'),
    ("eslint", "tools/a.js", "missing();\n", "no-undef", "export const a = window?.b ?? 1n;\n"),
]


class Linters(ProjectTest):
    def setUp(self):
        super().setUp()
        for name in (".clang-format", ".clang-tidy", ".eslintrc.js", "mypy.ini", "ruff.toml"):
            shutil.copy(ROOT / name, self.root)
        self.write(".gitignore", "/build/\n/.*\n")
        self.set_old()
        unity = self.root / "build/release/Unity/unity_0_cxx.cxx"
        self.write(unity, f'#include "{self.root}/node/built.cc"\n')
        self.write("build/release/compile_commands.json", json.dumps(
            [{"file": str(unity), "command": "c++ -DTWO=2 -fonly-gcc -std=c++20 -c unity.cxx"}]))

    def set_old(self, *names):
        self.write("tools/lint/old_files.txt", "\n".join(names))

    def lint(self, *arguments, expect, **variables):
        return self.tool("run", "--root", self.root, *arguments, expect=expect, **variables)

    def test_each_linter_finds_a_fault_in_a_new_file(self):
        for linter, name, faulty, code, correct in FAULTS:
            with self.subTest(linter=linter, file=name):
                self.write(name, faulty)
                self.assertIn(code, self.lint("--only", linter, expect=1))
                self.write(name, correct)
                self.lint("--only", linter, expect=0)

    def test_old_files_are_left_out_also_after_a_move(self):
        for _, name, faulty, *_ in FAULTS:
            self.write(name, faulty)
        for folder in ("", "former/"):
            self.set_old(*(folder + name for _, name, *_ in FAULTS))
            self.lint(expect=0)
            self.lint("--fix", "node/a.h", expect=0)
            self.assertEqual((self.root / "node/a.h").read_text(), "int  x;\n")

    def test_an_old_header_is_left_out_of_a_new_source(self):
        self.write("node/old.h", HALF)
        self.write("node/built.cc", '#include "node/old.h"\n')
        self.lint(expect=1)
        self.set_old("node/old.h")
        self.lint(expect=0)

    def test_the_name_of_an_old_file_does_not_hide_a_new_one(self):
        self.set_old("tests/a.py")
        self.write("tests/a.py", "")
        self.write("tests/new/a.py", "import os\n")
        self.lint(expect=1)

    def test_since_a_commit_only_changed_files_count(self):
        self.write("tests/same.py", "import os\n")
        self.write("tests/edited.py", "")
        subprocess.run("git add . && git -c user.name=a -c user.email=a@a.invalid commit -qm a",
                       shell=True, cwd=self.root, check=True)
        self.lint("--since", "HEAD", expect=0)
        self.lint("--since", "0" * 40, expect=1)
        for name in "tests/edited.py", "tests/added.py":
            self.write(name, "import os\n")
            self.assertIn(name, self.lint("--since", "HEAD", expect=1))
            self.write(name, "")
        self.write("ruff.toml", (ROOT / "ruff.toml").read_text() + "\n")
        self.assertIn("tests/same.py", self.lint("--since", "HEAD", expect=1))

    def test_since_a_commit_clang_tidy_leaves_out_a_file_with_only_new_paths(self):
        head = '// See {0}/b.h.\n#include "{0}/b.h"\n'.format
        self.write("node/old/a.h", head("node/old") + HALF)
        self.write("node/old/b.h", "int x;\n")
        subprocess.run("git add . && git -c user.name=a -c user.email=a@a.invalid commit -qm a && "
                       "git mv node/old node/new", shell=True, cwd=self.root, check=True)
        self.write("node/new/a.h", head("node/new") + HALF)
        self.lint("--only", "clang-tidy", "--since", "HEAD", expect=0)
        self.write("node/new/a.h", head("node/new") + HALF + "int y;\n")
        output = self.lint("--only", "clang-tidy", "--since", "HEAD", expect=1)
        self.assertIn("bugprone-integer-division", output)

    def test_tests_need_no_types(self):
        self.write("tests/a.py", UNTYPED)
        self.lint(expect=0)

    def test_fix_changes_only_the_named_files(self):
        self.write("node/a.h", "int  x;\n")
        self.write("tests/a.py", "import os\n")
        self.write("tests/a.js", "let a = 1;\nalert(a);\n")
        self.lint("--fix", "node/a.h", expect=0)
        self.lint("node", expect=0)
        self.lint("tests/a.py", expect=1)
        self.lint("--fix", expect=0)
        self.lint(expect=0)

    def test_a_missing_file_or_build_is_an_error(self):
        self.write("node/a.h", "int x;\n")
        self.lint("node/b.h", expect=2)
        self.lint("--build", "nowhere", expect=2)

    def test_a_missing_linter_is_an_error_only_in_ci(self):
        self.write("node/a.h", "int x;\n")
        (self.root / "build/git").symlink_to(shutil.which("git"))
        path = str(self.root / "build")
        self.assertIn("clang-format-16", self.lint(expect=2, PATH=path, CI="true"))
        self.assertIn("SKIPPED: clang-format:", self.lint(expect=0, PATH=path, CI=""))
        self.write("tests/a.py", "import os\n")
        self.lint("--only", "ruff", expect=1)
        self.assertIn("F401", self.lint(expect=1, PATH=path, CI=""))


if __name__ == "__main__":
    unittest.main()
