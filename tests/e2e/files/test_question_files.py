"""The files that decentctl evaluate reads. The rows are invented, in the forms of public sets."""

import csv
import io
import json
import pathlib
import random
import re
import tempfile
import unittest

from programs import decentctl, decentctl_json


class QuestionFiles(unittest.TestCase):
    def check(self, text, *options, encoding="utf-8", run=decentctl_json, **how):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "questions"
        file.write_bytes(text.encode(encoding))
        return run("evaluate", file, "--check", *options, **how)

    def expected(self, text, *options):
        return [f"{row['grading']} {row['expected']}" for row in self.check(text, *options)]

    def test_columns_of_public_sets(self):
        forms = {
            "number 1,200": {"answer": "3 * 400 = <<3*400=1200>>1200\n#### 1,200"},
            "choice B": {"options": ["x", "y"], "answer": "B", "answer_index": 1},
            "choice A": {"choices": ["x", "y"], "answer": 0},
            "choice C": {"choices": ["1", "2", "3"], "answer": 2},
            "choice D": {
                "choices": {"text": list("wxyz"), "label": list("1234")},
                "answerKey": "4",
            },
            "text Oslo | Kristiania": {"Answer": {"Value": "Oslo", "Aliases": ["Kristiania"]}},
            "formula \\frac{1}{\\pi}": {"solution": "So $\\boxed{\\frac{1}{\\pi}}$."},
            "exact 007": {"answer": "007", "grading": "exact"},
        }
        rows = [{"question": name, **row} for name, row in forms.items()]
        lines = "\n\n".join(map(json.dumps, rows))
        for text in (lines, f"```json\n# a comment\n{lines}\n```\n", json.dumps(rows, indent=2)):
            self.assertEqual(self.expected(text), list(forms))

    def test_a_passage_precedes_its_question(self):
        (row,) = self.check('{"context": "p", "question": "q", "answers": {"text": ["yes"]}}')
        self.assertRegex(row["prompt"], r"^p\n\nq\n\n.*yes.*no")

    def test_a_grader_gets_the_question_unchanged(self):
        (row,) = self.check("question,answer\nq,yes", "--grader", "echo true")
        self.assertEqual(row["prompt"], "q")

    def test_options_in_csv(self):
        for text in (
            "question,options,answer\nq,\"['x' \"\"y's\"\"\n 'z']\",y's",
            "Question,Option A,Option B,Correct Answer\nq,x,y,(b)",
            "question,A,B,answer_index\nq,1,2,1",
        ):
            self.assertEqual(self.expected(text), ["choice B"], text)
        columns = ["--question-column", "Frage", "--answer-column", "Lösung"]
        self.assertEqual(self.expected("Frage;Lösung\nq;3,5", *columns), ["number 3,5"])

    def test_rows_on_one_line_have_numbers(self):
        pairs = ("a", 1), ("b", 2), ("c", 3), ("b", 4), ("d", 5)
        rows = [{"question": question, "answer": answer} for question, answer in pairs]
        lines = list(map(json.dumps, rows))
        for text in json.dumps(rows), f"[\n{','.join(lines)}\n]", json.dumps({"Data": rows}):
            self.assertRegex(self.check(text, run=decentctl, expect=78).stderr, "row 4: .*row 2")
            kept = self.check(text, "--skip-bad-rows")
            self.assertEqual([row["line"] for row in kept], [1, 3, 5])
        text = "".join(lines[:3]) + "\n" + "".join(lines[3:])
        self.assertEqual(self.expected(text, "--skip-bad-rows"), [f"number {n}" for n in (1, 3, 5)])

    def test_a_list_of_texts_without_quotation_marks_is_rejected(self):
        cells = "[2 2, 2 3, 1 0]", "[1, 2 3]", "[1 -2, 3]", "[1, , 2]", "[, 1, 2]", "[Rome, Lima]"
        for column in "options", "incorrect_answers", "aliases":
            for cell in cells:
                text = f'question,{column},answer\nq,"{cell}",A'
                self.assertIn("JSON Lines", self.check(text, run=decentctl, expect=78).stderr, text)
        for cell in "[7 8 9]", "[7, 8, 9,]", "['7', '8', '9']", "array([7, 8, 9], dtype=int8)":
            (row,) = self.check(f'question,options,answer\nq,"{cell}",C')
            self.assertEqual(re.findall(r"(?m)^\W?[A-Z]\W+(\d)$", row["prompt"]), list("789"), cell)

    def test_an_export_with_line_breaks_gets_no_advice(self):
        lot = random.Random(2)
        for separator in ",;\t":
            for quoting in csv.QUOTE_MINIMAL, csv.QUOTE_ALL:
                text = io.StringIO()
                writer = csv.writer(text, delimiter=separator, quoting=quoting)
                ends = ["".join(lot.choices(',;a"1\t\n', k=9)) + str(i) for i in range(40)]
                cells = [f"q{end}" for end in ends]
                writer.writerow(["question", "answer", "a\nnote"])
                writer.writerows([cell, "x", lot.choice(["", cell])] for cell in cells)
                done = self.check(text.getvalue(), "--json", run=decentctl)
                self.assertEqual([row["prompt"] for row in json.loads(done.stdout)], cells)
                self.assertNotIn("--no-quotes", done.stderr)

    def test_exports_of_pandas(self):
        row = {"Question": "q", "Answer": {"Value": "Oslo", "Aliases": ["Ø"]}}
        for text in (
            ",question,answer.aliases,answer.value\n0,q,['Ø'],Oslo",
            ",question,answer\n0,q,\"{'aliases': array(['Ø'],\n dtype=object), 'value': 'Oslo'}\"",
            json.dumps({"Data": [row], "Version": 1}, indent=1),
            json.dumps({name: {"0": cell} for name, cell in row.items()}),
        ):
            self.assertEqual(self.expected(text), ["text Oslo | Ø"], text)
        column = {i: i for i in range(5001)}
        text = json.dumps({"question": column, "answer": column})
        self.assertEqual(self.expected(text), [f"number {i}" for i in column])
        self.assertEqual(self.expected("question;answer\nq;So #### 2,125"), ["number 2,125"])

    def test_a_doubtful_column_is_named(self):
        for columns, warns in ("reference,solution", True), ("answer,solution", False):
            result = self.check(f"question,{columns}\nq,x,y", run=decentctl)
            self.assertEqual("--answer-column" in result.stderr, warns)

    def test_a_binary_format_is_named(self):
        formats = {"PK\3\4": "XLSX", "\x1f\x8b\x08": "gzip", "PAR1": "Parquet", "q\0,\0": "UTF-16"}
        for start, name in formats.items():
            result = self.check(start + "\0" * 9, encoding="latin-1", run=decentctl, expect=78)
            self.assertIn(name, result.stderr)

    def test_the_grading_follows_from_the_answer(self):
        for grading, answers in {
            "formula": ["(3,4]", "2x+1", "x - y", "(-\\infty, 0)", "\\boxed{-2,1}", "-1,0,1"],
            "text": ["C", "C++", "B-52", "a-ha", "1939-45", "5 m/s", "8,848m"],
        }.items():
            rows = self.check(json.dumps([{"question": a, "answer": a} for a in answers]))
            self.assertEqual([row["grading"] for row in rows], [grading] * len(answers))
        self.assertEqual(self.expected("question,answer\nA) x B) y,B"), ["choice B"])

    def test_other_rows_show_how_a_file_names_options(self):
        for row, other, letter in (
            ("O,A,B,A", "x", "B"),
            ("O,A,B,A", "C", "A"),
            ("1,2,3,2", "0", "C"),
            ("1,2,3,2", "x", "B"),
        ):
            text = f"question,A,B,C,answer\nq,{row}\n"
            self.check(text, run=decentctl, expect=78)
            self.assertEqual(self.expected(f"{text}r,x,y,z,{other}")[0], f"choice {letter}")

    def test_an_input_follows_its_question(self):
        text = "question,input,answer\nq,i,x"
        self.assertEqual(self.check(text)[0]["prompt"], "q\n\ni")
        self.assertEqual(self.check(text, "--question-column", "question")[0]["prompt"], "q")

    def test_random_cells_survive_each_dialect(self):
        lot = random.Random(1)
        for separator, end, encoding in (
            (",", "\n", "utf-8"),
            (",", "\r\n", "utf-8-sig"),
            (";", "\r\n", "cp1252"),
            ("\t", "\r\n", "utf-16"),
        ):
            cells = ["q" + "".join(lot.choices("a ,;\t\n\"'é€{[", k=8)) + str(i) for i in range(60)]
            text = io.StringIO()
            writer = csv.writer(text, delimiter=separator, lineterminator=end)
            writer.writerows([["Questions"], [], ["", " Question", "ANSWER", ""], ["", "", ""]])
            writer.writerows([i, cell, cell] for i, cell in enumerate(cells))
            rows = self.check(text.getvalue(), "--encoding", encoding, encoding=encoding)
            self.assertEqual([(r["prompt"], r["expected"]) for r in rows], [(c, c) for c in cells])

    def test_each_bad_row_is_named(self):
        for text, lines in {
            'question,answer\n"two\nlines",1\nno answer\na,b,c\nq,#REF!\n"open,1\n': [4, 5, 6, 7],
            "question;answer\nq;1.234": [2],
            "question,answer,Answer\nq,1,2": [1],
            "question,A,B,answer\nq,x,y,C\nr,x,y,1": [2, 3],
            '{"question":"q","answer":1\n{"question":"r","answer":1}\n7\n{"question":{}}': [
                1,
                3,
                4,
            ],
            '{"question":"q","answer":{"value":"<unk>"}}': [1],
            '{"question":"q","answer":1,"tools":[3]}': [1],
            '{"question":' + "[" * 10000: [1],
            "question,A,B,C,answer\nq,x,,z,A": [2],
            "question,A,B,C,D,E,answer\nq,x,y,,,z,B": [2],
            'question,answer\nq,"2,3"': [2],
            '{"question":"q","answer":"f(x=1)","tools":[{"name":"f"}]}': [1],
            '{"question":"q","answer":"x","function":[{"name":"f"}]}': [1],
            "question,answer\nq,1\nq,2\nq,x": [3, 4],
            "": [],
        }.items():
            error = self.check(text, run=decentctl, expect=78).stderr
            self.assertEqual(
                list(map(int, re.findall(r"questions: line (\d+):", error))), lines, error
            )


if __name__ == "__main__":
    unittest.main()
