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
set(DECENTD_PACKAGE_LIST ${{PROJECT_SOURCE_DIR}}/packages)
foreach(library absl::statusor protobuf::libprotobuf nlohmann_json::nlohmann_json)
  add_library(${{library}} INTERFACE IMPORTED)
endforeach()
decentd_precompile(headers)
add_executable(program main.cc)
decentd_use_precompiled(headers program)
"""


class Precompiled(unittest.TestCase):
    def install(self, folder, version):
        """Like dpkg, which keeps the time at which the package was made."""
        header = folder / "tests/library_headers.h"
        header.write_text(f"const int kVersion = {version};\n")
        os.utime(header, (1_000_000 + version,) * 2)
        (folder / "packages").write_text(f"library {version}\n")

    def check_upgrade(self, *options):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (folder / "tests").mkdir()
        (folder / "CMakeLists.txt").write_text(PROJECT)
        (folder / "main.cc").write_text("int main() { return kVersion; }\n")
        program = folder / "build/program"

        def configure_and_build():
            subprocess.run(["cmake", "-GNinja", "-Bbuild", *options], cwd=folder, check=True)
            subprocess.run(["ninja", "-Cbuild"], cwd=folder, check=True)
            return program.stat().st_mtime_ns

        self.install(folder, 1)
        first_build = configure_and_build()
        self.assertEqual(configure_and_build(), first_build, "nothing has changed")
        self.install(folder, 2)
        subprocess.run(["ninja", "-Cbuild"], cwd=folder, check=True)
        self.assertEqual(subprocess.call(program), 2)

    def test_with_clang(self):
        self.check_upgrade("-DCMAKE_CXX_COMPILER=clang++-16")

    def test_with_clang_in_place_of_gcc(self):
        launcher = f"-DCMAKE_CXX_COMPILER_LAUNCHER={ROOT}/tests/clang_in_place_of"
        self.check_upgrade("-DCMAKE_CXX_COMPILER=g++", launcher)


if __name__ == "__main__":
    unittest.main()
