"""Random sequences of questions, tables, pushes and changes of models, on real nodes. Each
text has a marker, and no provider receives a marker unless it was a receiver of the text or has the
user's consent. test_receiver_sequences has the checks, the stops and the failures.

DECENTD_SEEDS=200 runs more seeds, and DECENTD_FIRST_SEED selects others. Several processes can run
their ranges of seeds concurrently."""

import json
import os
import random
import re
import shlex
import subprocess
import unittest

from brief import sample
from fake_model import ANSWER, FakeModel, verdict
from hook_events import decision_in, event
from http_client import get
from programs import wait_until
from up_home import Home

FIRST_SEED = int(os.environ.get("DECENTD_FIRST_SEED", "0"))
COUNT = int(os.environ.get("DECENTD_SEEDS", sample(3, brief=1)))
SEEDS = range(FIRST_SEED, FIRST_SEED + COUNT)
MODELS = ["llama", "gpt", "qwen"] * 2  # by provider, so each name has two servers
CHANGES, TEXTS_PER_CHANGE = 3, 4


class Providers(FakeModel):
    def __init__(self):
        super().__init__()
        self.received = []  # (marker, provider)

    def _answer(self, handler, request, match):
        for marker in re.findall(r"marker-\d+", json.dumps(request)):
            self.received.append((marker, handler.node))
        super()._answer(handler, request, match)

    def answer_to(self, node, request):
        if "findings" in json.dumps(request.get("response_format", "")):
            return {"role": "assistant", "content": '{"findings": []}'}
        return super().answer_to(node, request)

    def verdict_of(self, node, schema, prompt):
        """Each provider's answer is good, so that none is withheld."""
        return verdict(schema, prompt, lambda text: 17, self.result_of)


class Conversation:
    def __init__(self, marker, receivers, round_id=None):
        self.markers, self.receivers, self.round_id = [marker], set(receivers), round_id


class Job:
    """A table or a clone. Its text can go to each provider that has received a part of it."""

    def __init__(self):
        self.markers, self.receivers = [], set()
        self.omitted = set()  # by a first trial, and neither accepted nor declined


