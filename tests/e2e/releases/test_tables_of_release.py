"""The state of a table of the last release keeps its decisions, sample and receivers."""

import csv
import unittest

from labellers import Labellers
from programs import program
from releases import NEWEST
from up_home import Home

BATCH = "batch", "--prompt", "{text}", "--labels", "bug,other", "--out", "out.csv"


def save(path, rows):
    with path.open("w", newline="") as file:
        writer = csv.DictWriter(file, list(rows[0]))
        writer.writeheader()
        writer.writerows(rows)


class TablesOfRelease(unittest.TestCase):
    def batch(self, ids, status, name="in.csv"):
        rows = [{"id": i, "text": f"Row {i % 8}", "status": status} for i in ids]
        save(self.home.path / name, rows)
        totals = self.home.json(*BATCH, name, "--sample", 5)
        with (self.home.path / "out.csv").open(newline="", encoding="utf-8-sig") as file:
            return list(csv.DictReader(file)), totals["decisions"]

    def test_a_new_model_and_a_new_export_change_nothing(self):
        home = self.home = Home(self, NEWEST.program("decentctl"), Labellers)
        models = home.servers[0]
        entries = [f"fake-{i}@{models.url_of(i)}" for i in range(4)]
        home.up(*entries[:3], "--no-test")
        rows, _ = self.batch(range(21), "open")
        for row in rows[::2]:
            row["decision"] = ["bug", "other"][int(row["id"]) % 4 // 2]
        save(home.path / "out.csv", rows)
        before, _ = self.batch(range(20), "open")  # the last decision waits for its row
        home.run("down")
        home.decentctl = program("decentctl")
        home.up(*entries, "--no-test")
        models.requests.clear()
        after, check = self.batch(range(20), "closed", "next.csv")
        self.assertEqual(after, [row | {"status": "closed"} for row in before])
        self.assertEqual((check["decided"], check["without_row"]), (10, 1))
        returned, check = self.batch(range(21), "open")
        self.assertEqual(returned, [row | {"final": row["decision"] or "bug"} for row in rows])
        self.assertEqual((check["without_row"], models.requests), (0, []))

    def test_a_table_with_a_named_encoding_continues(self):
        home = Home(self, NEWEST.program("decentctl"), Labellers)
        models = home.servers[0]
        home.up(*(f"fake-{i}@{models.url_of(i)}" for i in range(3)), "--no-test")
        (home.path / "labels.csv").write_text("label\nbug\nÄrger\n")
        tables = {
            "windows-1252": "Grüße aus Köln".encode("cp1252"),
            "cp932": ("請求書が間違っています。アプリが起動しません。" * 12).encode("cp932"),
            "utf-8": "請求書が間違っています".encode()[:-1],
        }
        options = "--prompt", "{text}", "--labels-file", "labels.csv", "--decisions"
        for encoding, text in tables.items():
            with self.subTest(encoding):
                home.decentctl = NEWEST.program("decentctl")
                (home.path / encoding).write_bytes(b"text\r\nRow 1 " + text + b"\r\n")
                out = home.path / f"{encoding}.csv"
                command = "batch", encoding, *options, "--out", out, "--encoding", encoding
                home.run(*command)
                (row,) = csv.DictReader(out.read_text("utf-8-sig").splitlines())
                save(out, [row | {"decision": "Ärger"}])
                home.decentctl = program("decentctl")
                models.requests.clear()
                home.run(*command)
                (after,) = csv.DictReader(out.read_text("utf-8-sig").splitlines())
                self.assertEqual(after, row | {"decision": "Ärger", "final": "Ärger"})
                self.assertEqual(models.requests, [])


if __name__ == "__main__":
    unittest.main()
