"""A real Prometheus with the rules of deploy/monitoring, whose minutes pass faster."""

import http.client
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import time
import urllib.parse

from ports import free_ports
from programs import PATIENCE_SECONDS, ROOT, wait_until

MINUTE = int(os.environ.get("DECENTD_ALERT_MINUTE", "3"))  # in seconds
_CACHE = pathlib.Path(os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache")
_PROMTOOL = pathlib.Path(os.environ.get("DECENTD_PROMTOOL") or _CACHE / "decentd" / "promtool")
PROGRAM = shutil.which("prometheus", path=_PROMTOOL.parent) or shutil.which("prometheus")


def _faster(duration):
    return f"{int(duration[1]) * MINUTE * (60 if duration[2] == 'h' else 1)}s"


class Prometheus:
    """`addresses`: of the nodes, by name. `laptops`: the names of those that may sleep."""

    def __init__(self, test, addresses, laptops=()):
        folder = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory()))
        rules = (ROOT / "deploy/monitoring/alerts.yaml").read_text()
        (folder / "alerts.yaml").write_text(re.sub(r"\b(\d+)([mh])\b", _faster, rules))
        targets = [
            {"targets": [at], "labels": {"instance": name, "sleeps": "true" * (name in laptops)}}
            for name, at in addresses.items()
        ]
        interval = f"{max(1, MINUTE // 4)}s"
        config = {
            "global": {"scrape_interval": interval, "evaluation_interval": interval},
            "rule_files": ["alerts.yaml"],
            "scrape_configs": [{"job_name": "decentd", "static_configs": targets}],
        }
        (folder / "config.yaml").write_text(json.dumps(config))
        self._address, self._nodes = f"127.0.0.1:{free_ports(1)[0]}", len(addresses)
        self._log = folder / "log"
        options = "--config.file=config.yaml", "--storage.tsdb.path=data"
        command = PROGRAM, *options, f"--web.listen-address={self._address}"
        with self._log.open("w") as log:
            process = test.enterContext(subprocess.Popen(command, cwd=folder, stderr=log))
        test.addCleanup(process.kill)
        self.wait_scraped()

    def query(self, expression):
        """The labels of each series. None while the server starts."""
        connection = http.client.HTTPConnection(self._address, timeout=PATIENCE_SECONDS)
        try:
            connection.request("GET", "/api/v1/query?query=" + urllib.parse.quote(expression))
            reply = connection.getresponse()
            if reply.status == 503:
                return None
            return [one["metric"] for one in json.load(reply)["data"]["result"]]
        except ConnectionError:
            return None
        finally:
            connection.close()

    def wait_scraped(self):
        fresh = f"timestamp(decentd_nodes) > {time.time()}"
        wait_until(
            lambda: len(self.query(fresh) or []) == self._nodes,
            "Prometheus reads each node",
            explain=self._log.read_text,
        )

    def wait_firing(self, alert, nodes, minutes=15):
        def firing():
            alerts = self.query(f'ALERTS{{alertname="{alert}", alertstate="firing"}}')
            return {one["instance"] for one in alerts}

        wait_until(
            lambda: firing() == set(nodes),
            f"{alert} fires at exactly {nodes}",
            minutes * MINUTE,
            lambda: str(self.query("ALERTS")),
        )

    def ever_fired(self, severity=".*"):
        alerts = f'ALERTS{{alertstate="firing", severity=~"{severity}"}}'
        fired = self.query(f"max_over_time({alerts}[1d])")
        return {(one["alertname"], one["instance"]) for one in fired}