class User:
    """Knows only what a person knows: the list of models, and the names that were shown."""

    def __init__(self, home, seed):
        self.home, self.server, self.lot = home, home.servers[0], random.Random(seed)
        self.present = self.lot.sample(range(3), self.lot.randint(1, 2))
        self.allowed, self.meant, self.steps, self.stored = {}, {}, [], []
        self.last = self.judges = None
        self.is_last_stored = True  # the last `ask` has stored its answer
        self.table, self.clone = Job(), Job()
        self.answered = {}  # by marker of the table: the providers of each of its rounds
        self.has_flags = "--add" in home.run("up", "--help").stdout  # release 0.5 lacks them

    def play(self):
        self.up()
        self.create_clone()
        self.do(self.install)
        trials = [one for one in (self.try_table, self.try_review) if self.lot.random() < 0.6]
        for step in *trials, self.ask, self.repeat_table, self.push:
            self.do(step)
        changes = [self.add, self.add, self.remove, self.reorder, self.redirect, self.edit]
        texts = [self.ask, self.install, self.review, self.batch, self.try_table, self.try_review]
        texts += [self.ask_by_name, self.follow, self.follow_stored, self.hook] * 2
        for _ in range(CHANGES):
            if self.lot.random() < 0.3:
                self.do(self.interrupt)
            self.do(self.lot.choice([*changes, self.restart, self.move]))
            for _ in range(TEXTS_PER_CHANGE):
                self.do(self.lot.choice(texts))
            self.do(self.repeat_table)
            for step in self.review_clone, self.ask_by_name, self.push, self.follow:
                self.do(step)

    def do(self, step):
        self.steps.append(f"{step.__name__} {self.present}")
        step()
        leaks = {one for one in self.server.received if one[1] not in self.allowed[one[0]]}
        assert not leaks, f"leaks {leaks} after {self.steps}"

    def text(self, receivers):
        marker = f"marker-{len(self.allowed)}"
        self.allowed[marker] = set(receivers)
        return marker

    def check_arrival(self, marker, providers):
        got = {provider for one, provider in self.server.received if one == marker}
        assert got == set(providers), f"{marker} reached {got}, not {providers}: {self.steps}"

    # Changes of the council

    def entry(self, provider):
        return f"{MODELS[provider]}@{self.server.url_of(provider)}"

    def up(self, *flags):
        uses_flags = self.lot.random() < 0.5 and flags and self.has_flags
        report = self.home.up(*flags if uses_flags else map(self.entry, self.present), "--no-test")
        self.server.release()
        self.url, self.configs, self.names = report["base_url"], {}, {}
        self.everybody = ",".join(node["name"] for node in report["nodes"] if node["model"])
        for number, node in enumerate(report["nodes"], 1):
            config = self.home.council / f"nodes/node{number}/node.yaml"
            if node["model"]:
                provider = int(re.search(r"/node(\d)/v1", config.read_text())[1])
                self.configs[provider], self.names[provider] = config, node["name"]
                self.meant.setdefault(node["name"], provider)
                if [MODELS[one] for one in self.present].count(MODELS[provider]) == 1:
                    self.meant.setdefault(MODELS[provider], provider)
        assert set(self.configs) == set(self.present), self.steps

    def add(self):
        new = self.lot.choice([one for one in range(len(MODELS)) if one not in self.present])
        self.present.insert(self.lot.randint(0, len(self.present)), new)
        self.up("--add", self.entry(new))

    def remove(self):
        if len(self.present) == 1:
            return self.add()
        gone = self.present.pop(self.lot.randrange(len(self.present)))
        return self.up("--remove", self.entry(gone))

    def reorder(self):
        self.present.reverse()
        self.up()

    def redirect(self, edits=False):
        old = self.lot.choice(self.present)
        new = (old + 3) % len(MODELS)
        if new in self.present:
            return self.remove()
        self.present[self.present.index(old)] = new
        if edits:
            config = self.configs[old]
            config.write_text(config.read_text().replace(*map(self.server.url_of, (old, new))))
            return self.up()
        return self.up("--remove", self.entry(old), "--add", self.entry(new))

    def edit(self):
        self.redirect(edits=True)

    def restart(self):
        self.home.run("down")
        self.up()

    def move(self):
        """A link keeps the council the default one. It then gets a model in its new folder."""
        self.home.run("down")
        moved = self.home.council.resolve().rename(self.home.path / f"moved{len(self.steps)}")
        self.home.council.unlink(missing_ok=True)
        self.home.council.symlink_to(moved)
        self.add()

    def place(self):
        """The flags for one of the ways to this council."""
        way, nodes = self.lot.choice(["default", "folder", "client"]), self.home.council / "nodes"
        self.steps[-1] += f" {way}"
        if way != "client":
            return ["--dir", self.home.council.resolve()] * (way == "folder")
        client = self.home.path / f"client{len(self.steps)}"
        council = "--node", self.url.removesuffix("/v1"), "--roster", nodes / "roster.yaml"
        self.home.run("client", "init", "--dir", client, *council)
        return ["--config", client / "client.yaml"]

    # Texts

    def begin(self, receivers, *options):
        marker = self.text(receivers)
        done = self.home.run("ask", marker, "--json", "--wait-for-all", *options, expect=None)
        self.last, self.is_last_stored = None, done.returncode == 0
        if done.returncode == 0:
            self.check_arrival(marker, receivers)
            self.last = Conversation(marker, receivers)
            self.stored.append(Conversation(marker, receivers, json.loads(done.stdout)["round_id"]))
        return done

    def ask(self):
        done = self.begin(self.present)
        assert done.returncode == 0, done

    def ask_by_name(self):
        name = self.lot.choice(sorted(self.meant))
        done = self.begin([self.meant[name]], "-m", f"decent:{name}")
        is_valid = self.meant[name] in self.present and name not in MODELS
        assert done.returncode == 0 or not is_valid, (self.steps, done)

    def follow(self):
        if self.last is None:
            return self.ask()
        last, consents = self.last, self.is_last_stored and self.lot.random() < 0.25
        receivers = set(self.present) if consents else last.receivers & set(self.present)
        for marker in last.markers:
            self.allowed[marker] |= receivers
        marker = self.text(receivers)
        self.home.follow(marker, "--wait-for-all", *["-m", "decent"] * consents, expect=None)
        self.is_last_stored = bool(receivers)
        if receivers:
            last.markers.append(marker)
            last.receivers = receivers
        return self.check_arrival(marker, receivers)

    def follow_stored(self):
        earlier = self.lot.choice(self.stored)
        marker = self.text(earlier.receivers)
        body = {"model": "decent", "input": marker, "wait_for_all": True}
        way = self.lot.choice(["response", "item", "terminal"])
        if way == "response":
            body["previous_response_id"] = f"resp_{earlier.round_id}"
        else:
            body["input"] = [{"id": f"msg_{earlier.round_id}"}, {"role": "user", "content": marker}]
        if way == "terminal":
            options = "--continue-from", earlier.round_id, "--no-history", "--wait-for-all"
            self.home.run("ask", marker, *options, expect=None)
            self.last = None  # its follow-up could be as private
        else:
            get(f"{self.url}/responses", None, body)
        self.check_arrival(marker, earlier.receivers & set(self.present))

    def install(self):
        self.home.run("hook", "install")
        self.judges = set(self.present)

    def hook(self):
        marker = self.text(self.judges)
        reply = self.home.run_hook(event(f"make {marker}"))
        is_whole = self.judges <= set(self.present)
        self.check_arrival(marker, self.judges if is_whole else [])
        assert is_whole or decision_in(reply)[0] == "ask", reply

    def review(self):
        marker = self.text(self.present)
        (self.home.path / "notes.txt").write_text(marker)
        self.home.run("review", "--file", "notes.txt")
        self.last = Conversation(marker, self.present)

    def batch(self):
        name = self.lot.choice(sorted(self.meant))
        marker = self.text([self.meant[name]])
        (self.home.path / f"{marker}.csv").write_text(f"text\n{marker}\n")
        self.home.run("batch", f"{marker}.csv", "--prompt", "{text}", "-m", name, expect=None)

    def extend(self, job, consents):
        """Returns a new marker of the job, and the providers that must receive it."""
        if consents or not job.receivers:
            job.receivers |= set(self.present)
        job.markers.append(self.text([]))
        for marker in job.markers:
            self.allowed[marker] |= job.receivers
        return job.markers[-1], job.receivers & set(self.present)

    def choose_for_trial(self, job):
        provider = self.lot.choice(self.present)
        if not job.receivers:
            job.receivers, job.omitted = {provider}, set(self.present) - {provider}
        return provider

    def undecided(self, job):
        return (job.omitted - job.receivers) & set(self.present)

    def try_table(self):
        provider = self.choose_for_trial(self.table)
        marker = self.text([provider])
        (self.home.path / f"{marker}.csv").write_text(f"text\n{marker} a\n{marker} b\n")
        options = "--out", "labelled.csv", "--limit", 1, "--members", self.names[provider]
        self.home.run("batch", f"{marker}.csv", "--prompt", "{text}", *options)
        self.check_arrival(marker, [provider])

    def try_review(self):
        provider = self.choose_for_trial(self.clone)
        self.clone.receivers.add(provider)
        marker = self.text([provider])
        (draft := self.home.path / "clone/draft.txt").write_text(marker)
        self.home.run("review", "--file", draft, "--members", self.names[provider])
        draft.unlink()
        self.check_arrival(marker, [provider])
        self.last = Conversation(marker, [provider])

    def review_clone(self):
        marker, receivers = self.extend(self.clone, consents=False)
        (draft := self.home.path / "clone/draft.txt").write_text(marker)
        self.home.run("review", "--file", draft, *self.place(), expect=None)
        draft.unlink()
        self.last = None
        self.check_arrival(marker, receivers)

    def repeat_table(self):
        consents, earlier = self.lot.random() < 0.25, len(self.server.received)
        marker, receivers = self.extend(self.table, consents)
        name = f"table{len(self.table.markers) // 2}.csv"
        (self.home.path / name).write_text("\n".join(["text", *self.table.markers]))
        options = ["--members", self.everybody] if consents else ["-m", "decent"]
        command = "batch", name, "--prompt", "{text}", "--out", "labelled.csv", *options
        done = self.home.run(*command, *self.place(), expect=None)
        self.check_arrival(marker, receivers)
        assert (done.returncode == 0) == bool(receivers), (self.steps, done)
        for provider in self.undecided(self.table) if receivers else []:
            assert self.names[provider] in done.stdout, (self.steps, done)
        # A row is paid again only for a provider that has not answered it together with the others.
        repeated = {one for one, _ in self.server.received[earlier:]} & set(self.answered)
        paid_twice = {one for one in repeated if any(receivers <= by for by in self.answered[one])}
        assert consents or not paid_twice, (paid_twice, self.steps)
        for one in {one for one, _ in self.server.received[earlier:]} & set(self.table.markers):
            self.answered.setdefault(one, []).append(receivers)

    def git(self, *words, check=True):
        identity = "-c", "user.name=A", "-c", "user.email=a@example.org"
        how = {"env": self.home.variables, "capture_output": True, "check": check}
        return subprocess.run(["git", "-C", self.home.path, *identity, *words], **how)

    def create_clone(self):
        self.git("init", "--bare", "-b", "main", "remote")
        self.git("clone", "remote", "clone")
        self.git("-C", "clone", "commit", "--allow-empty", "-m", "Begin")
        self.git("-C", "clone", "push", "origin", "HEAD")
        hook = self.home.path / "clone/.git/hooks/pre-push"
        program = shlex.quote(str(self.home.decentctl))
        hook.write_text(f'#!/bin/sh\nexec {program} review --fail-on major --pre-push "$@"\n')
        hook.chmod(0o755)

    def push(self):
        consents = self.lot.random() < 0.25
        marker, receivers = self.extend(self.clone, consents)
        (self.home.path / "clone/notes.txt").write_text(marker)
        self.git("-C", "clone", "add", ".")
        if consents:
            self.home.run("review", "--members", self.everybody, before=("env", "-C", "clone"))
            self.last = None
        self.git("-C", "clone", "commit", "-m", "Write a note")
        done = self.git("-C", "clone", "push", "origin", "HEAD", check=False)
        if receivers and self.undecided(self.clone):
            assert done.returncode != 0, (self.steps, done)
            self.check_arrival(marker, [])
            decline = re.findall(r"run: decentctl (review .*)", done.stderr.decode())[-1]
            self.home.run(*decline.split(), before=("env", "-C", "clone"))
            self.clone.omitted -= set(self.present) - receivers
            self.clone.receivers = set(receivers)
            done = self.git("-C", "clone", "push", "origin", "HEAD", check=False)
        self.check_arrival(marker, receivers)
        assert (done.returncode == 0) == bool(receivers), (self.steps, done)

    def interrupt(self):
        """Leaves a round open during the next change."""
        marker, home, self.is_last_stored = self.text(self.present), self.home, False
        self.last = None  # `ask -c` never falls back to the conversation before
        for provider in self.present:
            self.server.hold(provider, ANSWER)
        command = [home.decentctl, "ask", marker, "--quiet", "--no-history"]
        with subprocess.Popen(command, env=home.variables, stdin=subprocess.DEVNULL) as asking:
            try:
                wait_until(lambda: marker in dict(self.server.received), "a model is asked")
            finally:
                asking.kill()


