"""Small Office files, written without a library."""

import io
import zipfile
from xml.sax.saxutils import escape, quoteattr

TYPES = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"


def links(targets):
    """The name of a part begins with its kind, and is its id."""
    entries = "".join(
        f'<Relationship Id="{name}" Type="{TYPES}/{name.rstrip("0123456789")}" Target="/{name}"/>'
        for name in targets
    )
    return f"<Relationships>{entries}</Relationships>"


def package(main, inner=None, **parts):
    """The main part links to all parts. `inner` has the links of other parts."""
    lists = {"": ["officeDocument"], "officeDocument": list(parts), **(inner or {})}
    parts |= {f"_rels/{name}.rels": links(targets) for name, targets in lists.items()}
    with zipfile.ZipFile(file := io.BytesIO(), "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in {"officeDocument": main, **parts}.items():
            archive.writestr(name, text)
    return file.getvalue()


def run(text, style=""):
    return f"<w:r><w:rPr>{style}</w:rPr><w:t>{escape(text)}</w:t></w:r>"


def paragraph(text, style=""):
    return f"<w:p><w:pPr>{style}</w:pPr>{run(text)}</w:p>"


def docx(body, **parts):
    return package(f"<w:document><w:body>{body}</w:body></w:document>", **parts)


def xlsx(sheets, hidden=(), settings=""):
    """`sheets` has rows by name. A cell is a text, a number with its format, or XML as bytes."""
    strings, formats = {}, {"General": 0}

    def cell(value):
        if isinstance(value, bytes):
            return value.decode()
        if isinstance(value, str):
            return f'<c t="s"><v>{strings.setdefault(value, len(strings))}</v></c>'
        return f'<c s="{formats.setdefault(value[1], len(formats))}"><v>{value[0]}</v></c>'

    parts, names = {}, ""
    for i, (name, rows) in enumerate(sheets.items()):
        data = "".join(f"<row>{''.join(map(cell, row))}</row>" for row in rows)
        parts[f"worksheet{i}"] = f"<worksheet><sheetData>{data}</sheetData></worksheet>"
        state = "hidden" if name in hidden else "visible"
        names += f'<sheet name="{name}" state="{state}" r:id="worksheet{i}"/>'
    codes = (f'<numFmt numFmtId="{i}" formatCode={quoteattr(c)}/>' for c, i in formats.items())
    styles = (f'<xf numFmtId="{i}"/>' for i in formats.values())
    return package(
        f"<workbook>{settings}<sheets>{names}</sheets></workbook>",
        sharedStrings=f"<sst>{''.join(f'<si><t>{escape(s)}</t></si>' for s in strings)}</sst>",
        styles=f"<s><numFmts>{''.join(codes)}</numFmts><cellXfs>{''.join(styles)}</cellXfs></s>",
        **parts,
    )
