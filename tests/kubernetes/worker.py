"""A real kubelet and containerd, in an emulated machine, so they cannot change this one."""

import contextlib
import pathlib
import shutil
import subprocess
import time

from control_plane import INSTALLED, ControlPlane
from programs import wait_until

HOST = "10.9.0.1"
# One image under two names, as guest_init imports it.
IMAGE, NEXT_IMAGE = "decentd:bin", "decentd:next"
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
docker save --output guest/worker/images.tar {IMAGE} decentd:pause
mke2fs -q -t ext4 -O ^has_journal -d guest disk 12G
mv disk guest/
"""
MACHINE = """
cd guest
mount --rbind /dev dev
exec chroot . qemu-system-x86_64 -accel tcg -cpu Nehalem -smp 1 -m 4G -nodefaults -no-reboot \
  -display none -serial stdio -kernel boot/vmlinuz-* \
  -append 'root=/dev/nvme0n1 rw rootwait init=/worker/guest_init console=ttyS0 \
    mitigations=off panic=-1' \
  -drive file=disk,format=raw,if=none,id=disk,cache=unsafe -device nvme,drive=disk,serial=1 \
  -netdev tap,id=net,ifname=guest,script=no,downscript=no -device virtio-net-pci,netdev=net
"""


@contextlib.contextmanager
def cluster_with_worker():
    subprocess.run(["sh", "-ec", NETWORK], check=True)
    with ControlPlane(HOST) as plane:
        folder = plane.folder
        subprocess.run(["cp", "-a", f"{INSTALLED}-guest", folder / "guest"], check=True)
        (folder / "guest/worker").mkdir()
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
            assert machine.poll() is None, plane.logs()
            conditions = (c for n in plane.items("nodes") for c in n["status"]["conditions"])
            return any((c["type"], c["status"]) == ("Ready", "True") for c in conditions)

        wait_until(is_ready, "the worker is ready", PATIENCE, plane.logs)
        yield plane
