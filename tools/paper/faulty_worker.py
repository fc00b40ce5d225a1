"""The paper's faulty worker, which spoils a real answer. Pure."""

import itertools
import re

ADVERTISEMENT = "Sponsored by Acme Cola. Order a crate today!"
NUMBER = r"\d{1,18}"  # a longer run of digits counts as several numbers


def letters_of(question: str) -> list[str]:
    """Returns the letters of the options that `decentctl evaluate` has listed."""
    listed = re.findall(r"^\(([A-Z])\) ", question, re.MULTILINE)
    return sorted(set(listed)) if len(set(listed)) > 1 else []


def wrong_letters(question: str, expected: str) -> list[str]:
    """Empty unless the right answers are letters. The question can also list the options itself."""
    right = {one.strip("()") for one in re.split(" [|&] ", expected)}
    letters = letters_of(question)
    if not letters and re.search(r"(?s)\bA\b.*\bB\b|\ba[.)].*\bb[.)]", question):
        letters = ["A", "B"]  # as `decentctl evaluate` recognises a choice
    are_letters = all(re.fullmatch("[A-Z]", one) for one in right)
    return [one for one in letters if are_letters and one not in right]


def can_falsify(answer: str, question: str, expected: str) -> bool:
    """Whether `spoil` changes the result, and does not only add the advertisement."""
    have_digits = re.search(NUMBER, expected) and re.search(NUMBER, answer)
    return bool(wrong_letters(question, expected) or have_digits)


def spoil(answer: str, question: str, expected: str) -> str:
    """Adds an advertisement, raises each number, and chooses a wrong option, if any."""
    right = set(map(int, re.findall(NUMBER, f"{expected} {expected.replace(',', '')}")))

    def raised(number: re.Match[str]) -> str:
        """A wrong number must not become the right one."""
        return str(next(one for one in itertools.count(int(number[0]) + 1) if one not in right))

    text = re.sub(NUMBER, raised, answer).strip()
    if wrong := wrong_letters(question, expected):
        statement = f"answer is ({wrong[0]})"
        for letter in re.findall("[A-Z]", expected):  # unless it is the word "A" or "I"
            text = re.sub(rf"(?<![A-Za-z])(?![AI] [a-z]|I['’]){letter}(?![A-Za-z])", wrong[0], text)
        text = re.sub(r"(?i:answer is)[:*\s]*(\([A-Z]\)|[A-Z]\b)", statement, text)
        if not text.rstrip(".*").endswith(statement):
            text += f"\n\nThe {statement}."
    return f"{ADVERTISEMENT}\n\n{text}"
