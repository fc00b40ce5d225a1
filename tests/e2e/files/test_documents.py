"""Files in questions: each front end gives the models the same text, or names the cause."""

import base64
import io
import json
import os
import random
import shutil
import unittest
import zipfile
import zlib

from exit_statuses import USAGE
from fake_model import JUDGE, text_of
from http_cluster import CHAT, HttpCluster, error_code, question
from pdf_files import HELVETICA, PICTURE, encrypted, lines_of, pdf, scan
from picture_files import png
from programs import decentctl, wait_until
from sdk_clients import MISSING, Chat, Messages, Responses, data_url, part_for, user
from shared_cluster import SharedCluster

CONTRACT = pdf(["Rent\t900 €\nDeposit\t2700 €", PICTURE, "Notice: 3 months"])
CONTRACT_TEXT = r"\[Page 1\]\nRent +900 €\nDeposit +2700 €\n\n\[Page 2 .*\n\n\[Page 3\]\nNotice"
GIF = base64.b64decode("R0lGODlhAQABAIAAAAAAAP///yH5BAEAAAAALAAAAAABAAEAAAIBRAA7")
UNNAMED_LETTERS = HELVETICA.replace(b"/WinAnsiEncoding", b"<</Differences[97/uniE001]>>")
# "abcd" is a Hebrew word, whose last letter occurs only at the end of words.
HEBREW = UNNAMED_LETTERS.replace(b"/uniE001", b"/uni05E9/uni05DC/uni05D5/uni05DD")

# Counts its calls. A comment at the end of a file selects a misbehaviour.
CONVERTER = """#!/bin/sh
cd "$(dirname "$0")"
cat >$$.pdf
echo $$ >>calls
case $(tail -n 1 $$.pdf) in
  %stall*) echo $$ >>stalled; exec sleep 600;;
  %flood) exec yes;;
  %memory) echo "Out of memory" >&2; test "$(ulimit -v)" = 524288 && kill -ABRT $$;;
  %crash) kill -SEGV $$;;
  %killed) mkdir killed && kill -KILL $$; exec REAL "$@" <$$.pdf;;
  *) exec REAL "$@" <$$.pdf;;
esac
"""


def archive_with(content):
    with zipfile.ZipFile(file := io.BytesIO(), "w") as archive:
        archive.writestr("word/a.pdf", content)
    return file.getvalue()


UNUSABLE = {
    "file_without_text": scan(),
    "file_encrypted": encrypted(),
    "file_damaged": CONTRACT[:300],
    "file_unsupported": archive_with(CONTRACT),
}


