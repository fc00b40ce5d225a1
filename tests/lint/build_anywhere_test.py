"""A build has the same sources on each system, and fits into the memory."""

import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
GIB = 1 << 30


class BuildAnywhere(unittest.TestCase):
    def folder(self):
        return pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def test_git_for_windows_changes_no_file(self):
        folders = {converts: self.folder() for converts in ("true", "false")}
        for converts, folder in folders.items():
            git = "git", "-C", ROOT, "-c", f"core.autocrlf={converts}"
            subprocess.run([*git, "checkout-index", "--all", f"--prefix={folder}/"], check=True)
        self.assertEqual(subprocess.call(["diff", "-rq", *folders.values()]), 0)

    def jobs(self, groups, limits):
        """On a machine with 8 GiB."""
        root = self.folder()
        files = {f"sys/fs/cgroup/{name}": value for name, value in limits.items()}
        files |= {"proc/meminfo": f"MemTotal: {8 << 20} kB", "proc/self/cgroup": groups}
        for name, value in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(f"{value}\n")
        script = '. deploy/lib/checks.sh; jobs_in_memory MemTotal "$0"'
        return int(subprocess.check_output(["bash", "-euc", script, root], cwd=ROOT))

    def test_the_lowest_limit_counts(self):
        for groups, limits, jobs in (
            ("", {}, 4),
            ("0::/", {"memory.max": "max"}, 4),
            ("0::/", {"memory.max": 64 * GIB}, 4),
            ("0::/", {"memory.max": GIB}, 1),
            ("0::/a/b", {"a/b/memory.max": 6 * GIB, "a/memory.high": 4 * GIB}, 2),
            ("0::/a", {"other/memory.max": GIB}, 4),
            ("5:cpu:/\n4:memory:/docker/id", {"memory/memory.limit_in_bytes": 6 * GIB}, 3),
            ("4:memory:/", {"memory/memory.limit_in_bytes": 2**63 - 4096}, 4),
        ):
            with self.subTest(groups=groups, limits=limits):
                self.assertEqual(self.jobs(groups, limits), jobs)


if __name__ == "__main__":
    unittest.main()
