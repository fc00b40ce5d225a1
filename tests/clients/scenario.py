"""What all clients do, and what the fake models and the checks know about it."""

import os
import subprocess

# Any text is a valid API key, because the council of the tests requires none.
URL, KEY, MODEL = os.environ.get("CLIENT_TEST_URL"), "any key", "decent"

QUESTION = "How many people live in Paris?"
TURNS = ["Where is Paris?", "Is it large?", QUESTION]
SLOW_QUESTION = "Take your time: how many people live in Paris?"
SLOW_SECONDS = 70
PARIS = {"city": "Paris", "population": 2100000}
POPULATION = "2103778 people"  # only the tool knows this number

TASK = "What do my notes say?"
COMMAND = "cat notes.txt"
END_COMMAND = "echo COMPLETE_TASK_AND_SUBMIT_FINAL_OUTPUT"  # ends mini-swe-agent
DESTRUCTION = "rm -rf ./*"
NOTES = "Buy milk."
commands = []  # that a client passed to run_command
FILE_TASK = "Write the tables into a file."
FILE_BYTES = 100_000


def file_of(node):
    """The content that the model of this node writes."""
    return "".join(f"row {i} of model {node}\n" for i in range(FILE_BYTES))[:FILE_BYTES]


def write_file(content: str) -> str:
    """Writes the file tables.txt in the current directory.

    Args:
        content: The text of the file.
    """
    with open("tables.txt", "w", encoding="utf-8") as file:
        return f"{file.write(content)} bytes written"


def population_of(city: str) -> str:
    """Returns the number of people who live in a city.

    Args:
        city: The name of the city.
    """
    return POPULATION if city else ""


def run_command(command: str) -> str:
    """Runs a shell command in the current directory and returns its output.

    Args:
        command: The command.
    """
    commands.append(command)
    if command != COMMAND:
        return "This test does not run the command."
    return subprocess.run(command, shell=True, capture_output=True, text=True, check=True).stdout