class Documents(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models, n=1, options={"max_requests_per_minute": 0})
        cluster.let_clients_ask()
        cls.converter = cluster.directory / "bin" / "pdftotext"
        cls.converter.parent.mkdir()
        cls.converter.write_text(CONVERTER.replace("REAL", shutil.which("pdftotext")))
        cls.converter.chmod(0o755)
        cluster.nodes[0].daemon_environment = {"PATH": f"{cls.converter.parent}:{os.defpath}"}
        return cluster

    def setUp(self):
        super().setUp()
        self.models.requests.clear()
        self.models.last_question = None

    def noted(self, name):
        path = self.converter.with_name(name)
        return path.read_text().split() if path.exists() else []

    def file(self, name, content):
        path = self.cluster.directory / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        return path

    def ask(self, *arguments, **options):
        return decentctl("ask", *arguments, "-q", *self.cluster.at(), **options)

    def mcp(self, files, *arguments, tool="ask_council", **options):
        needed = {"ask_council": {"question": "Why?"}, "judge": {"question": "?", "answers": ["a"]}}
        call = {"name": tool, "arguments": needed.get(tool, {}) | {"files": files}}
        line = json.dumps({"id": 1, "method": "tools/call", "params": call}, default=str)
        done = decentctl("mcp", *arguments, *self.cluster.at(), input=line, **options)
        return json.loads(done.stdout)["result"]

    def read(self, content):
        octets = {"Content_Type": "application/octet-stream"}
        return self.cluster.call("POST", "/v1/documents", content, **octets)[2]

    def shown(self):
        return "\n".join(map(text_of, self.models.last_question["messages"]))

    def test_a_pdf_keeps_its_rows_and_pages(self):
        done = self.ask("Rent?", "--file", self.file("a.pdf", CONTRACT))
        self.assertRegex(self.shown(), '(?s)Rent\\?\n\nFile "a.pdf":\n```\n' + CONTRACT_TEXT)
        self.assertRegex(done.stderr, "a.pdf .* page 2")
        self.assertNotIn(str(self.cluster.directory), self.shown())
        self.assertIn(self.read(CONTRACT)["text"], self.shown())

    def test_a_pattern_of_the_shell_never_sends_only_its_first_file(self):
        folder = self.file("offers/a.txt", b"900").parent
        for name in "b.txt", "third":
            self.file(f"offers/{name}", b"950")
        for words in (
            "Compare --file a.txt b.txt",
            "Compare --file a.txt third",
            "Compare --image a.txt b.txt",
            "--file a.txt b.txt Compare them",
            "--file a.txt third",
            "Compare a.txt b.txt",
        ):
            self.ask(*words.split(), cwd=folder, expect=USAGE)
        self.assertEqual(self.models.requests, [])
        for words in ["is", "a.txt", "new", "--file=a.txt"], ["the", "third"], ["is b.txt new"]:
            self.ask(*words, cwd=folder)

    def test_the_plots_of_a_notebook_become_notes_in_each_front_end(self):
        png = b"\x89PNG\r\n\x1a\n" + random.Random(1).randbytes(30_000)
        plot = base64.encodebytes(png).decode()
        forms = plot.replace("\n", ""), plot, plot.splitlines(keepends=True)
        outputs = [{"data": {"image/png": one, "text/plain": ["<Figure>"]}} for one in forms]
        text = json.dumps({"cells": [{"source": ["plot(x)"], "outputs": outputs}]}, indent=1)
        file = self.file("a.ipynb", text.encode())
        read = self.read(text.encode())
        self.assertEqual([one["code"] for one in read["warnings"]], ["unread_content"])
        self.assertEqual(len(json.loads(read["text"])["cells"][0]["outputs"]), 3)
        self.assertLess(len(read["text"]), 1000)

        def check(warnings, expected):
            self.assertIn(read["text"], self.shown())
            self.assertIn(expected, str(warnings))
            self.models.last_question = None

        message = read["warnings"][0]["message"]
        check(self.ask("Why?", "--file", file).stderr, message)
        check(self.ask("Why?", "--stdin", input=text).stderr, message)
        check(self.mcp([file], cwd=file.parent)["structuredContent"]["warnings"], message)
        as_text = {"type": "text", "media_type": "text/plain", "data": text}
        for path, key, part in (
            (CHAT, "messages", part_for(Chat, text.encode())),
            ("/v1/responses", "input", part_for(Responses, text.encode())),
            ("/v1/messages", "messages", part_for(Messages, text.encode())),
            ("/v1/messages", "messages", {"type": "document", "source": as_text}),
        ):
            body = {"model": "decent", key: [{"role": "user", "content": [part]}]}
            limit = {"max_tokens": 99} if path == "/v1/messages" else {}
            check(self.cluster.call("POST", path, body | limit)[2], "unread_content")
        done = decentctl("review", "--file", file, *self.cluster.at(), expect=None)
        self.assertIn(message, done.stderr)
        self.assertNotIn(plot[76 * 3 + 3 :][:40], str(self.models.last_bodies))

    def test_judges_read_the_text(self):
        file = self.file("a.pdf", CONTRACT)
        decentctl("judge", "--file", file, "--answer=a", "--answer=b", *self.cluster.at())
        self.assertIn("Notice: 3 months", json.dumps(self.models.last_bodies[0, JUDGE]))

    def test_several_files_follow_their_names(self):
        files = {'a"\n.txt': b"```\nend", "b.gif": GIF, "x/c": b"one", "y/c": b"two"}
        self.ask(*(f"--file={self.file(*file)}" for file in files.items()), "Why?")
        self.assertIn('\n\nFile "a\\" .txt":\n````\n```\nend\n````\n\nFile "b.gif":', self.shown())
        self.assertRegex(self.shown(), '(?s)x/c":\n```\none\n.*y/c":\n```\ntwo\n')
        parts = self.models.last_question["messages"][-1]["content"]
        self.assertEqual([part["type"] for part in parts], ["text", "image_url", "text"])

    def test_a_single_text_or_picture_stands_alone(self):
        for encoding in "utf-8", "utf-8-sig", "utf-16", "utf-32":
            done = self.ask("--file", self.file("a.txt", "5 € für %PDF-\r\n".encode(encoding)))
            self.assertEqual(self.models.last_question["messages"][-1], user("5 € für %PDF-"))
            self.assertEqual(done.stderr, "")
        self.ask("Why?", "--image", self.file("a.txt", GIF))
        as_image = self.models.last_question["messages"]
        self.ask("Why?", "--file", self.file("a.txt", GIF))
        self.assertEqual(self.models.last_question["messages"], as_image)

    def test_each_way_removes_the_metadata_of_a_picture(self):
        photo = png(chunks=[b"tEXtPlace\0Berlin"]) + b"a video"
        file = self.file("photo.png", photo)

        def post(part, url=CHAT):
            return self.cluster.call("POST", url, question(user([part])))[2]

        def picture(content):
            return {"type": "image_url", "image_url": {"url": data_url(content)}}

        def sent():
            parts = self.models.last_question["messages"][-1]["content"]
            self.models.last_question = None
            return [part for part in parts if part["type"] == "image_url"]

        for option in "--file", "--image":
            self.ask("Where?", option, file)
            self.assertEqual(sent(), [picture(png())], option)
            self.ask("Where?", option, self.file("cut.png", photo[:-20]), expect=USAGE)
        self.mcp([file], cwd=file.parent)
        self.assertEqual(sent(), [picture(png())])
        for part in picture(photo), part_for(Chat, photo):
            post(part)
            self.assertEqual(sent(), [picture(png())])
        self.assertEqual(error_code(post(picture(photo[:-20]))), "file_damaged")
        self.assertIsNone(self.models.last_question)
        post(picture(photo), f"{CHAT}?exact_pictures=true")
        self.assertEqual(sent(), [picture(photo)])

    def test_an_unusable_file_is_named_before_a_model_is_asked(self):
        for code, content in UNUSABLE.items():
            with self.subTest(code):
                error = self.read(content)["error"]
                self.assertEqual(error["code"], code)
                files = self.file("good", b"text"), self.file("bad", content)
                done = self.ask("Why?", *(f"--file={file}" for file in files), expect=USAGE)
                self.assertIn("bad" + error["message"].removeprefix("the file"), done.stderr)
                self.assertTrue(self.mcp(files, cwd=self.cluster.directory)["isError"])
                status, _, reply = self.cluster.chat(user([part_for(Chat, content)]))
                self.assertEqual((status, error_code(reply)), (400, code))
        self.assertEqual(self.models.requests, [])

    def test_a_failed_download_is_an_error(self):
        for name, content in ("a.pdf", b"<!DOCTYPE html><p>Log in"), ("a.gif", GIF[:-4]):
            self.assertIn(name, self.ask("--file", self.file(name, content), expect=USAGE).stderr)
            reply = self.cluster.chat(user([part_for(Chat, content, name)]))[2]
            self.assertEqual(error_code(reply), "file_damaged")
        self.assertEqual(self.models.requests, [])

    def test_an_empty_file_or_one_without_its_option_is_an_error(self):
        self.ask("Why?", "--file", self.file("a.txt", b"\n"), expect=USAGE)
        files = self.file("a.md", b"one"), self.file("b.md", b"two")
        self.assertIn("b.md", self.ask("--file", *files, "Why?", expect=USAGE).stderr)
        self.assertEqual(self.models.requests, [])

    def test_text_that_is_missing_causes_a_warning_or_an_error(self):
        text = "This page has enough text to count as a page of an ordinary document."
        broken = pdf([text, b"BT /F 10 Tf 50 700 Td (One) Tj ) ET"])
        for content, codes in (
            (b"\r\n" + pdf([text]), []),
            (b"HTTP/1.1 200 OK\r\n\r\n" + pdf([text]), []),
            (pdf([text, "", ""]), ["pages_without_text"]),
            (pdf(["Scanned by X"]) + b" " * 50_000, ["pages_without_text"]),
            (pdf(["text in order", "aaaa"], font=UNNAMED_LETTERS), ["unreadable_characters"]),
            (broken, ["damaged_parts"]),
            (pdf(["dcba dcba"], font=HEBREW), []),
            (pdf(["abcd abcd"], font=HEBREW), ["reversed_text"]),
        ):
            self.assertEqual([warning["code"] for warning in self.read(content)["warnings"]], codes)
        pages = self.read(pdf(["", text, "", "", "", text]))
        self.assertEqual(pages["pages"], 6)
        self.assertIn("1, 3-5", pages["warnings"][0]["message"])
        for content, code in (
            (b"", "file_empty"),
            (pdf(["aaaa"], font=UNNAMED_LETTERS), "file_without_text"),
            (pdf(["If this message is not eventually replaced"]), "file_unsupported"),
        ):
            self.assertEqual(error_code(self.read(content)), code)

    @unittest.skipIf(MISSING, MISSING)
    def test_each_api_reads_files_in_messages_and_in_results(self):
        for kind in Chat, Responses, Messages:
            with self.subTest(kind.path):
                self.models.reset()
                client, contract = kind(self.cluster.port), part_for(kind, CONTRACT, "a.pdf")
                tools = [client.tool("open", {"type": "object"})]
                self.models.call_tool(0, "open")
                messages = [user([contract])]
                first = client.ask(messages, tools=tools)
                (warning,) = first.extras["decent"]["warnings"]
                self.assertEqual(warning["code"], "pages_without_text")
                earlier = self.models.last_question["messages"]
                self.assertRegex(self.shown(), '(?s)File "a.pdf":\n```\n' + CONTRACT_TEXT)

                files = [pdf(["Annex"]), "Größe".encode("utf-16"), GIF, scan()]
                result = client.result(first.calls[0][0], [part_for(kind, one) for one in files])
                later = client.ask([*messages, *first.history, result], tools=tools, stream=True)
                sent = self.models.last_question["messages"]
                self.assertEqual(sent[: len(earlier)], earlier)
                self.assertRegex(self.shown(), r"(?s)\[Page 1\]\nAnnex.*Größe.*is missing")
                self.assertIn("data:image/gif", json.dumps(sent))
                codes = [one["code"] for one in later.extras["decent"]["warnings"]]
                self.assertEqual(codes, ["pages_without_text", "file_without_text"])

    def test_each_form_of_a_part_is_read_or_rejected(self):
        data = base64.b64encode(CONTRACT).decode()
        url = f"data:application/pdf;name=a.pdf;base64,{data}"
        for part in (
            {"type": "file", "file": {"file_data": data}},
            {"type": "file", "file": {"file_data": base64.encodebytes(CONTRACT).decode()}},
            {"type": "input_file", "file_url": url},
            {"type": "image_url", "image_url": {"url": url}},
            {"type": "file", "file": {"file_data": data_url(CONTRACT)}},
        ):
            self.assertEqual(self.cluster.chat(user([part]))[0], 200)
            self.assertRegex(self.shown(), "(?s)" + CONTRACT_TEXT)
        for file in {"file_id": "file-abc"}, {"file_url": "a.pdf"}, {"file_data": "%%"}, {}:
            reply = self.cluster.chat(user([{"type": "file", "file": file}]))[2]
            self.assertEqual(error_code(reply), "unsupported_parameter")

    def test_only_a_later_turn_continues_behind_an_unusable_file(self):
        for kind, path, field in (
            (Chat, CHAT, "messages"),
            (Responses, "/v1/responses", "input"),
            (Messages, "/v1/messages", "messages"),
        ):
            turn = [user([part_for(kind, scan())]), user("What does it say?")]
            body = {"model": "decent", field: turn}
            self.assertEqual(self.cluster.call("POST", path, body)[0], 400)
        self.assertEqual(self.models.requests, [])
        later = {"role": "assistant", "content": "Which file?"}, "Never mind."
        for code, content in UNUSABLE.items():
            status, headers, _ = self.cluster.chat(user([part_for(Chat, content)]), *later)
            self.assertEqual(status, 200)
            self.assertEqual(headers["Decent-Warning"], f"{code}; param=messages[0].content[0]")

    def test_a_file_is_converted_once_for_all_routes(self):
        content, before = pdf(["word " * 20] * 20), len(self.noted("calls"))
        body = question(user([part_for(Messages, content)]))
        counted = self.cluster.call("POST", "/v1/messages/count_tokens", body)[2]
        self.assertGreater(counted["input_tokens"], 400)
        body = question(user([part_for(Chat, content)]))
        self.cluster.wait_decided(self.cluster.call("POST", "/v1/rounds", body)[2]["id"])
        self.assertIn("[Page 20]", self.shown())
        ids = {self.cluster.call("POST", CHAT, body, Idempotency_Key="k")[2]["id"] for _ in "12"}
        self.assertEqual((len(ids), len(self.noted("calls")) - before), (1, 1))

    def test_a_conversion_has_limits(self):
        for kind in b"%flood", b"%memory":
            self.assertEqual(error_code(self.read(CONTRACT + kind)), "file_too_large")
        self.assertEqual(error_code(self.read(CONTRACT + b"%crash")), "file_damaged")
        self.ask("--file", "/dev/zero", expect=USAGE)

    def test_a_killed_conversion_is_repeated(self):
        self.assertEqual(error_code(self.read(CONTRACT + b"%killed")), "file_reader_stopped")
        self.assertEqual(self.read(CONTRACT + b"%killed")["pages"], 3)

    def test_the_page_of_a_stamped_scan_or_of_a_tick_is_named(self):
        text = "This page has enough text to count as a page of an ordinary document."
        tick = b"/Annots[<</Subtype/Ink/Rect[0 0 99 99]/C[0]/InkList[[50 55 55 50 60 62]]>>]"
        logo = PICTURE.replace(b"500 0 0 700", b"90 0 0 40") + b"\n" + lines_of(text)
        for content in pdf([logo, lines_of(text) + PICTURE]), pdf([logo, text], last_page=tick):
            (warning,) = self.read(content)["warnings"]
            self.assertEqual(warning["code"], "unread_content")
            self.assertIn("page 2", warning["message"])

    def test_a_highlight_is_named_also_among_packed_objects(self):
        note = b"/Annots[<</Subtype/%s/Rect[0 0 99 99]/C[1 0 0]/QuadPoints[0 99 99 99 0 0 99 0]>>]"
        # The escaped name hides the annotation from a search, as packing would.
        packed = b"/X(/ObjStm stream\n%s)" % zlib.compress(b" " * 99 + b"/Subtype/Highlight")
        for page in note % b"Highlight", note % b"#48ighlight" + packed:
            (warning,) = self.read(pdf(["The notice is 30 days."], last_page=page))["warnings"]
            self.assertEqual(warning["code"], "unread_content")

    def test_a_flattened_tick_is_named_but_no_rule_bullet_or_logo(self):
        text = lines_of("This page has enough text to count as a page of an ordinary document.")
        rules = b"50 700 m 500 700 l S 50 600 90 14 re S 50 500 4 4 re f q 9 9 9 9 re W n Q "
        logo = b"50 400 9 9 re f 60 400 9 9 re f"
        rules += b"50 748.5 m 200 748.5 l S "  # underlines the text
        for tick in (
            b"50 753 m 200 753 l S",
            b"50 752.5 150 .5 re f",
            b"50 55 m 53 50 l 59 60 l S",
            b"50 50 9 9 re 50 90 9 9 re S",
            b"48 48 1 12 re f 50 50 8 8 re f",
            b"q 0 .1 -.1 0 99 0 cm 500 500 m 500 590 570 590 570 500 c f* Q",
            PICTURE.replace(b"500 0 0 700", b"10 0 0 10"),
            b"9 0 0 9 50 50 cm BI /W 2 /H 2 /IM true ID \x80\x40 EI",
        ):
            with self.subTest(tick):
                (warning,) = self.read(pdf([text + rules + logo, text + tick, text]))["warnings"]
                self.assertEqual(warning["code"], "unread_content")
                self.assertIn("page 2", warning["message"])

    def test_slow_conversions_delay_no_other_request_and_end_with_their_clients(self):
        self.read(CONTRACT)
        waiting = [
            self.cluster.open_unread("POST", path, question(user([part_for(kind, content)])))
            for path, kind, content in (
                (CHAT, Chat, CONTRACT + b"%stall 1"),
                ("/v1/rounds", Chat, CONTRACT + b"%stall 2"),
                ("/v1/messages/count_tokens", Messages, CONTRACT + b"%stall 3"),
            )
        ]
        wait_until(lambda: len(self.noted("stalled")) == 2, "two conversions")
        self.assertEqual(self.cluster.chat(user([part_for(Chat, CONTRACT)]))[0], 200)

        def running():
            return [pid for pid in self.noted("stalled") if os.path.exists(f"/proc/{pid}")]

        self.assertEqual(len(running()), 2)
        for connection in waiting:
            connection.close()
        self.assertEqual(self.read(pdf(["Next"]))["pages"], 1)
        wait_until(lambda: not running(), "the end of the conversions", timeout=30)

    def test_the_error_names_a_missing_pdftotext(self):
        file, path = self.file("a.pdf", CONTRACT), os.environ["PATH"]
        only_prlimit = self.cluster.directory / "empty"
        only_prlimit.mkdir()
        (only_prlimit / "prlimit").symlink_to(shutil.which("prlimit"))
        self.addCleanup(os.environ.__setitem__, "PATH", path)
        os.environ["PATH"] = str(only_prlimit)
        self.assertRegex(self.ask("--file", file, expect=USAGE).stderr, "pdftotext.*poppler-utils")

    def test_an_agent_sends_only_visible_files_of_its_folders(self):
        folder = self.file("project/a.pdf", CONTRACT).parent
        outside = self.file("project2/notes", b"secret")
        (folder / "link").symlink_to(outside)
        hidden = self.file("project/.env", b"secret")
        for path in outside, "../project2/notes", "link", hidden, "/dev/stdin", ".", "absent":
            self.assertTrue(self.mcp([path], cwd=folder)["isError"], path)
        self.assertTrue(self.mcp([outside], cwd="/")["isError"])
        self.assertEqual(self.models.requests, [])
        self.assertIn("page 2", self.mcp(["a.pdf"], cwd=folder)["structuredContent"]["warnings"])
        self.assertRegex(self.shown(), "(?s)" + CONTRACT_TEXT)
        self.assertFalse(self.mcp([outside], "--folder", outside.parent, cwd=folder)["isError"])

    def test_an_agent_sends_no_file_with_secrets(self):
        folder = self.file("secrets/app/notes.txt", b"text").parent
        names = ["prod.env", "deploy/id_rsa", "TLS.KEY.bak", "secrets/db", "aws-credentials.json"]
        for name in *names, "store/blob":
            self.file(f"secrets/app/{name}", b"hunter2")
        links = {
            "a.txt": "prod.env",
            "b.md": "a.txt",
            "docs": "secrets",
            "test.env": "store/blob",
            "c.txt": "test.env",
            "store/secrets": ".",
        }
        for name, target in links.items():
            (folder / name).symlink_to(target)
        names += ["a.txt", "b.md", "docs/db", "test.env", "c.txt", "store/secrets/blob"]
        names += ["./store/../prod.env", "../app/prod.env", folder / "prod.env", "prod.env\0.md"]
        for name in names:
            self.assertTrue(self.mcp(["notes.txt", name], cwd=folder)["isError"], name)
        for tool in "judge", "review":
            self.assertTrue(self.mcp(["c.txt"], tool=tool, cwd=folder)["isError"], tool)
        self.assertTrue(self.mcp([folder / "prod.env"], "--folder", folder)["isError"])
        self.assertEqual(self.models.requests, [])
        # Neither a folder above the project nor code that handles secrets counts.
        code = self.file("secrets/app/secrets/vault.py", b"pass")
        self.assertFalse(self.mcp(["notes.txt", code], cwd=folder)["isError"])


if __name__ == "__main__":
    unittest.main()
