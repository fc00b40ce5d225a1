"""Markdown with the embedded libraries, under the node's content security policy."""

import random
import unittest

from chats import ChatTest, answer, send
from fidelity import SHOW_ALL, fault_in_chat
from pages import HOSTILE, PHONE

SHOW = """async (text) => {
  const { markdown } = await import('/dashboard/markdown/view.js');
  const box = Object.assign(document.createElement('div'), { id: 'shown', className: 'said' });
  box.append(markdown(text));
  document.querySelector('.turns').replaceChildren(box);
  await box.firstChild.ready;
  return box.textContent;
}"""
# For the pieces of each text: whether it looks as the whole text does, and the parsed characters.
GROW = """async (texts) => {
  const { GrowingMarkdown } = await import('/dashboard/markdown/growing.js');
  const { markdown } = await import('/dashboard/markdown/view.js');
  const { postMessage } = Worker.prototype, results = [];
  let parsed = 0;
  Worker.prototype.postMessage = function (text) {
    parsed += text.length;
    postMessage.call(this, text);
  };
  for (const pieces of texts) {
    const grown = new GrowingMarkdown(), whole = markdown(pieces.join(''));
    await whole.ready;
    parsed = 0;
    for (const piece of pieces) await grown.show(grown.text + piece);
    results.push([grown.element.innerHTML === whole.innerHTML, parsed]);
  }
  return results;
}"""
ELEMENTS = """() => [...document.querySelectorAll('#shown .markdown *')]
  .filter((one) => !one.closest('.code-head'))
  .flatMap((one) => [one.localName, ...one.getAttributeNames().map((name) => `@${name}`)])"""
ALLOWED = set(
    """p h3 h4 h5 ul ol li blockquote em strong del code pre hr br table thead tbody tr th td div
    span a @class @href @target @rel @dir @data-source @style @tabindex @role @aria-label @title
    math mrow mi mn mo mtext mspace mfrac msub msup mstyle mphantom menclose @display
    @displaystyle @scriptlevel @mathvariant @stretchy @width @notation @lspace @rspace""".split()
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
    "[a " * 30_000 + r"\(" * 30_000,
    "> " * 20_000 + "a",
    "a\n\n" * 30_000,
    r"**a** $\def\a{xx}" + r"\edef\a{\a\a}" * 40 + r"\a$",
]

