"""deploy/quickstart with scripted models, and the README's commands for OpenAI's API."""

import os
import re
import shlex
import shutil
import signal
import socket
import subprocess
import unittest

import python_packages
from fake_model import FakeModel
from http_client import ask, check_dashboard
from ports import free_ports
from programs import PATIENCE_SECONDS, ROOT, wait_until
from terminal import on_terminal
from up_home import Home
from quickstart_script import HTTP_PORTS, runs, WithScript

README_URL = "http://127.0.0.1:7401"  # with the default --port-base
README_SECTION = re.compile(r"^## OpenAI\n(.*?)^## ", re.MULTILINE | re.DOTALL)
FENCE = re.compile(r"^```(.*)\n((?:.*\n)*?)```$", re.MULTILINE)


class Quickstart(WithScript):
    def test_from_start_to_clean(self):
        first = self.start()
        self.assertEqual(self.proofs(), 1)
        (url,) = re.findall(r"Base URL +(\S+)/v1\n", first)
        self.assertNotRegex(first, "export.*OPENAI", "a later 'up' would read these variables")
        self.assertEqual(url, self.url)
        self.assertRegex(first, rf"Chat +{url}/\n")
        log = first[first.index("decentctl up\n") :]
        self.assertLessEqual(len(log.splitlines()), 40, log)
        self.assertNotRegex(log, "[0-9a-f]{64}")
        for offset in HTTP_PORTS:
            check_dashboard(f"http://127.0.0.1:{self.base + offset}")
        pids = self.pids()
        self.assertEqual(set(pids), {"node1", "node2", "node3", "node4"})
        with self.subTest("CLIENTS.md"):
            self.check_readme()

        self.assertRegex(first, r"has lost.*Sydney.*\n +The winner: .*Canberra")
        self.assertNotIn("Sydney", self.start("--no-question"))
        self.assertEqual(self.pids(), pids, "a second start must not restart the nodes")
        os.kill(pids["node4"], signal.SIGTERM)  # three of four nodes are enough
        self.run_it("ask", "What is 2 + 2?")
        self.assertEqual(self.proofs(), 2)
        shown = on_terminal(
            [ROOT / "deploy/quickstart", "ask", "What is 2 + 2?", "--dir", self.directory],
            {**os.environ, "XDG_CONFIG_HOME": str(self.directory.parent)}, "/")
        self.assertRegex(shown.text, r"\n── .*confidence")
        self.assertNotRegex(shown.text, r"Outcome|  ok  ")
        status = self.run_it("status")
        for shown in ("alice", "What is 2 + 2?", self.url):
            self.assertIn(shown, status)
        self.assertIn(f"alice: process {pids['node1']}, log {self.directory}/logs/node1.log, "
                      f"{self.url}/\n", status)
        wait_until(lambda: "dave: stopped\n" in self.run_it("status"), "status shows the stop")
        os.kill(pids["node3"], signal.SIGKILL)
        self.run_it("ask", "Are two nodes enough?", expect=1)
        self.assertEqual(re.findall(r"stopped (node\d)", self.run_it("stop"))[:2], ["node1", "node2"])
        self.assertEqual(self.pids(), {})
        self.assertEqual(self.run_it("status").count(": stopped\n"), 4)
        for pid in pids.values():
            self.assertFalse(runs(pid))

        settings = self.directory / "settings"
        # The council remembers the directory of its programs only if --bin named it, because a
        # build directory can move.
        self.assertIn(f"given_bin={self.programs}\n", settings.read_text())
        settings.write_text(re.sub("given_bin=.*", "bin_dir=/moved/build/release",
                                   settings.read_text()))
        self.assertNotIn("/moved/", self.run_it("status", expect=None))
        self.run_it("status", "--bin", self.programs)
        self.run_it("clean", "--bin", self.programs)
        kept = {path.name for path in self.directory.rglob("*") if path.is_file()}
        self.assertEqual(kept, {"names"}, "as after 'down --purge'")

    def test_a_lost_drill_is_shown_and_fails_nothing(self):
        self.start("--no-question")

        def write_scripts(text):
            for script in self.directory.glob("nodes/node*/scripted.yaml"):
                script.write_text(text)

        write_scripts("answers: [{answer: 'Ask {{node}}.'}]\n"
                      "scores: [{answer: {contains: Sydney}, points: 20}, {points: 1}]\n")
        shown = self.run_it("--no-install", "--bin", self.programs)
        self.assertIn("has won", shown)
        self.assertNotIn("has lost", shown)
        write_scripts("answers: [{answer: 'It is Sydney.'}]\n")
        shown = self.run_it("--no-install", "--bin", self.programs)
        self.assertRegex(shown, "The winner: .*It is Sydney")
        self.assertNotIn("has lost", shown)
        (self.programs / "decentd-drill").unlink()
        self.assertIn("drill.log", self.run_it("--no-install", "--bin", self.programs))

    def test_a_server_that_can_cost_money_gets_no_drill(self):
        server = self.enterContext(FakeModel())
        shown = self.run_it("--no-install", "--no-test", "--bin", self.programs, "--port-base",
                            str(self.base), "scripted", "scripted", f"m@{server.url_of(0)}")
        self.assertNotIn("drill", shown)
        self.assertEqual(self.proofs(), 1)

    def test_the_answer_and_the_drill_fit_on_one_screen(self):
        home = Home(self)
        shown = on_terminal([ROOT / "deploy/quickstart", "--scripted", "--no-install",
                             "--bin", self.programs, "--port-base", home.base], home.variables, "/")
        self.assertEqual(shown.status, 0, shown.text)
        screen = "\n".join(shown.lines[-23:])  # the prompt needs the 24th row
        self.assertRegex(screen, r"(?s)chosen in 1908.*── .*has lost.*Canberra")
        (proof,) = re.findall(r"~/(\S+)", screen)
        home.run("verify", *home.path.glob(proof))
        steps = re.findall(r"(?m)^.{12}((?:export|decentctl) .*)", shown.raw.partition("── ")[0])
        steps = [next(step.strip() for step in steps if part in step)
                 for part in ("export PATH", "decentctl ask", "decentctl down")]
        subprocess.run(["bash", "-ec", "\n".join(steps)], env=home.variables, check=True,
                       stdin=subprocess.DEVNULL, capture_output=True)
        self.assertEqual(home.daemons(), set())

    def test_another_system_is_refused_before_anything_is_created(self):
        def start_with(name, script):
            # A start that passes the check ends at the check of the free space.
            for file, text in (name, script), ("df", "echo; echo - 0 0 0"):
                (self.programs / file).write_text(f"#!/bin/sh\n{text}\n")
                (self.programs / file).chmod(0o755)
            output = self.run_it("--no-install", expect=1,
                                 PATH=f"{self.programs}:{os.environ['PATH']}")
            (self.programs / name).unlink()
            return output

        for name, script, cause in (("uname", "echo Darwin", "Darwin"),
                                    ("getconf", "echo glibc 2.33", "2.33"),
                                    ("getconf", "echo glibc 2.5", "2.5"),
                                    ("getconf", "exit 1", "glibc")):
            self.assertRegex(start_with(name, script), f"(?s){cause}.*docker compose")
            self.assertFalse(self.directory.exists())
        self.assertNotIn("glibc", start_with("getconf", "echo glibc 2.34"))

    def test_scripted_members_replace_a_model_that_cannot_be_downloaded(self):
        clone = self.directory.parent / "clone"
        shutil.copytree(ROOT / "deploy", clone / "deploy")
        (clone / "deploy/models/install_small_model.sh").write_text(
            "#!/bin/sh\necho 403 Forbidden >&2\nexit 1\n")
        tree = shutil.copytree(self.programs, clone / "build/release", symlinks=True)
        (tree / "build.ninja").write_text("build decentd decentctl decentd-drill: phony\n")
        self.addCleanup(self.run_it, "stop", root=clone)
        shown = self.run_it("--no-install", "--port-base", str(self.base), root=clone,
                            DECENTD_MODEL_DIR="", XDG_CACHE_HOME=str(clone / "cache"))
        for words in ("403 Forbidden", "scripted", "local/360m"):
            self.assertIn(words, shown)
        self.assertEqual(self.proofs(), 1)

    def test_the_commands_of_the_first_steps(self):
        home = Home(self)
        home.use_gemini()
        names = "README.md", "docs/use/MODELS.md", "docs/use/COSTS.md"
        pages = "".join((ROOT / name).read_text() for name in names)
        commands = re.findall(r"(?m)^decentctl ((?:up|ask|down)\b.*)",
                              "".join(text for kind, text in FENCE.findall(pages) if kind == "sh"))
        self.assertGreaterEqual(len(commands), 3)
        for command in commands:
            words = shlex.split(command, comments=True)
            home.run(*words, *(["--port-base", home.base] if words[0] == "up" else []))

    def check_readme(self):
        """Runs the blocks of CLIENTS.md's section about OpenAI's API. The first line of a Python
        block has the file's name. The commands run in one shell."""
        self.assertIn("Canberra", ask(self.url, "What is the capital of Australia?"))
        if why_not := python_packages.missing("openai"):
            self.skipTest(why_not)
        commands = []
        section = README_SECTION.search((ROOT / "docs/use/CLIENTS.md").read_text()).group(1)
        for language, text in FENCE.findall(section):
            text = text.replace(README_URL, self.url)
            if language == "python":
                (self.programs / text.split()[1]).write_text(text)
            elif language == "sh":
                commands.append(text)
        path = os.pathsep.join([str(python_packages.program("python3").parent), os.environ["PATH"]])
        done = subprocess.run(
            ["bash", "-euo", "pipefail", "-c", "\n".join(commands)], cwd=self.programs,
            env={**os.environ, "PATH": path}, stdin=subprocess.DEVNULL, capture_output=True,
            text=True, timeout=5 * PATIENCE_SECONDS, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        for printed in ("Canberra", "'certificate': True"):
            self.assertIn(printed, done.stdout)

    def test_a_used_port_is_reported_before_anything_is_created(self):
        port = self.base + HTTP_PORTS[-1]
        with socket.create_server(("127.0.0.1", port)):
            output = self.start(expect=1)
        self.assertIn(str(port), output)
        self.assertIn(str(os.getpid()), output)
        self.assertFalse((self.directory / "nodes").exists())
        self.run_it("clean")
        self.assertFalse(self.directory.exists())

    def test_clean_keeps_the_files_of_others(self):
        self.directory = self.directory.with_name("project")
        (self.programs / "docker").write_text('#!/bin/sh\n[ "$2" != inspect ]\n')
        (self.programs / "docker").chmod(0o755)
        path = f"{self.programs}:{os.environ['PATH']}"

        def create(*names, text=""):
            for name in names:
                (self.directory / name).parent.mkdir(parents=True, exist_ok=True)
                (self.directory / name).write_text(text)

        create("logs/a.log", "nodes/a", "run/a", "secrets/a", "client/a", "settings", text="mine")
        before = set(self.directory.rglob("*"))
        self.start(expect=1)
        for script, stop in ("quickstart", "stop"), ("compose", "down"):
            for command in stop, "clean":
                self.run_it(command, script=script, expect=1, PATH=path)
            create("lock", "logs/build.log")  # of a failed start
            self.run_it("clean", script=script, PATH=path)
            self.assertEqual(set(self.directory.rglob("*")), before)
        shutil.rmtree(self.directory)
        create("lock", "complete", "roster.applied", "secrets/api_key", "rounds/a.bundle")
        self.run_it("clean", script="compose", PATH=path)
        self.assertFalse(self.directory.exists())

    def test_the_only_url_can_be_down(self):
        url = f"http://127.0.0.1:{free_ports(1)[0]}/v1"
        options = ["--no-install", "--no-question", "--bin", self.programs,
                   "--port-base", str(self.base)]
        self.run_it(*options, f"m@{url}", expect=1)
        self.run_it(*options, "--model", url, "--model-name", "m")
        self.assertEqual(len(self.pids()), 4)

    def test_the_only_url_replaces_scripted(self):
        url = self.enterContext(FakeModel()).url_of(0)
        self.start("--no-question", "--scripted")
        self.assertEqual(len(self.pids()), 4)
        self.start("--no-question", "--model", url, "--model-name", "fake-0")
        self.assertEqual(len(self.pids()), 4)
        self.assertEqual(self.models(), ["fake-0"] * 4)
        self.start("--model", url, "--model-name", "fake-0", "--scripted", expect=1)

    def test_compose_passes_the_same_models(self):
        # The stand-in for Docker prints the command that sets up the council, and fails.
        self.directory = self.directory.with_name("project")
        (self.programs / "docker").write_text(
            '#!/bin/sh\ncase $* in *setup-containers*) echo "$*" >&2; exit 1;;\n'
            '"volume inspect"*) exit 1;; esac\n')
        (self.programs / "docker").chmod(0o755)
        url = "http://127.0.0.1:9/v1"
        for options, expected in (
                (["--scripted", "--scripted"], "--" + " scripted" * 4),
                (["--scripted", "--model", url, "--model-name", "m"], "--no-test --" + f" m@{url}" * 4),
                (["a/b", "--scripted"], "-- a/b" + " scripted" * 4)):
            output = self.run_it("up", "--port", str(self.base + 1), *options, script="compose",
                                 expect=1, PATH=f"{self.programs}:{os.environ['PATH']}")
            self.assertIn(f"--port {self.base + 1} {expected}\n", output)

    def test_the_key_follows_the_only_url(self):
        for _ in range(2):
            url = self.enterContext(FakeModel()).url_of(0)
            output = self.run_it("--no-install", "--no-question", "--bin", self.programs,
                                 "--port-base", str(self.base), "--model", url,
                                 "--model-name", "fake-0", DECENTD_API_KEY="secret")
        self.assertIn("warning: DECENTD_API_KEY", output)

    def test_stop_does_not_end_another_process_with_a_stored_pid(self):
        other = subprocess.Popen(["sleep", "1000"])
        self.addCleanup(other.wait)
        self.addCleanup(other.send_signal, signal.SIGKILL)
        (self.directory / "run").mkdir(parents=True)
        (self.directory / "run" / "node1.pid").write_text(f"{other.pid} 1\n")
        self.run_it("stop", "--bin", self.programs)
        self.assertIsNone(other.poll())


if __name__ == "__main__":
    unittest.main()
