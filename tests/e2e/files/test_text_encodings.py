"""Each command reads a user's text in the named encoding, and refuses to guess one."""

import json

from exit_statuses import CONFIGURATION, USAGE
from http_cluster import HttpCluster, error_code
from programs import decentctl
from shared_cluster import SharedCluster

# Model-written.
SENTENCES = {
    "cp1252": "¿Qué pasó? It’s £5",
    "cp1250": "Faktura jest błędna",
    "cp1251": "Счёт выставлен неверно",
    "cp1253": "Άργησε η παράδοση",
    "cp1254": "Uygulama açılmıyor",
    "cp874": "ส่งของช้ามาก",
    "gbk": "我的发票金额不对",
    "big5": "我的發票金額不對",
    "cp932": "返金してください①",
    "euc-kr": "환불해 주세요",
    "mac_roman": "Grüße aus Köln",
}


def readers(text):
    """Each command whose last word names a file, with this file's text and the status after a
    refusal. `text` is in the second line. "-" is standard input."""
    plain, table = f"Hello\n{text}\n", f"text,answer\n{text},1\n"
    tool = {"type": "function", "function": {"name": "pay", "description": text}}
    schema = {"type": "object", "description": text}
    tools, schema = ("\n" + json.dumps(one, ensure_ascii=False) for one in ([tool], schema))
    rows = "batch", "rows.csv", "--prompt", "{text}"
    return [
        (["ask", "--file", "in"], plain, USAGE),
        (["ask", "-"], plain, USAGE),
        (["ask", "Pay?", "--tools", "in"], tools, USAGE),
        (["judge", "Which?", "--answer=a", "--answer-file", "in"], plain, USAGE),
        (["check", "Why?", "--answer-file", "in"], plain, USAGE),
        (["review", "--file", "in"], plain, USAGE),
        (["batch", "--prompt", "{text}", "in"], table, CONFIGURATION),
        (["evaluate", "--prompt", "{text}", "in"], table, CONFIGURATION),
        ([*rows, "--labels-file", "in"], f"label\n{text}\nother\n", USAGE),
        ([*rows, "--schema", "in"], schema, USAGE),
    ]


