"""Which build and which tests a command selects: builds_test.py BUILD_FOLDER"""

import json
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from small_project import ROOT, ProjectTest

sys.path.insert(0, str(ROOT / "tests"))
from needed_targets import needed_targets  # noqa: E402

BUILD = Path(sys.argv.pop())
PROJECT = f"""
cmake_minimum_required(VERSION 3.25)
include("{ROOT}/cmake/BuildType.cmake")
project(small CXX)
include("{ROOT}/cmake/BuildTime.cmake")
file(GLOB sources *.cc)
add_library(small ${{sources}})
"""


class Builds(ProjectTest):
    def units(self, *options, **variables):
        """Configures a library of 40 files, and returns the words of its commands."""
        self.write("CMakeLists.txt", PROJECT)
        shutil.copy(ROOT / "CMakePresets.json", self.root)
        for number in range(40):
            self.write(f"{number}.cc", "")
        command = ["cmake", "-Bbuild", "-DCMAKE_EXPORT_COMPILE_COMMANDS=ON", *options]
        subprocess.run(command, cwd=self.root, env=os.environ | {"CXX": ""} | variables,
                       capture_output=True, check=True)
        database = json.loads((self.root / "build/compile_commands.json").read_text())
        return [unit["command"].split() for unit in database]

    def test_without_a_type_the_build_is_optimised(self):
        (unit,) = self.units()
        self.assertIn("-O3", unit)

    def test_the_quick_build_prefers_clang_and_has_small_units(self):
        units = self.units("--preset=quick")
        self.assertEqual(len(units), 3)
        self.assertIn("clang++", units[0][0])
        self.assertFalse([word for word in units[0] if word.startswith("-O")])

    def test_an_incomplete_newer_gcc_leads_to_gcc(self):
        """Clang prefers the folder of a newer libgcc-N-dev, although it has no C++ library."""
        real = Path(subprocess.check_output(["g++", "-print-libgcc-file-name"], text=True)).parent
        versions = self.root / "usr/lib/gcc" / real.parent.name
        versions.mkdir(parents=True)
        (versions / real.name).symlink_to(real)
        with tempfile.TemporaryDirectory() as folder:  # this variable allows no space
            (prefix := Path(folder, "usr")).symlink_to(self.root / "usr")
            toolchain = {"CCC_OVERRIDE_OPTIONS": f"#^--gcc-toolchain={prefix}"}
            script = f". {ROOT}/deploy/lib/checks.sh; has_broken_compiler build"
            check = dict(args=["bash", "-c", script], cwd=self.root, env=os.environ | toolchain)
            self.assertIn("clang++", self.units("--preset=quick", **toolchain)[0][0])
            self.assertEqual(subprocess.call(**check), 1)

            shutil.copytree(real, versions / "99", ignore=lambda _, names: [
                name for name in names if not name.startswith(("crt", "libgcc"))])
            self.assertEqual(subprocess.call(**check), 0)
            self.assertNotIn("clang", self.units("--preset=quick", "--fresh", **toolchain)[0][0])
            self.assertEqual(subprocess.call(**check), 1)

    def test_a_newer_clang_replaces_one_that_cannot_link(self):
        working = self.units("--preset=quick")[0][0]
        self.write("bin/broken", "#!/bin/sh\nexit 1\n")
        (self.root / "bin/broken").chmod(0o755)
        for version in range(16, 41):
            target = working if version == 40 else "broken"
            (self.root / f"bin/clang++-{version}").symlink_to(target)
        real = {str(Path(one).parent) for one in (working, Path(working).resolve())}
        ignored = "-DCMAKE_IGNORE_PATH=" + ";".join(["/bin", "/usr/bin", *real])
        tools = [f"-DCMAKE_MAKE_PROGRAM={shutil.which('ninja')}", ignored]
        path = f"{self.root}/bin:{os.environ['PATH']}"
        units = self.units("--preset=quick", "--fresh", *tools, PATH=path)
        self.assertIn("clang++-40", " ".join(units[0]))

    def test_a_changed_embedded_file_reaches_the_program_despite_ccache(self):
        self.write("CMakeLists.txt", PROJECT + f"""include("{ROOT}/cmake/Embed.cmake")
            target_include_directories(small PRIVATE "{ROOT}")
            decentd_embed(small FUNCTION Page SOURCE ${{CMAKE_BINARY_DIR}}/page.cc
                          FILES page=${{CMAKE_SOURCE_DIR}}/page)""")
        self.write("empty.cc", "")
        cache = {"CCACHE_DIR": str(self.root / "cache")}
        for text in "the first page", "the second page":
            self.write("page", text)
            # ccache ignores a source that is newer than a second.
            script = "test -d build || cmake -Bbuild -GNinja; sleep 1.1; ninja -C build"
            subprocess.run(["sh", "-ec", script], cwd=self.root, env=os.environ | cache,
                           capture_output=True, check=True)
            self.assertTrue(text.encode() in (self.root / "build/libsmall.a").read_bytes(), text)

    def test_the_users_compiler_stays(self):
        self.assertRegex(self.units("--preset=quick", CXX="g++")[0][0], r"/g\+\+$")

    def test_the_recipe_of_earlier_releases_still_optimises(self):
        (unit,) = self.units("--preset=release", "-DDECENTD_OPTIMISE_ALL=ON")
        self.assertIn("-O2", unit)

    def test_a_package_never_gets_the_programs_of_the_quick_build(self):
        shutil.copytree(ROOT / "deploy", self.root / "deploy")
        self.write("deploy/deps.sh", "#!/bin/sh\n")
        # The script ends when it builds.
        self.write("cmake", '#!/bin/sh\n[ "$1" != --build ] || { echo "$2" >built; exit 1; }\n')
        (self.root / "cmake").chmod(0o755)
        for cache, built in (("Quick", "optimised"), ("Release", "release"),
                             ("Quick\nDECENTD_OPTIMISE_ALL:BOOL=ON", "release")):
            self.write("build/release/CMakeCache.txt", f"CMAKE_BUILD_TYPE:STRING={cache}\n")
            subprocess.run(["deploy/package", "--archive", "--build-dir", "build/release"],
                           cwd=self.root, env={"PATH": f"{self.root}:{os.environ['PATH']}"},
                           capture_output=True, check=False)
            self.assertEqual((self.root / "built").read_text(), f"{self.root}/build/{built}\n")


class Selection(unittest.TestCase):
    def labels(self, heavy):
        command = ["ctest", "--test-dir", BUILD, "--show-only=json-v1"]
        listed = subprocess.check_output(command, env=os.environ | {"DECENTD_HEAVY_TESTS": heavy})
        return {label for test in json.loads(listed)["tests"] for row in test["properties"]
                if row["name"] == "LABELS" for label in row["value"]}

    def test_heavy_tests_need_a_variable(self):
        self.assertEqual(self.labels("1") - self.labels(""),
                         {"bench", "container", "package", "release"})

    def test_one_test_needs_only_its_programs(self):
        for name, targets in ("round_test", {"round_test"}), ("e2e_round", {"test_programs"}):
            self.assertEqual(needed_targets(BUILD, ["-R", f"^{name}$"]), targets)
        self.assertEqual(needed_targets(BUILD, ["-R", "sim_golden_test"]), {"all"})


if __name__ == "__main__":
    unittest.main()
