"""A real kubelet and containerd, in an emulated machine, so they cannot change this one."""

import contextlib
import pathlib
import shutil
import socket
import subprocess
import time

from control_plane import INSTALLED, VOLUMES, ControlPlane
from kubernetes_user import IMAGE, OLD_IMAGE, build_old_image
from programs import wait_until

HOST = "10.9.0.1"
CLOCK_PORT = 7399  # as in guest_init
PATIENCE = 1800

NETWORK = f"""
[ -z "$(ip route)" ] # tests/kubernetes/run provides an empty network
ip link set lo up
ip tuntap add guest mode tap
ip address add {HOST}/24 dev guest
ip link set guest up
ip route add 10.10.0.0/24 via 10.9.0.2
"""
DISK = f"""
printf 'FROM {IMAGE}\\nCMD ["sleep", "infinity"]' | docker build --quiet --tag decentd:pause -
docker save --output guest/worker/images.tar {IMAGE} {OLD_IMAGE} decentd:pause
mke2fs -q -t ext4 -O ^has_journal -d guest disk 12G
mv disk guest/
"""
# The kubelet and four idle pods almost fill one emulated processor.
MACHINE = """
cd guest
mount --rbind /dev dev
exec chroot . qemu-system-x86_64 -accel tcg -cpu Nehalem -smp 2 -m 4G -nodefaults -no-reboot \
  -display none -serial stdio -kernel boot/vmlinuz-* \
  -append 'root=/dev/nvme0n1 rw rootwait init=/worker/guest_init console=ttyS0 \
    mitigations=off panic=-1 nvme_core.io_timeout=1800' \
  -drive file=disk,format=raw,if=none,id=disk,cache=unsafe -device nvme,drive=disk,serial=1 \
  -netdev tap,id=net,ifname=guest,script=no,downscript=no -device virtio-net-pci,netdev=net
"""
MODEL_SERVICE = f"""
apiVersion: v1
kind: Service
metadata: {{name: vllm}}
spec: {{clusterIP: None, ports: [{{port: 8000}}]}}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {{name: vllm, labels: {{kubernetes.io/service-name: vllm}}}}
addressType: IPv4
ports: [{{port: 8000, name: ""}}]
endpoints: [{{addresses: [{HOST}]}}]
"""


class EmulatedWorker:
    """The worker that kubernetes_user.py describes."""

    host, patience = HOST, PATIENCE

    def __init__(self, plane, clock):
        self.plane, self._clock = plane, clock

    def advance_clock(self, minutes):
        self._clock.sendall(b"%d\n" % minutes)
        assert self._clock.recv(4096), "the worker has not replied with its new time"


@contextlib.contextmanager
def emulated_worker():
    build_old_image()
    subprocess.run(["sh", "-ec", NETWORK], check=True)
    with ControlPlane(HOST) as plane, socket.create_server((HOST, CLOCK_PORT)) as listener:
        folder = plane.folder
        subprocess.run(["cp", "-a", f"{INSTALLED}-guest", folder / "guest"], check=True)
        (folder / "guest/worker").mkdir()
        for number in VOLUMES:
            (folder / f"guest/volumes/{number}").mkdir(parents=True)
        init = pathlib.Path(__file__).with_name("guest_init")
        for file in (init, INSTALLED / "bin/kubelet", folder / "kubeconfig"):
            shutil.copy(file, folder / "guest/worker")
        subprocess.run(["sh", "-ec", DISK], cwd=folder, check=True)
        (folder / "Corefile").write_text(
            ". {\nkubernetes cluster.local {\nkubeconfig kubeconfig test\n}\n}\n"
        )
        plane.start("coredns")
        machine = plane.start("unshare", "--mount", "sh", "-ec", MACHINE)

        def is_ready():
            time.sleep(3)
            assert machine.poll() is None, (folder / "unshare.log").read_text(errors="replace")
            conditions = (c for n in plane.items("nodes") for c in n["status"]["conditions"])
            return any((c["type"], c["status"]) == ("Ready", "True") for c in conditions)

        wait_until(is_ready, "the worker is ready", PATIENCE, plane.logs)
        plane.use_namespace("models")
        plane.kubectl("apply", "-f", "-", text=MODEL_SERVICE)
        listener.settimeout(PATIENCE)
        with listener.accept()[0] as clock:
            clock.settimeout(PATIENCE)
            yield EmulatedWorker(plane, clock)
