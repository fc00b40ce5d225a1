"""The tests of tests/package/systems, which compile the last commit on each system."""

import functools
import os
import pathlib
import subprocess
import unittest

import roots
from first_use import FirstUse
from packages import archive
from programs import ROOT

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
BUILD_CLONE = ROOT / "tests" / "package" / "build_clone"
CONDA_PACKAGES = """cxx-compiler cmake ninja pkg-config libgrpc rocksdb libsodium openssl libcurl
    nlohmann_json yaml-cpp cli11 spdlog prometheus-cpp libboost-headers libutf8proc
    gtest gmock zlib"""


def folder_of(system):
    folder = CACHE / "decentd" / "systems" / system
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def builder(suite):
    listed = roots.output(ROOT / "deploy/deps.sh", "--list", "build", "run", "unit", "package")
    needed = [name for name in listed.split() if name not in ("lintian", "mmdebstrap")]
    return roots.with_packages(suite, ", ".join(needed))


@functools.cache
def build_on(suite, goal, then=":"):
    """Runs build_clone and a script without a network, and returns their folder."""
    folder = folder_of(suite)
    roots.output("git", "init", "--bare", "--initial-branch=main", folder / "origin.git")
    roots.output(
        "git", "-C", ROOT, "push", "--force", folder / "origin.git", "HEAD:refs/heads/main"
    )
    options = [f"--volume={folder}:/system", f"--volume={BUILD_CLONE}:/build_clone:ro"]
    options += ["--rm", "--network=none", "--workdir=/system", "--volume=/tmp"]
    options += [
        "--env=CCACHE_DIR=/system/ccache",
        "--env=LDFLAGS=-fuse-ld=mold",
        "--sysctl=net.ipv6.conf.all.disable_ipv6=0",  # a test of links needs ::1
    ]
    script = f"/build_clone file:///system/origin.git /system {goal}; {then}; exit"
    subprocess.run(["docker", "run", *options, builder(suite), "bash", "-ec", script], check=True)
    return folder


class Installations:
    def built(self):
        script = """decentd/deploy/deps.sh --check library
            rm -rf local package; cmake --install build --component decentd --strip --prefix local
            export DECENTD_PACKAGE_QUICK=1
            decentd/deploy/package --build-dir build --out package --no-lint --no-install"""
        return build_on(self.suite, "installed", script)

    def test_archive(self):
        self.use_archive(self.suite, archive())

    def test_git(self):
        installed = self.built() / "local"
        self.start(builder(self.suite))
        self.system.copy(f"{installed}/.", "/usr/local")
        self.use()

    def test_package(self):
        (package,) = self.built().glob("package/decentd_*.deb")
        self.use_package(self.suite, package)


class Debian12(Installations, FirstUse):
    suite = roots.DEBIAN_12


class Debian13(Installations, FirstUse):
    suite = roots.DEBIAN_13

    def test_units(self):
        build_on(self.suite, "unit")


class CondaForge(unittest.TestCase):
    def test_units(self):
        folder = folder_of("conda-forge")
        prefix = folder / "environment"
        if not (prefix / "bin" / "grpc_cpp_plugin").exists():
            create = ["micromamba", "create", "-y", "-p", prefix, "-c", "conda-forge"]
            roots.output(*create, *CONDA_PACKAGES.split())
        variables = {
            "PATH": f"{prefix}/bin:{os.environ['PATH']}",
            "CMAKE_PREFIX_PATH": str(prefix),
            "CPLUS_INCLUDE_PATH": f"{prefix}/include",
            "LDFLAGS": f"-L{prefix}/lib -Wl,-rpath,{prefix}/lib",
            "LD_RUN_PATH": f"{prefix}/lib",
        }
        command = [BUILD_CLONE, ROOT.as_uri(), folder, "unit"]
        subprocess.run(command, env=os.environ | variables, check=True)
