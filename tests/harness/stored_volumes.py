"""The volumes of Compose since 89f4e6fe, after a setup that could not restart one changed node.

Each node has the record of its start, `node.yaml.started`. No model is ever called.
"""

import os
import shutil
import subprocess

from releases import PREVIOUS

MODELS = ["openai/gpt-4o", "anthropic/claude-sonnet-4-5", "openai/gpt-4o-mini"]
NODES = [f"node{number}" for number in range(1, 5)]
OUTDATED = "node2"  # its provider's key has changed
SETTINGS = {
    "COUNCIL_API_KEY": "the key in the file .env",
    "OPENAI_BASE_URL": "http://127.0.0.1:9/v1",
    "ANTHROPIC_BASE_URL": "http://127.0.0.1:9/v1",
    "ANTHROPIC_API_KEY": "the-replaced-secret",
}
# setup-containers has fixed paths, so it runs in a new root folder. This needs root.
IN_ROOT = """for one in usr lib lib64 etc proc; do
  [ ! -e /$one ] || { mkdir -p $one && mount --rbind /$one $one; } || exit
done
touch decentctl && mount --bind "$0" decentctl || exit
exec chroot . /decentctl setup-containers --no-test "$@"
"""


def archive_of(release):
    return PREVIOUS / f"{release.name}.volumes.tar.xz"


def may_set_up():
    probe = ["unshare", "--mount", "mount", "--bind", __file__, __file__]
    return subprocess.run(probe, capture_output=True, check=False).returncode == 0


def set_up(home, root, models, **settings):
    """Runs Compose's service `setup`, whose volumes are below `root`."""
    for folder in "council", *(f"nodes/{node}" for node in NODES):
        (root / folder).mkdir(parents=True, exist_ok=True)
    command = ["unshare", "--mount", "sh", "-c", IN_ROOT, os.path.abspath(home.decentctl), *models]
    variables = home.variables | settings
    done = subprocess.run(command, env=variables, cwd=root, capture_output=True, check=False)
    assert done.returncode == 0, done


def start(volume):
    """Records a start, as the nodes' command in compose.yaml does."""
    shutil.copy(volume / "node.yaml", volume / "node.yaml.started")


def leave(home, _release):
    set_up(home, home.path, MODELS, **SETTINGS | {"ANTHROPIC_API_KEY": "the-first-secret"})
    for node in NODES:
        start(home.path / "nodes" / node)
    set_up(home, home.path, MODELS, **SETTINGS)
