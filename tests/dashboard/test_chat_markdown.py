"""Markdown with the embedded libraries, under the node's content security policy."""

import random
import re
import unittest

from chats import ChatTest, answer, send
from pages import HOSTILE, PHONE

SHOW = """async (text) => {
  const { markdown } = await import('/dashboard/markdown/view.js');
  const box = Object.assign(document.createElement('div'), { id: 'shown', className: 'said' });
  box.append(markdown(text));
  document.querySelector('.turns').replaceChildren(box);
  await box.firstChild.ready;
  return box.textContent;
}"""
ELEMENTS = """() => [...document.querySelectorAll('#shown .markdown *')]
  .filter((one) => !one.closest('.code-head'))
  .flatMap((one) => [one.localName, ...one.getAttributeNames().map((name) => `@${name}`)])"""
ALLOWED = set(
    """p h3 h4 h5 ul ol li blockquote em strong del code pre hr br table thead tbody tr th td div
    span a @class @href @target @rel @dir @start @style @tabindex @role @aria-label @title math mrow
    mi mn mo mtext mspace mfrac msub msup mstyle mphantom menclose @display @displaystyle
    @scriptlevel @mathvariant @stretchy @width @notation @lspace @rspace""".split()
)
RICH = r"""## Roots

For $ax^2 + bx + c = 0$ with \(a \in \mathbb{R}\):
\[
x
=
\frac{-b \pm \sqrt{b^2 - 4ac}}{2a}
\]

$$\begin{aligned} \sum_{i=1}^n i &= \boxed{\frac{n(n+1)}{2}} \\
A &= \begin{pmatrix} 1 & 2 \\ 3 & 4 \end{pmatrix} \end{aligned}$$

| case | roots |
|---|--:|
| $|d| > 0$ | `a || b` |

1. Run it:
   ```go
   func main() {
   TABfmt.Println("<b> &amp;") // one tab
   }
   ```
2. Read [the manual](https://example.org/a?b=1&c=2).

> A *quotation*, and ~~an error~~.
""".replace("TAB", "\t")
# The kinds of CommonMark's sections on raw HTML, links and entities, and of KaTeX's advisories
# CVE-2024-28245, CVE-2024-28246 and CVE-2025-23207. Each word "seen" must remain visible.
ATTACKS = [
    HOSTILE,
    "<style>seen</style>\n\n<!-- seen -->\n\n<?seen?> <![CDATA[seen]]> <!SEEN seen>",
    '<details class="summary"><span class="seal" data-mark="verified">seen</span></details>',
    "[a](JaVaScRiPt:seen) [a](&#106;avascript:seen) [a](<data:text/html,seen>) <vbscript:seen>",
    "[a](#/seen) [a](//example.org/seen) [a](/v1/seen) <seen@example.org> [](file:///seen)",
    '[https://example.com](https://example.org/seen "seen") https://example.com@example.org/seen',
    "![seen](https://example.org/seen.png) [![a](data:image/png;base64,seen)](https://example.org)",
    "[a]\n\n[a]: https://example.org/seen\n[//]: # (seen)",
    "| a |\n|---|\n| b | seen |",
    "```__proto__ seen\nseen\n```\n```constructor\n</code><img src=x>seen\n```",
    "```html\n<img src=x onerror='window.pwned=1'>seen\n```",
    "&lt;script&gt;seen &#x202e;seen &#0; &#xD800; &#9999999; &constructor;",
    r"$\href{Javascript:window.pwned=1}{a}$ $\includegraphics{x" + '"onerror="window.pwned=1}$',
    r"$\htmlData{a><img src=x onerror=window.pwned=1}{a}$ $\htmlClass{seal}{a}$ $1 % seen$",
    r"$\color{transparent}\text{seen}$ $\colorbox{green}{seen}$ $\Huge\text{seen}$ $\nix{seen}$",
    r"$\kern-900em a\raisebox{-90em}{seen}\rule{900em}{900em}\mathllap{a}\hspace{9000em}$",
    "a" + "\u030d" * 500 + " seen",
]
# As in cmark's test/pathological_tests.py, and KaTeX's CVE-2024-28243.
SLOW = [
    "*a **a " * 30_000 + "b" + " a** a*" * 30_000,
    "> " * 20_000 + "a",
    "a\n\n" * 30_000,
    r"**a** $\def\a{xx}" + r"\edef\a{\a\a}" * 40 + r"\a$",
]


