"""No option of either program reads another option as its value."""

import json
import re
import subprocess
import tempfile
import unittest

from exit_statuses import USAGE
from fake_model import text_of
from programs import DEAD_PROXY, PATIENCE_SECONDS, program
from up_home import Home

BLOCKS_CALL = 2  # the status of the agent hook for a usage error
ROW = re.compile(r"(?m)^\| `(?:(-\w), )?(--[\w-]+)( [^`]+)?`")


def options_of(name):
    """Yields each command with its rows: a short name, a long name, and the name of a value."""
    source = [program(name), "--manual", "markdown"]
    for section in subprocess.check_output(source, text=True).split("### ")[1:]:
        yield section.partition("\n")[0].split()[1:], ROW.findall(section)


class EachOption(unittest.TestCase):
    def assert_rejected(self, name, command, option, *words):
        with tempfile.TemporaryDirectory() as home:
            # If the check fails, --help still keeps the command from running.
            done = subprocess.run(
                [program(name), *command, *words, "--help"],
                env={"HOME": home, **DEAD_PROXY},
                cwd=home,
                input="",
                capture_output=True,
                text=True,
                timeout=PATIENCE_SECONDS,
                check=False,
            )
        status = BLOCKS_CALL if command == ["hook"] else USAGE
        self.assertEqual(done.returncode, status, (command, words))
        printed = [*json.loads(done.stdout or "{}")]
        self.assertEqual(printed, ["error"] * ("--json" in words), (command, words))
        self.assertIn(f"error: {option} ", done.stderr, (command, words))

    def test_an_empty_value_before_another_option_is_an_error(self):
        tried = 0
        for name in "decentctl", "decentd":
            for command, rows in options_of(name):
                others = [long + "=x" * bool(value) for _, long, value in rows]
                others += [short for short, _, _ in rows if short]
                for short, long, _ in filter(lambda row: row[2], rows):
                    other, tried = others[tried % len(others)], tried + 1
                    self.assert_rejected(name, command, long, f"{long}=", other)
                    self.assert_rejected(name, command, long, short or long, other)
        self.assertGreater(tried, 250)

    def test_other_forms_of_a_missing_value(self):
        for command, option, *words in (
            ("ask", "--json", "--json="),
            ("ask", "--system", "--system", "-qm", "alice"),
            ("ask", "--system", "--system", "-malice"),
            ("ask", "--system", "--system", "--", "Why?"),
            ("ask", "--model", "-cqm", "--json"),
            ("ask", "--guard", "--guard", ",", "-m", "alice"),
            ("ask", "--guard", "--guard=,", "-m", "alice"),
            ("rounds", "--search", "--search=", "--json"),  # without the default command `ls`
        ):
            self.assert_rejected("decentctl", [command], option, *words)


class Values(unittest.TestCase):
    def test_values_stay_values_and_a_slip_sends_no_text(self):
        home = Home(self)
        models = home.servers[0]
        home.up(f"gpt@{models.url_of(0)}", f"llama@{models.url_of(1)}", "--no-test")

        def messages(*words):
            home.run("ask", "-m", "gpt", *words)
            return list(map(text_of, models.last_question["messages"]))

        for value in "-", "-1", "-m is a flag", "--unknown", "-quick", "a=":
            self.assertEqual(messages("--system", value, "Why?"), [value, "Why?"])
        self.assertEqual(messages("--system=-m", "--seed", "-1", "Why?"), ["-m", "Why?"])
        self.assertEqual(messages("--system", "", "Why?"), ["Why?"])
        self.assertEqual(messages("--", "--system=", "--system", "-m"), ["--system= --system -m"])

        for slip in "--system=", "--system":
            home.run("ask", "Public?", "--wait-for-all")
            models.requests.clear()
            home.run("ask", slip, "-m", "gpt", "Private?", expect=USAGE)
            self.assertEqual(models.requests, [])


if __name__ == "__main__":
    unittest.main()