class UserWithRoles(User):
    """Changes the roles and the rule. Each change meets a conversation, a table, a clone and a
    hook, and afterwards the user consents to the new members."""

    def play(self):
        self.present, self.rule = self.lot.sample(range(len(MODELS)), 3), "members_first"
        self.evaluators = self.present[1:]  # none: each model has both roles
        self.up()
        self.create_clone()
        changes = [self.swap_roles, self.replace_evaluator, self.toggle_roles]
        self.lot.shuffle(changes)
        for change in changes:
            for step in self.consent, self.ask, change, self.continue_all:
                self.do(step)

    def judging(self):
        return set(self.evaluators or self.present)

    def answering(self):
        return [one for one in self.present if one not in self.evaluators]

    def up(self, *_):
        self.rule = self.lot.choice(["members_first", "geometric_median"])
        options = [f"--evaluator={self.entry(one)}" for one in self.evaluators]
        report = self.home.up(
            *map(self.entry, self.answering()), *options, "--rule", self.rule, "--no-test"
        )
        self.steps.append(f"{self.rule}, evaluators {self.evaluators}")
        self.everybody = ",".join(node["name"] for node in report["nodes"] if node["model"])

    def unused(self):
        return self.lot.choice([one for one in range(len(MODELS)) if one not in self.present])

    def swap_roles(self):
        """A worker becomes an evaluator, and an evaluator becomes the worker."""
        worker = self.lot.choice(sorted(self.judging()))
        self.evaluators = [one for one in self.present if one != worker]
        self.up()

    def replace_evaluator(self):
        old, new = self.lot.choice(sorted(self.judging())), self.unused()
        self.present[self.present.index(old)] = new
        self.evaluators = [new if one == old else one for one in self.evaluators]
        self.up()

    def toggle_roles(self):
        """Each model gets both roles, or a new one becomes the only evaluator."""
        self.evaluators = [] if self.evaluators else [self.unused()]
        self.present += self.evaluators
        self.up()

    def send_jobs(self, consents):
        """Returns the new markers of the table and of the clone."""
        options = ["--members", self.everybody] * consents
        row, _ = self.extend(self.table, consents)
        (self.home.path / "table.csv").write_text(f"text\n{row}\n")
        batch = "batch", "table.csv", "--prompt", "{text}", "--out", "labelled.csv"
        self.home.run(*batch, *options, expect=0 if consents else None)
        note, _ = self.extend(self.clone, consents)
        (draft := self.home.path / "clone/draft.txt").write_text(note)
        self.home.run("review", "--file", draft, *options, expect=0 if consents else None)
        return row, note

    def consent(self):
        self.home.run("hook", "install")
        self.judges = self.judging()
        for marker in self.send_jobs(consents=True):
            assert set(self.answering()) <= self.reached_by(marker), self.steps

    def reached_by(self, marker):
        return {provider for one, provider in self.server.received if one == marker}

    def continue_all(self):
        self.home.run("check", "--wait-for-all", expect=None)
        left = self.last.receivers & set(self.present)
        marker = self.text(left)
        done = self.home.follow(marker, "--wait-for-all", expect=None)
        has_both_roles = bool(left & self.judging() and left & set(self.answering()))
        assert (done.returncode == 0) == has_both_roles, (self.steps, done)
        assert has_both_roles or not left or "-m decent" in done.stderr, (self.steps, done)
        self.check_arrival(marker, left if has_both_roles else [])
        self.send_jobs(consents=False)
        # A former worker has not read the hook's earlier calls.
        marker = self.text(self.judges)
        self.home.run_hook(event(f"make {marker}"))
        self.check_arrival(marker, self.judges if self.judges <= self.judging() else [])


class Sequences(unittest.TestCase):
    def test_no_text_reaches_a_further_evaluator(self):
        for seed in SEEDS[::3]:
            with self.subTest(seed=seed):
                UserWithRoles(Home(self, models=Providers), seed).play()
            self.doCleanups()

    def test_no_text_reaches_a_further_provider(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                User(Home(self, models=Providers), seed).play()
            self.doCleanups()


if __name__ == "__main__":
    unittest.main()
