"""The real control plane of Kubernetes, with the programs of tests/kubernetes/install."""

import contextlib
import json
import os
import pathlib
import secrets
import ssl
import subprocess
import tempfile
import threading
import urllib.parse
import urllib.request
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from ports import free_ports
from programs import program, wait_until

CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
INSTALLED = CACHE / "decentd" / "kubernetes"
KUBECONFIG = """
apiVersion: v1
kind: Config
current-context: test
clusters: [{name: test, cluster: {server: "%s", insecure-skip-tls-verify: true}}]
users: [{name: test, user: {token: "%s"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
"""
VOLUMES = range(64)
VOLUME = """---
apiVersion: v1
kind: PersistentVolume
metadata: {name: volume-NUMBER}
spec:
  capacity: {storage: 5Gi}
  accessModes: [ReadWriteOncePod]
  local: {path: /volumes/NUMBER}
  nodeAffinity:
    required: {nodeSelectorTerms: [{matchExpressions: [{key: absent, operator: DoesNotExist}]}]}
"""


class ControlPlane(contextlib.ExitStack):
    """A context manager. `variables` is the whole environment of its clients."""

    def __init__(self, host="127.0.0.1"):
        super().__init__()
        self.folder = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="kube-")))
        self.namespace = "default"
        self._token = secrets.token_hex()
        places = [INSTALLED / "bin", program("decentctl").parent, program("decentd").parent]
        self.variables = {
            "PATH": os.pathsep.join([*map(str, places), os.environ["PATH"]]),
            "HOME": str(self.folder),
            "KUBECONFIG": str(self.folder / "kubeconfig"),
        }
        try:
            self._start_all(host)
        except BaseException:
            self.close()
            raise

    def _start_all(self, host):
        *etcd_ports, port = free_ports(3)
        etcd, peers = (f"http://127.0.0.1:{number}" for number in etcd_ports)
        self._url = f"https://{host}:{port}"
        (self.folder / "kubeconfig").write_text(KUBECONFIG % (self._url, self._token))
        (self.folder / "tokens").write_text(f"{self._token},admin,admin,system:masters\n")
        certify = f"""openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate
            -subj /CN=test -addext subjectAltName=IP:{host}"""
        self.start(*certify.split()).wait()
        self._tls = ssl.create_default_context(cafile=self.folder / "certificate")
        for command in (
            f"""etcd --listen-client-urls {etcd} --advertise-client-urls {etcd}
                --listen-peer-urls {peers}""",
            f"""kube-apiserver --etcd-servers {etcd} --bind-address {host} --secure-port {port}
                --advertise-address {host} --endpoint-reconciler-type none --token-auth-file tokens
                --authorization-mode RBAC --tls-cert-file certificate --tls-private-key-file key
                --service-account-issuer test --service-account-key-file key
                --service-account-signing-key-file key --kubelet-preferred-address-types InternalIP
                --disable-admission-plugins TaintNodesByCondition,ServiceAccount""",
        ):
            self.start(*command.split())
        wait_until(self._is_ready, "the API server is ready", explain=self.logs)
        client = ("--kubeconfig=kubeconfig", "--leader-elect=false", "--secure-port=0")
        # A slow worker must keep its pods.
        controllers = ("--controllers=*,-nodelifecycle", "--flex-volume-plugin-dir=plugins")
        self.start("kube-controller-manager", *client, *controllers)
        # It can miss that a claim is bound (kubernetes/kubernetes#93552), and by default then
        # leaves the pod pending for five minutes.
        self.start("kube-scheduler", *client, "--pod-max-in-unschedulable-pods-duration=5s")
        volumes = "".join(VOLUME.replace("NUMBER", str(number)) for number in VOLUMES)
        self.kubectl("create", "-f", "-", text=volumes)

    def _is_ready(self):
        with contextlib.suppress(OSError):
            return self.call("GET", "/readyz")

    def start(self, *command):
        with open(self.folder / f"{command[0]}.log", "w") as log:
            streams = {"stdin": subprocess.DEVNULL, "stdout": log, "stderr": log}
            process = subprocess.Popen(command, cwd=self.folder, env=self.variables, **streams)
        self.callback(self.enter_context(process).kill)
        return process

    def logs(self):
        return "\n".join(
            f"{log.name}: {log.read_text(errors='replace')[-2000:]}"
            for log in self.folder.glob("*.log")
        )

    def call(self, method, path, body=None):
        kind = "merge-patch+json" if method == "PATCH" else "json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": f"application/{kind}"}
        data = body and json.dumps(body).encode()
        request = urllib.request.Request(self._url + path, data, headers, method=method)
        direct = urllib.request.build_opener(
            urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=self._tls)
        )
        with direct.open(request) as reply:
            return reply.read()

    def items(self, kind):
        scope = "" if kind == "nodes" else f"namespaces/{self.namespace}/"
        return json.loads(self.call("GET", f"/api/v1/{scope}{kind}"))["items"]

    def run(self, *command, text="", expect=0, **variables):
        options = {"input": text, "env": self.variables | variables, "cwd": self.folder}
        done = subprocess.run(command, text=True, capture_output=True, check=False, **options)
        assert expect in (None, done.returncode), done
        return done

    def kubectl(self, *arguments, text=""):
        return self.run("kubectl", *arguments, text=text).stdout

    def add_node(self, log_of):
        """Registers a stand-in for a worker, which only serves log_of(pod, container)."""

        class Logs(BaseHTTPRequestHandler):
            def do_GET(self):
                url = urllib.parse.urlsplit(self.path)
                last = int(dict(urllib.parse.parse_qsl(url.query)).get("tailLines", 0))
                lines = log_of(*url.path.split("/")[3:]).splitlines(keepends=True)
                self.send_response(200)
                self.end_headers()
                self.wfile.write("".join(lines[-last:]).encode())

            def log_message(self, *_):
                pass

        server = self.enter_context(ThreadingHTTPServer(("127.0.0.1", 0), Logs))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(self.folder / "certificate", self.folder / "key")
        server.socket = tls.wrap_socket(server.socket, server_side=True)
        threading.Thread(target=server.serve_forever).start()
        self.callback(server.shutdown)
        status = {
            "capacity": {"cpu": "8", "memory": "32Gi", "pods": "99"},
            "addresses": [{"type": "InternalIP", "address": "127.0.0.1"}],
            "daemonEndpoints": {"kubeletEndpoint": {"Port": server.server_port}},
        }
        self.call("POST", "/api/v1/nodes", {"metadata": {"name": "worker"}, "status": status})

    def use_namespace(self, name):
        """Creates a namespace that has the strictest Pod Security, and makes it the default."""
        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        self.call("POST", "/api/v1/namespaces", {"metadata": {"name": name, "labels": labels}})
        self.kubectl("config", "set-context", "--current", "--namespace", name)
        self.namespace = name
