"""The end-to-end tests' real daemons and model server, for experiments."""

import importlib
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests" / "harness"))
cluster = importlib.import_module("cluster")
fake_model = importlib.import_module("fake_model")
http_cluster = importlib.import_module("http_cluster")
programs = importlib.import_module("programs")
