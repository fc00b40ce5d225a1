"""The scope of tests/run without options: quick_test.py BUILD_FOLDER"""

import json
import os
import shutil
import subprocess
import sys
import unittest

from small_project import ROOT, ProjectTest

BUILD = sys.argv.pop()
LINES = (ROOT / "tests/quick.txt").read_text().splitlines()
QUICK = {line.split()[0] for line in LINES if line and not line.startswith("#")}
RECORD = '#!/bin/sh\necho "${0##*/} $*" >>"$CALLS"\n[ "$1" != open-tests ] || echo folder\n'


def listed_tests(*selection):
    """The labels of each test that ctest selects."""
    command = ["ctest", "--test-dir", BUILD, "--show-only=json-v1", *selection]
    return {
        test["name"]: {row["name"]: row["value"] for row in test["properties"]}.get("LABELS", [])
        for test in json.loads(subprocess.check_output(command))["tests"]
    }


class Quick(ProjectTest):
    def run_script(self, *options):
        """Runs tests/run with stand-ins for all that it calls. Returns its output and its calls."""
        stand_ins = ["cmake", "ctest", "deploy/deps.sh", "tools/lint/skips.py", "tests/fuzz/run"]
        stand_ins += ["tests/python_packages", "tests/monitoring/install_promtool"]
        stand_ins += ["tests/kubernetes/install", "tests/model_servers", "docker",
                      "deploy/models/install_small_model.sh", "tests/passed.py"]
        for name in *stand_ins, "tests/previous/build", "tests/sanitizers/run":
            self.write(name, RECORD)
            (self.root / name).chmod(0o755)
        for name in "tests/run", "tests/quick.txt", "deploy/lib/checks.sh":
            (self.root / name).parent.mkdir(exist_ok=True)
            shutil.copy(ROOT / name, self.root / name)
        calls = self.root / "calls"
        variables = {"PATH": f"{self.root}:{os.environ['PATH']}", "CALLS": calls, "HOME": self.root}
        command = [self.root / "tests/run", *options]
        output = subprocess.check_output(command, env=variables, text=True)
        return output, [line.split() for line in calls.read_text().splitlines()]

    def selected_by(self, calls):
        """Each test as often as the calls of ctest run it."""
        selections = [call[call.index("--test-output-size-failed") + 2 :] for call in calls
                      if call[0] == "ctest"]
        return [name for selection in selections for name in listed_tests(*selection)]

    def test_it_runs_the_list_and_installs_only_its_packages(self):
        output, calls = self.run_script()
        self.assertCountEqual(self.selected_by(calls), QUICK)
        self.assertEqual({call[0] for call in calls}, {"deps.sh", "cmake", "ctest", "skips.py"})
        self.assertEqual(calls[0], ["deps.sh", "build", "run", "quick"])
        self.assertIn("--all", output.splitlines()[-2])

    def test_all_runs_each_test_that_is_not_kept_for_a_release(self):
        wanted = [name for name, labels in listed_tests().items()
                  if not {"release", "container", "package"} & set(labels)]
        self.assertCountEqual(self.selected_by(self.run_script("--all")[1]), wanted)
        self.assertLess(QUICK, set(wanted))

    def test_release_runs_each_test_once_and_the_heavy_ones_optimised(self):
        calls = self.run_script("--release")[1]
        self.assertCountEqual(self.selected_by(calls), listed_tests())
        folders = [call[-1].rpartition("/")[2] for call in calls if "open-tests" in call]
        self.assertEqual(folders, ["release"] * 3 + ["optimised"] * 2)

    def test_its_packages_have_no_browser_go_or_linter(self):
        packages = subprocess.check_output([ROOT / "deploy/deps.sh", "--list", "quick"], text=True)
        self.assertNotRegex(packages, "chromium|golang|lint|shellcheck|clang-tidy|clang-format")


if __name__ == "__main__":
    unittest.main()
