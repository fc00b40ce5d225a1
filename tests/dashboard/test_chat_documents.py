"""PDFs and text files in the chat, which the node converts to text."""

import unittest

import pdf_files
from chats import ChatTest, answer, posted, question, send, upload
from pages import FAINT_TEXTS

DOCUMENTS = "**/v1/documents*"


def attach(page, *files):
    page.locator("input[type=file]").set_input_files([upload(*one) for one in files])


class Documents(ChatTest):
    def test_each_kind_reaches_the_models_also_in_a_later_turn(self):
        page = self.chat()
        text = "Grüße aus Köln"
        encodings = ["utf-8-sig", "utf-16", "utf-32"]
        attach(
            page,
            ("lease.pdf", pdf_files.pdf(["The rent is 900.", "", "Pets are allowed."])),
            *((f"{one}.txt", text.encode(one)) for one in encodings),
        )
        turn = send(page, "What is the rent?")
        answer(turn)
        _, heard = self.models.heard()[0]
        self.assertRegex(heard, r"(?s)lease\.pdf.*Page 1.*rent is 900.*Page 3.*Pets")
        self.assertEqual(heard.count(f"\n{text}\n"), len(encodings))
        self.assertEqual(turn.locator("[data-warning=pages_without_text]").count(), 1)
        self.assertEqual(page.evaluate(FAINT_TEXTS), [])
        page.screenshot(path=self.screenshots() / "chat-documents.png")
        page.reload()
        turn.wait_for()
        answer(send(page, "And pets?"))
        self.assertEqual(self.models.heard()[0], ("user", heard))

    def test_only_a_long_first_question_is_marked_for_caches(self):
        for lines, marked in (10, False), (1_000, True):
            page = self.chat()
            bodies = posted(page)
            attach(page, ("lease.txt", b"The rent is 900.\n" * lines))
            for text in "What is the rent?", "And pets?":
                answer(send(page, text))
            self.assertEqual(["cache_control" in body for body in bodies], [marked, False])

    def test_an_unreadable_file_is_named_and_nothing_is_paid(self):
        page = self.chat(failing_requests=True)
        bodies, held = posted(page), []
        page.route(DOCUMENTS, lambda route: held.append(route), times=1)  # noqa: PLW0108
        files = [
            ("scan.pdf", pdf_files.scan()),
            ("locked.pdf", pdf_files.encrypted()),
            ("login.pdf", b"<html>Log in"),
            ("cut.png", b"\x89PNG\r\n\x1a\n\0\0"),
        ]
        with page.expect_request(DOCUMENTS):
            attach(page, *files)
        question(page).fill("What does it say?")
        question(page).press("Enter")
        held[0].continue_()
        errors = page.locator(".composer .error")
        errors.nth(len(files) - 1).wait_for()
        names, causes = zip(*(one.split(" ", 1) for one in errors.all_inner_texts()), strict=True)
        self.assertEqual((names, len(set(causes))), (tuple(name for name, _ in files), len(files)))
        self.assertEqual((bodies, question(page).input_value()), ([], "What does it say?"))
        page.route(DOCUMENTS, lambda _: None)
        attach(page, ("slow.pdf", b"%PDF-"))
        page.get_by_role("button", name="Remove slow.pdf").click()
        answer(send(page, "Never mind."))
        self.assertEqual(self.models.heard(), [("user", "Never mind.")])


if __name__ == "__main__":
    unittest.main()
