"""The property of all displays: each digit, operator and character of code is shown unchanged.

These checks do not use the parser. They only list the marks that a display may leave out.
"""

import re
import unicodedata
from collections import Counter

# For each text: what the page shows, with formulas as their source, its code, and its formulas.
SHOW_ALL = """async (texts) => {
  const { markdown } = await import('/dashboard/markdown/view.js');
  const textOf = (node) => {
    if (node.nodeType === Node.TEXT_NODE) return node.data;
    if (node.matches('.control')) return String.fromCodePoint(node.textContent.replace('U+', '0x'));
    if (node.matches('[data-source]:has(math)')) return node.dataset.source;
    return node.matches('button, mphantom') ? '' : [...node.childNodes].map(textOf).join('');
  };
  const all = [];
  for (const text of texts) {
    const element = markdown(text);
    await element.ready;
    all.push({
      text: textOf(element), plain: element.matches('.raw'),
      code: [...element.querySelectorAll('pre')].map(textOf),
      formulas: [...element.querySelectorAll('math')]
        .map((one) => [one.closest('[data-source]').dataset.source, textOf(one)]),
    });
  }
  return all;
}"""
TABLE_RULER = r"^[ >]*\|?(?: *:?-+:? *\|)+[ :-]*$"
MARKS = [
    r"^[\s>\d.)*+-]*?([-*_])(?: *\1){2,}\s*$",  # a ruler, which is drawn
    r"(?<![^\s])[-*](?=[ \t]+[^\d\s])(?<![\w)] .)",  # a bullet
    r"(?<![^\s])>(?= \D| \d+[.)] |\s*$)(?<![\w)] >)",
    r"(?<=[-*+.)] )\[[ xX]\](?= )",
    r"(?<![^\s])#+(?= )",
    r"`|~~+",
    r"(?<![A-Za-z\d)*])\*+(?=[^\s*])|(?<=[^\s*])\*+(?![\d(*])",  # emphasis
    r"(?<!\w)_(?=[^\s_])|(?<=[^\s_])_(?!\w)",
    r"\[(?=[^\]]*\]\(http)|\](?=\(http)",
    r"\\(?=\$\d)",
]
QUOTATION_GOES_ON = r"^(?=.*>.*\n[ \t]*(>) )"
IN_TABLES = [TABLE_RULER, r"\\?\||<br ?/?>"]
TEX_LAYOUT = r"\\\\\[\w+\]|\\(?:[hv]space|phantom)\{[^}]*\}"


def is_subsequence(short, long):
    rest = iter(long)
    return all(one in rest for one in short)


def fenced_code(text):
    """The blocks whose fences are unambiguous, without their margin."""
    fences = list(re.finditer(r"^( *)```(\w*)$", text, re.MULTILINE))
    if len(fences) != text.count("```") or "~~~" in text:
        return []
    pairs = list(zip(fences[::2], fences[1::2], strict=False))
    if any(last[2] or first[1] != last[1] for first, last in pairs):
        return []
    pairs = [pair for pair in pairs if pair[0][2] or len(pair[0][1]) < 4]  # or else indented code
    blocks = [(first[1], text[first.end() + 1 : last.start() - 1]) for first, last in pairs]
    return [
        re.sub(f"(?m)^{margin}", "", code)
        for margin, code in blocks
        if code.strip() and all(one.startswith(margin) for one in code.split("\n") if one)
    ]


def marks_in(text, patterns):
    """The positions of the characters that a display may leave out."""
    spans = [match.span() for one in patterns for match in re.finditer(one, text, re.MULTILINE)]
    spans += [match.span(1) for match in re.finditer(QUOTATION_GOES_ON, text, re.MULTILINE)]
    return {i for span in spans for i in range(*span)}


def fault_in_chat(text, shown):
    """None if the property holds. `shown`: one result of SHOW_ALL."""
    patterns = MARKS + (IN_TABLES if re.search(TABLE_RULER, text, re.MULTILINE) else [])
    marks = marks_in(text, patterns)
    needed = [one for i, one in enumerate(text) if i not in marks and not one.isspace()]
    if shown["plain"]:
        return "the parser failed"
    if not is_subsequence(needed, shown["text"]):
        return "a character is missing"
    if not is_subsequence(re.sub(r"[\s•☐☑]", "", shown["text"]), text):
        return "a character was added"
    for source, drawn in shown["formulas"]:
        digits = re.findall(r"[0-9]", re.sub(TEX_LAYOUT, "", source))
        drawn = unicodedata.normalize("NFKD", drawn)
        if any(digits.count(one) > drawn.count(one) for one in digits):
            return "a formula has lost a digit"
    return "code has changed" if set(fenced_code(text)) - set(shown["code"]) else None


def fault_on_terminal(text, shown):
    """`shown`: with the styles of a terminal."""
    body = re.sub(r"\x1b\[\d+m", "", shown)
    body = re.sub(r"<U\+(\w+)>", lambda code: chr(int(code[1], 16)), body)
    body = re.sub("[\u2400-\u241f]", lambda sign: chr(ord(sign[0]) - 0x2400), body)

    def words(of):  # Code in a quotation loses its margin.
        unmarked = re.sub(r"(?m)^[ \t>]*>|[-*_#•]", "", of)
        return unmarked.replace(">", " ").split()

    if "╭" in body and re.search(TABLE_RULER, text, re.MULTILINE):  # wrapped cells change the order
        marks = marks_in(text, MARKS + IN_TABLES)
        needed = Counter(one for i, one in enumerate(text) if i not in marks and not one.isspace())
        complete, text = needed <= Counter(body), re.sub(r"(?m)\\\|(?=.*\|$)", "|", text)
    elif words(text) != words(body):
        return "a word has changed"
    else:
        marks = marks_in(text, MARKS)
        signs = [one for i, one in enumerate(text) if i not in marks and one in "-*_#"]
        complete = is_subsequence(signs, body)
    if not complete:
        return "a character is missing"
    if any(f"\n{code}\n" not in body for code in fenced_code(text)):
        return "code has changed"
    spans = [one for line in text.split("\n") for one in re.findall(r"`[^`]+`", line)]
    broken = "``" not in text and any(span not in body for span in spans)
    return "inline code is broken" if broken else None