AS_WRITTEN = [
    "17*25 = 17*20 + 17*5",
    "$5 (or US$)",
    "$5 and $10",
    "between $5-$10, or $1,000/$2,000",
    "5$ or 10$",
    "$HOME/$USER, ${a}${b}, $a/$(pwd), echo $$; kill $$",
    "5 $ + 6 $ = 11 $, or $ 5 - $ 10, $ 5 $ 6, the $ and $ signs, $ ls -l $ pwd",
    "$$ SELECT max(a) FROM b $$",
    "about ~5 to 10~ days",
    "std::vector<int> & a<b>c, &lt; and <br>",
    "snake_case_name and 2 * 3 * 4, x**2 + y**2, (a+b)*(c+d)*e, 2 *3* 4",
    "f(*args, **kwargs), **/*.js and src/**, *.*",
    "def f(**a): return g(**a)",
    "void f(char **p, int**q)",
    "* * * * * /bin/job\n* */2 * * * /bin/job",
    r"find . \( -name a -o -name b \) -delete",
    "handlers[0](event) and a[i][j]",
    "42.",
    "> 5",
    ">",
    "* * * * *",
    ">>> 1 + 1",
    "# of apples = 5",
    "Total\n=====\n12\n---\n15",
    "def f():\n    a = 1\n\n    # twice\n    return a*2*a",
    "find . -name *test* -o -name '*cache*'",
    r"sed 's/id \(.*\)/\1/'",
    "DO $$\nBEGIN\n  x := 1;\nEND\n$$;",
    "Rated $$ or $$$",
    "sort a \\\n  > sorted.txt",
    "/*\n * Adds two numbers\n */",
    "@@ -1,2 +1 @@\n- return old\n  done()",
    "steps:\n  - name: build\n    run: make",
    "- name: build\n  run: make\n- name: test",
    "5! = 5*4*3*2*1",  # oobabooga/textgen, issue 5608
    "__init__.py",  # microsoft/vscode, issue 333121
    r"D:\proj\data\_scratch and \\server\*.csv",  # anthropics/claude-code, issue 88952
    "100*100/400*56",  # chatboxai/chatbox, issue 270
    "$10K flat, Phase 2 at $8K",  # anthropics/claude-code, issue 33620
    r'foo = "\(bar\)"',  # ggml-org/llama.cpp, issue 17221
    r"^\[Motor_(\d+)\]$",  # lmstudio-ai/lmstudio-bug-tracker, issue 1627
]
SELECT_ALL = "getSelection().selectAllChildren(document.getElementById('shown'))"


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
        self.assertEqual(said.locator("blockquote :is(em, del)").count(), 2)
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
        for text in AS_WRITTEN:
            with self.subTest(text):
                self.show(page, text)
                self.assertEqual(page.locator("#shown").inner_text(), text)
                self.assertEqual(page.evaluate(ELEMENTS), ["p"])

    def test_marks_that_are_no_operators_are_applied(self):
        page = self.chat()
        text = r"**17*25**, *a word*: `$x$` \$5, 是**重点**的 $\$0.60$ [a](https://a.example/?b=1&c)."
        shown = "17*25, a word: $x$ $5, 是重点的 $0.60 a (https://a.example/?b=1&c)."
        self.assertEqual(self.show(page, text), shown)
        self.assertEqual(page.locator("#shown :is(strong, em, code, math, a)").count(), 6)

    def test_formulas_with_spaces_and_with_words_in_arguments(self):
        page = self.chat()
        for text in [
            "$$ P(not A) $$",
            "$$\nP(B) = P(B|A)P(A) + P(B|not A)P(not A)\n$$",
            "So $E[X given Y]$ is small, for $5 and $6.",
            "Let $ s = 0.99 $.",
            "- **Prior**: $ p $ (rare)",
            r"其中 $ \frac{1}{2} $。",
        ]:
            with self.subTest(text):
                self.show(page, text)
                self.assertEqual(page.locator("#shown math").count(), 1)

    def test_strong_text_takes_no_stars_from_code(self):
        page = self.chat()
        text = "**`**kwargs`**, **use `a**2` here**, and **options in **bold**"
        self.assertEqual(self.show(page, text), "**kwargs, use a**2 here, and **options in bold")
        self.assertEqual(page.locator("#shown strong").count(), 3)

    def test_code_keeps_each_character(self):
        page = self.chat()
        code = "a:\n  b: 1\n---\n\tc: '**d**'  \n\n# e"
        for before, margin in ("Text\n", ""), ("- Text\n", "  "), ("", "> "), ("1. A\n", "\t"):
            block = "".join(f"{margin}{line}\n" for line in f"```yaml\n{code}\n```".split("\n"))
            with self.subTest(block):
                self.show(page, before + block)
                self.assertEqual(page.locator("#shown pre").all_text_contents(), [code])
        quoted = "# A\n```sh\nls\n```\nB"
        self.show(page, f"```markdown\n{quoted}\n```")
        self.assertEqual(page.locator("#shown pre").all_text_contents(), [quoted])

    def test_code_can_begin_in_the_line_of_its_fence(self):
        page = self.chat()
        for first, code in [
            ("SELECT * FROM t", "SELECT * FROM t\nb"),
            ('{"a": 1,', '{"a": 1,\nb'),
            ("print(1)", "print(1)\nb"),
            ("total = 0", "total = 0\nb"),
            ("use std::io;", "use std::io;\nb"),
            ("rust,ignore", "b"),
            ("js {1,3}", "b"),
            ("Visual Basic", "b"),
            ("C++ (main.cpp)", "b"),
            ('Python title="a.py"', "b"),
            ("{r setup}", "b"),
        ]:
            self.show(page, f"```{first}\nb\n```")
            self.assertEqual(page.locator("#shown pre").all_text_contents(), [code])

    def test_a_formula_that_tex_would_misread_keeps_its_source(self):
        page = self.chat()
        powers = "2^10 = 1024", "10^-3", "2^0.5", "e^-x", "e^(2x)", r"\sqrt 25"
        for tex in *powers, "X ~ N(0,1)", "S = {{}, {1,2}}", r"p \not\implies q":
            self.assertEqual(self.show(page, rf"\({tex}\)"), rf"\({tex}\)")
        self.show(page, r"\(2^{10} + 1{,}000~\text{m} + 0.\overline{142857}\)")
        period = page.locator("#shown menclose")
        self.assertEqual(period.text_content(), "142857")
        self.assertEqual(period.evaluate("one => getComputedStyle(one).borderTopStyle"), "solid")

    def test_a_formula_keeps_its_lines_and_is_copied_as_its_source(self):
        page = self.chat(permissions=["clipboard-read", "clipboard-write"])
        for tex in (
            r"12 \times 3 = 36 \\ 36 + 4 = 40",
            r"\boxed{12 = 36 \\[2pt] 36 = 40}",
            "x = 36\ny = 36",
            "\\alpha = \\sqrt{36}\n-(y + 1) = 36",
        ):
            self.show(page, rf"\[ {tex} \]")
            upper, lower = (one.bounding_box() for one in page.locator("mn:text-is('36')").all())
            self.assertGreater(lower["y"], upper["y"] + upper["height"])
        self.show(page, "\\[\nI = \\sum_{i=1}^n\ni^2\n= 5\n\\]")
        self.assertEqual(page.locator("#shown math:not(:has(mtable))").count(), 1)
        text = r"So $2^{10}$ is *not* \(\frac{1}{2}\)."
        self.show(page, text)
        page.evaluate(SELECT_ALL)
        page.keyboard.press("Control+c")
        self.assertEqual(page.evaluate("navigator.clipboard.readText()").strip(), text)
        self.assertEqual(page.locator("#shown math").count(), 2)

    def test_lists_and_cells(self):
        page = self.chat()
        for text, selector, shown in [
            ("5. a\n3. b\n9) c", "li", ["5. a", "3. b", "9) c"]),
            ("- one\n* two", "li", ["• one", "• two"]),
            ("  75\n+ 48\n- 3", "li", ["+ 48", "- 3"]),
            ("price\n* quantity\n= total", "li", ["* quantity"]),
            ("- sin(x) + 1", "li", ["- sin(x) + 1"]),
            ("- old\n+ new", "li", ["- old", "+ new"]),
            ("- [x] done\n- [ ] open", "li", ["☑ done", "☐ open"]),
            ("a|b\n-|-\n1<br>2|`<br>` \\| 3", "td", ["1\n2", "<br> | 3"]),
            ("a|b\n-|-\n1|2 * |x| = 4", "p", ["1|2 * |x| = 4"]),
        ]:
            with self.subTest(text):
                self.show(page, text)
                self.assertEqual(page.locator(f"#shown {selector}").all_inner_texts(), shown)

    def assert_harmless(self, page, text):
        self.assertLessEqual(set(page.evaluate(ELEMENTS)), ALLOWED, text)
        for shown, target in page.locator("#shown a").evaluate_all(
            "all => all.map((one) => [one.textContent, one.href])"
        ):
            self.assertEqual(shown.split("/")[:3], target.split("/")[:3])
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

    def test_random_markdown_loses_no_digit_operator_or_code(self):
        marks = ["*", "**", "_", "`", "~~", "\n", "\n\n", "\n> ", "\n- ", "\n# ", "|", "\n|-|-|\n"]
        marks += ["[", "]", "](", ")", "![", "]: ", "<", ">", '"', "\t", " ", "https://a.example/"]
        marks += ["$", "$$", r"\(", r"\)", r"\[", r"\]", "\\", "&amp;", "\n3. ", "\n---\n"]
        words = ["word", "17", "x", "+", "=", "2*3*4", "a**2", "^", "%", " and ", "\n    "]
        rng = random.Random(45)

        def some():
            return "".join(rng.choices(marks + words * 3, k=rng.randrange(30)))

        texts = [f"{some()}\n```\n{some()}\n```\n{some()}" if i % 3 else some() for i in range(600)]
        for text, shown in zip(texts, self.chat().evaluate(SHOW_ALL, texts), strict=True):
            self.assertIsNone(fault_in_chat(text, shown), (text, shown))

    def test_a_growing_text_equals_the_whole_one_and_needs_linear_work(self):
        starts = ["", "", "", "- ", "2. ", "  ", "    ", "> ", "# ", "```", "|", "= ", "a: ", "$$"]
        ends = ["", "Word", "**b**", "1|2", "-|-", "---", r"\[", r"\]", "字"]
        rng = random.Random(119)

        def pieces():
            breaks = rng.choices(["\n", "\n\n", "\r\n\r\n"], k=12)
            text = "".join(rng.choice(starts) + rng.choice(ends) + one for one in breaks)
            cuts = sorted(rng.sample(range(len(text)), 10))
            return [text[a:b] for a, b in zip([0, *cuts], [*cuts, None], strict=True)]

        texts = [pieces() for _ in range(80)]
        texts += [["Some **words**", " of a paragraph.\n\n"] * count for count in (15, 150)]
        results = self.chat().evaluate(GROW, texts)
        for text, (is_equal, _) in zip(texts, results, strict=True):
            self.assertTrue(is_equal, text)
        self.assertLess(results[-1][1], 12 * results[-2][1])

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
        self.assertLess(page.locator("#shown *").count(), 3000)

    def test_without_the_libraries(self):
        page = self.chat()
        page.context.route(
            "**/lib/*.js", lambda route: route.fulfill(body="\n", content_type="text/javascript")
        )
        self.assertEqual(self.show(page, "**a** $x$\n```c\nint b;\n```"), "a $x$cint b;")


if __name__ == "__main__":
    unittest.main()