class TextEncodings(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models)
        cluster.let_clients_ask()
        return cluster

    def setUp(self):
        super().setUp()
        self.folder = self.cluster.directory / self._testMethodName
        self.folder.mkdir()
        (self.folder / "rows.csv").write_text("text\nRow 1\n")

    def run_with(self, content, *command, expect=None):
        (self.folder / "in").write_bytes(content)
        self.models.requests.clear()
        self.models.last_bodies.clear()
        with (self.folder / "in").open("rb") as file:
            how = {"cwd": self.folder, "stdin": file, "expect": expect}
            return decentctl(*command, *self.cluster.at(), **how)

    def heard(self):
        return json.dumps(list(self.models.last_bodies.values()), ensure_ascii=False)

    def test_each_reader_refuses_each_encoding_with_its_line(self):
        for encoding, text in SENTENCES.items():
            for command, content, status in readers(text):
                with self.subTest(encoding=encoding, command=command):
                    done = self.run_with(content.encode(encoding), *command, expect=status)
                    self.assertRegex(done.stderr, r"(?s)\b(in|input):2\b.*--encoding")
                    self.assertEqual(self.models.requests, [])

    def test_each_reader_obeys_the_option(self):
        for i, (encoding, text) in enumerate(SENTENCES.items()):
            command, content, _ = readers(text)[i % len(readers(text))]
            with self.subTest(encoding=encoding, command=command):
                done = self.run_with(content.encode(encoding), *command, "--encoding", encoding)
                self.assertIn(text, self.heard(), done.stderr)

    def test_a_table_is_read_in_each_encoding(self):
        wide = dict.fromkeys(["utf-16-le", "utf-16-be", "utf-32-le"], "Köln 😀")
        check = "evaluate", "in", "--check", "--json", "--prompt", "{text}", "--encoding"
        for encoding, text in (SENTENCES | wide | {"iso-2022-jp": "請求書"}).items():
            content = f"Tickets\r\n\r\ntext;answer\r\n{text};1\r\n".encode(encoding)
            (row,) = json.loads(self.run_with(content, *check, encoding, expect=0).stdout)
            self.assertEqual(row["prompt"], text)

    def test_each_of_several_texts_stays_utf8_if_it_is_valid(self):
        for command in (
            ["ask", "--file", "main", "--stdin"],
            ["ask", "--file", "main", "--file", "in"],
            ["judge", "--file", "main", "--answer=a", "--answer-file", "in"],
            ["judge", "Which?", "--answer-file", "main", "--answer-file", "in"],
            ["review", "--file", "main", "--file", "in"],
            ["batch", "main", "--prompt", "{text}", "--labels-file", "in"],
        ):
            for first, second in ("cp1252", "utf-8"), ("utf-8", "cp1252"):
                with self.subTest(command, first=first):
                    # Another text, because a table and a review reuse their stored rounds.
                    (self.folder / "main").write_bytes(f"text\nKöln {first}\n".encode(first))
                    labels = "label\nÄrger\nother\n".encode(second)
                    self.run_with(labels, *command, "--encoding=cp1252")
                    self.assertRegex(self.heard(), "Köln.*Ärger|Ärger.*Köln")
                    self.assertNotIn("Ã", self.heard())

    def test_a_named_utf8_reads_a_cut_log_but_no_damaged_labels(self):
        cut = "label\n日本".encode()[:-1]
        for source in "--file=in", "-":
            done = self.run_with(cut, "ask", source, "--encoding=utf-8", expect=0)
            self.assertIn("日\ufffd", self.heard())
            self.assertIn("line 2", done.stderr)
        labels = "batch", "rows.csv", "--prompt", "{text}", "--labels-file", "in"
        self.assertIn("in:2", self.run_with(cut, *labels, "--encoding=utf-8", expect=USAGE).stderr)

    def test_the_advice_for_a_cut_log_begins_with_utf8(self):
        def first_advice(content):
            error = self.run_with(content, "ask", "--file=in", expect=USAGE).stderr
            return error.split("--encoding ")[1].split()[0].rstrip(",")

        log = "😀 failed\nKöln, Zürich, 日本".encode()
        within = log.replace(b"failed", b"\xe6\x97")
        for cut in log[1:], log[3:9], log[:-1], log[2:-2], within, b"\xef\xbb\xbf" + log[:-1]:
            self.assertEqual(first_advice(cut), "utf-8", cut)
        for other in "Grüße aus Köln".encode("cp1252"), "你好，世界和平".encode("gbk"):
            self.assertEqual(first_advice(other), "windows-1252", other)

    def test_a_wrong_name_is_an_error_also_where_no_text_needs_it(self):
        for command, content, _ in readers("text"):
            for name in "klingon", "utf-8//IGNORE":
                done = self.run_with(content.encode(), *command, "--encoding", name, expect=USAGE)
                self.assertIn(name, done.stderr)

    def test_front_ends_without_the_option_do_not_advise_it(self):
        content = "Hello\nKöln".encode("cp1252")
        octets = {"Content_Type": "application/octet-stream"}
        status, _, reply = self.cluster.call("POST", "/v1/documents", content, **octets)
        self.assertEqual((status, error_code(reply)), (400, "file_unsupported"))
        (self.folder / "a.txt").write_bytes(content)
        messages = [reply["error"]["message"]]
        for tool, more in ("ask_council", {"question": "Why?"}), ("review", {}):
            call = {"name": tool, "arguments": {"files": ["a.txt"], **more}}
            line = json.dumps({"id": 1, "method": "tools/call", "params": call})
            result = json.loads(self.run_with(line.encode(), "mcp").stdout)["result"]
            self.assertTrue(result["isError"])
            messages.append(result["content"][0]["text"])
        for message in messages:
            self.assertRegex(message, r"line 2\b|a\.txt:2\b")
            self.assertNotIn("--encoding", message)