class Markdown(ChatTest):
    def show(self, page, text):
        return page.evaluate(SHOW, text)

    def test_an_answer_with_code_a_table_and_formulas(self):
        page = self.chat(permissions=["clipboard-read", "clipboard-write"])
        self.models.agree(RICH)
        turn = send(page, "Explain.")
        answer(turn)
        said = turn.locator(".said")
        self.assertEqual(said.locator("math").count(), 5)
        self.assertEqual(said.locator("math[display=block]").count(), 2)
        self.assertIn("ℝ", said.text_content())
        self.assertEqual(said.locator("td").all_text_contents(), ["∣d∣>0", "a || b"])
        self.assertEqual(said.locator(".hljs-keyword").all_inner_texts(), ["func"])
        self.assertEqual(said.locator("a").get_attribute("href"), "https://example.org/a?b=1&c=2")
        said.get_by_role("button", name="Copy the code").click()
        code = 'func main() {\n\tfmt.Println("<b> &amp;") // one tab\n}'
        self.assertEqual(page.evaluate("navigator.clipboard.readText()"), code)
        self.assertEqual(said.locator("pre").text_content(), code)
        self.assertEqual(page.evaluate("window.violations"), [])
        page.screenshot(path=self.screenshots() / "chat-markdown.png", full_page=True)

    def test_ordinary_text_is_no_markup(self):
        page = self.chat()
        for text in [
            "$5 and $10",
            "between $5-$10, or $1,000/$2,000",
            "5$ or 10$",
            "$HOME/$USER and $ x $",
            "about ~5 to 10~ days",
            "std::vector<int> & a<b>c",
            "snake_case_name and 2 * 3 * 4",
        ]:
            self.assertEqual(self.show(page, text), text)
            self.assertEqual(page.evaluate(ELEMENTS), ["p"], text)
        self.assertEqual(self.show(page, r"`$x$` \$y\$ \[1\]"), "$x$ $y$ [1]")
        for text in ("https://a.example/?b=1&c=2", "<https://a.example/?b=1&c=2>"):
            self.assertEqual(self.show(page, text), text.strip("<>"))

    def assert_harmless(self, page, text):
        self.assertLessEqual(set(page.evaluate(ELEMENTS)), ALLOWED, text)
        for shown, target in page.locator("#shown a").evaluate_all(
            "all => all.map((one) => [one.textContent, one.href])"
        ):
            self.assertEqual(shown, target)
            self.assertRegex(target, r"^https?://[^/@]+/")
        self.assertEqual(page.evaluate("[window.violations, window.pwned]"), [[], None])

    def test_hostile_markdown_stays_text(self):
        page = self.chat(**PHONE)
        for text in ATTACKS:
            with self.subTest(text):
                shown = self.show(page, text)
                self.assertEqual(shown.count("seen"), text.count("seen"), shown)
                self.assertNotIn("\u202e", shown)
                self.assert_harmless(page, text)
                self.assertEqual(page.locator("#shown .raw").count(), 0)
                self.assertLess(page.locator("#shown").bounding_box()["height"], 400)
                self.assertEqual(page.evaluate("document.documentElement.scrollWidth"), 360)

    def test_a_formula_that_hides_words_keeps_its_source(self):
        page = self.chat()
        for tex in [
            r"\phantom{seen}",
            r"\hphantom {\text{seen}}",
            r"\vphantom{1{seen}}",
            r"\gdef\a{seen}1",
            r"\newcommand{\a}{seen}1",
            r"\mathchoice{1}{1}{seen}{1}",
            r"\TextOrMath{seen}{1}",
            r"\@firstoftwo{1}{seen}",
            r"\errmessage{seen}1",
            r"\href{seen}{seen}",
            r"\htmlId{seen}{seen}",
        ]:
            self.assertEqual(self.show(page, f"${tex}$"), f"${tex}$")
        self.show(page, r"$\phantom{0}12 \left( a \right) \deg b$")
        self.assertIn("mphantom", page.evaluate(ELEMENTS))

    def test_random_markdown_loses_no_word(self):
        marks = ["*", "**", "_", "`", "```", "~~", "\n", "\n\n", "> ", "- ", "# ", "|", "\n|-|-|\n"]
        marks += ["[", "]", "](", ")", "![", "]: ", "<", ">", '"', "\t", " ", "https://a.example/"]
        page, rng = self.chat(), random.Random(41)
        for _ in range(150):
            parts = [rng.choice([*marks, *[f"w{i}w"] * 10]) for i in range(30)]
            text = "".join(parts)
            words = set(re.findall(r"w\d+w", self.show(page, text)))
            self.assertEqual(words, set(re.findall(r"w\d+w", text)), text)

    def test_pathological_text_stays_plain_and_the_page_recovers(self):
        page = self.chat()
        for text in SLOW[:-1]:
            self.assertEqual(self.show(page, text), text)
        self.assertIn("edef", self.show(page, SLOW[-1]))
        self.assertEqual(page.locator("#shown strong").count(), 1)
        self.assertEqual(self.show(page, "$x$ **b**"), "x b")

    def test_invisible_characters_are_shown_with_few_nodes(self):
        page = self.chat()
        self.assertIn("U+E0041", self.show(page, "$\\text{a\U000e0041}$"))
        self.assertEqual(self.show(page, "a\u200b \r\n" * 25_000).count("U+200B"), 25_000)
        nodes = page.locator("#shown .raw").evaluate("one => one.childNodes.length")
        self.assertLess(nodes, 3000)

    def test_without_the_libraries(self):
        for library, shown in ("marked", "**a** $x$"), ("katex", "a $x$"):
            page = self.chat()
            page.context.route(
                f"**/lib/{library}.js",
                lambda route: route.fulfill(body="\n", content_type="text/javascript"),
            )
            self.assertEqual(self.show(page, "**a** $x$"), shown)


if __name__ == "__main__":
    unittest.main()
