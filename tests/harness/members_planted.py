"""Five members with known qualities, for the members' record."""

from fake_model import ANSWER, JUDGE, FakeModel, verdict
from http_cluster import HttpCluster

REDUNDANT, ALSO_RIGHT, OBJECTING, WRONG, SILENT = range(5)


class Planted(FakeModel):
    """`names`: the model that a node reports, if it is not the usual one."""

    def reset(self):
        super().reset()
        self.names = {}
        self.fail(SILENT, ANSWER)
        self.fail(SILENT, JUDGE)

    def _reply(self, handler, status, body):
        if "model" in body:
            body = body | {"model": self.names.get(int(body["model"][-1]), body["model"])}
        super()._reply(handler, status, body)

    def answer_to(self, node, request):
        if "tools" in request:
            return super().answer_to(node, request)
        return {"role": "assistant", "content": "It is 41." if node == WRONG else "It is 42."}

    def verdict_of(self, node, schema, prompt):
        def points(text):
            return 2 if node == OBJECTING or "41." in text else 18

        return verdict(schema, prompt, points, lambda text: text[-3:-1])


def council(models):
    cluster = HttpCluster(models, n=5)
    cluster.let_clients_ask()
    return cluster


def ask(cluster, text):
    """Returns when all running nodes have stored the round."""
    asked = cluster.ask(text, options=["--wait-for-all"])
    cluster.wait_decided(asked["round_id"], [node for node in cluster.nodes if node.process])
    return asked["round_id"]
