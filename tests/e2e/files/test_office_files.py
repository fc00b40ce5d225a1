"""DOCX, XLSX and PPTX in questions."""

import random
import struct
import unittest

from fake_model import text_of
from http_cluster import HttpCluster, error_code
from office_files import annotated_xlsx, docx, package, paragraph, run, xlsx
from programs import decentctl
from sdk_clients import Chat, part_for, user
from shared_cluster import SharedCluster


LEFT_OUT = "[Hidden parts of this file are left out.]"


def with_entry(content, offset, number):
    """Changes a field of the main part in the archive's list."""
    at = content.index(b"PK\1\2") + offset
    return content[:at] + struct.pack("<I", number) + content[at + 4 :]


class OfficeFiles(SharedCluster):
    @classmethod
    def make_cluster(cls, models):
        cluster = HttpCluster(models, n=1, options={"max_requests_per_minute": 0})
        cluster.let_clients_ask()
        return cluster

    def read(self, content):
        octets = {"Content_Type": "application/octet-stream"}
        return self.cluster.call("POST", "/v1/documents", content, **octets)[2]

    def check(self, content, lines, codes=()):
        document = self.read(content)
        self.assertEqual([line for line in document["text"].split("\n") if line], lines)
        self.assertEqual({warning["code"] for warning in document["warnings"]}, set(codes))

    def test_the_command_and_the_api_give_the_same_text(self):
        (file := self.cluster.directory / "a.docx").write_bytes(docx(paragraph("Köln & Bonn")))
        decentctl("ask", "--file", file, *self.cluster.at())
        asked = text_of(self.models.last_question["messages"][-1])
        self.assertEqual(asked, 'File "a.docx":\n```\nKöln & Bonn\n```')
        self.assertEqual(
            self.cluster.chat(user([part_for(Chat, file.read_bytes(), "a.docx")]))[0], 200
        )
        self.assertEqual(text_of(self.models.last_question["messages"][-1]), asked)

    def test_links_keep_their_targets(self):
        mark = '<w:fldChar w:fldCharType="{}"/>'.format
        code = "<w:instrText>{}</w:instrText>".format
        paragraphs = (
            f'<w:hyperlink r:id="hyperlink1" w:anchor="x">{run("a")}</w:hyperlink>',
            mark("begin") + code("HYPER") + code('LINK "b.pdf"') + run("b") + mark("end"),
            f'<w:fldSimple w:instr="HYPERLINK c.pdf">{run("c")}</w:fldSimple>',
            run("d", '<a:hlinkClick r:id="hyperlink1"/>'),
        )
        body = "".join(f"<w:p>{text}</w:p>" for text in paragraphs)
        url = "https://example.org/1"
        lines = [f"a[link: {url}#x]", "b[link: b.pdf]", "c[link: c.pdf]", f"d[link: {url}]"]
        self.check(docx(body, inner={"officeDocument": ["hyperlink1"]}), lines)
        self.assertIn(f"A3: {url}", self.read(annotated_xlsx())["text"])

    def test_word_keeps_changes_notes_ticks_and_tables(self):
        box = "<w:ffData><w:checkBox><w:default w:val='0'/>{}</w:checkBox></w:ffData>".format
        cells = f"<w:tc>{paragraph('a|b')}</w:tc><w:tc/><w:tc>{paragraph('c') * 2}</w:tc>"
        twice = f"<mc:Choice>{run('once')}</mc:Choice><mc:Fallback>{run('once')}</mc:Fallback>"
        content = docx(
            f"<w:p><w:del>{run('3')}</w:del><w:ins>{run('6')}</w:ins>"
            '<w:r><w:footnoteReference w:id="7"/><w:commentReference w:id="0"/></w:r></w:p>'
            f"<w:p>{box('<w:checked/>')}{box('')}{run('x', '<w:vanish/>')}<pic:pic/></w:p>"
            f"<w:p><mc:AlternateContent>{twice}</mc:AlternateContent></w:p>"
            f"<w:tbl><w:tr>{cells}</w:tr></w:tbl>",
            footnotes=f'<n><w:footnote w:id="7">{paragraph("months")}</w:footnote></n>',
            comments=f'<n><w:comment w:id="0" w:author="Legal">{paragraph("No")}</w:comment></n>',
            header1=f"<w:hdr>{paragraph('Draft')}</w:hdr>",
        )
        lines = [
            "[deleted: 3][inserted: 6][footnote 1][comment 1]",
            "☒☐[picture]",
            "once",
            "| a\\|b |  | c<br>c |",
            "[footnote 1: months]",
            "[comment 1 by Legal: No]",
            "[header: Draft]",
            LEFT_OUT,
        ]
        self.check(content, lines, ["hidden_content", "unread_content"])

    def test_clauses_keep_their_numbers(self):
        levels = "".join(
            f'<w:lvl w:ilvl="{i}"><w:start w:val="1"/><w:numFmt w:val="{form}"/>'
            f'<w:lvlText w:val="{text}"/></w:lvl>'
            for i, (form, text) in enumerate([("upperRoman", "%1."), ("lowerLetter", "%1.%2)")])
        )
        item = '<w:numPr><w:ilvl w:val="{}"/><w:numId w:val="1"/></w:numPr>'.format
        content = docx(
            "".join(paragraph("x", item(depth)) for depth in (0, 1, 1, 0, 1)),
            numbering=f'<n><w:abstractNum w:abstractNumId="4">{levels}</w:abstractNum>'
            '<w:num w:numId="1"><w:abstractNumId w:val="4"/></w:num></n>',
        )
        self.check(content, ["I. x", "  I.a) x", "  I.b) x", "II. x", "  II.a) x"])

    def test_named_styles_and_shapes_can_hide_text(self):
        style = '<w:style w:styleId="{}"><w:basedOn w:val="{}"/><w:rPr>{}</w:rPr></w:style>'.format
        styles = style("a", "b", "") + style("b", "a", "<w:vanish/>")
        styles += style("c", "", "<w:strike/>")
        named = '<w:rStyle w:val="a"/>'
        runs = run("x", named) + run("y", named + '<w:vanish w:val="0"/>')
        body = paragraph("w", '<w:pStyle w:val="c"/>') + f"<w:p>{runs}</w:p>"
        body += f'<p:sp><p:nvSpPr><p:cNvPr hidden="1"/></p:nvSpPr>{paragraph("z")}</p:sp>'
        lines = ["[struck out: w]", "y", LEFT_OUT]
        self.check(docx(body, styles=f"<s>{styles}</s>"), lines, ["hidden_content"])

    def test_slides_have_the_order_of_the_presentation(self):
        content = package(
            '<presentation><sldId id="1" r:id="slide2"/><sldId r:id="slide1"/></presentation>',
            inner={"slide2": ["notesSlide"]},
            slide1=f'<sld show="0">{paragraph("b")}</sld>',
            slide2=f"<sld>{paragraph('a')}</sld>",
            notesSlide=f"<notes>{paragraph('c')}</notes>",
        )
        lines = ["[Slide 1]", "a", "[speaker's notes: c]", LEFT_OUT]
        self.check(content, lines, ["hidden_content"])

    def test_sheets_name_what_is_hidden_or_missing(self):
        row = [(0, "d.m.yyyy"), b"<c><f>1+1</f></c>", b'<c r="D2"><f>1+1</f><v>2</v></c>']
        content = xlsx({"A": [[], row], "B": [["x"]]}, ["B"], '<workbookPr date1904="1"/>')
        lines = ['[Sheet "A"]', "2 | 1.1.1904 |  |  | 2 |", LEFT_OUT]
        self.check(content, lines, ["hidden_content", "unread_content"])

    def test_a_number_keeps_its_meaning_in_word(self):
        up, down = (f'<w:vertAlign w:val="{name}script"/>' for name in ("super", "sub"))
        ends = run("−3", up), run("n", up), run("th", up), run("2", down), "<w:control/>"
        row = f"<m:mr><m:e>{run('1')}</m:e><m:e>{run('2')}</m:e></m:mr>"
        body = "".join(f"<w:p>{run('10')}{end}</w:p>" for end in ends)
        lines = ["10^−3", "10^n", "10th", "10_2", "10[object]", "1, 2; 1, 2"]
        self.check(docx(f"{body}<w:p><m:m>{row * 2}</m:m></w:p>"), lines, ["unread_content"])

    def test_a_font_of_symbols_is_translated_or_named(self):
        font = '<w:rFonts w:ascii="{}"/>'.format
        styles = f'<s><w:style w:styleId="a"><w:rPr>{font("Symbol")}</w:rPr></w:style></s>'
        signs = (
            run("m", font("Symbol")),
            run("\uf06d", '<a:sym typeface="Symbol"/>'),
            run("m", '<w:rStyle w:val="a"/>'),
            '<w:sym w:font="Symbol" w:char="F06D"/>',
            run("£", '<a:latin typeface="Symbol"/>'),
            run("m", '<w:rStyle w:val="a"/>' + font("Segoe UI Symbol")),
        )
        body = "".join(f"<w:p>{sign}{run('g')}</w:p>" for sign in signs)
        self.check(docx(body, styles=styles), ["µg"] * 4 + ["≤g", "mg"])
        fonts = '<f><w:font w:name="Own"><w:charset w:val="02"/></w:font></f>'
        content = docx(f"<w:p>{run('m', font('Own'))}</w:p>", fontTable=fonts)
        self.check(content, ["[symbol: Own 006D]"], ["unreadable_characters"])
        cell = b'<c><is><r><rPr><rFont val="Symbol"/></rPr><t>m</t></r></is></c>'
        self.check(xlsx({"A": [[cell]]}), ['[Sheet "A"]', "1 | m |"], ["unreadable_characters"])

    def test_bullets_and_bars_keep_their_meaning(self):
        bullets = ("Wingdings", "\uf0fe"), ("Wingdings", "o"), ("Arial", "☒"), ("Symbol", "\uf0b7")
        lists = body = ""
        for i, (font, sign) in enumerate(bullets, 1):
            lists += (
                f'<w:num w:numId="{i}"><w:lvl w:ilvl="0"><w:numFmt w:val="bullet"/><w:rPr>'
                f'<w:rFonts w:ascii="{font}"/></w:rPr><w:lvlText w:val="{sign}"/></w:lvl></w:num>'
            )
            body += paragraph("x", f'<w:numPr><w:numId w:val="{i}"/></w:numPr>')
        for name, setting in ("bar", 'pos m:val="top"'), ("acc", 'chr m:val="\u0305"'):
            body += f"<w:p><{name}><{name}Pr><{setting}/></{name}Pr>{run('x')}</{name}></w:p>"
        lines = ["☑ x", "☐ x", "☒ x", "- x", "overline(x)", "x\u0305"]
        self.check(docx(body, numbering=f"<n>{lists}</n>"), lines)

    def test_a_number_keeps_its_meaning_in_a_sheet(self):
        rich = "<c><is><r><t>{}</t></r><r><rPr><{}/></rPr><t>3</t></r></is></c>".format
        up = 'vertAlign val="superscript"'
        cells = rich(10, up), rich("m", up), rich(4, "strike"), rich(4, 'strike val="0"')
        numbers = [(-5, "0.0_);[Red]0.0"), (-5, "[Red][<0]0;0"), (-5, "0;[Red](0)"), (7, ";;;")]
        content = xlsx({"A": [map(str.encode, cells), numbers]})
        lines = ['[Sheet "A"]', "1 | 10^3 | m3 | 4[struck out: 3] | 43 |", "2 | -5.0 | -5 | (5) |"]
        self.check(content, [*lines, LEFT_OUT], ["unread_content", "hidden_content"])

    def test_an_office_file_has_limits(self):
        plain = docx(paragraph("text"))
        (other := self.cluster.directory / "other").write_text("outside")
        entity = f'<!DOCTYPE d [<!ENTITY e SYSTEM "{other.as_uri()}">]>'
        for code, content in (
            ("file_too_large", with_entry(plain, 24, 3 << 30)),
            ("file_too_large", xlsx({"A": [["x" * 2**20] * 20]})),
            ("file_too_large", docx(f'<a b="{"x" * 5_000_000}"/>')),
            ("file_damaged", with_entry(plain, 24, 10)),
            ("file_damaged", docx("<w:p>" * 10**5 + "</w:p>" * 10**5)),
            ("file_damaged", package(f"{entity}<document><p><t>a&e;</t></p></document>")),
            ("file_damaged", plain[:-30]),
            ("file_encrypted", b"\xd0\xcf\x11\xe0" + "EncryptedPackage".encode("utf-16le")),
            ("file_without_text", docx("<w:p><pic:pic/></w:p>")),
        ):
            self.assertEqual(error_code(self.read(content)), code)

    def test_a_changed_byte_gives_the_same_text_or_an_error(self):
        lot, content = random.Random(1), xlsx({"A": [["text", (45000, "yyyy")]]})
        text = self.read(content)["text"]
        for _ in range(150):
            damaged = bytearray(content)
            damaged[lot.randrange(len(content))] ^= 1 << lot.randrange(8)
            reply = self.read(bytes(damaged))
            self.assertTrue(reply.get("text") == text or error_code(reply).startswith("file_"))


if __name__ == "__main__":
    unittest.main()
