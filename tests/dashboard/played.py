"""Base class for tests of the pages with a simulated node, for states that a real council reaches
only after days."""

import json
from urllib.parse import parse_qs, urlsplit

from browser import DASHBOARD, BrowserTest

# Records all announcements for screen readers.
LISTEN = """window.told = [];
addEventListener('DOMContentLoaded', () => new MutationObserver((all) => all.forEach((one) =>
    one.addedNodes.forEach((node) => window.told.push(node.data))))
    .observe(document.getElementById('announcer'), { childList: true }));"""


def round_id(number):
    return f"{number:064x}"


def a_round(number, started=None, finished=None, status="decided", **more):
    """A round as /v1/rounds lists it. By default, higher numbers start later, and rounds take 0.5
    s."""
    started = 1_700_000_000_000 + 1000 * number if started is None else started
    finished = None if status == "running" else started + 500 if finished is None else finished
    return {"id": round_id(number), "object": "round", "status": status,
            "started_unix_ms": started, "finished_unix_ms": finished,
            "question": f"Question number {number}?", "workers": [], "evaluators": [],
            "result": None, "decent": None, **more}


def a_member(index, name, **more):
    """A node as /v1/nodes lists it. The node with index 0 serves the page."""
    return {"object": "node", "name": name, "index": index, "self": index == 0, "owner": None,
            "model_family": None, "worker": True, "evaluator": True, "up": True,
            "state": "linked", "detail": None, "version": "1.2.3", "round_trip_ms": 0.5,
            "clock_offset_ms": 0.25, "last_seen_unix_ms": None, "bytes_sent": 10,
            "bytes_received": 20, "frames_dropped": 0, "faults": {}, **more}


def a_council(members, **more):
    """The replies {path: JSON} for the page “Nodes”. `more`: further fields of the node's
    status."""
    n, f = len(members), (len(members) - 1) // 3
    sizes = {"n": n, "f": f, "quorum": (n + f + 2) // 2}
    status = {"name": members[0]["name"], "version": "1.2.3", "voting": True,
              "not_voting_because": None, "reachable": sum(one["up"] for one in members), **sizes,
              "needed": n - f, "rounds_open": 0, "rounds_stored": 1, "store_bytes": 1000,
              "evidence": 0, "started_unix_ms": 1_700_000_000_000, **more}
    panel = {"size": n, "faulty": f, "gate": n - f, "minimum": n - f}
    deadlines = {"soft_ms": 1000, "hard_ms": 2000}
    roster = {"object": "roster", "cluster_id": "c" * 64, "epoch": 1, **sizes,
              "rule": "duels", "criteria": ["clarity"], "answer": deadlines,
              "sheet": deadlines, "panels": {"answer": panel, "sheet": panel}, "rosters": [],
              "nodes": [{"name": one["name"], "index": one["index"], "public_key": "d" * 64,
                         "worker": True, "evaluator": True, "addresses": []}
                        for one in members]}
    return {"/v1/nodes": {"object": "list", "data": members, "node": status},
            "/v1/roster": roster,
            "/v1/history": {"size": 1, "witnessed_size": 1, "rewritten": [], "reset": []}}


def an_event(number, kind, **more):
    """An event of a round as text."""
    told = {"seq": number, "unix_ms": 1_700_000_000_000 + number, "type": kind, **more}
    return f"id: {number}\nevent: {kind}\ndata: {json.dumps(told)}\n\n"


class Node:
    """A simulated node. It lists running rounds first, then the others, the latest end first.
    `answers`: the replies for other paths; a text is a stream of events."""

    def __init__(self, rounds, answers=()):
        self.rounds = rounds
        self.answers = dict(answers)
        self.asked = []

    def serve(self, route):
        address = urlsplit(route.request.url)
        if address.path in self.answers:
            answer = self.answers[address.path]
            if isinstance(answer, str):
                route.fulfill(body=answer, content_type="text/event-stream")
            else:
                route.fulfill(json=answer)
            return
        if address.path != "/v1/rounds":
            route.fulfill(status=404, json={"error": {"message": "no reply for this path"}})
            return
        query = {name: value for name, (value,) in parse_qs(address.query).items()}
        self.asked.append(query)
        order = sorted(self.rounds, reverse=True, key=lambda one: (
            one["status"] == "running", one["finished_unix_ms"] or one["started_unix_ms"]))
        ids = [one["id"] for one in order]
        start = ids.index(query["after"]) + 1 if "after" in query else 0
        page = order[start:start + int(query["limit"])]
        route.fulfill(json={"object": "list", "data": page, "first_id": None,
                            "last_id": page[-1]["id"] if page else None,
                            "has_more": start + len(page) < len(order)})


class Played(BrowserTest):
    folders = {"/": DASHBOARD, "/dashboard/": DASHBOARD}

    def visit(self, name, node=None, script=LISTEN):
        """Opens a page of the dashboard with this simulated node."""
        self.server.files["/blank.html"] = b"<!doctype html><title>blank</title>"
        page = self.open("/blank.html")
        page.route("**/v1/**", (node or Node([])).serve)
        page.add_init_script(script)
        page.goto(f"{self.server.origin}/#/{name}")
        page.get_by_role("heading", level=1).wait_for()
        return page

    def wait_text(self, page, text):
        page.get_by_text(text).first.wait_for()
