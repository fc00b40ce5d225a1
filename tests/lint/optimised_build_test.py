"""INSTALL's recipe on a machine without the packages of the tests."""

import json
import pathlib
import shlex
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]


class OptimisedBuild(unittest.TestCase):
    def test_recipe_configures(self):
        folder = self.enterContext(tempfile.TemporaryDirectory())
        recipe = (ROOT / "docs/start/INSTALL.md").read_text().partition("## From source")[2]
        (configure,) = (line for line in recipe.splitlines() if line.startswith("cmake --preset"))
        options = "-B", folder, "-DCMAKE_DISABLE_FIND_PACKAGE_GTest=ON", "-DDECENTD_BUILD_BENCH=OFF"
        subprocess.run([*shlex.split(configure), *options], cwd=ROOT, check=True)
        database = json.loads(pathlib.Path(folder, "compile_commands.json").read_text())
        units = [unit for unit in database if "/Unity/" in unit["file"]]
        self.assertGreater(len(units), 20)
        for unit in units:
            self.assertIn("-O2", shlex.split(unit["command"]), unit["file"])


if __name__ == "__main__":
    unittest.main()
