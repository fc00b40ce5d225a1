"""The tests of tests/package/systems, which compile the last commit on each system."""

import functools
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest
import zipfile

import roots
from fake_model import FakeModel
from first_use import USER, FirstUse
from http_cluster import KEY, HttpCluster
from packages import HIGHER, archive, wheel
from ports import free_base
from programs import ROOT, program
from up_home import PORTS

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
BUILD_CLONE = ROOT / "tests" / "package" / "build_clone"
AUTHORITIES = "/etc/ssl/certs/ca-certificates.crt"


def folder_of(system):
    folder = CACHE / "decentd" / "systems" / system
    folder.mkdir(parents=True, exist_ok=True)
    return folder


def builder(suite):
    listed = roots.output(ROOT / "deploy/deps.sh", "--list", "build", "run", "unit", "package")
    needed = [name for name in listed.split() if name not in ("lintian", "mmdebstrap")]
    return roots.with_packages(suite, ", ".join(needed))


def publish(folder):
    """Puts the last commit into folder/origin.git."""
    roots.output("git", "init", "--bare", "--initial-branch=main", folder / "origin.git")
    roots.output(
        "git", "-C", ROOT, "push", "--force", folder / "origin.git", "HEAD:refs/heads/main"
    )


def quickstart(suite, user, *options):
    """Runs the README's command in a new clone, on a clean system that has only git."""
    with tempfile.TemporaryDirectory() as name:
        home = pathlib.Path(name)
        publish(home)
        roots.output("chown", "-R", user, home)
        script = f"""git clone file:///user/origin.git decentd; cd decentd
            deploy/quickstart --scripted --port-base {free_base(PORTS)}
            deploy/quickstart ask 'What is the capital of Australia?' | grep Canberra
            deploy/quickstart stop; deploy/quickstart; deploy/quickstart clean"""
        options += (f"--volume={home}:/user", "--workdir=/user", "--env=HOME=/user")
        options += ("--rm", "--init", "--network=host", f"--user={user}")
        image = roots.with_packages(suite, "git")
        subprocess.run(["docker", "run", *options, image, "sh", "-ec", script], check=True)


@functools.cache
def build_on(suite, goal, then=":"):
    """Runs build_clone and a script without a network, and returns their folder."""
    folder = folder_of(suite)
    publish(folder)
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

    def test_wheel(self):
        self.use_wheel(self.suite, wheel(), wheel(HIGHER))

    def test_quickstart(self):
        quickstart(self.suite, "0")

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
    def test_quickstart(self):
        client = shutil.which("pixi") or shutil.which("micromamba")
        self.assertIsNotNone(client, "install pixi or micromamba")
        quickstart(
            roots.DEBIAN_12,
            USER,
            f"--volume={client}:/usr/local/bin/{pathlib.Path(client).name}:ro",
            f"--volume={AUTHORITIES}:{AUTHORITIES}:ro",
            f"--env=SSL_CERT_FILE={AUTHORITIES}",
        )

    def test_units(self):
        folder = folder_of("conda-forge")
        prefix = folder / "environment"
        action = "install" if prefix.exists() else "create"
        packages = roots.output(ROOT / "deploy/deps.sh", "--list", "conda").split()
        packages += ["gtest", "gmock"]
        roots.output("micromamba", action, "-y", "-p", prefix, "-c", "conda-forge", *packages)
        variables = {
            "PATH": f"{prefix}/bin:{os.environ['PATH']}",
            "CMAKE_PREFIX_PATH": str(prefix),
            "CPLUS_INCLUDE_PATH": f"{prefix}/include",
            "LDFLAGS": f"-L{prefix}/lib -Wl,-rpath,{prefix}/lib",
            "LD_RUN_PATH": f"{prefix}/lib",
        }
        command = [BUILD_CLONE, ROOT.as_uri(), folder, "unit"]
        subprocess.run(command, env=os.environ | variables, check=True)


class Release(unittest.TestCase):
    """The files of deploy/release. qemu runs those for arm64."""

    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.files = cls.folder / "release"
        subprocess.run([ROOT / "deploy" / "release", "--out", cls.files], check=True)

    def lib_of_archive(self, machine):
        (file,) = self.files.glob(f"*-{machine}.tar.gz")
        target = self.folder / file.name.removesuffix(".tar.gz")
        if not target.exists():
            roots.output("tar", "-xzf", file, "-C", self.folder)
        return target / "lib"

    def emulated(self, name):
        """Returns a command for a program of the arm64 archive."""
        lib, command = self.lib_of_archive("aarch64"), self.folder / name
        loader = f"qemu-aarch64 {lib}/ld.so --library-path {lib}"
        command.write_text(f'#!/bin/sh\nexec {loader} {lib}/programs/{name} "$@"\n')
        command.chmod(0o755)
        return command

    def test_each_file_has_a_checksum(self):
        checked = roots.output("sha256sum", "--check", "SHA256SUMS", cwd=self.files).splitlines()
        self.assertEqual(len(checked), len(list(self.files.iterdir())) - 1)
        for machine in "x86_64", "aarch64":
            for ending in ".tar.gz", ".whl":
                (file,) = self.files.glob(f"*{machine}{ending}")
                self.assertLess(file.stat().st_size, 100_000_000)

    def test_each_wheel_has_the_programs_and_libraries_of_its_archive(self):
        for machine in "x86_64", "aarch64":
            lib = self.lib_of_archive(machine)
            (file,) = self.files.glob(f"*{machine}.whl")
            with zipfile.ZipFile(file) as packed:
                names = {name.split("/decentd/lib/")[-1]: name for name in packed.namelist()}
                for path in [lib / "ld.so", *lib.glob("*.so.*"), *lib.glob("programs/*")]:
                    content = packed.read(names[str(path.relative_to(lib))])
                    self.assertTrue(content == path.read_bytes(), path)

    def test_nodes_of_both_processors_decide_together(self):
        verifiers = program("decentctl"), self.emulated("decentctl")
        for rule in "members_first", "geometric_median":
            with FakeModel() as models, HttpCluster(models, rule=rule) as cluster:
                # The quorum of three needs a node of each kind.
                for node in cluster.nodes[2:]:
                    node.daemon = str(self.emulated("decentd"))
                    cluster.require_keys(node, {KEY: ""})  # qemu hides the owners of sockets
                cluster.start()
                for number in range(2):
                    round_id = cluster.ask(f"Why {number}?", options=["--wait-for-all"])["round_id"]
                    for node in cluster.nodes:
                        bundle = cluster.export(round_id, node)
                        check = "verify", bundle, "--roster", cluster.roster, "--json"
                        self.assertEqual(*(roots.output(one, *check) for one in verifiers))
                cluster.check_unharmed()
