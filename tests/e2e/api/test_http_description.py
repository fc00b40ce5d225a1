"""The HTTP API compared with its OpenAPI description. schemathesis creates valid and invalid
requests from the description, and checks each reply. The events of streams are checked here."""

import json
import pathlib
import subprocess
import tempfile
import unittest

import python_packages
from fake_model import ANSWER
from http_cluster import KEY, HttpClient, HttpCluster, events
from programs import PATIENCE_SECONDS, ROOT
from shared_cluster import SharedCluster

MISSING = python_packages.missing("schemathesis")

# The schema cannot express all rules for questions: for example, the last message is the user's.
CONFIGURATION = """
[[operations]]
include-path-regex = "^/v1/rounds/"
parameters = {{ "id" = "{round_id}" }}

[[operations]]
include-operation-id = "getModel"
parameters = {{ "model" = "decent-3" }}

[[operations]]
include-operation-id = "estimateCost"
parameters = {{ "members" = "alice" }}

[[operations]]
include-operation-id = "getResponse"
parameters = {{ "id" = "resp_{round_id}" }}

[[operations]]
include-operation-id-regex = "^(get.*Proof|listLeaves)$"
# The schema cannot express that the positions are inside the log.
checks.positive_data_acceptance.enabled = false

[[operations]]
include-method = "POST"
checks.positive_data_acceptance.enabled = false
# A field without an effect is ignored, whatever its type. The tests of the formats cover wrong types.
checks.negative_data_rejection.enabled = false
"""


def description():
    return json.loads((ROOT / "node" / "api" / "openapi.json").read_text())


def schemas_of_replies(document, keyword="properties"):
    """Each schema with this keyword that a reply can contain."""
    pending = [operation["responses"] for methods in document["paths"].values()
               for operation in methods.values()]
    seen = set()
    while pending:
        part = pending.pop()
        if isinstance(part, list):
            pending += part
        elif isinstance(part, dict) and id(part) not in seen:
            seen.add(id(part))
            if "$ref" in part:
                kind, name = part["$ref"].split("/")[2:4]
                pending.append(document["components"][kind][name])
            pending += part.get("properties", {}).values()
            pending += (value for key, value in part.items() if key != "properties")
            if keyword in part:
                yield part


def open_enums(document):
    """The lists [known values, any text] in replies."""
    lists = (schema["anyOf"] for schema in schemas_of_replies(document, "anyOf"))
    return [one for one in lists if "enum" in one[0] and one[1:] == [{"type": "string"}]]


def closed():
    """The description with closed schemas of replies, so that an undescribed field is an error."""
    document = description()
    for schema in schemas_of_replies(document):
        schema.setdefault("additionalProperties", False)
    for alternatives in open_enums(document):
        alternatives.pop()
    return document


def without_defaults():
    """`closed` without the responses `default`, which would allow every status."""
    document = closed()
    for methods in document["paths"].values():
        for operation in methods.values():
            del operation["responses"]["default"]
    return document


class Document(unittest.TestCase):
    def test_replies_may_gain_fields(self):
        schemas = list(schemas_of_replies(description()))
        self.assertGreater(len(schemas), 75)
        self.assertEqual([one for one in schemas if one.get("additionalProperties") is False], [])

    def test_enums_of_replies_may_gain_values(self):
        known = [one[0] for one in open_enums(description())]
        self.assertGreater(len(known), 25)
        self.assertCountEqual(schemas_of_replies(description(), "enum"), known)


@unittest.skipIf(MISSING, MISSING)
class Description(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        cluster.require_keys(cluster.nodes[1], {KEY: ""})
        return cluster

    def test_the_node_serves_the_description(self):
        self.assertEqual(self.cluster.call("GET", "/openapi.json")[2], description())

    def test_replies_match_the_description(self):
        self.check_routes(self.cluster, "coverage,fuzzing", "--max-examples", "20")

    def test_replies_match_the_description_with_an_api_key(self):
        self.check_routes(HttpClient(self.cluster.nodes[1]), "fuzzing", "--max-examples", "5",
                          "--header", f"Authorization: Bearer {KEY}")

    def check_routes(self, client, phases, *options):
        round_id = self.cluster.begin()["id"]
        self.cluster.wait_decided(round_id, self.cluster.nodes[:2])
        folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        configuration, document = folder / "schemathesis.toml", folder / "openapi.json"
        configuration.write_text(CONFIGURATION.format(round_id=round_id))
        document.write_text(json.dumps(without_defaults()))
        done = subprocess.run(
            [python_packages.program("schemathesis"), "--config-file", configuration, "run",
             document, "--url", f"http://127.0.0.1:{client.port}/", "--seed", "1",
             "--phases", phases, "--continue-on-failure", *options,
             "--suppress-health-check=too_slow",  # it measures the machine
             "--request-timeout", str(PATIENCE_SECONDS), "--no-color"],
            cwd=folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.cluster.check_unharmed()

    def check(self, name, instance):
        """Compares an object with the schema of this name."""
        import jsonschema_rs  # pylint: disable=import-outside-toplevel
        schema = {"$ref": f"#/components/schemas/{name}", "components": closed()["components"]}
        jsonschema_rs.Draft202012Validator(schema).validate(instance)

    def test_the_events_of_streams_match_the_description(self):
        for options in ({}, {"stream_options": {"include_usage": True}}):
            data = self.data_of_stream(**options)
            self.assertEqual(data.pop(), "[DONE]")
            chunks = [json.loads(one) for one in data]
            for chunk in chunks:
                self.check("ChatCompletionChunk", chunk)
            self.assertEqual(["usage" in chunk for chunk in chunks], [bool(options)] * len(chunks))
            finished, = (chunk for chunk in chunks
                         if chunk["choices"] and chunk["choices"][0]["finish_reason"])
            self.assertEqual([chunk for chunk in chunks if "decent" in chunk], [finished])
        with self.assertRaisesRegex(ValueError, "undescribed"):
            self.check("Decent", finished["decent"] | {"undescribed": 1})
        for event in self.cluster.events_of(finished["decent"]["round_id"]):
            self.check("Event", json.loads(event["data"]))
        for node in range(4):
            self.models.fail(node, ANSWER)
        self.check("Error", json.loads(self.data_of_stream()[-1]))

    def test_an_early_failure_matches_the_description(self):
        self.models.hold(3, ANSWER)
        self.addCleanup(self.models.release)
        for node in range(3):
            self.models.fail(node, ANSWER)
        reply = self.cluster.chat()[2]
        self.assertFalse(reply["error"]["decent"]["certificate"])
        self.check("Error", reply)

    def data_of_stream(self, **options):
        parts = events(self.cluster.chat(stream=True, **options)[2].decode())
        return [part["data"] for part in parts if "data" in part]


if __name__ == "__main__":
    unittest.main()
