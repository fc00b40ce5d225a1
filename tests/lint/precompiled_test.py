"""A build folder with precompiled headers survives the upgrade of a library's package."""

import os
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROJECT = f"""
cmake_minimum_required(VERSION 3.25)
project(small CXX)
include("{ROOT}/cmake/BuildTime.cmake")
add_executable(program main.cc)
target_include_directories(program SYSTEM PRIVATE include)
target_precompile_headers(program PRIVATE <library.h>)
decentd_renew_precompiled(program clang++-16)
"""


class Precompiled(unittest.TestCase):
    def install(self, folder, version):
        """Like dpkg, which keeps the time at which the package was made."""
        header = folder / "include/library.h"
        header.write_text(f"const int kVersion = {version};\n")
        os.utime(header, (1_000_000 + version,) * 2)

    def check_upgrade(self, *options):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "include").mkdir()
        (folder / "CMakeLists.txt").write_text(PROJECT)
        (folder / "main.cc").write_text("int main() { return kVersion; }\n")
        program = folder / "build/program"

        def build():
            subprocess.run(["cmake", "-GNinja", "-Bbuild", *options], cwd=folder, check=True)
            subprocess.run(["ninja", "-Cbuild"], cwd=folder, check=True)
            return program.stat().st_mtime_ns

        self.install(folder, 1)
        self.assertEqual(build(), build(), "an unchanged header was compiled again")
        self.install(folder, 2)
        (folder / "main.cc").touch()
        build()
        self.assertEqual(subprocess.call(program), 2)

    def test_with_clang(self):
        self.check_upgrade("-DCMAKE_CXX_COMPILER=clang++-16")

    def test_with_clang_in_place_of_gcc(self):
        launcher = f"-DCMAKE_CXX_COMPILER_LAUNCHER={ROOT}/tests/clang_in_place_of"
        self.check_upgrade("-DCMAKE_CXX_COMPILER=g++", launcher)


if __name__ == "__main__":
    unittest.main()
