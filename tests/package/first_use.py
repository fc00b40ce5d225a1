"""The first steps of a user without root: start a council of three servers, ask, and verify."""

import json
import pathlib
import ssl
import tempfile
import time
import unittest

import python_packages
import roots
from fake_model import FakeModel
from hook_events import event
from http_client import get
from machine import Container
from ports import free_base
from up_home import PORTS, THREE, provider_variables

USER = "4321"  # has no entry in /etc/passwd
NAME = "models.test"  # of the first server, which uses TLS


class FirstUse(unittest.TestCase):
    def setUp(self):
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.certificate, key = folder / "server.crt", folder / "server.key"
        make = f"openssl req -x509 -newkey ed25519 -nodes -subj /CN={NAME}"
        roots.output(*make.split(), "-keyout", key, "-out", self.certificate)
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.certificate, key)
        secure = FakeModel(seen_as=NAME)
        secure._server.socket = tls.wrap_socket(secure._server.socket, server_side=True)
        self.servers = [self.enterContext(one) for one in (secure, FakeModel(), FakeModel())]

    def start(self, image):
        """The container shares the loopback network of the model servers."""
        variables = provider_variables(self.servers)
        variables["OPENAI_BASE_URL"] = variables["OPENAI_BASE_URL"].replace("http:", "https:")
        variables |= {"HOME": "/user", "PATH": "/user/bin:/usr/local/bin:/usr/bin:/usr/sbin"}
        options = ["--network=host", f"--add-host={NAME}:127.0.0.1", "--tmpfs=/user:exec,mode=1777"]
        options += [f"--env={name}={value}" for name, value in variables.items()]
        self.system = self.enterContext(Container(*options, image, "bash", "-c", "sleep 1h & wait"))
        self.shell("cat >server.crt", text=self.certificate.read_text())
        self.up = f"decentctl up {' '.join(THREE)} --port-base {free_base(PORTS)} --json"

    def shell(self, script, **options):
        return self.system.read("sh", "-ec", f"cd; {script}", user=USER, **options)

    def use(self, before="SSL_CERT_FILE=$HOME/server.crt"):
        council = json.loads(self.shell(f"{before} {self.up}"))
        asked = json.loads(self.shell("decentctl ask Why? --save bundle --json"))
        self.assertEqual(asked["answer"], self.servers[0].answer_of(0))
        self.assertEqual(asked["answers"]["received"], 3)
        _, _, receipt = get(f"{council['base_url']}/rounds/{asked['round_id']}/receipt")
        self.shell("cat >receipt", text=receipt)
        for proof in "bundle", "receipt":
            verified = json.loads(self.shell(f"decentctl verify {proof} --json"))
            self.assertEqual(
                (verified["authenticated"], verified["answer"]), (True, asked["answer"])
            )
        self.use_hook()
        return council

    def use_hook(self, install="decentctl hook install"):
        """The installed command starts, and reaches the council."""
        settings = self.shell(f"{install} >&2; cat .claude/settings.json")
        (group,) = json.loads(settings)["hooks"]["PreToolUse"]
        rounds = "decentctl rounds ls --json"
        before = len(json.loads(self.shell(rounds))["rounds"])
        self.shell(group["hooks"][0]["command"], text=json.dumps(event()))
        self.assertEqual(len(json.loads(self.shell(rounds))["rounds"]), before + 1)

    def use_tutorial(self):
        """The steps that need further files of the installation."""
        self.shell("decentctl down; decentctl up scripted scripted scripted scripted")
        self.assertIn("Canberra", self.shell("decentctl ask 'What is the capital of Australia?'"))
        self.shell("decentctl drill --attack inflate")
        self.use_chat()

    def use_chat(self):
        """The line editor completes a command, and deletes a wide character."""
        script = r"""shown() { until grep -qs "$1" screen; do sleep 0.1; done; }
            rm -f screen
            { shown 'council>'; printf '/expl\t'; shown explain
              printf '\025The capital of Australia? 你好\177\r'; shown More:; printf '\004'
            } | TERM=xterm LANG=C.UTF-8 script -qefc 'decentctl chat' screen"""
        self.assertIn("Canberra", self.shell("cat >chat.sh; timeout 60 sh chat.sh", text=script))
        newest = json.loads(self.shell("decentctl rounds ls --json"))["rounds"][0]
        self.assertEqual(newest["question"], "The capital of Australia? 你")

    def use_package(self, suite, package):
        self.start(roots.for_package(suite, package))
        self.system.install(package)
        self.use()
        self.use_tutorial()

    def check_help_files(self, prefix):
        self.shell(f"""cd {prefix}/share && ls man/man1/decentd.1 man/man1/decentctl.1 \\
                       bash-completion/completions/decentctl zsh/site-functions/_decentctl \\
                       fish/vendor_completions.d/decentctl.fish""")

    def use_archive(self, suite, archive):
        self.start(roots.clean(suite))
        self.shell("ldconfig -p | grep libedit", expect=1)
        self.system.copy(archive, "/opt/archive.tar.gz")
        self.shell("""tar xzf /opt/archive.tar.gz; mv decentd-* 'a b:c'; mkdir bin
                      ln -s '../a b:c/bin/decentctl' bin
                      cd 'a b:c'; libexec/decentd/decentd-drill --help
                      cd share/doc/decentd/third-party; grep glibc= SOURCES
                      test -s libc6.copyright; test -s common-licenses/LGPL-2.1""")
        self.check_help_files("'a b:c'")
        # This system has no certificate authorities, so those of the archive apply.
        self.shell(self.up, expect=78)
        council = self.use("cat server.crt >>'a b:c/lib/ca-certificates.crt';")
        process = f"/proc/{council['nodes'][0]['pid']}"
        self.assertEqual(self.shell(f"cat {process}/comm"), "decentd")
        self.assertNotIn("LD_", self.shell(f"cat {process}/environ"))
        for library in self.shell(rf"grep -o '/.*\.so.*' {process}/maps").splitlines():
            self.assertTrue(library.startswith("/user/a b:c/lib/"), library)
        self.shell("decentctl down; mv 'a b:c' moved; moved/bin/decentctl up")
        self.assertFalse(self.system.has(process))
        self.shell("moved/bin/decentctl ask Again?; ln -sf ../moved/bin/decentctl bin")
        self.use_tutorial()

    def use_wheel(self, suite, wheel, newer):
        self.assertLess(wheel.stat().st_size, 100_000_000)
        self.start(roots.with_packages(suite, "pipx, busybox-static"))
        self.shell("command -v cc c++", expect=127)
        for file in wheel, newer, python_packages.program("uv"):
            self.system.copy(file, "/opt/")
        # Newer versions of pipx first install pip, for which Debian has a wheel.
        pipx = "PIP_NO_INDEX=1 PIP_FIND_LINKS=/usr/share/python-wheels PIPX_BIN_DIR=$HOME/bin pipx"
        started = time.monotonic()
        self.shell(f"{pipx} install /opt/{wheel.name}")
        self.check_help_files('"$(dirname "$(realpath bin/decentctl)")"/..')
        up = f"decentctl up scripted scripted scripted --port-base {free_base(PORTS)} --json"
        url = json.loads(self.shell(up))["base_url"].removesuffix("v1")
        self.shell("decentctl ask 'What is the capital of Australia?' --save first")
        self.assertIn("Canberra", json.loads(self.shell("decentctl verify first --json"))["answer"])
        print(f"from the wheel to a verified answer: {time.monotonic() - started:.0f} s")
        for script in "lib/katex.js", "lib/hljs.js", "markdown/view.js":
            status, _, text = get(f"{url}dashboard/{script}")
            self.assertEqual((status, len(text) > 100), (200, True), script)

        self.use()
        rounds = self.shell("decentctl rounds ls --json")
        self.shell(f"{pipx} install --force /opt/{newer.name}")
        self.assertIn(newer.name.split("-")[1], self.shell(f"{pipx} list --short"))
        self.assertEqual(self.shell("decentctl rounds ls --json"), rounds)
        self.use_hook(install=":")
        self.shell("decentctl down; SSL_CERT_FILE=$HOME/server.crt decentctl up")
        self.use_hook(install=":")
        self.use_tutorial()

        self.shell(f"""python3 -m venv 'a b'; 'a b/bin/pip' install --no-index /opt/{wheel.name}
            UV_TOOL_BIN_DIR=$HOME/uv /opt/uv tool install --offline /opt/{wheel.name}
            'a b/bin/pip' install --no-index --target target /opt/{wheel.name}
            for bin in 'a b/bin' target/bin uv; do
              "$bin/decentctl" down; "$bin/decentctl" up; "$bin/decentctl" ask Why? --save last
            done""")
        # The wheel's tags promise systems with an older glibc, or with musl. This one has neither.
        script = """mkdir -p /bare/bin; cp -r '/user/a b' /bare/wheel; cp /user/last /bare
            cp /bin/busybox /bare/bin/sh; cp /user/.local/share/decentd/*/nodes/roster.yaml /bare
            chroot /bare /wheel/bin/decentd --version
            chroot /bare /wheel/bin/decentctl verify /last --roster /roster.yaml"""
        self.system.run("sh", "-ec", script)
